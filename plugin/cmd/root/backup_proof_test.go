package root_test

import (
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// serveJob serves a Chroma with backups, whose Jobs succeed with a message and a log.
func serveJob(t *testing.T, message, log string) *fixture.Server {
	t.Helper()
	server := fixture.Serve(t, fixture.Load(t, "backup")...)
	says(message)(server)
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.HasSuffix(r.URL.Path, "/log") {
			return backupJobOf("Complete")(w, r)
		}
		_, _ = io.WriteString(w, log)
		return true
	}
	return server
}

// shows runs a command whose output must have some texts.
func shows(t *testing.T, server *fixture.Server, command string, wants ...string) string {
	t.Helper()
	got := fixture.Run(t, server, "", strings.Fields(command+" -n default")...).String()
	for _, want := range wants {
		if !strings.Contains(got, want) {
			t.Errorf("%s: want %q, got:\n%s", command, want, got)
		}
	}
	return got
}

func TestCommandsShowTheProof(t *testing.T) {
	const (
		at      = "2026-01-01T00:31:00Z"
		listed  = `{"snapshot":"1a2b3c4d5e6f","time":"2026-01-01T00:30:00Z","size":9}`
		earlier = `{"snapshot":"999988887777","time":"2026-01-01T00:00:00Z","size":9}`
		skipped = ": spec.backup.skipReadBack is set"
	)
	proven := strings.Replace(listed, "{", `{"provenAt":"`+at+`",`, 1)
	for command, wants := range map[string][2]string{
		"status demo":               {"read back from the store 29m ago", "no" + skipped},
		"backup create demo --wait": {"read back from the store at " + at, "not proven" + skipped},
		"backup list":               {at, " no\n"},
		"backup list -o json":       {`"proven": true`, `"proven": false`},
		"backup list demo -o json":  {`"provenAt": "` + at, `"proven": false`},
	} {
		for i, last := range []string{proven, listed} {
			server := serveJob(t, last, "["+earlier+","+listed+"]")
			set("Chroma", "demo", `{spec: {backup: {skipReadBack: true}}, status: {backup: `+last+`}}`)(server)
			shows(t, server, command, wants[i])
		}
	}
}

func TestWaitSaysWhyBackupCannotStart(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		job   = "demo-backup-1767229200"
		pod   = `{apiVersion: v1, kind: Pod, metadata: {namespace: default, name: one, labels: {batch.kubernetes.io/job-name: ` + job + `}}, status: `
		event = `{apiVersion: v1, kind: Event, metadata: {namespace: default, name: one}, type: Warning, `
	)
	for want, object := range map[string]string{
		"0/1 nodes are available": pod + `{conditions: [{type: PodScheduled, status: "False", message: 0/1 nodes are available}]}}`,
		"ErrImagePull: not found": pod + `{containerStatuses: [{name: backup, state: {waiting: {reason: ErrImagePull, message: not found}}}]}}`,
		"exceeded quota":          event + `involvedObject: {kind: Job, name: ` + job + `}, message: exceeded quota}`,
	} {
		server := fixture.Serve(t, fixture.Load(t, "backup")...)
		with(object)(server)
		var reads atomic.Int32
		server.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
			if strings.HasSuffix(r.URL.Path, "/jobs/"+job) && reads.Add(1) > 1 {
				server.Interrupt()
			}
			return false
		}
		shows(t, server, "backup create demo --wait", "waiting for the backup: "+want)
	}
}
