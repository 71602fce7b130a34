package transfer_test

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The data goes from server to server, and then through a backup into the first kind of server.
func TestDataGoesAround(t *testing.T) {
	skip.Below(t, level.Merge)
	records := 1100
	if !level.Includes(level.All) {
		records = 60
	}
	for name, tc := range map[string]struct {
		can      dataset.Abilities
		versions []string
	}{
		"Chroma":       {modern, []string{chroma, chroma}},
		"VecturaDB":    {modern, []string{chroma, vecturaDB, chroma}},
		"Sparse":       {dataset.Abilities{Lists: true, Schemas: true, Sparse: true}, []string{vecturaDB, vecturaDB}},
		"FirstSchemas": {dataset.Abilities{Schemas: true}, []string{chroma, firstSchemas}},
		"Old":          {dataset.Abilities{}, []string{oldChroma, chroma, oldChroma}},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "Chroma" {
				skip.Below(t, level.All)
			}
			data := dataset.Generate(1, records, tc.can)
			from := start(t, tc.versions[0], data)
			for _, version := range tc.versions[1:] {
				to := start(t, version, nil)
				wantCounts(t, run(t, from.api(), to.api(), allOf(data)), allNew(data))
				to.wantData(data)
				again := run(t, from.api(), to.behind(refuseWrites), allOf(data))
				wantCounts(t, again, transfer.Counts{Records: data.Records(), Equal: data.Records()})
				if again.FoundDifference() {
					t.Errorf("a second run finds a difference: %+v", again)
				}
				from = to
			}
			tenants := func(context.Context) ([]string, error) { return data.Tenants(), nil }
			last := start(t, tc.versions[0], nil)
			saved, folder := save(t, chromaapi.New(chromaapi.Config{URL: from.running.URL, Tenants: tenants}))
			wantCounts(t, saved.Report, allNew(data))
			restored := restore(t, folder, last.api(), transfer.Options{})
			wantCounts(t, restored, allNew(data))
			wantSentence(t, restored.Warnings(), "")
			last.wantData(data)
		})
	}
}

// refuseWrites lets through the question about lists, which has no record.
func refuseWrites(c call) (int, string) {
	if strings.HasPrefix(c.verb, "GET ") || c.verb == "POST get" || c.verb == "POST query" || c.verb == "POST update" && len(c.IDs) == 0 {
		return 0, ""
	}
	return http.StatusForbidden, "no write is expected"
}

func TestOptionsDecideWhatIsLost(t *testing.T) {
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(2, 0)), Can: modern}
	source, old := g.Records(400, 4), map[string]dataset.Record{}
	ids := slices.Sorted(maps.Keys(source))
	for _, id := range ids[:300] {
		old[id] = g.Record(4)
	}
	for _, id := range ids[300:350] {
		old[id] = source[id]
	}
	surplus := g.Records(7, 4)
	maps.Copy(old, surplus)
	union := func(first, second map[string]dataset.Record) map[string]dataset.Record {
		all := maps.Clone(first)
		maps.Copy(all, second)
		return all
	}
	ours, theirs := map[string]any{"owner": "source"}, map[string]any{"owner": "target", "extra": true}
	collection := func(metadata map[string]any, records map[string]dataset.Record) dataset.Data {
		return dataset.Data{dataset.Default("docs"): {Space: "l2", Metadata: metadata, Records: records}}
	}
	from := start(t, chroma, collection(ours, source))
	for name, tc := range map[string]struct {
		options          transfer.Options
		losses           transfer.Losses
		written, deleted int
		want             dataset.Data
	}{
		"Default":     {transfer.Options{}, transfer.Losses{Overwritten: 300, Metadata: 1}, 350, 0, collection(ours, union(surplus, source))},
		"OnlyMissing": {transfer.Options{OnlyMissing: true}, transfer.Losses{}, 50, 0, collection(theirs, union(source, old))},
		"Delete":      {transfer.Options{Delete: true}, transfer.Losses{Overwritten: 300, Deleted: 7, Metadata: 1}, 350, 7, collection(ours, source)},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "Delete" {
				skip.Below(t, level.All)
			}
			to := start(t, chroma, collection(theirs, old))
			plan := compare(t, from.behind(refuseWrites), to.api(), tc.options)
			if diff := cmp.Diff(tc.losses, plan.Losses()); diff != "" {
				t.Errorf("Losses(): -want, +got:\n%s", diff)
			}
			to.wantData(collection(theirs, old))
			report, err := plan.Apply(t.Context())
			must(t, err)
			wantCounts(t, report, transfer.Counts{
				Records: 400, Missing: 50, Different: 300, Surplus: 7, Written: tc.written, Deleted: tc.deleted, Equal: 50, Kept: 350 - tc.written,
			})
			to.wantData(tc.want)
		})
	}
}

