package root_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

const fullBackup = `{"snapshot":"1a2b3c4d5e6f","time":"2026-01-01T00:40:00Z","image":"chroma","records":5}`

// withSteps is the entry of fullBackup with its steps.
func withSteps(id, owner string) string {
	return fmt.Sprintf(`{"snapshot":%q,"ownerUID":%q,"continues":"1a2b3c4d5e6f","time":"2026-01-01T00:55:01Z",`+
		`"image":"chroma","records":7,"coversFrom":"2026-01-01T00:30:00Z","coversTo":"2026-01-01T00:55:00Z"}`, id, owner)
}

// continuously serves a state in which demo has fullBackup and a continuous backup. It also returns the UID of demo.
func continuously(t *testing.T, state string) (server *fixture.Server, uid string) {
	t.Helper()
	server = fixture.Serve(t, fixture.Load(t, state)...)
	set("Chroma", "demo", `{spec: {backup: {repositorySecret: {name: demo-backup}, continuous: {interval: 10s}}}, `+
		`status: {backup: `+fullBackup+`}}`)(server)
	server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) { uid = string(u.GetUID()) })
	return server, uid
}

func TestLostVolumeGetsSteps(t *testing.T) {
	for name, tc := range map[string]struct {
		args     string
		unlisted bool
		code     exit.Code
		want     string
	}{
		"Latest":       {"latest", false, exit.Usage, "gets the backup 57e95000, which has 7 records"},
		"Loss":         {"latest", false, exit.Usage, "00:55:01Z are lost. That is the time of the last step"},
		"Full":         {"1a2b", false, exit.Usage, "00:55:01Z. To restore them too, name the backup 57e95000"},
		"Unlisted":     {"latest --yes", true, exit.Unhealthy, "after 2026-01-01T00:40:00Z, name the backup 1a2b3c4d"},
		"UnlistedFull": {"1a2b", true, exit.Usage, "leaves out the steps"},
		"DryRun":       {"latest --dry-run client", false, exit.Fine, "Without --dry-run"},
	} {
		server, uid := continuously(t, "pvc-lost")
		installed(server)
		r := &restoring{Running: &fixture.Running{Server: server}, list: ending{message: "3"}}
		foreign := strings.Replace(withSteps("eeee", "other"), "1a2b", "dddd", 1) // Each cluster has its own full backup.
		r.list.log = "[" + fullBackup + "," + withSteps("57e95000", uid) + "," + foreign + "]"
		if server.Fault = r.serve; tc.unlisted {
			r.list = ending{code: 1, message: "connection refused"}
		}
		got := fixture.Run(t, server, "", strings.Fields("restore --into demo --timeout 2s "+tc.args)...)
		words := strings.Join(strings.Fields(got.Out+got.Err), " ")
		if got.Code != tc.code || !strings.Contains(words, tc.want) || len(server.Changes()) > 0 {
			t.Errorf("%s: want exit code %d, %q and no change, got:\n%s", name, tc.code, tc.want, got)
		}
	}
}

func TestStepsSpareFullBackup(t *testing.T) {
	const list, at = "snapshots", "at 2026-01-01T00:"
	for name, tc := range map[string]struct {
		args, otherUID string
		dead           bool
		creates        []string
		want           string
	}{
		"Covered":       {args: "--at 10m", creates: []string{list, at + "50:00Z"}},
		"AfterLastStep": {args: "--at 2m", creates: []string{list, "backup", at + "58:00Z"}},
		"OtherCluster":  {args: "--at 10m", otherUID: "x", creates: []string{list, "backup", at + "50:00Z"}},
		"Dead":          {args: "--at 10m", dead: true, creates: []string{list, at + "50:00Z"}},
		"DeadTooLate":   {args: "--at 2m", dead: true, creates: []string{list}, want: "57e95000 without a time"},
		"DryRun":        {args: "--at 10m --dry-run client", want: "does not look for steps"},
		"FullByID":      {args: "1a2b", creates: []string{"at "}, want: "leaves out the steps"},
	} {
		server, uid := continuously(t, "backup")
		says(covering("00:30:00", "01:00:01"))(server)
		if tc.dead {
			set("Pod", "demo-1", `{status: {phase: Pending}}`)(server)
		}
		server.Fault = logged("[" + fullBackup + "," + withSteps("57e95000", uid+tc.otherUID) + "]")
		got := fixture.Run(t, server, "", strings.Fields("restore --of demo --name copy "+tc.args)...)
		if diff := cmp.Diff(tc.creates, createdIn(t, server)); diff != "" || !strings.Contains(got.Out+got.Err, tc.want) {
			t.Errorf("%s: want %q. -want, +created:\n%s\n%s", name, tc.want, diff, got)
		}
	}
}

func TestBackupListShowsSteps(t *testing.T) {
	for flags, want := range map[string]string{
		"": "1a2b3c4d with steps; 7 records", "-o json": `"continues": "1a2b3c4d5e6f"`,
	} {
		server, uid := continuously(t, "backup")
		says("2")(server)
		server.Fault = logged("[" + fullBackup + "," + withSteps("57e95000", uid) + "]")
		if got := fixture.Run(t, server, "", strings.Fields("backup list demo "+flags)...); !strings.Contains(got.Out, want) {
			t.Errorf("want %q, got:\n%s", want, got)
		}
	}
}
