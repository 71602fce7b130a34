//go:build e2e && linux

package e2e

import (
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// policy of a manifest.
func policy(of chroma.PVCDeletionPolicy) func(map[string]any) {
	return func(spec map[string]any) { spec["pvcDeletionPolicy"] = string(of) }
}

// waitEffective until the policy in effect is the given one.
func (s *scene) waitEffective(name string, want chroma.PVCDeletionPolicy) {
	s.Helper()
	s.waitState("policy in effect "+string(want), patience, func() (string, bool) {
		got := s.chroma(name).Status.PVCDeletionPolicy
		return string(got), got == want
	})
}

// waitGone until the Chroma, its Pod and its Objects are gone. The garbage collector learns of new kinds every 30 s.
func (s *scene) waitGone(name string) {
	s.Helper()
	s.waitState(name+" gone", 90*time.Second, func() (string, bool) {
		seen, err := s.tryKubectl("get", "chromas,objects.kubernetes.m.crossplane.io,pods,configmaps,services",
			"-l", chroma.LabelChroma+"="+name, "--ignore-not-found", "-o", "name")
		return seen, err == nil && strings.TrimSpace(seen) == "" && s.chroma(name) == nil
	})
}

// TestDeletion deletes a Chroma with each policy and propagation. Kubernetes keeps or deletes the PVC as the policy says.
func TestDeletion(t *testing.T) { //nolint:tparallel // The cases share one turn of overlap.
	overlap(t)
	cases := map[string]struct {
		reason string
		policy chroma.PVCDeletionPolicy
		// before the deletion.
		before func(*scene)
		delete []string
		stays  bool
	}{
		"Retain": {
			reason: "With Retain, the PVC survives its Chroma.",
			policy: chroma.PVCRetain, delete: []string{"delete", "chroma", "demo", "--wait=false"}, stays: true,
		},
		"Delete": {
			reason: "With Delete, Kubernetes deletes the PVC with its Chroma.",
			policy: chroma.PVCDelete, delete: []string{"delete", "chroma", "demo", "--wait=false"},
		},
		"Foreground": {
			reason: "How the deletion propagates changes nothing.",
			policy: chroma.PVCRetain, delete: []string{"delete", "chroma", "demo", "--wait=false", "--cascade=foreground"}, stays: true,
		},
		"ForegroundDelete": {
			reason: "How the deletion propagates changes nothing.",
			policy: chroma.PVCDelete, delete: []string{"delete", "chroma", "demo", "--wait=false", "--cascade=foreground"},
		},
		"ObjectsDeleted": {
			reason: "Deleting the Object manually does not delete the PVC.",
			policy: chroma.PVCRetain, delete: []string{"delete", "chroma", "demo", "--wait=false"}, stays: true,
			before: func(s *scene) { s.kubectl("delete", "objects.kubernetes.m.crossplane.io", "--all", "--wait=false") },
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, 1)
			s.apply(manifest("demo", "1.5.9", policy(tc.policy)))
			s.waitReady("demo", "1.5.9")
			s.waitEffective("demo", tc.policy)
			uid := s.pvc("demo").UID
			if tc.before != nil {
				tc.before(s)
			}
			s.kubectl(tc.delete...)
			s.waitGone("demo")
			if !tc.stays {
				s.waitState("PVC deleted", time.Minute, func() (string, bool) { return "it exists", s.pvc("demo") == nil })
				return
			}
			// A late deletion of the PVC would have happened by then.
			time.Sleep(3 * time.Second)
			if pvc := s.pvc("demo"); pvc == nil || pvc.UID != uid || pvc.DeletionTimestamp != nil {
				t.Errorf("\n%s\nthe PVC with UID %s is lost: %+v", tc.reason, uid, pvc)
			}
		})
	}
}

