package continuous

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A world has a server and a repository in memory, so that a Shipper runs with the clock of synctest. The tests with
// the real ones are in shipper_test.go.
type world struct {
	Repository // No test restores or checks.

	mutex sync.Mutex
	began time.Time
	// writing gives the server a new write for each step.
	writing bool
	// backedUp is when the agent has last heard of a full backup that the shipper did not start.
	backedUp time.Time
	// afterStep runs once, when the server has answered the next request for a step.
	afterStep func()
	// refusal of each step by the server.
	refusal *refusal
	// The errors are those of restic. A silent store never answers an upload.
	saveErr, forgetErr error
	listErr, unlockErr error
	silent             bool

	// pod of the server is nil if its agent knows no last step. Without the Service, only open connections work.
	pod       *serverPod
	noService bool
	// slowForget never ends, and a full backup takes fullTime.
	slowForget bool
	fullTime   time.Duration
	// evict the Pod of the shipper.
	evict func()

	stored []catalog.Snapshot
	// calls are the times since the start at which the shipper has asked for something.
	calls  map[string][]time.Duration
	events report.ContinuousEvents
}

const testInterval, testLineage = 10 * time.Second, "lineage"

var demo = catalog.Source{UID: "u", Namespace: "apps", Name: "demo"}

// withShipper runs a test after the first full backup.
func withShipper(t *testing.T, test func(t *testing.T, w *world)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		w := &world{began: time.Now(), calls: map[string][]time.Duration{}}
		shipper := &Shipper{
			Repository: w, Of: demo, Folder: t.TempDir(), Interval: testInterval, Post: w.dialAndPost, BackUp: w.backUp, Out: io.Discard,
			Connect: w.connect,
			Health: &Health{Tolerated: report.ToleratedDelay(testInterval), Publish: func(events report.ContinuousEvents) {
				defer w.call("publish")()
				w.events = events
			}},
		}
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		w.evict = stop
		running.Go(func() {
			shipper.Run(ctx)
			w.call("end of the shipper")()
		})
		defer running.Wait()
		defer stop()
		synctest.Wait()
		w.mutex.Lock()
		defer w.mutex.Unlock()
		clear(w.calls)
		test(t, w)
	})
}

// runUntil a time since the start. Otherwise the test has the lock.
func (w *world) runUntil(end time.Duration) {
	w.mutex.Unlock()
	defer w.mutex.Lock()
	time.Sleep(time.Until(w.began.Add(end)))
	synctest.Wait()
}

func (w *world) call(name string) (done func()) {
	w.mutex.Lock()
	w.calls[name] = append(w.calls[name], time.Since(w.began))
	return w.mutex.Unlock
}

func (w *world) wantCalls(t *testing.T, name string, seconds ...float64) {
	t.Helper()
	var got []float64
	for _, at := range w.calls[name] {
		got = append(got, at.Seconds())
	}
	if diff := cmp.Diff(seconds, got); diff != "" {
		t.Errorf("the seconds of each %s: -want, +got:\n%s", name, diff)
	}
}

func (w *world) post(_ context.Context, path string, value any) (io.ReadCloser, error) {
	defer w.call(path)()
	answer := &bytes.Buffer{}
	to := newEncoder(answer)
	from, isStep := value.(*cursor)
	switch {
	case !isStep:
		return io.NopCloser(answer), nil
	case from.Lineage == "":
		return io.NopCloser(answer), to.json(kindRefusal, refusal{Remedy: remedyFullBackup, Lineage: testLineage})
	case w.refusal != nil:
		return io.NopCloser(answer), to.json(kindRefusal, w.refusal)
	}
	err := to.json(kindHeader, header{Version: Version, Previous: from.Checksum, Time: time.Now(), BackedUp: w.backedUp})
	if after := w.afterStep; after != nil {
		w.afterStep = nil
		after()
	}
	if w.writing {
		err = errors.Join(err, to.json(kindPosition, position{Collection: "c", Entry: time.Now().Unix()}))
	}
	return io.NopCloser(answer), errors.Join(err, to.end())
}

func (w *world) add(s catalog.Snapshot) string {
	s.ID = rand.Text()
	w.stored = append(w.stored, s)
	return s.ID
}

func (w *world) backUp(ctx context.Context) (*v1alpha1.BackupStatus, error) {
	done := w.call("full backup")
	finished := time.After(w.fullTime)
	done()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-finished:
	}
	defer w.call("end of a full backup")()
	draft := catalog.New(catalog.Listing{Snapshots: w.stored}).Draft(catalog.Request{Of: demo}, catalog.Contents{Lineage: testLineage}, time.Now())
	return &v1alpha1.BackupStatus{Snapshot: w.add(draft.Snapshot())}, nil
}

func (w *world) List(context.Context) (catalog.Catalog, error) {
	defer w.call("list")()
	return catalog.New(catalog.Listing{Snapshots: w.stored}), w.listErr
}

func (w *world) RemoveLeftLocks(context.Context) error {
	defer w.call("unlock")()
	return w.unlockErr
}

func (w *world) ListOrCreate(ctx context.Context, _ catalog.Source) (catalog.Catalog, error) {
	return w.List(ctx)
}

