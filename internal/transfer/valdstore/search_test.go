package valdstore

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func (v *vald) reader() transfer.Reader {
	v.Helper()
	store := v.store()
	catalog, err := store.Catalog(v.Context(), transfer.Selection{})
	v.must(err)
	reader, err := store.Read(v.Context(), catalog.Collections[0])
	v.must(err)
	return reader
}

func (v *vald) search(in transfer.Reader, query transfer.Query) []transfer.Neighbour {
	v.Helper()
	found, err := in.(transfer.Searcher).Search(v.Context(), query)
	v.must(err)
	return found
}

func (v *vald) index(into *server, records ...transfer.Record) {
	v.Helper()
	v.insert(into, records...)
	v.must(into.CreateIndex(v.Context()))
}

// at returns a new record at a distance from the origin.
func at(id string, distance float32) transfer.Record {
	return transfer.Record{ID: id, Vector: []float32{distance, 0, 0}}
}

func TestReaderSearch(t *testing.T) {
	t.Parallel()
	update := func(v *vald) {
		v.must(v.agents[0].Remove(v.Context(), "a"))
		v.insert(v.agents[0], at("a", 9))
	}
	for name, tc := range map[string]struct {
		change func(v *vald, reader transfer.Reader)
		want   string
	}{
		"Limit":         {func(v *vald, _ transfer.Reader) { v.index(v.agents[1], at("d", 0)) }, "[{d 0} {a 1} {b 2}]"},
		"Replica":       {func(v *vald, _ transfer.Reader) { v.index(v.agents[1], at("a", 1)) }, "[{a 1} {b 2} {c 3}]"},
		"OldReplica":    {func(v *vald, _ transfer.Reader) { v.index(v.agents[1], at("a", 9)) }, "[{b 2} {c 3} {a 9}]"},
		"Infinite":      {func(v *vald, _ transfer.Reader) { v.index(v.agents[1], far) }, "[{b 2} {c 3}]"},
		"DeadAgent":     {func(v *vald, _ transfer.Reader) { v.agents[0].kill() }, "[{b 2}]"},
		"WaitingInsert": {func(v *vald, _ transfer.Reader) { v.insert(v.agents[0], at("d", 0)) }, "[{a 1} {b 2} {c 3}]"},
		"WaitingUpdate": {func(v *vald, _ transfer.Reader) { update(v) }, "[{b 2} {c 3}]"},
		"WaitingRemoval": {func(v *vald, _ transfer.Reader) {
			v.must(v.agents[0].Remove(v.Context(), "a"))
		}, "[{b 2} {c 3}]"},
		"UpdateAfterListing": {func(v *vald, reader transfer.Reader) {
			v.must(reader.IDs(v.Context(), func([]string) error { return nil }))
			update(v)
			v.index(v.agents[0])
		}, "[{b 2} {c 3}]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			v, query := newVald(t, 2, 1, plain), transfer.Query{Vector: []float32{0, 0, 0}, Limit: 3}
			reader := v.reader()
			empty := v.search(reader, query)
			v.index(v.agents[0], at("a", 1), at("c", 3))
			v.index(v.agents[1], at("b", 2))
			tc.change(v, reader)
			if diff := cmp.Diff("[] "+tc.want, fmt.Sprint(empty, v.search(reader, query))); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			v.must(reader.Close(t.Context()))
		})
	}
}

// far has a distance beyond the range of a float32.
var far = transfer.Record{ID: "a", Vector: []float32{3e38, 3e38, 3e38}}