// The user may take minutes to answer. What clients write meanwhile was not part of the question.
func TestWritesAfterComparisonStay(t *testing.T) {
	record := func(x float32) dataset.Record { return dataset.Record{Vector: []float32{x}} }
	docs := dataset.Default("docs")
	with := func(records map[string]dataset.Record) dataset.Data {
		return dataset.Data{docs: {Space: "l2", Records: records}}
	}
	from := start(t, chroma, with(map[string]dataset.Record{"missing": record(1)}))
	to := start(t, chroma, with(map[string]dataset.Record{"returns": record(2), "surplus": record(3)}))
	plan := compare(t, from.api(), to.api(), transfer.Options{Delete: true})
	must(t, dataset.Write(t.Context(), from.client, docs, "add", map[string]dataset.Record{"returns": record(2)}))
	must(t, dataset.Write(t.Context(), to.client, docs, "add", map[string]dataset.Record{"missing": record(4)}))
	report, err := plan.Apply(t.Context())
	must(t, err)
	wantCounts(t, report, transfer.Counts{Records: 2, Missing: 1, Surplus: 2, Equal: 1, Failed: 1})
	to.wantData(with(map[string]dataset.Record{"returns": record(2), "missing": record(4), "surplus": record(3)}))
}

func TestSelectionAndNames(t *testing.T) {
	skip.Below(t, level.Merge)
	data := dataset.Generate(3, 40, modern)
	from := start(t, chroma, data)
	type names = []string
	wiki := data[dataset.Place{Tenant: "acme", Database: "wiki", Name: "plain"}]
	for name, tc := range map[string]struct {
		options transfer.Options
		// want is nil if the selection is refused.
		want dataset.Data
	}{
		"DefaultTenant": {
			transfer.Options{}, dataset.Data{dataset.Default("plain"): data[dataset.Default("plain")], dataset.Default("empty"): data[dataset.Default("empty")]},
		},
		"Renamed": {
			transfer.Options{
				Selection: transfer.Selection{Tenants: names{"acme"}, Collections: names{"plain"}},
				Rename:    transfer.Path{Tenant: "default_tenant", Database: "other", Name: "copy"},
			},
			dataset.Data{{Tenant: "default_tenant", Database: "other", Name: "copy"}: wiki},
		},
		"UnknownTenant":     {transfer.Options{Selection: transfer.Selection{Tenants: names{"acme", "../acme"}}}, nil},
		"UnknownDatabase":   {transfer.Options{Selection: transfer.Selection{Databases: names{"shop"}}}, nil},
		"UnknownCollection": {transfer.Options{Selection: transfer.Selection{Collections: names{"plain", "plane"}}}, nil},
		"TwoIntoOne":        {transfer.Options{Rename: transfer.Path{Name: "one"}}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			if tc.want == nil {
				if _, err := transfer.Compare(t.Context(), from.api(), from.api(), tc.options); !errors.Is(err, transfer.ErrSelection) {
					t.Errorf("want ErrSelection, got %v", err)
				}
				return
			}
			to := start(t, chroma, nil)
			wantCounts(t, run(t, from.api(), to.api(), tc.options), allNew(tc.want))
			to.wantData(tc.want)
		})
	}
}

