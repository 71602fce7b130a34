package root_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestRestart(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"restart", "demo"}, more...) }
	cases := map[string]fixture.Change{
		"Server":   {Reason: "The command deletes only the Pod.", State: "ready", Args: args("--yes"), Writes: 1},
		"Incident": {Reason: "The function would not start the server again, so it is not stopped.", State: "incident", Args: args("--yes"), Code: exit.Refused},
		"Terminating": {
			Reason: "The Pod keeps a PVC that is being deleted, so it is not deleted.", State: "pvc-terminating", Args: args("--yes"), Code: exit.Refused,
		},
		"NoPod":           {Reason: "Without a Pod there is nothing to restart.", State: "pvc-lost", Args: args("--yes"), Code: exit.Unhealthy},
		"Distributed":     {Reason: "The function restarts the tiers.", State: "distributed-ready", Args: args("--yes"), Writes: 1},
		"DistributedHeld": {Reason: "The function would ignore the request.", State: "distributed-downgrade", Args: args("--yes"), Code: exit.Refused},
		"NotAsked":        {Reason: "Without a terminal, --yes is required.", State: "ready", Args: args(), Code: exit.Usage},
		"Client":          {Reason: "A client-side dry run prints what would be deleted.", State: "ready", Args: args("--dry-run", "client")},
		"ServerDry":       {Reason: "The API server checks a server-side dry run.", State: "ready", Args: args("--dry-run", "server")},
		"Claim": {
			Reason: "The Pod of a Chroma that is a Crossplane claim is restarted like any other.", State: "claim-backed", Args: args("--yes"), Writes: 1,
		},
		"OneNamespace": {Reason: "The Pod shows whether its Node is lost.", State: "ready", Args: args("--yes"), Fault: fixture.Forbid("/nodes"), Writes: 1},
		"ClaimUnread": {
			Reason: "Without reading the PVC, the command cannot tell whether the data would be kept.",
			State:  "ready", Args: args("--yes"), Fault: fixture.Forbid("/persistentvolumeclaims"),
			Code: exit.Error,
		},
		"ClassGone": {
			Reason: "The API server would refuse the next Pod.", State: "ready", Args: args("--yes"), Code: exit.Refused,
			Before: func(s *fixture.Server) {
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedField(u.Object, "important", "spec", "priorityClassName")
				})
			},
		},
		"PodUnread": {
			Reason: "A Pod that cannot be read may exist.", State: "ready", Args: args("--yes"), Fault: fixture.Forbid("/pods/demo-1"),
			Code: exit.Error,
		},
		"Undeleted": {
			Reason: "The API server refuses the deletion.", State: "ready", Args: args("--yes", "--wait"), Fault: fixture.Writing(fixture.Forbid("/")),
			Code: exit.Error,
		},
		"Hangs": {
			Reason: "The API server does not answer the deletion in time.",
			State:  "ready", Args: args("--yes", "--wait", "--request-timeout", "2s"), Fault: fixture.Writing(fixture.Hang("/")),
			Code: exit.TimedOut,
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}
