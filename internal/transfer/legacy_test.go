package transfer_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// legacy serves a folder of Chroma 0.6.3, from test/applications/folders.py. Each name ends with the real distance.
func legacy(t *testing.T) *system {
	s := &system{TB: t, volume: t.TempDir()}
	skip.Below(t, level.Quick)
	must(t, exec.CommandContext(t.Context(), "tar", "-xzf", "testdata/0.6.3.tar.gz", "-C", s.volume).Run())
	s.serve(chroma)
	return s
}

// wrongSpaces adds a record to each collection, and names those that do not measure it as their name says.
func (s *system) wrongSpaces() (wrong []string) {
	all, err := s.client.Collections(s.Context())
	if must(s, err); len(all) != 8 {
		s.Fatalf("want 8 collections, got %d", len(all))
	}
	for _, c := range all {
		must(s, s.client.Add(s.Context(), c.ID, client.Records{IDs: []string{"far"}, Embeddings: [][]float32{{100, 0, 0, 0}}}))
		found, err := s.client.Query(s.Context(), c.ID, client.Query{Embeddings: [][]float32{{98, 0, 0, 0}}, Results: 1, Include: []string{"distances"}})
		must(s, err)
		if space := map[int]string{4: "-l2", 0: "-cosine", -9799: "-ip"}[int(*found.Distances[0][0])]; space == "" || !strings.HasSuffix(c.Name, space) {
			wrong = append(wrong, c.Name)
		}
	}
	slices.Sort(wrong)
	return wrong
}

func TestRealDistanceIsKept(t *testing.T) {
	skip.Below(t, level.All)
	from := legacy(t)
	_, folder := save(t, from.api())
	for name, version := range map[string]string{
		"Copy": chroma, "Restore": chroma, "CopyToOld": oldChroma, "CopyToFirstSchemas": firstSchemas, "CopyToVecturaDB": vecturaDB,
	} {
		t.Run(name, func(t *testing.T) {
			to := start(t, version, nil)
			for range 2 {
				var report transfer.Report
				if name == "Restore" {
					report = restore(t, folder, to.api(), transfer.Options{})
				} else {
					report = run(t, from.api(), to.api(), transfer.Options{})
				}
				wantSentence(t, report.Problems(), "")
				wantSentence(t, report.Warnings(), `"empty-ip": The collection is empty, so no search can show its distance. Its metadata suggests ip`)
			}
			to.serve(version)
			var emptied, tuned struct {
				Dimension     int
				Configuration struct {
					HNSW struct {
						M int `json:"max_neighbors"`
					}
				} `json:"configuration_json"`
			}
			const collections = "/tenants/default_tenant/databases/default_database/collections/"
			must(t, to.client.Call(t.Context(), http.MethodGet, collections+"emptied-cosine", nil, &emptied))
			must(t, to.client.Call(t.Context(), http.MethodGet, collections+"marked-l2", nil, &tuned))
			if emptied.Dimension != 4 || tuned.Configuration.HNSW.M != 32 {
				t.Errorf("want the dimension 4 and 32 neighbors, got %+v and %+v", emptied, tuned)
			}
			if wrong := to.wrongSpaces(); wrong != nil {
				t.Errorf("these collections have another distance: %v", wrong)
			}
		})
	}
	if wrong := from.wrongSpaces(); wrong != nil {
		t.Errorf("the source contradicts its names: %v", wrong)
	}
}

func TestTargetIsAskedForItsDistance(t *testing.T) {
	skip.Below(t, level.All)
	data := dataset.Data{dataset.Default("unmarked-cosine"): {Space: "l2", Records: map[string]dataset.Record{"a": {Vector: make([]float32, 4)}}}}
	report := compare(t, start(t, chroma, data).api(), legacy(t).api(), transfer.Options{}).Report()
	wantSentence(t, report.Problems(), "the distance cosine instead of l2")

	// An empty target cannot be asked.
	old := legacy(t).api()
	wantSentence(t, compare(t, old, old, transfer.Options{}).Report().Warnings(), `"empty-ip": The empty collection in the target may search with l2`)
}

// A backup without searches is like one of e7d5cfa4, whose agent relays no search either.
func TestUnknownDistanceIsSaid(t *testing.T) {
	skip.Below(t, level.All)
	from := legacy(t).behind(func(c call) (int, string) {
		return map[string]int{"POST query": http.StatusMethodNotAllowed}[c.verb], ""
	})
	wantSentence(t, run(t, from, start(t, chroma, nil).api(), transfer.Options{}).Problems(), "a search of the source fails")
	saved, folder := save(t, from)
	wantSentence(t, saved.Incomplete, "")
	wantSentence(t, saved.Report.Warnings(), "A restore cannot compare searches")

	to := start(t, chroma, dataset.Data{dataset.Default("unmarked-cosine"): {Space: "cosine"}})
	report := restore(t, folder, to.api(), transfer.Options{})
	wantSentence(t, report.Problems(), "")
	wantSentence(t, report.Warnings(), `"mismarked-l2", "unmarked-cosine": If Chroma 0.x has created the collection, its distance is unknown. It gets cosine.`)
	wantSentence(t, report.Warnings(), "Searches were not compared")
	if diff := cmp.Diff([]string{"mismarked-l2"}, to.wrongSpaces()); diff != "" {
		t.Errorf("the wrong guesses: -want, +got:\n%s", diff)
	}
}

