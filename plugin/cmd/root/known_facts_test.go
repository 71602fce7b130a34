package root_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The command backs up the old volume first. The clock of that Job's Node is half a minute ahead.
func TestReplaceBacksUpDespiteFastClock(t *testing.T) {
	skip.Below(t, level.Merge)
	r, jobs, reported := newReplacing(t, "backup"), 0, false
	r.Watch(func(c store.Change) {
		if c.Key.GVK.Kind == "Job" && c.Outcome == store.OutcomeCreated {
			jobs++
		}
	})
	r.fault = func(http.ResponseWriter, *http.Request) bool {
		if len(r.backups) > 1 && !reported {
			reported = true
			demo, ahead := r.demo().DeepCopy(), r.Cluster.Now().Add(30*time.Second).UTC().Format(time.RFC3339)
			untyped.At[map[string]any](demo, "status")["backup"] = map[string]any{"snapshot": "bbbb0001", "time": ahead}
			if _, err := r.Store().Update(demo, store.Options{Manager: "test", Subresource: "status"}); err != nil {
				t.Error(err)
			}
		}
		return false
	}
	got := r.Command(strings.Fields(replaceDemo + "-n=default --timeout=40s")...)
	if jobs == 0 || !strings.Contains(got.Out, "it is now latest") {
		t.Errorf("nothing has backed up the restored data, and the last backup is still %s of the old volume:\n%s",
			live.Text(r.demo(), "status", "backup", "snapshot"), got)
	}
}

// The user leaves when the command says that the restore goes on. Hours later, the data is wrong again.
func TestSecondReplaceReplacesAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	const line = "restore aaaa1111 --into demo --replace"
	r := newReplacing(t, "backup")
	r.EachSecond = func() {
		if r.provision(); len(r.pvcs) > 1 {
			r.Server.Interrupt()
		}
	}
	r.do(line+" --yes", exit.Error, "The restore goes on if you leave")
	r.EachSecond = r.provision
	r.Advance(2 * time.Hour)
	r.do(line, exit.Usage, "Replace the volume")
	if r.do(line+" --yes", exit.Fine); len(r.pvcs) != 3 {
		t.Errorf("want a third PVC, got %d", len(r.pvcs))
	}
}

// The function itself says that the source can have wrong vectors, or lacks records.
func TestCopySparesTargetOfKnownDamage(t *testing.T) {
	skip.Below(t, level.Merge)
	from, to := newShelf(t), newShelf(t)
	from.put(t, "books", map[string]string{"a": "torn"})
	for name, tc := range map[string]struct{ state, status string }{
		"TornVectors": {"tokens", fmt.Sprintf(`{volume: {state: IndexRebuilt, message: %q},
			conditions: [{type: DataIntact, status: "True", reason: IndexRebuilt}]}`, report.MessageSuspectVectors)},
		"PostgresOutdated": {"distributed-ready", `{outdatedCollections: [0b00c5], conditions: [
			{type: Ready, status: "False", reason: Unavailable}, {type: ServerReady, status: "False", reason: PostgresOutdated}]}`},
	} {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			server.AgentAddress, server.Chroma = tenantsAgent(t, server), func(string) string { return strings.TrimPrefix(from.url, "http://") }
			set("Chroma", "demo", strings.ReplaceAll("{status: "+tc.status+"}", "\t", ""))(server)
			to.put(t, "books", map[string]string{"a": "good", "c": "last"})
			got := fixture.Run(t, server, "", "copy", "-n", "default", "demo", to.url, "--tenant=default_tenant", "--delete", "--yes")
			if got.Code != exit.Unhealthy && got.Code != exit.Refused {
				t.Errorf("want a suspect source, got:\n%s", got)
			}
			to.has(t, "books", map[string]string{"a": "good", "c": "last"})
		})
	}
}
