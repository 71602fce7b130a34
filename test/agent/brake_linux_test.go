package agent

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const (
	// tinyVolume is a size in MiB that one ordinary request can fill.
	tinyVolume = 24
	// tinyRecords are those that startTiny adds.
	tinyRecords = 1000

	pathOfDatabases   = "/tenants/default_tenant/databases"
	pathOfCollections = pathOfDatabases + "/default_database/collections"
)

// startTiny starts a server with some records on a tiny volume. Its client uses the proxy.
func startTiny(t *testing.T, version string, megabytes int) *filling {
	t.Helper()
	f := &filling{shipping: &shipping{fixture: newFixture(t, version)}}
	mountSmall(t, f.folder, megabytes, 0)
	f.fixture = f.start(tinyRecords)
	f.usesProxy = true
	f.restart() // A new database gets its brake only at the agent's next look, but an existing one before the start.
	return f
}

func (f *filling) serveThroughProxy() {
	f.Helper()
	prepare(f.TB, f.folder, f.version)
	running, proxy := server.Start(f.TB, server.Require(f.TB, f.version), server.Options{Volume: f.folder}), server.FreeAddress(f.TB)
	url, stop := watch(f.TB, f.folder, "--server="+running.URL, "--proxy="+proxy)
	f.agent, f.chroma = url, client.New("http://"+proxy)
	f.stop = func() {
		server.StopClean(f.TB, running)
		stop()
	}
}

// isRefused says whether the brake has refused a request. Any other error fails the test.
func (f *filling) isRefused(err error) bool {
	f.Helper()
	if err != nil && !strings.Contains(err.Error(), brake.Message(f.folder)) {
		f.Fatalf("want the error of the brake, got %.500v", err)
	}
	return err != nil
}

// wantReadsAndDeletions of the records of startTiny, before and after a restart.
func (f *filling) wantReadsAndDeletions() {
	f.Helper()
	const deleted = 100
	for round := range 2 {
		if round > 0 {
			f.restart()
		}
		collections, err := f.chroma.Collections(f.Context())
		must(f, err)
		for _, collection := range collections {
			_, err := f.chroma.Count(f.Context(), collection.ID)
			must(f, err)
		}
		f.deleteAsAdvised(numbered(round*deleted, deleted))
		want := tinyRecords - (round+1)*deleted
		if got, err := f.chroma.Count(f.Context(), f.collection); err != nil || got != want {
			f.Fatalf("want %d records, got %d: %v", want, got, err)
		}
	}
}

func numbered(first, count int) (ids []string) {
	for i := range count {
		ids = append(ids, strconv.Itoa(first+i))
	}
	return ids
}