func TestOldNames(t *testing.T) {
	skip.Below(t, level.All)
	with := func(keys ...string) dataset.Collection {
		records := map[string]dataset.Record{}
		for i, key := range keys {
			records[strconv.Itoa(i)] = dataset.Record{Vector: []float32{float32(i)}, Metadata: map[string]any{key: "x"}}
		}
		return dataset.Collection{Space: "l2", Records: records}
	}
	in := func(database string) dataset.Place {
		return dataset.Place{Tenant: "default_tenant", Database: database, Name: "docs"}
	}
	data := dataset.Data{
		in("my docs"): with("a"), dataset.Default("good"): with("a"),
		dataset.Default("hash"): with("a", "#"), dataset.Default("ref"): with("$ref"), dataset.Default("nameless"): with("a", ""),
	}
	from, to := start(t, oldChroma, data), start(t, chroma, nil)
	must(t, from.client.Call(t.Context(), http.MethodPost, "/tenants/default_tenant/databases", map[string]string{"name": "no docs"}, nil))
	from.serve(chroma)
	named := func(report transfer.Report) {
		t.Helper()
		for _, name := range []string{`database "my docs"`, `database "no docs"`, `key "#"`, `key "$ref"`, `key ""`} {
			wantSentence(t, report.Problems(), name)
		}
	}
	plan := compare(t, from.api(), to.api(), transfer.Options{})
	named(plan.Report())
	if _, err := plan.Apply(t.Context()); !errors.Is(err, transfer.ErrRefused) {
		t.Errorf("want a refusal, got %v", err)
	}
	to.wantData(nil)

	saved, folder := save(t, from.api())
	wantSentence(t, saved.Incomplete, "")
	wantSentence(t, saved.Report.Warnings(), `my docs/docs": Chroma no longer accepts this name`)
	wantSentence(t, saved.Report.Warnings(), `records like "0", which has the metadata key "$ref"`)
	wantSentence(t, saved.Report.Warnings(), `no docs": Chroma no longer accepts this name`)
	named(restore(t, folder, to.api(), transfer.Options{}))
	to.wantData(dataset.Data{dataset.Default("good"): with("a"), dataset.Default("hash"): with("a"), dataset.Default("nameless"): with("a")})

	for _, options := range []transfer.Options{
		{Selection: transfer.Selection{Databases: []string{"my docs"}}, Rename: transfer.Path{Database: "my-docs"}},
		{Selection: transfer.Selection{Databases: []string{"default_database"}}, RenameKeys: map[string]string{"#": "n", "$ref": "ref", "": "row"}},
	} {
		wantSentence(t, restore(t, folder, to.api(), options).Problems(), "")
	}
	to.wantData(dataset.Data{
		in("my-docs"): with("a"), dataset.Default("good"): with("a"),
		dataset.Default("hash"): with("a", "n"), dataset.Default("ref"): with("ref"), dataset.Default("nameless"): with("a", "row"),
	})

	old := start(t, oldChroma, nil)
	wantSentence(t, restore(t, folder, old.api(), transfer.Options{}).Problems(), "")
	old.wantData(data)
}

func TestDamagedCollectionDelaysNoOther(t *testing.T) {
	skip.Below(t, level.All)
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(10, 0))}
	from, to := start(t, chroma, dataset.Data{dataset.Default("broken"): {Space: "l2", Records: g.Records(1100, 2)}}), start(t, chroma, nil)
	headers, _ := filepath.Glob(filepath.Join(from.volume, "*", "header.bin"))
	good := dataset.Data{dataset.Default("good"): {Space: "l2", Records: g.Records(5, 2)}}
	must(t, errors.Join(good.Load(t.Context(), from.client), os.Truncate(headers[0], 0)))
	from.serve(chroma)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	plan, err := transfer.Compare(ctx, chromaapi.New(chromaapi.Config{URL: from.running.URL, Waiting: func(cause error) {
		t.Errorf("the copy waits: %v", cause)
		cancel()
	}}), to.api(), transfer.Options{})
	must(t, err)
	report, err := plan.Apply(ctx)
	must(t, err)
	wantSentence(t, report.Problems(), "broken: cannot count the source")
	to.wantData(good)
}

// These are the answers of the real servers.
func TestFirstVersionsGetAdvice(t *testing.T) {
	for version, answers := range map[string]map[string]string{
		"0.4.24": {},
		"0.5.23": {"/api/v2/pre-flight-checks": `{"max_batch_size":41666}`, "/api/v2/auth/identity": `{"tenant":"default_tenant"}`},
	} {
		routes := http.NewServeMux()
		routes.Handle("POST /api/v2/tenants/default_tenant/databases", http.NotFoundHandler())
		answers["/api/v1/version"] = strconv.Quote(version)
		for path, answer := range answers {
			routes.HandleFunc(path, func(response http.ResponseWriter, _ *http.Request) { io.WriteString(response, answer) })
		}
		old := httptest.NewServer(routes)
		t.Cleanup(old.Close)
		_, err := apiAt(old.URL).Catalog(t.Context(), transfer.Selection{})
		wantSentence(t, []string{fmt.Sprint(err)}, "Chroma "+version+", whose API is too old for a copy. Stop it, and move its files")
	}
}

func TestRenamedKeyLosesNoValue(t *testing.T) {
	skip.Below(t, level.All)
	record := dataset.Record{Vector: []float32{1}, Metadata: map[string]any{"a": "x", "b": "y"}}
	from, to := start(t, chroma, dataset.Data{dataset.Default("docs"): {Space: "l2", Records: map[string]dataset.Record{"one": record}}}), start(t, chroma, nil)
	report, _ := transfer.Run(t.Context(), from.api(), to.api(), transfer.Options{RenameKeys: map[string]string{"a": "b"}}, nil)
	wantSentence(t, report.Problems(), `The record "one" does not fit: its metadata would have the key "b" twice`)
	to.wantData(nil)
}
