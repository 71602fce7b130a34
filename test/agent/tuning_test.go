package agent

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// tuningOf a folder has the kinds of its own and its parked indexes.
func tuningOf(t testing.TB, folder string) string {
	t.Helper()
	db, err := sqlite.OpenRunning(t.Context(), folder)
	must(t, err)
	defer db.Close()
	var parts []string
	must(t, db.Each(t.Context(), func(row sqlite.Scanner) error {
		name := ""
		err := row.Scan(&name)
		parts = append(parts, name[strings.LastIndex(name, "_")+1:])
		return err
	}, `SELECT name FROM sqlite_schema WHERE name GLOB 'function_chroma_tuning_*' OR name = 'function_chroma_fulltext' ORDER BY name`))
	return fmt.Sprint(parts)
}

const untuned, tuned = "[]", "[fulltext booleans segments]"

const withoutTuning = "--tuning=None"

func wantTuning(t testing.TB, folder, when, want string) {
	t.Helper()
	if diff := cmp.Diff(want, tuningOf(t, folder)); diff != "" {
		t.Errorf("%s: -want, +got:\n%s", when, diff)
	}
}

// randomFilter matches few, many or none of the chunks of a corpus.
func randomFilter(random *rand.Rand, depth int) object {
	pick := func(among ...string) string { return among[random.IntN(len(among))] }
	if depth > 0 && random.IntN(2) == 0 {
		return object{pick("$and", "$or"): []any{randomFilter(random, depth-1), randomFilter(random, depth-1)}}
	}
	created := 1_700_000_000 + random.IntN(6000)
	return []object{
		{"source": object{pick("$eq", "$ne"): fileName(random.IntN(20))}},
		{"lang": object{pick("$eq", "$ne"): pick("de", "en", "fr")}},
		{"user": object{pick("$in", "$nin"): []string{fmt.Sprint("user-", random.IntN(500)), "user-7"}}},
		{"pinned": object{pick("$eq", "$ne"): random.IntN(2) == 0}},
		{"pinned": object{pick("$in", "$nin"): []bool{random.IntN(2) == 0}}},
		{"created": object{pick("$eq", "$ne", "$gt", "$gte", "$lt", "$lte"): created}},
		{"created": object{pick("$gt", "$lt"): float64(created) + 0.5}},
		{"page": object{pick("$in", "$nin"): []int{random.IntN(20), 3}}},
	}[random.IntN(8)]
}

// randomRequest is a read, or sometimes a write that changes what later ones find.
func randomRequest(random *rand.Rand, of corpus) (route string, body object) {
	body = object{}
	if random.IntN(5) > 0 {
		body["where"] = randomFilter(random, 2)
	}
	if random.IntN(4) == 0 {
		body["ids"] = chunkIDs(1+random.IntN(300), 1+random.IntN(20))
	}
	if random.IntN(6) == 0 {
		body["where_document"] = object{[]string{"$contains", "$not_contains"}[random.IntN(2)]: fmt.Sprintf("chapter%dx", random.IntN(5))}
	}
	switch random.IntN(13) {
	case 12:
		document := []string{"chapter1x", "before\x00chapter2x", "", "chapter3x 100%"}[random.IntN(4)]
		return "update", object{"ids": []string{chunkID(random.IntN(100))}, "documents": []string{document}}
	case 0:
		return "delete", object{"where": object{"$and": []any{object{"source": fileName(random.IntN(10))}, randomFilter(random, 0)}}}
	case 1:
		return "update", object{"ids": []string{chunkID(random.IntN(100))}, "metadatas": []any{object{"pinned": random.IntN(2) == 0}}}
	case 2, 3:
		// The search is exact only among few records, and each write changes the graph by chance.
		body["ids"], body["query_embeddings"], body["n_results"] = chunkIDs(8, 1+random.IntN(12)), [][]float32{of.vector(random)}, 8
		return "query", body
	}
	body["limit"], body["offset"] = 1+random.IntN(40), []int{0, 0, 30, 5000}[random.IntN(4)]
	return "get", body
}