func TestRefusalComesBeforeFirstWrite(t *testing.T) {
	skip.Below(t, level.Merge)
	one := func(space string, dimension int) dataset.Data {
		return dataset.Data{
			dataset.Default("plain"): {Space: space, EmbeddingFunction: "default", Records: map[string]dataset.Record{"a": {Vector: make([]float32, dimension)}}},
		}
	}
	for name, tc := range map[string]struct {
		from, to string
		can      dataset.Abilities
		existing dataset.Data
		want     string
	}{
		"Sparse":    {vecturaDB, chroma, dataset.Abilities{Sparse: true}, nil, "a sparse vector"},
		"List":      {chroma, oldChroma, dataset.Abilities{Lists: true}, nil, "a list in its metadata"},
		"Schema":    {chroma, oldChroma, dataset.Abilities{Schemas: true}, nil, "needs Chroma 1.3"},
		"Distance":  {chroma, chroma, modern, one("ip", 8), "the distance ip instead of l2"},
		"Dimension": {chroma, chroma, modern, one("l2", 2), "the dimension 2 instead of 8"},
	} {
		t.Run(name, func(t *testing.T) {
			data := dataset.Generate(4, 100, tc.can)
			to := start(t, tc.to, tc.existing)
			report, err := compare(t, start(t, tc.from, data).api(), to.api(), allOf(data)).Apply(t.Context())
			if !errors.Is(err, transfer.ErrRefused) || !strings.Contains(strings.Join(report.Problems(), " "), tc.want) {
				t.Errorf("want a refusal with %q, got %v: %q", tc.want, err, report.Problems())
			}
			to.wantData(tc.existing)
		})
	}
}

func TestCollectionChangesAfterComparison(t *testing.T) {
	skip.Below(t, level.All)
	docs := dataset.Default("docs")
	data := dataset.Data{docs: {Space: "l2", Records: map[string]dataset.Record{"a": {Vector: []float32{1}}}}}
	theirs := dataset.Data{docs: {Space: "l2", Metadata: map[string]any{"owner": "client"}}}
	for name, tc := range map[string]struct {
		deleted        bool
		source, target dataset.Data
		complete       bool
	}{
		"Deleted":         {deleted: true, complete: true},
		"CreatedAgain":    {deleted: true, source: data},
		"CreatedInTarget": {target: theirs},
	} {
		t.Run(name, func(t *testing.T) {
			from, to := start(t, chroma, data), start(t, chroma, nil)
			plan := compare(t, from.api(), to.api(), transfer.Options{})
			if tc.deleted {
				must(t, from.client.DeleteCollection(t.Context(), docs.Name))
			}
			must(t, errors.Join(tc.source.Load(t.Context(), from.client), tc.target.Load(t.Context(), to.client)))
			if report, err := plan.Apply(t.Context()); err != nil || report.Complete() != tc.complete {
				t.Errorf("want complete %t, got %v: %q", tc.complete, err, report.Problems())
			}
			to.wantData(tc.target)
		})
	}
}

func TestLateCollectionsAreNamed(t *testing.T) {
	skip.Below(t, level.All)
	rebuilt := dataset.Data{dataset.Default("rebuilt"): {Space: "l2"}}
	from := start(t, chroma, rebuilt)
	source := chromaapi.New(chromaapi.Config{URL: from.running.URL, Loading: func(int) error { return from.client.DeleteCollection(t.Context(), "rebuilt") }})
	plan := compare(t, source, start(t, chroma, nil).api(), transfer.Options{})
	rebuilt[dataset.Default("late")] = dataset.Collection{Space: "l2"}
	must(t, rebuilt.Load(t.Context(), from.client))
	report, err := plan.Apply(t.Context())
	must(t, err)
	if diff := cmp.Diff([][]string{{"late"}, {"rebuilt, which a client has deleted and created again"}}, [][]string{report.Late, report.Gaps}); diff != "" {
		t.Errorf("the late collections and the gaps: -want, +got:\n%s", diff)
	}
}

func TestInheritedListsAreRemoved(t *testing.T) {
	skip.Below(t, level.Merge)
	with := func(metadata map[string]any) dataset.Data {
		return dataset.Data{dataset.Default("docs"): {Space: "l2", Records: map[string]dataset.Record{"a": {Vector: []float32{1}, Metadata: metadata}}}}
	}
	to, data := start(t, chroma, with(map[string]any{"secret": []any{"deleted"}})), with(nil)
	must(t, to.client.DeleteCollection(t.Context(), "docs"))
	wantCounts(t, run(t, start(t, chroma, data).api(), to.api(), transfer.Options{OnlyMissing: true}), allNew(data))
	to.wantData(data)
}
