package continuous

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A serverPod has the real Stopper. It is also the connection to itself.
type serverPod struct {
	world    *world
	stopper  *Stopper
	stopping chan struct{}
}

func (w *world) startServer() {
	stopping := make(chan struct{})
	w.pod, w.noService = &serverPod{world: w, stopper: NewStopper("pod", stopping), stopping: stopping}, false
}

// stopServer whose open requests take some time.
func (w *world) stopServer(requests time.Duration) {
	pod, ended := w.pod, make(chan struct{})
	close(pod.stopping)
	time.AfterFunc(requests, func() { close(ended) })
	go func() {
		pod.stopper.Wait(ended)
		w.call("end of the server")()
	}()
}

var errNoHost = errors.New("no such host")

func (w *world) dial() (*serverPod, error) {
	defer w.call("dial")()
	if w.noService || w.pod != nil && w.pod.stopper.over.Load() {
		return nil, errNoHost
	}
	return w.pod, nil
}

func (w *world) connect(context.Context) (Connection, error) {
	if pod, _ := w.dial(); pod != nil {
		return pod, nil
	}
	return nil, errNoHost
}

func (w *world) dialAndPost(ctx context.Context, path string, value any) (io.ReadCloser, error) {
	if _, err := w.dial(); err != nil {
		return nil, err
	}
	return w.post(ctx, path, value)
}

func (*serverPod) Close() error { return nil }

func (p *serverPod) Post(ctx context.Context, path string, value any) (io.ReadCloser, error) {
	if path == report.PathStep || path == report.PathContinuous {
		return p.world.post(ctx, path, value)
	}
	text, err := json.Marshal(value)
	answer, body := io.Pipe()
	flushed := make(chan struct{})
	response := stream{httptest.NewRecorder(), body, sync.OnceFunc(func() { close(flushed) })}
	go func() {
		defer body.Close()
		defer response.Flush()
		p.stopper.Around(http.NotFoundHandler()).
			ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodPost, path, bytes.NewReader(text)))
	}()
	<-flushed
	return answer, err
}

// A stream is a response that a client can read before its end.
type stream struct {
	http.ResponseWriter

	body  io.Writer
	flush func()
}

func (s stream) Flush() { s.flush() }

func (s stream) Write(part []byte) (int, error) {
	s.flush()
	return s.body.Write(part)
}

