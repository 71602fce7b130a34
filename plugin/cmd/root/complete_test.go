package root_test

import (
	"cmp"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestCompletionFromTheCluster(t *testing.T) {
	cases := map[string]struct {
		reason string
		// state of the cluster, ready when empty.
		state string
		args  []string
		want  string
	}{
		"Name":      {reason: "Names of Chroma.", args: []string{"status", "d"}, want: "demo\n"},
		"PVC":       {reason: "Names of PVCs.", args: []string{"volume", "adopt", "d"}, want: "demo-1\n"},
		"Image":     {reason: "Images that run.", args: []string{"upgrade", "check", "demo", "--image", "docker"}, want: "docker.io/chromadb/chroma:1.5.9\n"},
		"Namespace": {reason: "Namespaces.", args: []string{"status", "--namespace", "def"}, want: "default\n"},
		"Reason":    {reason: "Reasons of the table.", args: []string{"explain", "PVCL"}, want: "PVCLost\n"},
		"Incident": {
			reason: "Only what has an open incident, with its code.", state: "incident", args: []string{"incident", "show", ""}, want: "demo\tincident fjdqnr2b-4\n",
		},
		"Declare":      {reason: "So where it is ended.", state: "incident", args: []string{"incident", "declare", "d"}, want: "demo\tincident fjdqnr2b-4\n"},
		"NoIncident":   {reason: "What has none is not completed.", args: []string{"incident", "show", ""}, want: ":4\n"},
		"IncidentList": {reason: "A list takes no name.", state: "incident", args: []string{"incident", "list", ""}, want: ":4\n"},
		"Client":       {reason: "The clients of the Chroma.", state: "tokens", args: []string{"token", "revoke", "demo", "a"}, want: "acme\nadmin\n:4\n"},
		"NewClient":    {reason: "A new client has a new name.", state: "tokens", args: []string{"token", "create", "demo", ""}, want: ":4\n"},
		"Container":    {state: "access", args: []string{"logs", "demo", "-c", ""}, want: "chroma\nprepare\nreport\nwatch\n"},
		"CopyTarget":   {reason: "A copy has two names.", args: []string{"copy", "other", "d"}, want: "demo\n"},
		"CopyVald":     {state: "vald-saved", args: []string{"copy", "vor/old", "vor/"}, want: "vor/demo\n"},
		"LogsVald":     {state: "vald-saved", args: []string{"logs", "vor/"}, want: "vor/demo\n"},
		"ForwardVald":  {state: "vald-saved", args: []string{"port-forward", "vor/"}, want: "vor/demo\n"},
		"CopyDone":     {reason: "It has no third.", args: []string{"copy", "other", "demo", ""}, want: ":4\n"},
		"AgentImage":   {reason: "The agent has no image of Chroma.", args: []string{"copy", "--image", "docker"}, want: ":0\n"},
		"Snapshot":     {reason: "A restore takes no name of a Chroma first.", args: []string{"restore", "l"}, want: "latest\n"},
		"Into":         {reason: "Its target can be a Vald.", state: "vald-completed", args: []string{"restore", "latest", "--into", "vor/"}, want: "vor/demo\n"},
		"Done":         {reason: "A second name is not completed.", args: []string{"status", "demo", ""}, want: ":4\n"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, cmp.Or(tc.state, "ready"))...)
			if got := fixture.Complete(t, server, tc.args...); !strings.HasPrefix(got.Out, tc.want) {
				t.Errorf("\n%s\nwant %q, got:\n%s", tc.reason, tc.want, got)
			}
		})
	}
}
