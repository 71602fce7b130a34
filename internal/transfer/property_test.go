package transfer_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/stores"
)

// A side is a store with its own clients and faults.
type side struct {
	stores.Memory
	*rand.Rand

	// touched has the IDs that a client has written during the copy.
	touched map[string]bool
	// writes and faults are the chances at each call. largest cuts each answer.
	writes, faults float64
	largest        int
}

func newSide(seed, stream uint64) *side {
	s := &side{Rand: rand.New(rand.NewPCG(seed, stream)), touched: map[string]bool{}, largest: math.MaxInt}
	s.PageSize, s.Before = 2+s.IntN(70), s.before
	s.faults = []float64{0, 0, 0.02, 0.2}[s.IntN(4)]
	if s.IntN(4) == 0 {
		s.largest = 2 + s.IntN(20)
	}
	return s
}

func (s *side) record(id string) transfer.Record {
	return transfer.Record{ID: id, Vector: []float32{s.Float32(), s.Float32()}, Document: new(strconv.Itoa(s.Int()))}
}

func (s *side) before(call stores.Call, ids []string) (int, error) {
	if s.Float64() < s.writes {
		s.write()
	}
	if s.Float64() >= s.faults {
		return map[bool]int{true: s.largest, false: math.MaxInt}[call <= stores.Get], nil
	}
	switch s.IntN(10) {
	case 0:
		return 0, errors.New("the server is away")
	case 1, 2:
		return 0, transfer.RecordError{Cause: errors.New("a record is at fault")}
	case 3:
		return 0, transfer.ErrTooLarge
	}
	return s.IntN(2) * s.IntN(max(5, len(ids))), nil // A short answer, or a write that is acknowledged and lost.
}

// write deletes, updates or moves a range of records, or adds some.
func (s *side) write() {
	order, old := s.Order(), s.Records()
	from := s.IntN(2) * s.IntN(len(order)+1)
	ids, kind := order[from:min(len(order), from+s.IntN(s.PageSize+5))], s.IntN(4)
	if kind == 3 {
		ids = []string{fmt.Sprint("new-", s.Int()), fmt.Sprint("surplus-", s.IntN(20))}
	}
	if kind < 2 {
		s.Remove(ids...)
	}
	for _, id := range ids {
		if s.touched[id] = true; kind == 1 {
			s.Put(old[id])
		} else if kind > 1 {
			s.Put(s.record(id))
		}
	}
}

// A counting source is not compared with an empty target.
type counting struct{ *side }

func (c counting) Count(context.Context, transfer.Collection) (int, error) {
	return len(c.Order()), nil
}

func TestVerifiedMeansEqual(t *testing.T) {
	runs := map[bool]uint64{false: 1000, true: 10_000}[level.Includes(level.All)]
	first, _ := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64)
	results := map[string]uint64{}
	for seed := first * runs; seed < (first+1)*runs && !t.Failed(); seed++ {
		results[randomCopy(t, seed)]++
	}
	t.Log(results)
	// A client can delete a record before each attempt to read it, and add it before each listing.
	if results["failed by writers"] > runs/200 {
		t.Error("writers alone fail too many copies")
	}
	for _, result := range []string{"verified", "verified with writers", "verified with faults", "not verified"} {
		if results[result] < runs/20 {
			t.Errorf("too few runs end as %s", result)
		}
	}
}

func randomCopy(t *testing.T, seed uint64) (result string) {
	from, to := newSide(seed, 1), newSide(seed, 2)
	from.writes = []float64{0, 0.05, 0.3}[from.IntN(3)]
	from.Put()
	filled := to.IntN(3) > 0
	for i := range from.IntN(150) {
		record := from.record(strconv.Itoa(i))
		if from.Put(record); filled && to.IntN(5) > 0 {
			to.Put([]transfer.Record{record, record, to.record(record.ID), to.record(fmt.Sprint("surplus-", i))}[to.IntN(4)])
		}
	}
	options := transfer.Options{Delete: to.IntN(2) == 0, OnlyMissing: to.IntN(4) == 0, Confirmed: to.IntN(2) == 0}
	source, before := from.Records(), to.Records()
	var deleting []string
	to.Before = func(call stores.Call, ids []string) (int, error) {
		if call == stores.Delete {
			deleting = append(deleting, ids...)
		}
		return to.before(call, ids)
	}
	plan := compare(t, []transfer.Source{from, counting{from}}[from.IntN(2)], to, options)
	if order := to.Order(); len(order) > 0 && !options.OnlyMissing && to.Float64() < to.faults {
		to.Remove(order[to.IntN(len(order)):]...) // The target crashes while the user thinks.
		before = to.Records()
	}
	report, err := plan.Apply(t.Context())
	must(t, err)
	after, sum := to.Records(), report.Total()
	fail := func(format string, args ...any) {
		t.Errorf("seed %d: %s\n%+v: %q", seed, fmt.Sprintf(format, args...), sum, report.Problems())
	}

	for id, old := range before {
		_, inSource := source[id]
		if now, has := after[id]; !has && (!options.Delete || inSource && !from.touched[id]) {
			fail("%s was deleted", id)
		} else if has && options.OnlyMissing && !transfer.Identical(old, now) {
			fail("%s was overwritten", id)
		}
	}
	for _, failure := range report.Collections[0].Failures {
		if len(deleting) > 0 && !slices.Contains(deleting, failure.ID) {
			fail("records were deleted despite a failure")
		}
	}
	if !report.Complete() {
		if from.faults+to.faults+from.writes == 0 {
			fail("a copy without faults and writers fails")
		}
		if from.faults+to.faults == 0 && options.Confirmed {
			return "failed by writers"
		}
		return "not verified"
	}

	want := map[string]transfer.Record{}
	maps.Copy(want, source)
	for id, old := range before {
		if _, inSource := source[id]; inSource && options.OnlyMissing || !inSource && !options.Delete {
			want[id] = old
		}
	}
	for _, id := range slices.Concat(slices.Collect(maps.Keys(want)), to.Order()) {
		if !from.touched[id] && !transfer.Identical(want[id], after[id]) {
			fail("the copy is verified, but the untouched record %s differs", id)
			break
		}
	}
	if sum.Records != sum.Equal+sum.Written+sum.Kept+sum.Gone {
		fail("the counts do not add up")
	}
	switch {
	case len(from.touched) > 0:
		return "verified with writers"
	case from.faults+to.faults > 0:
		return "verified with faults"
	}
	return "verified"
}

