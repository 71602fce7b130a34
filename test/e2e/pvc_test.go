//go:build e2e && linux

package e2e

import (
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestPVCDeleted deletes the PVC of a running server. The server continues until a user deletes its Pod. No server starts on an empty PVC
// until a user confirms it.
func TestPVCDeleted(t *testing.T) {
	overlap(t)
	s := newScene(t, 2)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	pvc, pod := s.pvc("demo").UID, s.pod("demo").UID
	s.kubectl("delete", "pvc", chroma.PVCName("demo"), "--wait=false")

	s.waitCondition("demo", "UpgradeBlocked", "True", "PVCTerminating")
	// A change of the spec does not stop the server either.
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["config"] = map[string]any{"maxPayloadSizeBytes": 1 << 20} }))
	time.Sleep(5 * time.Second)
	if got := s.pod("demo"); got == nil || got.UID != pod || got.DeletionTimestamp != nil {
		t.Fatal("the Pod with the last copy of the data was deleted")
	}
	s.verify("demo")

	s.kubectl("delete", "pod", chroma.PodName("demo"), "--wait=false")
	s.waitCondition("demo", "ServerReady", "False", "PVCLost")
	time.Sleep(5 * time.Second)
	if got := s.pvc("demo"); got != nil {
		t.Fatalf("a new PVC was created without a confirmation: %s", got.UID)
	}
	s.kubectl("annotate", "chroma", "demo", chroma.AnnotationAcceptPVC+"="+chroma.AcceptNewPVCPrefix+string(pvc))
	s.waitReady("demo", "1.5.9")
	if got := s.pvc("demo").UID; got == pvc {
		t.Error("want another PVC, got the lost one")
	}
}

// TestSecondPod mounts the PVC in another Pod while the server is replaced.
func TestSecondPod(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	s.apply(map[string]any{
		"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"name": "reader"},
		"spec": map[string]any{
			"terminationGracePeriodSeconds": 1,
			"containers": []any{map[string]any{
				"name": "pause", "image": "e2e.local/pause:1",
				"volumeMounts": []any{map[string]any{"name": "data", "mountPath": "/data"}},
			}},
			"volumes": []any{map[string]any{"name": "data", "persistentVolumeClaim": map[string]any{"claimName": chroma.PVCName("demo")}}},
		},
	})
	s.kubectl("delete", "pod", chroma.PodName("demo"), "--wait=false")
	s.waitCondition("demo", "ServerReady", "False", "PVCInUse")
	time.Sleep(3 * time.Second)
	if s.pod("demo") != nil {
		t.Fatal("two Pods use the volume")
	}
	s.kubectl("delete", "pod", "reader")
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
}

// TestObjectDeleted deletes the Objects that manage the PVC and the version record.
func TestObjectDeleted(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", policy(chroma.PVCDelete)))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	pvc, pod := s.pvc("demo").UID, s.pod("demo").UID
	for _, name := range []string{chroma.PVCObjectName("demo"), chroma.LedgerObjectName("demo")} {
		object, err := s.get(t.Context(), kindObject, s.namespace, name)
		if err != nil || object == nil {
			t.Fatalf("cannot find Object %s: %v", name, err)
		}
		s.kubectl("delete", "objects.kubernetes.m.crossplane.io", name, "--wait=false")
		s.waitState(name+" created again", patience, func() (string, bool) {
			now, err := s.get(t.Context(), kindObject, s.namespace, name)
			return "", err == nil && now != nil && now.GetUID() != object.GetUID()
		})
	}
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
	if s.pvc("demo").UID != pvc || s.pod("demo").UID != pod {
		t.Error("the PVC or the Pod was replaced")
	}
}