func TestWriterFindsIDsAmongEqualVectors(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	v, all := newVald(t, 3, 2, plain), vectors(400)
	writer, query := v.writer(v.store()), transfer.Query{Vector: []float32{0, 0, 0}, Limit: 10, Among: []string{"absent"}}
	want := v.search(writer, query)
	for i := range all {
		if all[i].Vector = []float32{0, 3, 4}; i%57 == 0 {
			query.Among, want = append(query.Among, all[i].ID), append(want, transfer.Neighbour{ID: all[i].ID, Distance: 5})
		}
	}
	v.must(writer.Add(t.Context(), all))
	if diff := cmp.Diff(want, v.search(writer, query)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	v.must(writer.Add(t.Context(), []transfer.Record{at("late", 1)}))
	got := v.search(writer, transfer.Query{Vector: query.Vector, Limit: 1})
	if diff := cmp.Diff([]transfer.Neighbour{{ID: "late", Distance: 1}}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	v.must(writer.Close(t.Context()))
	v.hasSaved(append(all, at("late", 1)), 2)
}

// points suit a distance. The first half has whole numbers, if the distance takes them.
func points(distance string, dimension int) []transfer.Record {
	random, all := rand.New(rand.NewPCG(3, 4)), vectors(20)
	for i := range all {
		vector := make([]float32, dimension)
		for j := range vector {
			if vector[j] = 255 * random.Float32(); distance == "poincare" || distance == "lorentz" {
				vector[j] /= 300 * float32(math.Sqrt(float64(dimension)))
			} else if i < len(all)/2 {
				vector[j] = float32(int(vector[j]))
			}
		}
		if distance == "lorentz" {
			vector[0] = float32(math.Hypot(1, length(vector[1:])))
		}
		all[i].Vector = vector
	}
	return all
}

// An agreement counts the neighbours of the source.
type agreement struct {
	Same, Different, Missing int
	// Lax counts the wrong distances that pass too.
	Lax int
}

// agreesWith writes what fits of a source, searches on both sides, and removes the vectors again.
func (v *vald) agreesWith(source *vald) (out agreement) {
	v.Helper()
	admission, reader, writer := v.admits(source), source.reader(), v.writer(v.store())
	held, ids := map[string][]float32{}, []string{}
	for _, record := range source.read(source.store()).Records {
		if admission.CannotHold == nil || admission.CannotHold(record) == "" {
			held[record.ID], ids = record.Vector, append(ids, record.ID)
			v.must(writer.Add(v.Context(), []transfer.Record{record}))
		}
	}
	for i := 0; i < len(ids); i += 3 {
		query, inTarget := held[ids[i]], map[string]float64{}
		for _, n := range v.search(writer, transfer.Query{Vector: query, Limit: 100, Among: ids}) {
			inTarget[n.ID] = n.Distance
		}
		for _, n := range v.search(reader, transfer.Query{Vector: query, Limit: 10}) {
			switch distance, found := inTarget[n.ID]; {
			case held[n.ID] == nil:
			case !found:
				out.Missing++
			case !admission.SameDistance(query, held[n.ID], n.Distance, distance):
				out.Different++
			case n.Distance > 0.2 && admission.SameDistance(query, held[n.ID], n.Distance, distance*1.1):
				out.Lax++
			default:
				out.Same++
			}
		}
	}
	v.must(writer.Delete(v.Context(), ids))
	return out
}

func TestDistancesAgreeAcrossObjectTypes(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	all := []string{"float", "float16", "uint8"}
	for distance, objects := range map[string][]string{
		"l1": all, "l2": all, "innerproduct": all, "cosine": all, "angle": all, "hamming": all[2:], "jaccard": all[2:],
		"normalizedl2": all[:2], "normalizedcosine": all[:2], "normalizedangle": all[:2],
		"poincare": all[:2], "lorentz": all[:2],
	} {
		for _, dimension := range []int{3, 1536} {
			t.Run(fmt.Sprint(distance, "/", dimension), func(t *testing.T) {
				t.Parallel()
				targets, records := map[string]*vald{}, points(distance, dimension)
				for _, object := range objects {
					targets[object] = newVald(t, 1, 1, configOf(distance+"/"+object, dimension))
				}
				for _, from := range objects {
					source := newVald(t, 1, 1, configOf(distance+"/"+from, dimension))
					source.index(source.agents[0], records[:18]...)
					source.insert(source.agents[0], records[18:]...)
					for to, target := range targets {
						got := target.agreesWith(source)
						refused := distance == "lorentz" && from != to && to == "float16"
						if got != (agreement{Same: got.Same}) || (got.Same < 10) != refused {
							t.Errorf("%s to %s: %+v", from, to, got)
						}
					}
				}
			})
		}
	}
}

func TestSearchesTellHyperbolicDistancesApart(t *testing.T) {
	t.Parallel()
	for from, to := range map[string]string{"poincare": "lorentz", "lorentz": "poincare"} {
		source, target := newVald(t, 1, 1, configOf(from+"/float", 3)), newVald(t, 1, 1, configOf(to+"/float", 3))
		records := points(from, 3)
		source.index(source.agents[0], records...)
		// A vector can have the same distance to itself.
		if got := target.agreesWith(source); got.Different+got.Missing <= 5*got.Same {
			t.Errorf("%s to %s: %+v", from, to, got)
		}
	}
}

func TestOnlyTheSameDistanceIsCompared(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	valds := map[string]*vald{}
	for _, types := range []string{
		"l1/float", "l2/float", "innerproduct/float", "cosine/float", "angle/float", "poincare/float", "jaccard/uint8",
		"hamming/uint8", "hamming/float", "normalizedl2/float", "normalizedcosine/float", "normalizedangle/float",
	} {
		valds[types] = newVald(t, 1, 1, configOf(types, 3))
	}
	for from, source := range valds {
		for to, target := range valds {
			if compared := target.admits(source).SameDistance != nil; compared != (from == to) {
				t.Errorf("%s to %s: compared is %t", from, to, compared)
			}
		}
	}
}
