package transfer_test

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The text of the quota is that of Chroma's source. No server with quotas can run here.
func TestAdaptsToLimits(t *testing.T) {
	skip.Below(t, level.All)
	data := dataset.Generate(5, 1200, modern)
	from := start(t, chroma, data)
	var calls atomic.Int64
	for name, limit := range map[string]func(call) (int, string){
		"BodySize": func(c call) (int, string) {
			if c.size > 20_000 {
				return http.StatusRequestEntityTooLarge, "<html>413 Request Entity Too Large</html>"
			}
			return 0, ""
		},
		"Quota": func(c call) (int, string) {
			if len(c.IDs) > 300 || c.Limit > 300 {
				return http.StatusUnprocessableEntity, `{"message": "Quota exceeded: 'Number of records' exceeded quota limit for action 'Add'"}`
			}
			return 0, ""
		},
		"Busy": func(call) (int, string) {
			return map[int64]int{1: http.StatusTooManyRequests, 5: http.StatusServiceUnavailable, 9: http.StatusInternalServerError}[calls.Add(1)%20], "busy"
		},
	} {
		t.Run(name, func(t *testing.T) {
			to := start(t, chroma, nil)
			wantCounts(t, run(t, from.behind(limit), to.behind(limit), allOf(data)), allNew(data))
			to.wantData(data)
		})
	}
}

func TestLargeRecordsArrive(t *testing.T) {
	skip.Below(t, level.All)
	records := map[string]dataset.Record{}
	for i, size := range []int{3, 3, 3, 9, 0} {
		records[strconv.Itoa(i)] = dataset.Record{Vector: []float32{1}, Metadata: map[string]any{"large": strings.Repeat("x", size<<20)}}
	}
	data := dataset.Data{dataset.Default("large"): {Space: "l2", Records: records}}
	to := start(t, chroma, nil)
	wantCounts(t, run(t, start(t, chroma, data).api(), to.api(), transfer.Options{}), allNew(data))
	to.wantData(data)
}

func TestFailedRecordIsNamed(t *testing.T) {
	skip.Below(t, level.All)
	docs := dataset.Default("docs")
	good := dataset.Generator{Rand: rand.New(rand.NewPCG(6, 0))}.Records(1100, 2)
	with := func(records map[string]dataset.Record) dataset.Data {
		return dataset.Data{docs: {Space: "cosine", Records: records}}
	}
	answer := func(verb string, status int) func(call) (int, string) {
		return func(c call) (int, string) {
			if c.verb == verb && slices.Contains(c.IDs, "bad") {
				return status, "no"
			}
			return 0, ""
		}
	}
	never := answer("", 0)
	for name, tc := range map[string]struct {
		component      float32
		source, target func(call) (int, string)
		want           string
	}{
		// Chroma returns such a component as null.
		"NoNumber":     {1e20, never, never, "the source cannot deliver it: a vector has a component that is no finite number"},
		"SourceFails":  {1, answer("POST get", http.StatusInternalServerError), never, "the source cannot deliver it: the server answers 500: no"},
		"TargetRefuse": {1, never, answer("POST add", http.StatusBadRequest), "the target does not accept it: the server answers 400: no"},
	} {
		t.Run(name, func(t *testing.T) {
			all := maps.Clone(good)
			all["bad"] = dataset.Record{Vector: []float32{tc.component, tc.component}}
			to := start(t, chroma, nil)
			report := run(t, start(t, chroma, with(all)).behind(tc.source), to.behind(tc.target), transfer.Options{})
			wantCounts(t, report, transfer.Counts{Records: 1101, Missing: 1101, Written: 1100, Failed: 1})
			if diff := cmp.Diff([]transfer.Failure{{ID: "bad", Cause: tc.want}}, report.Collections[0].Failures); diff != "" {
				t.Errorf("the failures: -want, +got:\n%s", diff)
			}
			to.wantData(with(good))
		})
	}
}

func TestLostWriteIsNoSuccess(t *testing.T) {
	data := dataset.Generate(7, 10, modern)
	forgetful := start(t, chroma, nil).behind(func(c call) (int, string) {
		if c.verb == "POST add" {
			return http.StatusCreated, "{}"
		}
		return 0, ""
	})
	wantCounts(t, run(t, start(t, chroma, data).api(), forgetful, allOf(data)),
		transfer.Counts{Records: data.Records(), Missing: data.Records(), Failed: data.Records()})
}

// kill the server, and start it again at its port.
func (s *system) kill() {
	address, _ := url.Parse(s.running.URL)
	port, _ := strconv.Atoi(address.Port())
	if err := s.running.Kill(); err != nil {
		s.Error(err)
	}
	s.running = server.Start(s.TB, server.Require(s.TB, s.version), server.Options{Volume: s.volume, Port: port})
}

// VecturaDB survives a kill without the agent.
func TestSurvivesKills(t *testing.T) {
	skip.Below(t, level.Merge)
	data := dataset.Generate(8, 6000, modern)
	from, to := start(t, vecturaDB, data), start(t, vecturaDB, nil)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	events := []func(){to.kill, from.kill, interrupt}
	options, last := allOf(data), 0
	options.Progress = func(p transfer.Progress) {
		if p.Step == transfer.StepWrite && p.Done > last && len(events) > 0 {
			last = p.Done
			events[0]()
			events = events[1:]
		}
	}
	first, err := compare(t, from.api(), to.api(), options).Apply(ctx)
	if !errors.Is(err, context.Canceled) || first.Complete() || first.Total().Failed > 0 {
		t.Fatalf("want an interrupted copy without failed records, got %v: %q", err, first.Problems())
	}
	second := run(t, from.api(), to.api(), allOf(data))
	if written := second.Total().Written; !second.Complete() || written == 0 || written > data.Records()-first.Total().Written {
		t.Errorf("want a second run that writes only the rest, got %+v after %+v", second.Total(), first.Total())
	}
	to.wantData(data)
}