// TestRetainRightBefore sets Retain and deletes the Chroma at once, several times. Either the API server refuses the deletion, or the PVC
// survives.
func TestRetainRightBefore(t *testing.T) {
	names := []string{"one", "two", "three", "four"}
	s := newScene(t, len(names))
	pvcs := map[string]types.UID{}
	for _, name := range names {
		s.apply(manifest(name, "1.5.9", policy(chroma.PVCDelete)))
	}
	for _, name := range names {
		s.waitReady(name, "1.5.9")
		s.waitEffective(name, chroma.PVCDelete)
		pvcs[name] = s.pvc(name).UID
	}
	var refused []string
	for _, name := range names {
		s.kubectl("patch", "chroma", name, "--type=merge", "-p", `{"spec":{"pvcDeletionPolicy":"Retain"}}`)
		if output, err := s.tryKubectl("delete", "chroma", name, "--wait=false"); err != nil {
			refused = append(refused, name)
			if !strings.Contains(output, "would still be deleted") {
				t.Errorf("want a refusal that explains what to do, got:\n%s", output)
			}
		}
	}
	for _, name := range refused {
		s.waitEffective(name, chroma.PVCRetain)
		s.kubectl("delete", "chroma", name, "--wait=false")
	}
	for _, name := range names {
		s.waitGone(name)
		if pvc := s.pvc(name); pvc == nil || pvc.UID != pvcs[name] || pvc.DeletionTimestamp != nil {
			t.Errorf("the PVC of %s is lost", name)
		}
	}
	s.logf("TestRetainRightBefore: %d of %d deletions were refused at first", len(refused), len(names))
}

// TestNamespaceDeletion deletes a namespace with a Chroma that the admission policy protects. The policy does not block the namespace.
func TestNamespaceDeletion(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", policy(chroma.PVCDelete)))
	s.waitReady("demo", "1.5.9")
	s.waitEffective("demo", chroma.PVCDelete)
	up := func() {}
	if s.node != nil {
		// While the function is down, Retain does not take effect. So the policy refuses to delete this Chroma alone.
		up = s.takeDown(functionPods)
		s.kubectl("patch", "chroma", "demo", "--type=merge", "-p", `{"spec":{"pvcDeletionPolicy":"Retain"}}`)
		if _, err := s.tryKubectl("delete", "chroma", "demo", "--wait=false"); err == nil {
			t.Fatal("the deletion was allowed, and would delete the PVC despite Retain")
		}
	}
	if _, err := s.run(t.Context(), nil, "kubectl", "delete", "namespace", s.namespace, "--wait=false"); err != nil {
		t.Fatal(err)
	}
	s.waitState("deletion of the Chroma", time.Minute, func() (string, bool) {
		of := s.chroma("demo")
		return "it exists", of == nil || of.DeletionTimestamp != nil
	})
	up() // Crossplane waits up to two minutes for a function that does not answer before it goes on with the deletion.
	s.waitState("namespace gone", 2*time.Minute, func() (string, bool) {
		object, err := s.get(t.Context(), kindNamespace, "", s.namespace)
		if object == nil || err != nil {
			return "", err == nil
		}
		_, _, message := conditionOf(object, "NamespaceContentRemaining")
		return message, false
	})
}

// TestAdoption creates a deleted Chroma again. It uses the retained PVC and its version record.
func TestAdoption(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	uid := s.pvc("demo").UID
	first := s.chroma("demo").UID
	s.kubectl("delete", "chroma", "demo")
	// At once, while Kubernetes still deletes the objects of the first Chroma.
	s.apply(manifest("demo", "1.5.0", nil))
	if s.pod("demo") == nil {
		t.Log("the Pod of the first Chroma was gone before the second Chroma was created")
	}
	if got := s.chroma("demo").UID; got == first {
		t.Fatal("the manifest changed the first Chroma instead of creating a second one")
	}
	s.waitCondition("demo", "UpgradeBlocked", "True", "Downgrade")
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.verify("demo")
	if got := s.pvc("demo").UID; got != uid {
		t.Errorf("want the PVC with UID %s, got %s", uid, got)
	}
}
