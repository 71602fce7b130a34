package root_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// initializing gives a Pod one init container in a state.
func initializing(container string, state map[string]any) func(*unstructured.Unstructured) {
	return func(u *unstructured.Unstructured) {
		_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"name": container, "state": state}}, "status", "initContainerStatuses")
	}
}

func TestStatusShowsProgress(t *testing.T) {
	logOf := func(container, log string) fixture.Fault {
		return func(w http.ResponseWriter, r *http.Request) bool {
			if !strings.HasSuffix(r.URL.Path, "/log") || r.URL.Query().Get("container") != container {
				return false
			}
			_, _ = io.WriteString(w, log+"\n")
			return true
		}
	}
	building := logOf("prepare", `{"step":"BuildIndex","collection":"books","done":4500,"total":10000}`)
	const built = `building the index (collection "books"), 45 % of 10,000 records`
	cases := map[string]struct {
		reason, container string
		fault             fixture.Fault
		args              []string
		want              string
		shown             bool
	}{
		"Build": {reason: "A build can take minutes.", container: "prepare", fault: building, want: "Agent        " + built, shown: true},
		"Watch": {
			reason:    "restore --wait and repair print the same lines.",
			container: "prepare", fault: building, args: []string{"-w", "--timeout", "2s"}, want: "0s      The agent is " + built + ".", shown: true,
		},
		"Download": {
			reason: "Another container restores.", container: "restore", fault: logOf("restore", `{"step":"Download","done":536870912,"total":1073741824}`),
			want: "downloading the backup, 50 % of 1.0 GiB", shown: true,
		},
		"Check": {
			reason: "A check writes nothing yet.", container: "restore", fault: logOf("restore", `{"step":"ReadForCheck","done":1,"total":2}`),
			want: "reading the backup to check it, 50 % of 2 B", shown: true,
		},
		"History": {
			reason:    "An adopted volume gets its documents into the log.",
			container: "prepare", fault: logOf("prepare", `{"step":"CompleteHistory","done":1,"total":4}`),
			want: "completing the history, 25 % of 4 collections", shown: true,
		},
		"Rewind": {
			reason:    "A restore goes back to a second.",
			container: "restore", fault: logOf("restore", `{"step":"Rewind","done":1,"total":2}`), want: "undoing the later writes, 50 % of 2 records", shown: true,
		},
		"Erase": {
			reason:    "compact prints the same lines.",
			container: "prepare", fault: logOf("prepare", `{"step":"CompactLog","total":1}`), want: "erasing deleted data, 1 collection to go", shown: true,
		},
		"Shrink": {
			reason:    "This step counts nothing.",
			container: "prepare", fault: logOf("prepare", `{"step":"ShrinkDatabase"}`), want: "shrinking the database\n", shown: true,
		},
		"NewerAgent": {
			reason: "The step and its size are unknown.", container: "prepare", fault: logOf("prepare", `{"step":"Polish"}`), want: "at the step Polish\n", shown: true,
		},
		"OlderAgent": {reason: "Its log is empty.", container: "prepare", fault: logOf("prepare", ""), want: "The agent is checking the data"},
		"Forbidden":  {reason: "A missing permission is a note.", container: "prepare", fault: fixture.Forbid("/log"), want: "cannot get resource"},
		"Hangs":      {reason: "The status does not wait for long.", container: "prepare", fault: fixture.Hang("/log"), want: "The agent is checking the data"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "creating")...)
			server.Edit("Pod", "demo-1", initializing(tc.container, map[string]any{"running": map[string]any{"startedAt": "2020-01-01T00:00:00Z"}}))
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", append([]string{"status", "demo", "-n", "default", "--request-timeout", "300ms"}, tc.args...)...)
			if !strings.Contains(got.Out+got.Err, tc.want) || strings.Contains(got.Out, "\n  Agent ") != tc.shown {
				t.Errorf("\n%s\nwant %q, and a line for the agent: %t, got:\n%s", tc.reason, tc.want, tc.shown, got)
			}
			for _, request := range beyond(t, "status", server.Requests()) {
				t.Errorf("status asks for %q, which the table does not name", request)
			}
		})
	}
}

func TestRepairFailsWithDamagedDatabase(t *testing.T) {
	ended := func(message string) func(*unstructured.Unstructured) {
		return initializing("prepare", map[string]any{"terminated": map[string]any{"exitCode": int64(0), "message": message}})
	}
	const intact, damaged = `{"state":"Intact"}`, `{"state":"DatabaseDamaged","message":"Page 5 is never used"}`
	cases := map[string]struct {
		reason, before string
		// after is the result in the next Pod. Empty: the old Pod stays.
		after string
		code  exit.Code
		want  string
	}{
		"Intact": {reason: "The check found nothing.", before: damaged, after: intact, want: "runs.\n\nThe check found no damage."},
		"Rebuilt": {
			reason: "The check repaired an index.", before: intact, after: `{"state":"IndexRebuilt","collections":["books"]}`, want: "built these indexes again: books.",
		},
		"Damaged": {
			reason: "The server is ready all the same.",
			before: intact, after: damaged, code: exit.Unhealthy, want: "kubectl chroma copy demo demo-rescued -n default --all-tenants",
		},
		"OldPod": {reason: "The result of an earlier check does not count.", before: damaged, code: exit.TimedOut, want: "timed out"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.AddAgent("demo-1")
			server.Edit("Pod", "demo-1", ended(tc.before))
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				if r.Method != http.MethodDelete {
					return false
				}
				server.Edit("Pod", "demo-1", func(u *unstructured.Unstructured) {
					if tc.after == "" {
						_ = unstructured.SetNestedField(u.Object, "2100-01-01T00:00:00Z", "metadata", "deletionTimestamp")
						return
					}
					u.SetUID(types.UID("next"))
					ended(tc.after)(u)
				})
				w.Header().Set("Content-Type", "application/json")
				_, _ = io.WriteString(w, `{"apiVersion":"v1","kind":"Status","status":"Success"}`)
				return true
			}
			got := fixture.Run(t, server, "", "repair", "demo", "-n", "default", "--yes", "--timeout", "3s")
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
		})
	}
}
