package stores

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A Backend is a system without records.
type Backend struct {
	Target transfer.Target
	// Collection has the dimension 3, and a distance for which each vector is nearest to itself.
	Collection transfer.Collection
	// OnlyVectors says that records have no document, URI or metadata.
	OnlyVectors bool
	// Seal is set for a backup, which only appends. It ends the writing, and opens the result.
	Seal func() transfer.Source
}

// Contract checks what the engine expects of each system. Each rule builds on the state that the last has left.
func Contract(t *testing.T, b Backend) {
	t.Helper()
	ctx, all := t.Context(), b.records()
	existing := b.find(t, b.Target)
	admission, err := b.Target.Admit(ctx, b.Collection, existing)
	if must(t, err); admission.Refusal != "" {
		t.Fatal(admission.Refusal)
	}
	must(t, b.Target.CreateDatabase(ctx, transfer.Database{Tenant: b.Collection.Tenant, Name: b.Collection.Database}))
	writer, err := b.Target.Write(ctx, b.Collection, existing)
	must(t, err)
	has(t, "a new collection is empty", writer, nil)

	must(t, writer.Add(ctx, all[:60]))
	has(t, "a writer reads its own writes", writer, all[:60])
	bare := transfer.Record{ID: all[0].ID, Vector: []float32{-1, -2, -3}}
	must(t, writer.Add(ctx, append([]transfer.Record{bare}, all[50:]...)))
	has(t, "Add leaves existing records unchanged", writer, all)

	for i := 0; i < 2 && b.Seal == nil; i++ {
		must(t, writer.Replace(ctx, []transfer.Change{{Old: all[0], New: bare}}))
		must(t, writer.Delete(ctx, nil))
		must(t, writer.Delete(ctx, append(idsOf(b.records()[100:]), "absent")))
		all = append([]transfer.Record{bare}, all[1:100]...)
		has(t, "Replace leaves nothing of a record, Delete takes only its IDs, and both can be repeated", writer, all)
	}

	recorded := []transfer.Search{{
		Vector: transfer.VectorBytes(all[7].Vector), Neighbours: []transfer.Neighbour{{ID: all[7].ID}},
	}}
	if recorder, records := writer.(transfer.Recorder); records {
		recorder.Record(recorded)
	} else {
		finds(t, writer, all[7])
	}
	must(t, writer.Close(ctx))

	source := transfer.Source(b.Target)
	if b.Seal != nil {
		source = b.Seal()
	}
	listed := b.find(t, source)
	if listed == nil {
		t.Fatal("the catalog lacks the collection")
	}
	reader, err := source.Read(ctx, *listed)
	must(t, err)
	has(t, "the records outlast their writer", reader, all)
	if b.Seal == nil {
		finds(t, reader, all[7])
	} else if diff := cmp.Diff(recorded, listed.Searches); diff != "" {
		t.Errorf("a backup keeps its searches: -want, +got:\n%s", diff)
	}
	if err := reader.IDs(ctx, func([]string) error { return context.Canceled }); !errors.Is(err, context.Canceled) {
		t.Errorf("a listing returns the error of its caller, got %v", err)
	}
	must(t, reader.Close(ctx))
}

func (b Backend) records() (all []transfer.Record) {
	for i := range 130 {
		record := transfer.Record{ID: fmt.Sprintf("%03d ä/\"%%", i), Vector: []float32{float32(i), 0.1, float32(i % 7)}}
		if !b.OnlyVectors && i%2 == 0 {
			record.Document, record.URI = new(strings.Repeat("<\n", i)), new("s3://a")
			record.Metadata = transfer.Metadata{"float": []byte("1.0"), "large": []byte("9223372036854775807")}
		}
		all = append(all, record)
	}
	return all
}

// find returns the collection as a catalog has it, or nil.
func (b Backend) find(t *testing.T, in transfer.Source) *transfer.Collection {
	t.Helper()
	catalog, err := in.Catalog(t.Context(), transfer.Selection{Tenants: []string{b.Collection.Tenant}})
	must(t, err)
	for _, collection := range catalog.Collections {
		if collection.Path == b.Collection.Path {
			return &collection
		}
	}
	return nil
}

// has checks that a reader lists each record once, and returns only the existing ones that it is asked for.
func has(t *testing.T, rule string, reader transfer.Reader, want []transfer.Record) {
	t.Helper()
	var listed []string
	must(t, reader.IDs(t.Context(), func(ids []string) error { listed = append(listed, ids...); return nil }))
	if diff := cmp.Diff(idsOf(want), slices.Sorted(slices.Values(listed))); diff != "" {
		t.Fatalf("%s: the IDs: -want, +got:\n%s", rule, diff)
	}
	for _, asked := range [][]transfer.Record{want, first(1, want), nil} {
		ids := idsOf(asked)
		if len(asked) > 1 {
			ids = append(ids, "absent")
		}
		got, err := reader.Get(t.Context(), ids)
		must(t, err)
		slices.SortFunc(got, func(a, b transfer.Record) int { return strings.Compare(a.ID, b.ID) })
		if diff := cmp.Diff(asked, got, cmpopts.EquateEmpty(), cmpopts.IgnoreFields(transfer.Record{}, "Timestamp")); diff != "" {
			t.Fatalf("%s: the records: -want, +got:\n%s", rule, diff)
		}
	}
}

func finds(t *testing.T, reader transfer.Reader, record transfer.Record) {
	t.Helper()
	searcher, searches := reader.(transfer.Searcher)
	if !searches {
		t.Fatal("a system with an index must answer searches")
	}
	found, err := searcher.Search(t.Context(), transfer.Query{Vector: record.Vector, Limit: 3})
	must(t, err)
	if len(found) != 3 || found[0].ID != record.ID || found[0].Distance > 1e-3 || found[1].Distance > found[2].Distance {
		t.Errorf("want three neighbours from %q on, the nearest first, got %v", record.ID, found)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