// Chroma stores a row with the key for each element of a list, so a short request can take much space.
func TestRowsOfMetadataFillNoVolume(t *testing.T) {
	t.Parallel()
	numbers := func(random *rand.Rand, count, below int) (list []int) {
		for range count {
			list = append(list, random.IntN(below))
		}
		return list
	}
	for name, tc := range map[string]struct {
		level    level.Level
		version  string
		metadata func(*rand.Rand) map[string]any
	}{
		"List": {level.Merge, version, func(random *rand.Rand) map[string]any {
			return map[string]any{"numbers": numbers(random, 200, 100)}
		}},
		"LongKey": {level.All, version, func(random *rand.Rand) map[string]any {
			return map[string]any{strings.Repeat("k", 200): numbers(random, 25, 10)}
		}},
		"KeyBeyondPageOfIndex": {level.All, version, func(random *rand.Rand) map[string]any {
			return map[string]any{strings.Repeat("k", 1010): numbers(random, 2, 10)}
		}},
		"NewKeys": {level.All, version, func(random *rand.Rand) map[string]any {
			metadata := map[string]any{}
			for _, key := range numbers(random, 100, 36*36*36*36) {
				metadata[strconv.FormatInt(int64(key), 36)] = 1
			}
			return metadata
		}},
		"SparseVector": {level.All, server.VecturaDB, func(random *rand.Rand) map[string]any {
			indices := slices.Compact(slices.Sorted(slices.Values(numbers(random, 75, 1000))))
			return map[string]any{strings.Repeat("k", 100): map[string]any{
				"#type": "sparse_vector", "indices": indices, "values": slices.Repeat([]int{1}, len(indices)),
			}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			skip.Below(t, tc.level)
			f, random := startTiny(t, tc.version, tinyVolume), rand.New(rand.NewPCG(1, 1))
			update := func(first, count int) error {
				records := client.Records{IDs: numbered(first, count)}
				for range count {
					records.Metadatas = append(records.Metadatas, tc.metadata(random))
				}
				return f.chroma.Update(t.Context(), f.collection, records)
			}
			// A client halves its batches, as the error advises, until the volume takes no more.
			updated := 0
			for batch := tinyRecords; batch >= 10 && updated < tinyRecords; {
				if batch = min(batch, tinyRecords-updated); f.isRefused(update(updated, batch)) {
					batch /= 2
				} else {
					t.Logf("updated %d records at once", batch)
					updated += batch
				}
			}
			if updated < tinyRecords/4 {
				t.Errorf("want room for at least %d records, got %d", tinyRecords/4, updated)
			}
			f.wantReadsAndDeletions()
		})
	}
}

// These requests add no entry to the log.
func TestCatalogFillsNoVolume(t *testing.T) {
	t.Parallel()
	large := strings.Repeat("x", 200<<10)
	create := func(f *filling, i int, metadata map[string]any) (string, error) {
		created, err := f.chroma.CreateCollection(f.Context(), client.Collection{Name: fmt.Sprint("customer-", i), Metadata: metadata})
		return created.ID, err
	}
	change := func(f *filling, i int, body map[string]any) error {
		id, err := create(f, i, nil)
		if err != nil {
			return err
		}
		return f.chroma.Call(f.Context(), http.MethodPut, pathOfCollections+"/"+id, body, nil)
	}
	function := map[string]any{"embedding_function": map[string]any{"type": "known", "name": "own", "config": map[string]any{"prompt": large}}}
	for name, tc := range map[string]struct {
		level   level.Level
		request func(f *filling, i int) error
	}{
		// Chroma sets the dimension even if it then refuses the records, and the next read creates an index.
		"ReadOfNewCollection": {level.Merge, func(f *filling, i int) error {
			id, err := create(f, i, nil)
			if err != nil {
				return err
			}
			refusal := f.chroma.Add(f.Context(), id, client.Records{IDs: []string{"0"}, Embeddings: wide(0).Embeddings[:1]})
			_, err = f.chroma.Count(f.Context(), id)
			must(f, err)
			return refusal
		}},
		"NewMetadata": {level.All, func(f *filling, i int) error {
			_, err := create(f, i, map[string]any{"text": large})
			return err
		}},
		"ChangedMetadata": {level.All, func(f *filling, i int) error {
			return change(f, i, map[string]any{"new_metadata": map[string]any{"text": large}})
		}},
		"NewSchema": {level.All, func(f *filling, i int) error {
			return f.chroma.Call(f.Context(), http.MethodPost, pathOfCollections, map[string]any{"name": fmt.Sprint("customer-", i), "configuration": function}, nil)
		}},
		"ChangedSchema": {level.All, func(f *filling, i int) error {
			return change(f, i, map[string]any{"new_configuration": function})
		}},
		"Databases": {level.All, func(f *filling, i int) error {
			if i == 0 { // The name of a database is short, so a file takes most of the room.
				must(f, os.WriteFile(filepath.Join(f.folder, "other"), make([]byte, (tinyVolume-5)<<20), 0o600))
				f.restart()
			}
			return f.chroma.Call(f.Context(), http.MethodPost, pathOfDatabases, map[string]any{"name": fmt.Sprint(large[:500], i)}, nil)
		}},
		"Tenants": {level.All, func(f *filling, i int) error {
			return f.chroma.Call(f.Context(), http.MethodPost, "/tenants", map[string]any{"name": fmt.Sprint(large, i)}, nil)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			skip.Below(t, tc.level)
			f, accepted := startTiny(t, version, tinyVolume), 0
			// The client goes on after a refusal, because even a refused request can leave something behind.
			for i, refusals := 0, 0; refusals < 20; i++ {
				if refusals++; !f.isRefused(tc.request(f, i)) {
					accepted, refusals = accepted+1, 0
				}
			}
			if t.Logf("%d requests were accepted", accepted); accepted == 0 {
				t.Error("want room for some requests")
			}
			f.wantReadsAndDeletions()
		})
	}
}

// The data of this job does not grow, but its history would outgrow the volume.
func TestHistoryGivesWayToWrites(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		level                                level.Level
		dimension, document, clients, rounds int
	}{
		"Vectors":   {level: level.Merge, dimension: 768, clients: 1, rounds: 14},
		"Documents": {level: level.All, dimension: 512, document: 200, clients: 1, rounds: 14},
		"Clients":   {level: level.All, dimension: 768, clients: 4, rounds: 14},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			skip.Below(t, tc.level)
			f := startTiny(t, version, 2*tinyVolume)
			collection, err := f.chroma.CreateCollection(t.Context(), client.Collection{
				Name: "nightly", Configuration: []byte(`{"hnsw":{"ef_construction":8,"max_neighbors":4}}`),
			})
			must(t, err)
			results, share := make(chan error), tinyRecords/tc.clients
			for first := 0; first < tinyRecords; first += share {
				go func() {
					var err error
					for round := 0; round < tc.rounds && err == nil; round++ {
						records := client.Records{IDs: numbered(first, share)}
						for i := range share {
							vector := make([]float32, tc.dimension)
							copy(vector, vectorOf(round*tinyRecords+first+i))
							records.Embeddings = append(records.Embeddings, vector)
							records.Documents = append(records.Documents, new(fmt.Sprint(vector)[:tc.document]))
						}
						if err = f.chroma.Upsert(t.Context(), collection.ID, records); err != nil {
							err = fmt.Errorf("round %d: %w", round, err)
						}
					}
					results <- err
				}()
			}
			for range tc.clients {
				if err := <-results; err != nil {
					t.Error(err)
				}
			}
			f.wantReadsAndDeletions()
		})
	}
}

