package root_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

const (
	chromas   = "/apis/chroma.chromadotnet.org/v1alpha1/namespaces/default/chromas/demo"
	pvcs      = "/persistentvolumeclaims/demo-1"
	lose      = `"spec":{"pvcDeletionPolicy":"Delete"}`
	takenBack = `kubectl patch chroma.chroma.chromadotnet.org -n default demo --type merge -p '{"spec":{"pvcDeletionPolicy":"Retain"}}'`
)

func TestDelete(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"delete", "demo"}, more...) }
	cases := map[string]fixture.Change{
		"Keep": {
			Reason: "With Retain in effect, the Chroma is deleted immediately, and the PVC is checked.", State: "ready", Args: args("--keep-data", "--wait", "--yes"),
			Writes: 1,
		},
		"Lose": {
			Reason: "Nothing is deleted before the policy Delete is in effect. The error says how to restore the policy.",
			State:  "ready", Args: args("--delete-data", "--timeout", "100ms", "--yes"),
			Code: exit.TimedOut, Want: takenBack, Writes: 1,
		},
		"Neither": {Reason: "One of --keep-data and --delete-data is required.", State: "ready", Args: args("--yes"), Code: exit.Usage},
		"Release": {
			Reason: "The command does not delete a ValdOperatorRelease, and prints how to do it.", State: "vald-completed", Args: []string{"delete", "vor/demo"},
			Code: exit.Usage, Want: "kubectl delete valdoperatorrelease -n default demo",
		},
		"Kind": {Reason: "An unknown kind is refused.", State: "ready", Args: []string{"delete", "pod/demo"}, Code: exit.Usage, Want: "neither a Chroma"},
		"Backups": {
			Reason: "The output says how to restore the last backup.",
			State:  "backup", Args: args("--keep-data", "--yes"), Want: "kubectl chroma restore latest --of default/demo", Writes: 1,
		},
		"Both":     {Reason: "The two flags contradict each other.", State: "ready", Args: args("--keep-data", "--delete-data"), Code: exit.Usage},
		"NotAsked": {Reason: "Without a terminal, --yes is required.", State: "ready", Args: args("--delete-data"), Code: exit.Usage},
		"Client":   {Reason: "A client-side dry run prints the change.", State: "ready", Args: args("--delete-data", "--dry-run", "client")},
		"Server":   {Reason: "The API server checks a server-side dry run.", State: "ready", Args: args("--delete-data", "--dry-run", "server")},
		"KeepDry":  {Reason: "With Retain in effect, the policy does not change.", State: "ready", Args: args("--keep-data", "--dry-run", "server")},
		"Vectors": {
			Reason: "The data of a distributed Chroma is in Postgres and a bucket, and is kept.", State: "distributed-ready", Args: args("--keep-data", "--yes"),
			Writes: 6,
		},
		"VectorsWaitUnread": {
			Reason: "The Objects of the MemberLists cannot be read, so the namespace may hang.", State: "distributed-ready",
			Args: args("--keep-data", "--yes", "--wait"), Fault: fixture.Forbid("/objects"), Code: exit.Error, Want: "Do not delete the namespace", Writes: 1,
		},
		"VectorsHeld": {
			Reason: "The error lists the Objects that provider-kubernetes has not released.", State: "distributed-ready",
			Args: args("--keep-data", "--yes", "--wait", "--timeout", "1500ms"), Code: exit.TimedOut,
			Want: "not all of its Objects: compaction-service-memberlist, ", Writes: 6,
		},
		"VectorsServer": {
			Reason: "A server-side dry run of the deletion changes nothing.", State: "distributed-ready", Args: args("--keep-data", "--dry-run", "server"),
		},
		"VectorsNotAsked": {
			Reason: "Deleting a distributed Chroma also needs a confirmation.", State: "distributed-ready", Args: args("--keep-data"), Code: exit.Usage,
		},
		"VectorsLose": {
			Reason: "The data of a distributed Chroma is never deleted.", State: "distributed-ready", Args: args("--delete-data", "--yes"), Code: exit.Refused,
		},
		"KeepUnread": {
			Reason: "Without reading the PVC, the command cannot tell whether it would be kept.",
			State:  "ready", Args: args("--keep-data", "--yes"), Fault: fixture.Forbid("/persistentvolumeclaims"),
			Code: exit.Error,
		},
		"LoseUnread": {
			Reason: "Without reading the PVC, the command cannot tell whether it would be deleted.",
			State:  "ready", Args: args("--delete-data", "--yes", "--wait"), Fault: fixture.Break("/persistentvolumeclaims"),
			Code: exit.Error,
		},
		"Hangs": {
			Reason: "The API server does not answer in time about the PVC.",
			State:  "ready", Args: args("--keep-data", "--yes", "--request-timeout", "1s"), Fault: fixture.Hang("/persistentvolumeclaims"),
			Code: exit.TimedOut,
		},
		"PatchHangs": {
			Reason: "Without an answer, the policy may have changed.",
			State:  "ready", Args: args("--delete-data", "--yes", "--request-timeout", "2s"), Fault: fixture.Writing(fixture.Hang("/")),
			Code: exit.TimedOut, Want: takenBack,
		},
		"PatchForbidden": {
			Reason: "The API server refuses to change the policy.", State: "ready", Args: args("--delete-data", "--yes"), Fault: fixture.Writing(fixture.Forbid("/")),
			Code: exit.Error, Want: `cannot patch resource "chromas"`,
		},
		"CompositeUnread": {
			Reason: "The XChroma has the policy in effect, and cannot be read.",
			State:  "claim-backed", Args: args("--keep-data", "--yes", "--wait"), Fault: fixture.Forbid("/xchromas"),
			Code: exit.Error,
		},
		"Claim": {
			Reason: "A Chroma that is a Crossplane claim is deleted like any other.", State: "claim-backed", Args: args("--keep-data", "--yes"),
			Writes: 1,
		},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

// A crossplane that carries out what a command writes, a few requests later.
type crossplane struct {
	server *fixture.Server
	// composite and its UID.
	kind, name, uid string
	// patched and deleted are the looks since then, at the Chroma and at the PVC; gone those at the composite.
	patched, deleted, gone atomic.Int64
	// terminating PVCs are seen so often before they are gone.
	terminating int64
	// also decides what else happens to a request.
	also fixture.Fault
}

// of a state.
func of(t *testing.T, state, kind, name string) *crossplane {
	t.Helper()
	c := &crossplane{server: fixture.Serve(t, fixture.Load(t, state)...), kind: kind, name: name}
	c.server.Edit(kind, name, func(u *unstructured.Unstructured) { c.uid = string(u.GetUID()) })
	c.server.Fault = c.serve
	return c
}

func (c *crossplane) serve(w http.ResponseWriter, r *http.Request) bool {
	if c.also != nil && c.also(w, r) {
		return true
	}
	switch {
	case r.Method == http.MethodPatch:
		c.patched.Store(1)
	case r.Method == http.MethodDelete:
		c.deleted.Store(1)
	case strings.HasSuffix(r.URL.Path, pvcs) && c.deleted.Load() > 0:
		c.collect(c.deleted.Add(1))
	case strings.HasSuffix(r.URL.Path, "chromas/demo") && c.patched.Load() > 0 && c.deleted.Load() == 0:
		c.carryOut(c.patched.Add(1))
	case strings.HasSuffix(r.URL.Path, c.name) && c.deleted.Load() > 0 && c.kind == "XChroma":
		if c.gone.Add(1) == 2 {
			c.server.Edit(c.kind, c.name, nil)
		}
	}
	return false
}

// carryOut the policy: first in the spec of the composite, then in its status, and last on the PVC.
func (c *crossplane) carryOut(look int64) {
	switch look {
	case 2:
		c.server.Edit(c.kind, c.name, func(u *unstructured.Unstructured) {
			_ = unstructured.SetNestedField(u.Object, "Delete", "spec", "pvcDeletionPolicy")
		})
		for _, kind := range []string{"Chroma", c.kind} {
			name := map[string]string{"Chroma": "demo", c.kind: c.name}[kind]
			c.server.Edit(kind, name, func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, "Delete", "status", "pvcDeletionPolicy")
			})
		}
	case 3:
		c.server.Edit("PersistentVolumeClaim", "demo-1", func(u *unstructured.Unstructured) {
			_ = unstructured.SetNestedSlice(u.Object, []any{map[string]any{"uid": c.uid, "kind": c.kind, "name": c.name}}, "metadata", "ownerReferences")
		})
	}
}

