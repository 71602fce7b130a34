package root_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

const shrunkResult = `{"snapshot":"1a2b3c4d5e6f","time":"2026-01-01T00:30:00Z","size":9,"method":"API","records":1,
"message":"The backup 99998888 has 5000 records.","loss":{"snapshot":"999988887777","time":"2026-01-01T00:00:00Z",
"records":5000,"size":120000000,"warnUntil":"2026-01-08T00:30:00Z"}}`

func TestBackupAfterLoss(t *testing.T) {
	const confirm = "backup create vor/demo -n default --confirm-loss 99998888"
	confirmed := strings.Replace(result, "{", `{"confirmedLoss":"999988887777",`, 1)
	for name, tc := range map[string]struct {
		args, want string
		code       exit.Code
		writes     int
		end        *ending
	}{
		"Warns":    {"backup create vor/demo --wait", confirm, exit.Fine, 1, &ending{message: shrunkResult}},
		"List":     {"backup list vor/demo", confirm, exit.Fine, 1, &ending{message: "1", log: "[" + shrunkResult + "]"}},
		"Confirms": {confirm, "99998888 is confirmed", exit.Fine, 1, &ending{message: confirmed}},
		"NoLoss":   {confirm, "has confirmed no loss", exit.Unhealthy, 1, &ending{message: result}},
		"DryRun":   {confirm + " --dry-run client", "would be created", exit.Fine, 0, nil},
		"NoID":     {"backup create vor/demo --confirm-loss latest", "at least 8 characters", exit.Usage, 0, nil},
	} {
		t.Run(name, jobCase{fixture.Change{
			Reason: "Only the agent's result says what is lost or confirmed.", State: "vald-completed",
			Before: backedUp(vor, "demo-vald-backup"), Args: strings.Fields(tc.args),
			Want: tc.want, Code: tc.code, Writes: tc.writes,
		}, tc.end}.Test)
	}
}

func TestStatusShowsLoss(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
	inTurn(backedUp("Chroma", "any"), set("Chroma", "demo", `{status: {backup: `+shrunkResult+`}}`))(server)
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
		conditions, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
		shrank := map[string]any{"type": "BackupReady", "status": "False", "reason": "BackupShrank"}
		_ = unstructured.SetNestedSlice(u.Object, append(conditions, shrank), "status", "conditions")
	})
	fixes := []string{"restore 99998888 --into demo -n default --only-missing", "--confirm-loss 99998888"}
	for command, wants := range map[string][]string{
		"status demo":         append([]string{"99998888  60m ago  5,000 records"}, fixes...),
		"explain demo":        fixes,
		"backup list":         fixes,
		"backup list -o json": {`"snapshot": "999988887777"`},
	} {
		got := fixture.Run(t, server, "", strings.Fields(command+" -n default")...)
		for _, want := range wants {
			if !strings.Contains(got.String(), want) {
				t.Errorf("%s: want %q, got:\n%s", command, want, got)
			}
		}
	}
}

func TestAdvisedRestoreOfFilesIsAccepted(t *testing.T) {
	files := strings.Replace(shrunkResult, `"method":"API",`, "", 1)
	for want, last := range map[string]string{
		"restore 99998888 --of demo":                           files,
		"restore 99998888 --at 2025-12-31T23:00:00Z --of demo": strings.Replace(files, `"warnUntil"`, `"at":"2025-12-31T23:00:00Z","warnUntil"`, 1),
	} {
		server := fixture.Serve(t, fixture.Load(t, "backup")...)
		// The condition shows only the later failure.
		set("Chroma", "demo", `{status: {backup: `+last+`, backupFailure: {type: Failed, time: "2026-01-01T00:50:00Z"}}}`)(server)
		restore := want + " --name restored-99998888 -n default --wait"
		shows(t, server, "status demo", restore, "copy restored-99998888 demo -n default --all-tenants --only-missing", "--confirm-loss 99998888")
		shows(t, server, restore+" --dry-run client", "restored-99998888 would be created")
		shows(t, server, "restore 99998888 --name demo", "choose another name, with --of demo.")
	}
}

func TestListWarnsUntilRestoreOrEndOfWeek(t *testing.T) {
	const restored = `{id: a, phase: Succeeded, data: InUse, snapshot: "999988887777", time: "2026-01-01T00:40:00Z"}`
	for name, tc := range map[string]struct {
		listed, restore string
		warns           bool
	}{
		"Restored":    {shrunkResult, restored, false},
		"OtherBackup": {shrunkResult, strings.Replace(restored, "9999", "1111", 1), true},
		"WeekIsOver":  {strings.Replace(shrunkResult, "01-08", "01-01", 1), "null", false},
	} {
		server := serveJob(t, "1", "["+tc.listed+"]")
		set("Chroma", "demo", `{status: {restore: `+tc.restore+`}}`)(server)
		got := shows(t, server, "backup list demo", "1a2b3c4d")
		if strings.Contains(got, "--confirm-loss") != tc.warns {
			t.Errorf("%s: want a warning: %t, got:\n%s", name, tc.warns, got)
		}
	}
}
