package watch

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/termination"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

const (
	statusIntact  = `{"state":"Intact"}`
	statusDeleted = `{"state":"LogIncomplete","message":"Chroma has deleted a part of the log."}`
	statusFull    = `{"state":"LogIncomplete","message":"The volume is full."}`
)

// A relayingPod has the files that a kubelet gives the agent.
type relayingPod struct {
	termination.Relay

	t      *testing.T
	folder string
	// life of the Pod.
	life time.Duration
}

// newRelayingPod after prepare, which has left a status on the volume.
func newRelayingPod(t *testing.T, status string) relayingPod {
	t.Helper()
	p := relayingPod{t: t, folder: t.TempDir(), life: 5 * time.Minute,
		TerminationLog: filepath.Join(t.TempDir(), "message"), Relayed: filepath.Join(t.TempDir(), "relayed")}
	p.write(p.TerminationLog, "")
	p.write(filepath.Join(p.folder, "function-chroma.json"), `{"prepared":`+status+`}`)
	if err := p.Begin([]byte(status)); err != nil {
		t.Fatal(err)
	}
	return p
}

func (p relayingPod) write(file, text string) {
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		p.t.Error(err)
	}
}

func (p relayingPod) change(status string) {
	p.write(filepath.Join(p.folder, "function-chroma.json"), `{"changed":true,"prepared":`+status+`}`)
}

// restartAlways a container while the Pod lives, with a back-off of 30 seconds. It returns the message of each end, and that of a final kill.
func (p relayingPod) restartAlways(run func(context.Context)) []string {
	ctx, stop := context.WithTimeout(p.t.Context(), p.life)
	defer stop()
	var messages []string
	for ctx.Err() == nil {
		p.write(p.TerminationLog, "")
		run(ctx)
		message, _ := os.ReadFile(p.TerminationLog)
		messages = append(messages, string(message))
		time.Sleep(30 * time.Second)
	}
	return messages
}

func TestEachStatusIsReportedOnce(t *testing.T) {
	cases := map[string]struct {
		reason   string
		prepared string
		changes  map[time.Duration]string
		want     []string
	}{
		"Unchanged": {reason: "The function has the status from prepare.", prepared: statusDeleted, want: []string{""}},
		"Changed": {
			reason: "After the restart, a crash leaves the same message.", prepared: statusIntact,
			changes: map[time.Duration]string{time.Second: statusDeleted}, want: []string{statusDeleted, statusDeleted},
		},
		"DuringBackOff": {
			reason: "The second change happens while the container does not run.", prepared: statusIntact,
			changes: map[time.Duration]string{time.Second: statusDeleted, 25 * time.Second: statusFull}, want: []string{statusDeleted, statusFull, statusFull},
		},
		"AndBack": {
			reason: "The status from prepare is new after another one.", prepared: statusIntact,
			changes: map[time.Duration]string{time.Second: statusDeleted, 95 * time.Second: statusIntact}, want: []string{statusDeleted, statusIntact, statusIntact},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newRelayingPod(t, tc.prepared)
				for after, status := range tc.changes {
					time.AfterFunc(after, func() { p.change(status) })
				}
				if diff := cmp.Diff(tc.want, p.reports(func(err error) { t.Error(err) })); diff != "" {
					t.Errorf("\n%s\ntermination messages: -want, +got:\n%s", tc.reason, diff)
				}
			})
		})
	}
}

// reports of the container report.
func (p relayingPod) reports(log func(error)) []string {
	watch := sidecarWith(Watch{Relay: p.Relay, Folder: p.folder})
	return p.restartAlways(func(ctx context.Context) {
		Report{Relay: p.Relay}.awaitChange(ctx, func(context.Context) current { return watch.current() }, log)
	})
}

// TestLastReportIsRepeatedOnce, because the kubelet can remove it. The last message of each case is that of the final kill.
func TestLastReportIsRepeatedOnce(t *testing.T) {
	emptied := report.Message(report.Emptied())
	for name, tc := range map[string]struct {
		life  time.Duration
		event func(relayingPod)
		want  []string
	}{
		"NoChange":   {time.Hour, func(relayingPod) {}, []string{""}},
		"Change":     {time.Hour, func(p relayingPod) { p.change(statusDeleted) }, []string{statusDeleted, statusDeleted, statusDeleted}},
		"NotTooSoon": {10 * time.Minute, func(p relayingPod) { p.change(statusDeleted) }, []string{statusDeleted, statusDeleted}},
		"Loss": {time.Minute, func(p relayingPod) {
			must(p.t, loss.NewWitness(p.folder, loss.Memory(p.Relayed)).Note())
			watch := p.Relay
			watch.TerminationLog = filepath.Join(p.t.TempDir(), "message")
			watch.Pass(emptied, true, func(err error) { p.t.Error(err) })
			p.change(statusDeleted)
		}, []string{string(emptied), ""}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				p := newRelayingPod(t, statusIntact)
				p.life = tc.life
				tc.event(p)
				if diff := cmp.Diff(tc.want, p.reports(func(err error) { t.Error(err) })); diff != "" {
					t.Errorf("termination messages: -want, +got:\n%s", diff)
				}
			})
		})
	}
}

func TestFailedPrepareLeavesNoPromise(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newRelayingPod(t, statusIntact)
		must(t, p.KeepUnstored(&v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: "no space", Fault: v1alpha1.FaultDiskFull}))
		const want = `{"state":"NotChecked","message":"no space","fault":"DiskFull"}`
		if diff := cmp.Diff([]string{want, want}, p.reports(func(err error) { t.Error(err) })); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}

func TestProxyRunsOnAfterChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newRelayingPod(t, statusIntact)
		p.change(statusDeleted)
		got := p.restartAlways(func(ctx context.Context) {
			s := sidecarWith(Watch{Relay: p.Relay, Folder: p.folder})
			s.keep(ctx, s.newRoomMaker(nil).Keeper, func(err error) { t.Error(err) })
		})
		if len(got) != 1 {
			t.Errorf("want the proxy to end only with its Pod, got the ends %q", got)
		}
	})
}

func TestRelayWithoutItsFileCausesNoRestarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newRelayingPod(t, statusIntact)
		p.Relayed = filepath.Join(t.TempDir(), "missing", "relayed")
		p.change(statusDeleted)
		var logged error
		if ends := p.reports(func(err error) { logged = err }); len(ends) != 1 || logged == nil {
			t.Errorf("want an error in the log, and only the end of the Pod, got the error %v and the ends %q", logged, ends)
		}
	})
}