// collect the PVC, which a Pod holds for a while.
func (c *crossplane) collect(look int64) {
	switch look {
	case 2:
		c.server.Edit("PersistentVolumeClaim", "demo-1", func(u *unstructured.Unstructured) {
			_ = unstructured.SetNestedField(u.Object, "2026-01-01T01:00:00Z", "metadata", "deletionTimestamp")
		})
	case 2 + c.terminating:
		c.server.Edit("PersistentVolumeClaim", "demo-1", nil)
	}
}

// deletions that were sent.
func deletions(server *fixture.Server) int {
	count := 0
	for _, write := range server.Writes() {
		if write.Method == http.MethodDelete {
			count++
		}
	}
	return count
}

// runAndCompare runs the command, and compares all that it says and writes.
func runAndCompare(t *testing.T, server *fixture.Server, args ...string) fixture.Result {
	t.Helper()
	got := fixture.Run(t, server, "", args...)
	fixture.Told(t, server, "Crossplane needs a few seconds for the change.", got, args...)
	return got
}

// TestDeleteWaitsForMemberLists, which go one after the other when the Chroma is gone.
func TestDeleteWaitsForMemberLists(t *testing.T) {
	t.Parallel()
	objects := fixture.Load(t, "distributed-ready")
	var names []string
	for _, object := range objects {
		if object.GetKind() != "Object" {
			continue
		}
		names = append(names, object.GetName())
		if len(names) == 1 {
			again := object.DeepCopy()
			again.SetName("another-memberlist")
			again.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "chroma.chromadotnet.org/v1alpha1", Kind: "Chroma", Name: "demo", UID: "another"}})
			objects = append(objects, again)
		}
	}
	server := fixture.Serve(t, objects...)
	var looks atomic.Int64
	server.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodGet || !strings.HasSuffix(r.URL.Path, "/objects") {
			return false
		}
		switch looks.Add(1) { // The first one is before the deletion.
		case 3:
			server.Edit("Object", names[0], nil)
		case 4:
			for _, name := range names[1:] {
				server.Edit("Object", name, nil)
			}
		}
		return false
	}
	got := runAndCompare(t, server, "delete", "demo", "-n", "default", "--keep-data", "--wait", "-y", "--timeout", "20s")
	if got.Code != exit.Fine || looks.Load() != 4 || !strings.HasSuffix(got.Out, "is deleted. The data in Postgres and the bucket is kept.\n") {
		t.Errorf("want its Objects waited for, and none of another Chroma, after %d looks got:\n%s", looks.Load(), got)
	}
}

