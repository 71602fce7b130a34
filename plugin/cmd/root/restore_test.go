package root_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// covering is a backup with the times between two of the fixtures' day. It is 01:00:00 there.
func covering(from, to string) string {
	return fmt.Sprintf(`{"snapshot":"7c8d9e0f1a2b","time":"2026-01-01T%[2]sZ","size":1000,"coversFrom":"2026-01-01T%[1]sZ","coversTo":"2026-01-01T%[2]sZ"}`,
		from, to)
}

// afterBackup gives demo a last backup and a retention. Each further Job reports the result.
func afterBackup(last, result string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		says(result)(s)
		s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
			status := map[string]any{}
			_ = json.Unmarshal([]byte(last), &status)
			_ = unstructured.SetNestedMap(u.Object, status, "status", "backup")
		})
		s.Edit("CronJob", "demo-backup", func(u *unstructured.Unstructured) {
			containers, _, _ := unstructured.NestedFieldNoCopy(u.Object, "spec", "jobTemplate", "spec", "template", "spec", "containers")
			agent := containers.([]any)[0].(map[string]any)
			agent["args"] = append(agent["args"].([]any), "--keep=last=1")
		})
	}
}

func TestRestoreToTime(t *testing.T) {
	const (
		older      = `{"snapshot":"9f8e7d6c5b4a","time":"2026-01-01T00:25:00Z","size":1000}`
		backup     = "backup"
		list       = "snapshots"
		created    = "at 2026-01-01T00:50:00Z"
		notCreated = "chroma default/copy was not created: "
	)
	last, fresh := covering("00:30:00", "00:40:00"), covering("00:30:00", "01:00:01")
	listed := func(all ...string) fixture.Fault { return logged("[" + strings.Join(all, ",") + "]") }
	cases := map[string]struct {
		args string
		// result of a Job. Empty: a backup that covers the last half hour.
		result  string
		stopped bool
		fault   fixture.Fault
		code    exit.Code
		want    string
		// creates Jobs with these commands, and a Chroma for this time.
		creates []string
	}{
		"Covered":     {args: "--at 2026-01-01T01:40:00+01:00", want: "as they were at 2026-01-01T00:40:00Z", creates: []string{"at 2026-01-01T00:40:00Z"}},
		"BackupFirst": {args: "--at 10m", fault: backupJobOf("Complete"), want: "backed up first", creates: []string{backup, created}},
		"SecondFirst": {args: "--at 0s --timeout 100ms", code: exit.TimedOut, want: "waiting for the start of that backup at 2026-01-01T01:00:02Z"},
		"BackupFails": {
			args: "--at 10m", result: "wrong password", fault: backupJobOf("Failed"), code: exit.Unhealthy,
			want: notCreated + "the backup failed", creates: []string{backup},
		},
		"HistoryTooShort": {
			args: "--at 10m", result: covering("00:55:00", "01:00:01"), fault: listed(last, covering("00:55:00", "01:00:01")), code: exit.Refused,
			want: "work are 2026-01-01T00:40:00Z and 2026-01-01T00:55:00Z", creates: []string{backup, list},
		},
		"EarlierBackup": {args: "--at 40m", fault: listed(covering("00:10:00", "00:20:00"), last), creates: []string{list, "at 2026-01-01T00:20:00Z"}},
		"AgentDecides":  {args: "--at 40m", fault: listed(older, last), creates: []string{list, "at 2026-01-01T00:20:00Z"}},
		"AfterOlder": {
			args: "--at 33m", fault: listed(older, last), code: exit.Refused, want: "00:30:00Z, which is later. The backup 9f8e7d6c", creates: []string{list},
		},
		"ListFails": {args: "--at 40m", fault: fixture.Forbid("/jobs"), want: "only the agent can check", creates: []string{"at 2026-01-01T00:20:00Z"}},
		"ByID": {
			args: "7c8d --at 10m", fault: listed(last), code: exit.Refused, want: "the backup 7c8d9e0f of default/demo does not cover", creates: []string{list},
		},
		"UnknownID": {args: "aaaa --at 25m", fault: listed(last), code: exit.Refused, want: "that matches aaaa", creates: []string{list}},
		"Stopped": {
			args: "--at 10m", stopped: true, fault: listed(last), code: exit.Refused, want: "which is earlier. For a new backup", creates: []string{list},
		},
		"Lost":         {args: "--at 10m --of apps/demo", creates: []string{created}},
		"OtherSecret":  {args: "--at 10m --secret other", want: "another Secret", creates: []string{created}},
		"ClientDryRun": {args: "--at 0s --dry-run client", want: "chroma default/copy would be created"},
		"ServerDryRun": {args: "--at 0s --dry-run server", want: "chroma default/copy created (server dry run)"},
		"NameTaken":    {args: "--at 10m --name demo", code: exit.Refused, want: "choose another name"},
		"Empty":        {args: "latest --at=", code: exit.Usage, want: "--at must be"},
		"Future":       {args: "--at 2026-01-01T01:00:01Z", code: exit.Usage, want: "in the future"},
		"NoChoice":     {code: exit.Usage, want: "the ID of a snapshot"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "backup")...)
			if tc.result == "" {
				tc.result = fresh
			}
			afterBackup(last, tc.result)(server)
			server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, tc.stopped, "spec", "hibernate")
			})
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", strings.Fields("restore --of demo --name copy -n default "+tc.args)...)
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("want exit code %d and %q, got:\n%s", tc.code, tc.want, got)
			}
			if diff := cmp.Diff(tc.creates, createdIn(t, server)); diff != "" {
				t.Errorf("-want, +created:\n%s\n%s", diff, got)
			}
			for _, request := range beyond(t, "restore", server.Requests()) {
				t.Errorf("restore asks for %q, which the table does not name", request)
			}
		})
	}
}