func TestEachIDHasAnEnd(t *testing.T) {
	type hook = func(call stores.Call, ids []string) (int, error)
	// at changes a store before its nth call of a kind.
	at := func(kind stores.Call, n int, change func()) hook {
		return func(call stores.Call, _ []string) (int, error) {
			if call == kind {
				if n--; n == 0 {
					change()
				}
			}
			return math.MaxInt, nil
		}
	}
	for name, tc := range map[string]struct {
		prepare func(from, to *side)
		want    transfer.Counts
		changed bool
		problem string
	}{
		"Gone": {
			func(from, _ *side) { from.Before = at(stores.Get, 1, func() { from.Remove("0", "1") }) },
			transfer.Counts{Records: 20, Missing: 20, Written: 18, Gone: 2, Surplus: 1, Deleted: 1}, true, "",
		},
		"DeletedAfterItsCopy": {
			func(from, _ *side) { from.Before = at(stores.Count, 3, func() { from.Remove("0") }) },
			transfer.Counts{Records: 20, Missing: 20, Written: 20, Surplus: 1, Deleted: 1}, true, "",
		},
		"Added": {
			func(from, _ *side) { from.Before = at(stores.Get, 1, func() { from.Put(from.record("late")) }) },
			transfer.Counts{Records: 21, Missing: 21, Written: 21, Surplus: 1, Deleted: 1}, true, "",
		},
		"AddedOverSurplus": {
			func(from, _ *side) { from.Before = at(stores.Get, 1, func() { from.Put(from.record("old")) }) },
			transfer.Counts{Records: 21, Missing: 20, Different: 1, Written: 20, Failed: 1, Surplus: 1}, true, "after the comparison",
		},
		"TargetCrashes": {
			func(_, to *side) { to.Before = at(stores.List, 3, func() { to.Remove("19") }) },
			transfer.Counts{Records: 20, Missing: 20, Written: 20, Surplus: 1}, false, "1 of the verified records are gone",
		},
		"OtherDistance": {
			func(_, to *side) { to.Manhattan = true },
			transfer.Counts{Records: 20, Missing: 20, Written: 20, Surplus: 1}, false, "a search gives the record",
		},
		"FindsOnlyQuery": {
			func(_, to *side) {
				to.Before = func(call stores.Call, _ []string) (int, error) {
					return map[bool]int{true: 1, false: math.MaxInt}[call == stores.Search], nil
				}
			},
			transfer.Counts{Records: 20, Missing: 20, Written: 20, Surplus: 1}, false, "find none of the records",
		},
	} {
		t.Run(name, func(t *testing.T) {
			from, to := &side{Rand: rand.New(rand.NewPCG(1, 1))}, &side{}
			for i := range 20 {
				from.Put(from.record(strconv.Itoa(i)))
			}
			to.Put(from.record("old"))
			tc.prepare(from, to)
			report := run(t, from, to, transfer.Options{Delete: true})
			if diff := cmp.Diff(tc.want, report.Total()); diff != "" || report.Collections[0].SourceChanged != tc.changed {
				t.Errorf("%+v: -want, +got:\n%s", report, diff)
			}
			wantSentence(t, report.Problems(), tc.problem)
		})
	}
}

func TestRestoreComparesSearches(t *testing.T) {
	from := &side{Rand: rand.New(rand.NewPCG(1, 1))}
	from.Put(from.record("a"), from.record("b"))
	_, folder := save(t, from)
	for other, want := range map[bool]transfer.SearchResult{false: transfer.SearchesSame, true: transfer.SearchesDifferent} {
		report := restore(t, folder, &stores.Memory{Manhattan: other}, transfer.Options{})
		if got := report.Collections[0].Searches; got != want || report.Complete() == other {
			t.Errorf("want %s, got %s: %q", want, got, report.Problems())
		}
	}
}

func TestPoorIndexIsNamed(t *testing.T) {
	from := &side{Rand: rand.New(rand.NewPCG(1, 1))}
	for i := range 20 {
		from.Put(from.record(strconv.Itoa(i)))
	}
	for found, want := range map[int]string{3: "miss 21 of 30 records", 9: ""} {
		to := &stores.Memory{Before: func(call stores.Call, _ []string) (int, error) {
			return map[bool]int{true: found, false: math.MaxInt}[call == stores.Search], nil
		}}
		wantSentence(t, run(t, from, to, transfer.Options{}).Warnings(), want)
	}
}