func TestDeleteData(t *testing.T) {
	t.Parallel()
	for name, composite := range map[string]struct{ state, kind, name string }{
		"WaitsUntilPVCIsDeleted":         {"ready", "Chroma", "demo"},
		"BehindAClaimTheCompositeCounts": {"claim-backed", "XChroma", "demo-6a5fb"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := of(t, composite.state, composite.kind, composite.name)
			c.terminating = 2
			got := runAndCompare(t, c.server, "delete", "demo", "-n", "default", "--delete-data", "--wait", "-y", "--timeout", "20s")
			if got.Code != exit.Fine || !strings.HasSuffix(got.Out, "PVC demo-1 was deleted.\n") || c.deleted.Load() < 4 {
				t.Errorf("want the deletion of the PVC waited for, after %d requests got:\n%s", c.deleted.Load(), got)
			}
			if c.server.Has(composite.kind, composite.name) || deletions(c.server) != 1 {
				t.Errorf("want one deletion, and the composite gone: %v", c.server.Writes())
			}
		})
	}
	t.Run("PVCInUseTimesOut", func(t *testing.T) {
		t.Parallel()
		c := of(t, "ready", "Chroma", "demo")
		c.terminating = 1000
		got := runAndCompare(t, c.server, "delete", "demo", "-n", "default", "--delete-data", "--wait", "-y", "--timeout", "3s")
		if got.Code != exit.TimedOut || !strings.Contains(got.Err, "Something still uses it") {
			t.Errorf("want a PVC that is held, got:\n%s", got)
		}
	})
	t.Run("AReadThatFailsOnceIsTriedAgain", func(t *testing.T) {
		t.Parallel()
		c := of(t, "ready", "Chroma", "demo")
		c.also = fixture.Once("/chromas/demo", 2, fixture.Break("/"))
		got := runAndCompare(t, c.server, "delete", "demo", "-n", "default", "--delete-data", "-y", "--timeout", "20s")
		if got.Code != exit.Fine || deletions(c.server) != 1 || !strings.Contains(got.Err, "trying again") {
			t.Errorf("want one deletion after another look, got %d and:\n%s", deletions(c.server), got)
		}
	})
	t.Run("ADeletionThatIsRefusedLeavesThePolicy", func(t *testing.T) {
		t.Parallel()
		c := of(t, "ready", "Chroma", "demo")
		c.also = func(w http.ResponseWriter, r *http.Request) bool {
			return r.Method == http.MethodDelete && fixture.Forbid("/")(w, r)
		}
		got := runAndCompare(t, c.server, "delete", "demo", "-n", "default", "--delete-data", "-y")
		if got.Code != exit.Error || !strings.Contains(got.Err, "cannot delete resource") || !strings.Contains(got.Err, takenBack) {
			t.Errorf("want the policy told, got:\n%s", got)
		}
	})
	t.Run("AnInterruptLeavesThePolicy", func(t *testing.T) {
		t.Parallel()
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		var patched atomic.Bool
		server.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
			if r.Method == http.MethodPatch {
				patched.Store(true)
			} else if patched.Load() {
				server.Interrupt()
			}
			return false
		}
		got := fixture.Run(t, server, "", "delete", "demo", "-n", "default", "--delete-data", "-y")
		if got.Code != exit.Error || !strings.Contains(got.Err, "interrupted while waiting") || !strings.Contains(got.Err, takenBack) {
			t.Errorf("want an interrupt that is no timeout, got:\n%s", got)
		}
		if deletions(server) > 0 {
			t.Errorf("it was deleted: %v", server.Writes())
		}
	})
}