func TestLastPassAfterWritersIsExact(t *testing.T) {
	skip.Below(t, level.All)
	g := dataset.Generator{Rand: rand.New(rand.NewPCG(9, 0))}
	docs, records := dataset.Default("docs"), g.Records(3000, 4)
	data, untouched := dataset.Data{docs: {Space: "l2", Records: records}}, slices.Sorted(maps.Keys(records))
	from, to := start(t, chroma, data), start(t, chroma, nil)
	var writer sync.WaitGroup
	var stop atomic.Bool
	writer.Go(func() {
		for ; !stop.Load() && len(untouched) > 1500; untouched = untouched[20:] {
			added := g.Records(5, 4)
			added[untouched[0]] = g.Record(4)
			if err := errors.Join(dataset.Delete(t.Context(), from.client, docs, untouched[:20]...),
				dataset.Write(t.Context(), from.client, docs, "add", added)); err != nil {
				t.Error(err)
			}
			maps.DeleteFunc(records, func(id string, _ dataset.Record) bool { return slices.Contains(untouched[:20], id) })
			maps.Copy(records, added)
		}
	})
	smallPages := from.behind(func(c call) (int, string) {
		if c.Limit > 100 {
			return http.StatusRequestEntityTooLarge, ""
		}
		return 0, ""
	})
	report := run(t, smallPages, to.api(), transfer.Options{})
	stop.Store(true)
	writer.Wait()
	got, err := dataset.Read(t.Context(), to.client, docs.Tenant)
	must(t, err)
	skipped := slices.DeleteFunc(untouched, func(id string) bool { _, has := got[docs].Records[id]; return has })
	if !report.Complete() || len(skipped) > 0 {
		t.Errorf("a copy under deletions skips %d unchanged records: %q", len(skipped), report.Problems())
	}
	if report := run(t, from.api(), to.api(), transfer.Options{Delete: true}); !report.Complete() {
		t.Errorf("the last pass: %q", report.Problems())
	}
	to.wantData(data)
}

func hundredRecords() (dataset.Place, dataset.Data) {
	docs := dataset.Default("docs")
	return docs, dataset.Data{docs: {Space: "l2", Records: dataset.Generator{Rand: rand.New(rand.NewPCG(11, 0))}.Records(100, 2)}}
}

func TestMovedRecordsHideNoOthers(t *testing.T) {
	skip.Below(t, level.Merge)
	docs, data := hundredRecords()
	from, to := start(t, chroma, data), start(t, chroma, nil)
	order, pages := slices.Sorted(maps.Keys(data[docs].Records)), 0
	report := run(t, from.behind(func(c call) (int, string) {
		if c.Limit > 64 {
			return http.StatusRequestEntityTooLarge, ""
		}
		if c.Limit > 0 {
			if pages++; pages%2 == 0 {
				moved := maps.Clone(data[docs].Records)
				maps.DeleteFunc(moved, func(id string, _ dataset.Record) bool { return id >= order[64] })
				must(t, errors.Join(dataset.Delete(t.Context(), from.client, docs, order[:64]...), dataset.Write(t.Context(), from.client, docs, "add", moved)))
			}
		}
		return 0, ""
	}), to.api(), transfer.Options{})
	wantCounts(t, report, allNew(data))
	to.wantData(data)
}

func TestListedRecordsMustArrive(t *testing.T) {
	_, data := hundredRecords()
	from := start(t, chroma, data)
	for name, tc := range map[string]struct{ emptyAnswers, written int }{"Once": {1, 100}, "OneRound": {2, 100}, "Always": {1000, 0}} {
		t.Run(name, func(t *testing.T) {
			short := func() transfer.Source {
				left := tc.emptyAnswers
				return from.behind(func(c call) (int, string) {
					if c.verb != "POST get" || len(c.IDs) == 0 || left == 0 {
						return 0, ""
					}
					left--
					return http.StatusOK, `{"ids":[],"embeddings":[],"documents":[],"uris":[],"metadatas":[]}`
				})
			}
			saved, _ := save(t, short())
			wantCounts(t, saved.Report, transfer.Counts{Records: 100, Missing: 100, Written: tc.written, Failed: 100 - tc.written})
			if dry := compare(t, short(), from.api(), transfer.Options{}).Report(); dry.Total().Failed != 100-tc.written {
				t.Errorf("want %d failures in a dry run, got %+v", 100-tc.written, dry.Total())
			}
		})
	}
}

func TestFailureKeepsSurplus(t *testing.T) {
	docs, old := hundredRecords()
	data := dataset.Data{docs: {Space: "l2", Records: map[string]dataset.Record{"new": {Vector: []float32{1, 2}}}}}
	to := start(t, chroma, old)
	refusing := to.behind(func(c call) (int, string) {
		return map[string]int{"POST add": http.StatusUnprocessableEntity}[c.verb], "no"
	})
	report := run(t, start(t, chroma, data).api(), refusing, transfer.Options{Delete: true})
	wantCounts(t, report, transfer.Counts{Records: 1, Missing: 1, Surplus: 100, Failed: 1})
	to.wantData(old)
}