func (*world) ReadState(_ context.Context, id, _ string, value any) error {
	*value.(*cursor) = cursor{Version: Version, Lineage: testLineage, Checksum: id}
	return nil
}

func (w *world) BackupQuickly(ctx context.Context, files restic.Files, _ string) (string, error) {
	done := w.call("upload")
	if w.silent {
		done()
		<-ctx.Done()
		return "", ctx.Err()
	}
	defer done()
	if w.saveErr != nil {
		return "", w.saveErr
	}
	return w.add(catalog.Snapshot{Host: files.Host, Tags: files.Tags}), nil
}

func (w *world) ForgetQuickly(ctx context.Context, ids []string) error {
	done := w.call("deletion")
	if w.slowForget {
		done()
		<-ctx.Done()
		return ctx.Err()
	}
	defer done()
	if w.forgetErr != nil {
		return w.forgetErr
	}
	w.stored = slices.DeleteFunc(w.stored, func(s catalog.Snapshot) bool { return slices.Contains(ids, s.ID) })
	return nil
}

func TestIdleServerNoticesLostBackup(t *testing.T) {
	withShipper(t, func(t *testing.T, w *world) {
		w.runUntil(25 * time.Minute)
		w.wantCalls(t, "list", 600, 1200)
		w.stored = nil
		w.runUntil(time.Hour)
		w.wantCalls(t, "full backup", 1800)
		w.wantCalls(t, "upload")
	})
}

func TestOutageIsRetriedAndReported(t *testing.T) {
	withShipper(t, func(t *testing.T, w *world) {
		w.writing, w.saveErr = true, errors.New("connection refused")
		w.runUntil(70 * time.Second)
		if w.events.Problem != "connection refused" {
			t.Errorf("want the cause, got %+v", w.events)
		}
		w.saveErr = nil
		w.runUntil(80 * time.Second)
		w.wantCalls(t, "upload", 10, 10.5, 11.5, 13.5, 17.5, 25.5, 35.5, 45.5, 55.5, 65.5, 75.5)
		w.wantCalls(t, "publish", 65.5, 75.5)
	})
}

func TestSilentStoreIsTriedAgain(t *testing.T) {
	withShipper(t, func(t *testing.T, w *world) {
		w.writing, w.silent = true, true
		w.runUntil(2 * time.Minute)
		w.wantCalls(t, "upload", 10, 70.5)
	})
}

func TestRepeatedCauseGetsRareFullBackups(t *testing.T) {
	withShipper(t, func(t *testing.T, w *world) {
		w.refusal = needsFullBackup("a record is too large")
		var got []int
		for _, minute := range []int{1, 9, 11, 61} {
			w.runUntil(time.Duration(minute) * time.Minute)
			got = append(got, len(w.calls["full backup"]))
		}
		if diff := cmp.Diff([]int{4, 4, 5, 10}, got); diff != "" {
			t.Errorf("full backups after the first one: -want, +got:\n%s", diff)
		}
	})
}

func TestLockedCleanupWarnsAfterAnHour(t *testing.T) {
	withShipper(t, func(t *testing.T, w *world) {
		const firstCleanup, longestPause = stepsPerCleanup * testInterval, 11 * time.Minute
		w.writing, w.forgetErr = true, &restic.Failure{Command: "forget", Code: 11, Message: "repository is already locked"}
		w.runUntil(firstCleanup)
		w.writing = false
		w.runUntil(firstCleanup + 59*time.Minute)
		w.wantCalls(t, "publish")
		w.runUntil(firstCleanup + time.Hour + longestPause)
		if !strings.Contains(w.events.Warning, "already locked") {
			t.Errorf("want a warning, got %+v", w.events)
		}
		w.forgetErr = nil
		w.runUntil(firstCleanup + time.Hour + 2*longestPause)
		if w.events.Warning != "" || len(w.stored) != 2 {
			t.Errorf("want the full backup and its last step without a warning, got %d snapshots and %+v", len(w.stored), w.events)
		}
	})
}

func TestLostKeyIsReportedAtOnce(t *testing.T) {
	lost := &restic.Failure{Command: "unlock", Code: 12, Message: "wrong password or no key found"}
	for outage, want := range map[time.Duration][]float64{0: {10.5}, 70 * time.Second: {65.5, 75.5}} {
		withShipper(t, func(t *testing.T, w *world) {
			w.writing, w.saveErr = true, errors.New("connection refused")
			w.runUntil(outage)
			w.saveErr, w.listErr = lost, lost
			w.runUntil(time.Hour)
			w.wantCalls(t, "publish", want...)
			if w.events.Problem != lost.Error() {
				t.Errorf("want the cause, got %+v", w.events)
			}
		})
	}
}

func TestLeftLocksWarnWhileStepsGoOn(t *testing.T) {
	withShipper(t, func(t *testing.T, w *world) {
		w.writing, w.unlockErr = true, errors.New("access denied")
		w.runUntil(30 * time.Second)
		w.wantCalls(t, "upload", 10, 20, 30)
		w.unlockErr = nil
		w.runUntil(70 * time.Second)
		w.wantCalls(t, "unlock", 10, 70)
		w.wantCalls(t, "publish", 10, 70)
	})
}