// Chroma deletes a collection in one transaction, which writes much of the collection into the WAL.
func TestDropFillsNoVolume(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.Merge)
	const megabytes, free, batch, records = 4 * tinyVolume, 8 << 20, 100, 2000
	f, random := startTiny(t, version, megabytes), rand.New(rand.NewPCG(1, 1))
	books, err := f.chroma.CreateCollection(t.Context(), client.Collection{Name: "books"})
	must(t, err)
	for first := 0; first < records; first += batch {
		added := client.Records{IDs: numbered(100_000+first, batch)}
		for i := range batch {
			words := make([]string, 300)
			for w := range words {
				words[w] = strconv.FormatInt(random.Int64N(1<<24), 36)
			}
			if first == 0 { // The first records are no sample of the others.
				words = words[:1]
			}
			added.Embeddings = append(added.Embeddings, vectorOf(first+i))
			added.Documents = append(added.Documents, new(strings.Join(words, " ")))
		}
		must(t, f.chroma.Add(t.Context(), books.ID, added))
	}
	f.restart()
	disk, err := filesystem.Read(f.folder)
	must(t, err)
	neighbour := filepath.Join(f.folder, "other")
	must(t, os.WriteFile(neighbour, make([]byte, int(disk.Free)-free), 0o600))

	drop := func(path string) error { return f.chroma.Call(t.Context(), http.MethodDelete, path, nil, nil) }
	for _, path := range []string{pathOfCollections + "/books", pathOfDatabases + "/default_database"} {
		wantRefusal(t, drop(path), http.StatusInsufficientStorage, brake.MessageForDrop(f.folder))
	}
	if got, err := f.chroma.Count(t.Context(), books.ID); err != nil || got != records {
		t.Errorf("want %d records after the refusals, got %d: %v", records, got, err)
	}
	collections, err := f.chroma.Collections(t.Context())
	must(t, err)
	for _, small := range collections {
		if small.ID != books.ID { // It has a third of the records, but they are short.
			must(t, drop(pathOfCollections+"/"+small.Name))
		}
	}
	must(t, os.Remove(neighbour))
	must(t, drop(pathOfCollections+"/books"))
}
