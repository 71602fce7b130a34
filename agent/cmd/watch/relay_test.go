package watch

import (
	"context"
	"io"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/termination"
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
}

// newRelayingPod after prepare, which has left a status on the volume.
func newRelayingPod(t *testing.T, status string) relayingPod {
	t.Helper()
	p := relayingPod{t: t, folder: t.TempDir(),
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

// restartAlways a container for five minutes, with a back-off of 30 seconds. It returns the message of each end, and that of a final kill.
func (p relayingPod) restartAlways(run func(context.Context)) []string {
	ctx, stop := context.WithTimeout(p.t.Context(), 5*time.Minute)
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
	containers := map[string]func(context.Context, relayingPod){
		"Watch": func(ctx context.Context, p relayingPod) {
			newSidecar(Watch{Relay: p.Relay, Folder: p.folder}).keep(ctx, func(err error) { p.t.Error(err) })
		},
		"Report": func(ctx context.Context, p relayingPod) {
			if err := (Watch{Relay: p.Relay, Report: p.folder}).Run(ctx, io.Discard); err != nil {
				p.t.Error(err)
			}
		},
	}
	for name, tc := range cases {
		for container, run := range containers {
			t.Run(name+container, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					p := newRelayingPod(t, tc.prepared)
					for after, status := range tc.changes {
						time.AfterFunc(after, func() { p.change(status) })
					}
					got := p.restartAlways(func(ctx context.Context) { run(ctx, p) })
					if diff := cmp.Diff(tc.want, got); diff != "" {
						t.Errorf("\n%s\ntermination messages: -want, +got:\n%s", tc.reason, diff)
					}
				})
			})
		}
	}
}

func TestProxyRunsOnAfterChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newRelayingPod(t, statusIntact)
		p.change(statusDeleted)
		got := p.restartAlways(func(ctx context.Context) {
			newSidecar(Watch{Relay: p.Relay, Folder: p.folder, Tokens: "/tokens"}).keep(ctx, func(err error) { t.Error(err) })
		})
		if len(got) != 1 {
			t.Errorf("want the proxy to end only with its Pod, got the ends %q", got)
		}
		if !(Watch{Relay: p.Relay}).passStatus(p.folder, func(err error) { t.Error(err) }) {
			t.Error("the other container does not report the status")
		}
	})
}

func TestRelayWithoutItsFileCausesNoRestarts(t *testing.T) {
	p := newRelayingPod(t, statusIntact)
	p.Relayed = filepath.Join(t.TempDir(), "missing", "relayed")
	p.change(statusDeleted)
	var logged error
	if (Watch{Relay: p.Relay}).passStatus(p.folder, func(err error) { logged = err }) || logged == nil {
		t.Errorf("want an error in the log, and no end, got the error %v", logged)
	}
}