func TestLastStepTimes(t *testing.T) {
	const second = time.Second
	away := errors.New("connection refused")
	// The events begin at second 2, and the next ordinary step is at second 10.
	for name, tc := range map[string]struct {
		events func(w *world)
		// server and shipper are the seconds at which their Pods end.
		server, shipper []float64
		// saved is the second of the newest step in the repository, and report what the function gets.
		saved  float64
		report string
	}{
		"NewWrites": {server: []float64{3}, saved: 3, report: "saved", events: func(w *world) { w.stopServer(second) }},
		"NoWritesNeedNoStore": {server: []float64{2}, report: "saved", events: func(w *world) {
			w.writing, w.silent = false, true
			w.stopServer(0)
		}},
		"StoreAway": {server: []float64{12}, report: away.Error(), events: func(w *world) {
			w.saveErr = away
			w.stopServer(0)
		}},
		"StoreReturnsAfterStop": {server: []float64{12}, saved: 2, report: "saved", events: func(w *world) {
			w.silent = true
			w.stopServer(0)
			w.runUntil(time.Minute)
			w.silent = false
		}},
		"EndlessRequest": {server: []float64{17}, saved: 17, report: "the server still had open requests", events: func(w *world) {
			w.stopServer(time.Minute)
		}},
		"NeedsFullBackup": {server: []float64{2}, report: "too large, and " + errStopping.Error(), events: func(w *world) {
			w.refusal = needsFullBackup("too large")
			w.stopServer(0)
		}},
		"Refused": {server: []float64{2.25}, report: "starting", events: func(w *world) {
			w.refusal = &refusal{Remedy: remedyRetry, Message: "starting"}
			w.stopServer(0)
		}},
		"DuringFullBackup": {server: []float64{15.5}, saved: 15.5, report: "saved", events: func(w *world) {
			w.refusal, w.fullTime = needsFullBackup("too large"), 5*second
			w.runUntil(11 * second)
			w.refusal = nil
			w.stopServer(0)
		}},
		"DuringCleanup": {server: []float64{1005}, saved: 1005, report: "saved", events: func(w *world) {
			w.slowForget = true
			w.runUntil(1005 * second)
			w.stopServer(0)
		}},
		"Deletion": {server: []float64{9}, shipper: []float64{9}, saved: 9, events: func(w *world) {
			w.noService = true
			w.stopServer(7 * second)
			w.evict()
		}},
		"DeletionWithSilentStore": {server: []float64{12}, shipper: []float64{12}, events: func(w *world) {
			w.silent = true
			w.stopServer(0)
			w.evict()
		}},
		"ShipperEvictedFirst": {server: []float64{4}, shipper: []float64{4}, saved: 4, events: func(w *world) {
			w.evict()
			w.runUntil(4 * second)
			w.stopServer(0)
		}},
		"ShipperWithoutSuccessor": {server: []float64{18}, shipper: []float64{5}, saved: 5, events: func(w *world) {
			w.evict()
			w.runUntil(8 * second)
			w.stopServer(0)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			withShipper(t, func(t *testing.T, w *world) {
				w.startServer()
				w.runUntil(2 * second)
				w.writing = true
				tc.events(w)
				w.runUntil(time.Since(w.began) + 2*time.Minute)
				w.wantCalls(t, "end of the server", tc.server...)
				w.wantCalls(t, "end of the shipper", tc.shipper...)
				saved, reported := 0.0, w.events.LastStep.Cause
				for _, tag := range w.stored[len(w.stored)-1].Tags {
					if at, err := time.Parse("copied="+time.RFC3339, tag); err == nil {
						saved = at.Sub(w.began).Seconds()
					}
				}
				if w.events.LastStep.Saved {
					reported = "saved"
				}
				if diff := cmp.Diff([]any{tc.saved, tc.report}, []any{saved, reported}); diff != "" {
					t.Errorf("the newest step and the report: -want, +got:\n%s", diff)
				}
			})
		})
	}
}

func TestLastStepIsReportedWhileServerIsAway(t *testing.T) {
	for away, want := range map[time.Duration][]float64{20 * time.Second: nil, 50 * time.Second: {37.5, 57.5}} {
		withShipper(t, func(t *testing.T, w *world) {
			w.startServer()
			w.runUntil(2 * time.Second)
			w.stopServer(0)
			w.runUntil(away)
			w.startServer()
			w.runUntil(2 * time.Minute)
			w.wantCalls(t, "publish", want...)
		})
	}
}

// A restore chooses the newest full backup, so a last step that continues an older one would be lost.
func TestLastStepFollowsNewestFullBackup(t *testing.T) {
	withShipper(t, func(t *testing.T, w *world) {
		w.startServer()
		w.runUntil(2 * time.Second)
		all := func() catalog.Catalog { return catalog.New(catalog.Listing{Snapshots: w.stored}) }
		var newest string
		// The full backup ends while the last step is under way.
		w.writing, w.afterStep = true, func() {
			draft := all().Draft(catalog.Request{Of: demo}, catalog.Contents{Lineage: testLineage}, time.Now())
			newest, w.backedUp = w.add(draft.Snapshot()), time.Now()
		}
		w.stopServer(time.Second)
		w.runUntil(2 * time.Minute)
		restored, _ := all().ToContinue(demo, testLineage)
		got := []any{restored.Full().ID, restored.Steps != nil, w.events.LastStep.Saved}
		if diff := cmp.Diff([]any{newest, true, true}, got); diff != "" {
			t.Errorf("the full backup, whether it has steps, and whether the last step is saved: -want, +got:\n%s", diff)
		}
	})
}