func TestRestoreAdvisesNoOtherRestore(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "backup")...)
	shrunk := strings.Replace(shrunkResult, "{", `{"coversFrom":"2026-01-01T00:30:00Z","coversTo":"2026-01-01T01:00:01Z",`, 1)
	afterBackup(covering("00:30:00", "00:40:00"), shrunk)(server)
	server.Fault = backupJobOf("Complete")
	got := fixture.Run(t, server, "", strings.Fields("restore --of demo --name copy -n default --at 10m")...)
	if got.Code != exit.Fine || !strings.Contains(got.Err, "Warning: The backup 99998888 has") || strings.Contains(got.Err, "99998888 --") {
		t.Errorf("want a warning without commands, got:\n%s", got)
	}
}

// createdIn returns the command of each new Job, and the time of each new Chroma. No Job may delete backups.
func createdIn(t *testing.T, server *fixture.Server) (all []string) {
	t.Helper()
	for _, write := range server.Changes() {
		object := map[string]any{}
		_ = json.Unmarshal([]byte(write.Body), &object)
		at, _, _ := unstructured.NestedString(object, "spec", "storage", "source", "backup", "at")
		containers, _, _ := unstructured.NestedSlice(object, "spec", "template", "spec", "containers")
		if len(containers) == 0 {
			all = append(all, "at "+at)
			continue
		}
		args, _, _ := unstructured.NestedStringSlice(containers[0].(map[string]any), "args")
		if all = append(all, args[0]); slices.Contains(args, "--keep=last=1") {
			t.Errorf("want a Job without retention, got %v", args)
		}
	}
	return all
}

func TestFailedRestoreToTimeEndsTheWait(t *testing.T) {
	server, exists := fixture.Serve(t, fixture.Load(t, "restored")...), false
	server.Edit("Pod", "demo-1", initializing("restore", map[string]any{"terminated": map[string]any{"exitCode": int64(1), "message": "the words of the agent"}}))
	// The restored Chroma appears when the command creates it.
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.Method == http.MethodPost && !r.URL.Query().Has("dryRun"):
			exists = true
			_, _ = io.WriteString(w, `{"apiVersion":"chroma.chromadotnet.org/v1alpha1","kind":"Chroma"}`)
		case r.Method == http.MethodGet && !exists:
			w.WriteHeader(http.StatusNotFound)
			_, _ = io.WriteString(w, `{"apiVersion":"v1","kind":"Status","status":"Failure","reason":"NotFound","code":404,"details":{"name":"demo"}}`)
		default:
			return false
		}
		return true
	}
	got := fixture.Run(t, server, "", strings.Fields("restore --of apps/demo --at 10m --name demo -n default --wait --timeout 10s")...)
	const want = "it: the words of the agent. To give it up: kubectl delete -n default chroma/demo pvc/demo-1\n"
	if got.Code != exit.Unhealthy || !strings.HasSuffix(got.Err, want) {
		t.Errorf("want exit code %d and the end %q, got:\n%s", exit.Unhealthy, want, got)
	}
}