// compareTwins sends the same requests to two servers.
func compareTwins(t *testing.T, first, second *client.Client, of corpus, requests int) {
	t.Helper()
	random, found := rand.New(rand.NewPCG(1, 2)), 0
	for range requests {
		collection, err := first.Collection(t.Context(), []string{"large", "small"}[random.IntN(2)])
		must(t, err)
		route, body := randomRequest(random, of)
		var answers [2]struct{ IDs, Metadatas, Documents []any }
		errs := [2]error{
			first.Call(t.Context(), http.MethodPost, routeOf(collection, route), body, &answers[0]),
			second.Call(t.Context(), http.MethodPost, routeOf(collection, route), body, &answers[1]),
		}
		if diff := cmp.Diff(answers[0], answers[1]); diff != "" || fmt.Sprint(errs[0]) != fmt.Sprint(errs[1]) {
			t.Fatalf("%s %v in %s: got the errors %v. -untuned, +tuned:\n%s", route, body, collection.Name, errs, diff)
		}
		found += min(1, len(answers[0].IDs))
	}
	if found < requests/3 {
		t.Errorf("only %d of %d requests have found a record", found, requests)
	}
}

// loadTwin has a large collection. The records of a small one lie between its records.
func loadTwin(t *testing.T, version string) (folder string, large corpus) {
	t.Helper()
	folder, large = t.TempDir(), corpus{chunks: 5100, dimension: 4, bare: true}
	loadAlone(t, version, folder, func(chroma *client.Client) {
		large.load(t, chroma, "large")
		corpus{chunks: 200, dimension: 4}.load(t, chroma, "small")
		collection, err := chroma.Collection(t.Context(), "large")
		must(t, err)
		must(t, chroma.Add(t.Context(), collection.ID, corpus{dimension: 4}.records(large.chunks, 100)))
	})
	return folder, large
}

func TestTuningChangesNoAnswer(t *testing.T) {
	skip.Below(t, level.All)
	withEachProduct(t, level.All, func(t *testing.T, version string) {
		plain, large := loadTwin(t, version)
		folder := copyOfFolder(t, plain)
		prepare(t, folder, version)
		wantTuning(t, folder, "after prepare", tuned)
		compareTwins(t, serveFolder(t, version, plain), serveFolder(t, version, folder), large, 400)
	})
}

// VecturaDB has later migrations than Chroma, and runs them here without the agent.
func TestTunedFolderMigrates(t *testing.T) {
	skip.Below(t, level.All)
	plain, large := loadTwin(t, version)
	folder := copyOfFolder(t, plain)
	prepare(t, folder, version)
	compareTwins(t, serveFolder(t, server.VecturaDB, plain), serveFolder(t, server.VecturaDB, folder), large, 100)
}

func TestTuningFollowsEachStart(t *testing.T) {
	skip.Below(t, level.All)
	folder, _ := loadTwin(t, version)
	for _, start := range []struct {
		name, version string
		flags         []string
		want          string
	}{
		{"First", version, nil, tuned},
		{"Erasure", version, []string{"--compact=1"}, tuned},
		{"TurnedOff", version, []string{withoutTuning}, untuned},
		{"LargeCollection", version, []string{"--tuning=LargeCollection"}, tuned},
		{"UnknownVersion", "1.5.90", nil, untuned},
	} {
		if status, code := prepare(t, folder, start.version, start.flags...); code != 0 {
			t.Fatalf("%s: got the exit code %d and %+v", start.name, code, status)
		}
		wantTuning(t, folder, start.name, start.want)
	}
}

// Chroma's reset drops each table, and runs all migrations again.
func TestTunedFolderIsReset(t *testing.T) {
	skip.Below(t, level.Merge)
	folder := t.TempDir()
	loadAlone(t, version, folder, func(chroma *client.Client) { corpus{chunks: 20, dimension: 4}.load(t, chroma, "small") })
	prepare(t, folder, version)
	wantTuning(t, folder, "before the reset", tuned)
	chroma := client.New(server.Start(t, server.Require(t, version), server.Options{Volume: folder, Overlay: "allow_reset: true\n"}).URL)
	must(t, chroma.Call(t.Context(), http.MethodPost, "/reset", nil, nil))
	corpus{chunks: 20, dimension: 4}.load(t, chroma, "small")
	wantTuning(t, folder, "after the reset", untuned)
}

// The tuning of a new volume, its removal and its return all happen within the steps of one full backup.
func TestStepsContinueAcrossTuning(t *testing.T) {
	skip.Below(t, level.All)
	s := startShipping(t, version)
	s.await("the tuning", func() bool { return tuningOf(t, s.folder) == tuned })
	for i, flags := range [][]string{{withoutTuning}, nil} {
		s.stop()
		s.fixture = s.serve(flags...)
		wantTuning(t, s.folder, fmt.Sprint("after start ", i), []string{untuned, tuned}[i])
		s.upsert("tuned", 500+10*i, 10)
		s.awaitSaved()
	}
	s.wantBackups("FS")
	s.wantPresent()
}
