package root_test

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestAccept(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"volume", "accept", "demo"}, more...) }
	cases := map[string]fixture.Change{
		"New":      {Reason: "The annotation has the UID of the lost PVC.", State: "pvc-lost", Args: args("--new", "--yes"), Writes: 1},
		"Nothing":  {Reason: "A missing PVC cannot be used.", State: "pvc-lost", Args: args("--yes"), Code: exit.Refused},
		"NotLost":  {Reason: "A PVC that is not lost needs no acceptance.", State: "ready", Args: args("--new", "--yes"), Code: exit.Refused},
		"NoPVC":    {Reason: "A Chroma that never had a PVC has lost none.", State: "no-status", Args: args("--new", "--yes"), Code: exit.Refused},
		"NotAsked": {Reason: "Without a terminal, --yes is required.", State: "pvc-lost", Args: args("--new"), Code: exit.Usage},
		"Forbidden": {
			Reason: "The missing permission is named.",
			State:  "pvc-lost", Args: args("--new", "--yes"), Fault: fixture.Forbid("/chromas"), Code: exit.Error, Want: `cannot get resource "chromas"`,
		},
		"Replaced": {
			Reason: "The command accepts the existing PVC with its UID.", State: "pvc-replaced", Args: args("--yes"),
			Writes: 1,
		},
		"NewReplaced": {
			Reason: "--new is refused while a PVC exists.", State: "pvc-replaced", Args: args("--new", "--yes"),
			Code: exit.Refused,
		},
		"Terminating": {Reason: "A PVC that is being deleted is not lost yet.", State: "pvc-terminating", Args: args("--new", "--yes"), Code: exit.Refused},
		"Unread": {
			Reason: "A PVC that cannot be read may exist.", State: "pvc-lost", Args: args("--new", "--yes"), Fault: fixture.Forbid("/persistentvolumeclaims"),
			Code: exit.Error,
		},
		"Hangs": {
			Reason: "The API server does not answer in time about the PVC.",
			State:  "ready", Args: args("--new", "--yes", "--request-timeout", "1s"), Fault: fixture.Hang("/persistentvolumeclaims"),
			Code: exit.TimedOut,
		},
		"Client": {Reason: "A client-side dry run prints the change.", State: "pvc-lost", Args: args("--new", "--dry-run", "client")},
		"Server": {Reason: "The API server checks a server-side dry run.", State: "pvc-lost", Args: args("--new", "--dry-run", "server")},
		"Claim": {
			Reason: "The XChroma has the UID of the lost PVC. The annotation is on the claim.", State: "claim-backed", Args: args("--new", "--yes"), Writes: 1,
			Before: func(s *fixture.Server) { s.Edit("PersistentVolumeClaim", "demo-1", nil) },
		},
		"CompositeUnread": {
			Reason: "The status of the claim can be outdated.",
			State:  "claim-backed", Args: args("--new", "--yes"), Fault: fixture.Forbid("/xchromas"), Code: exit.Error,
			Before: func(s *fixture.Server) { s.Edit("PersistentVolumeClaim", "demo-1", nil) },
		},
		"BeingDeleted": {
			Reason: "A PVC that is being deleted cannot be accepted.", State: "pvc-replaced", Before: beingDeleted, Args: args("--yes"), Code: exit.Refused,
		},
		"NewBeingDeleted": {
			Reason: "--new is also refused while the PVC is being deleted.",
			State:  "pvc-replaced", Before: beingDeleted, Args: args("--new", "--yes"), Code: exit.Refused,
		},
		"Distributed": {Reason: "A distributed Chroma has no PVC with its data.", State: "distributed-ready", Args: args("--new", "--yes"), Code: exit.Refused},
		"Unwritten": {
			Reason: "The API server refuses the change.", State: "pvc-lost", Args: args("--new", "--yes"), Fault: fixture.Writing(fixture.Forbid("/")),
			Code: exit.Error, Want: `cannot patch resource "chromas"`,
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

// beingDeleted marks the PVC that replaced the lost one for deletion.
func beingDeleted(s *fixture.Server) {
	s.Edit("PersistentVolumeClaim", "demo-1", func(u *unstructured.Unstructured) { u.SetDeletionTimestamp(&metav1.Time{Time: fixture.Now()}) })
}
