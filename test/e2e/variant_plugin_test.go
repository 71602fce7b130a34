//go:build e2e && linux

package e2e

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestPluginClaimVariant operates Crossplane claims with the plugin only. The plugin changes the claim, and Crossplane copies the change to
// the XChroma.
func TestPluginClaimVariant(t *testing.T) {
	s := newScene(t, 3)
	s.useClaims()
	s.apply(manifest("demo", "1.4.1", nil))
	// Use several Chromas: Crossplane reconciles a Chroma less often after many changes.
	s.apply(manifest("old", "1.5.9", nil))
	s.apply(manifest("gone", "1.5.9", nil))
	s.says(s.chromaCommand(fine, "status", "demo", "-w"), "demo  Ready", "1.4.1")
	s.write("demo")
	composite := s.composite("demo").GetName()

	t.Log("Looking")
	s.says(s.chromaCommand(fine, "status", "demo"), "XChroma "+composite, "1.4.1 runs", chroma.PVCName("demo")+"  Bound")
	s.says(s.chromaCommand(fine, "status", "-A"), s.namespace, "1.4.1", "Ready")
	s.says(s.chromaCommand(fine, "explain", "demo"), "PodReady")
	s.says(s.chromaCommand(fine, "check", "demo"), "a collection was created, written to and deleted", "Permissions of Crossplane")
	s.says(s.chromaCommand(fine, "status", "demo"), chroma.Endpoint("demo", s.namespace))

	t.Log("Upgrading")
	s.says(s.chromaCommand(fine, "upgrade", "check", "demo", "--image", image("1.5.9")), "allowed", "1.5.9")
	s.says(s.chromaCommand(refused, "upgrade", "check", "demo", "--image", image("1.1.1")), "DowngradeChangesFormat")
	s.says(s.chromaCommand(fine, "upgrade", "plan", "demo", "--image", image("1.5.9"), "--trace"),
		"There is no server for", "changes", "Pod "+s.namespace+"/"+chroma.PodName("demo"))
	s.says(s.chromaCommand(fine, "upgrade", "apply", "demo", "--image", image("1.5.9"), "--wait", "--yes"), "demo  Ready", "1.5.9")
	s.settledNow("demo", "1.5.9")
	s.verify("demo")

	t.Log("Restarting")
	before := s.pod("demo").UID
	s.says(s.chromaCommand(fine, "restart", "demo", "--wait", "--yes"), "demo  Ready")
	if now := s.pod("demo"); now == nil || now.UID == before {
		t.Error("the Pod was not replaced")
	}

	t.Log("Going back")
	s.waitReady("old", "1.5.9")
	s.apply(manifest("old", "1.5.0", nil))
	s.waitCondition("old", "UpgradeBlocked", "True", "Downgrade")
	s.says(s.chromaCommand(fine, "status", "old"), "Downgrade", "kubectl chroma allow downgrade old -n "+s.namespace)
	s.chromaCommand(fine, "allow", "downgrade", "old", "--yes")
	s.annotated("old", chroma.AnnotationAllowDowngrade, true)
	s.waitReady("old", "1.5.0")
	s.chromaCommand(fine, "allow", "downgrade", "old", "--revoke")
	s.annotated("old", chroma.AnnotationAllowDowngrade, false)

	t.Log("A report")
	archive := filepath.Join(t.TempDir(), "report.zip")
	s.chromaCommand(fine, "report", "demo", "-f", archive)
	s.checkReport(archive, "chroma-demo", "xchroma-"+composite, "pod-demo-1")

	t.Log("Deleting")
	kept := s.pvc("demo").UID
	s.says(s.chromaCommand(fine, "delete", "demo", "--keep-data", "--wait", "--yes"), chroma.PVCName("demo"))
	if pvc := s.pvc("demo"); pvc == nil || pvc.UID != kept || pvc.DeletionTimestamp != nil || s.chroma("demo") != nil {
		t.Fatal("the PVC is lost, or the Chroma still exists")
	}
	s.says(s.chromaCommand(fine, "delete", "gone", "--delete-data", "--wait", "--yes"), chroma.PVCName("gone"))
	// The Chroma exists until its Pod has stopped.
	s.waitState("PVC deleted", time.Minute, func() (string, bool) { return "it exists", s.pvc("gone") == nil })
	s.chromaCommand(fine, "delete", "old", "--keep-data", "--wait", "--yes")
	// The stopping Pod uses the PVC until its container has ended.
	unused := ""
	s.waitState("PVC unused", time.Minute, func() (string, bool) {
		unused = s.chromaCommand(fine, "volume", "list", "--unused")
		return unused, strings.Contains(unused, chroma.PVCName("old"))
	})
	s.says(unused, chroma.PVCName("demo"), "1.5.9")
	if strings.Contains(unused, chroma.PVCName("gone")) {
		t.Errorf("the list has a deleted PVC:\n%s", unused)
	}
	if left := s.kubectl("get", "xchromas", "-o", "name"); strings.TrimSpace(left) != "" {
		t.Errorf("some XChromas still exist: %s", left)
	}
}

// annotated waits until both the claim and its XChroma have an annotation, or neither.
func (s *scene) annotated(name, annotation string, want bool) {
	s.Helper()
	if _, got := s.chroma(name).Annotations[annotation]; got != want {
		s.Errorf("the annotation %s of the claim: want it there %t, got %t", annotation, want, got)
	}
	s.waitState("annotation of the composite", patience, func() (string, bool) {
		value, got := s.composite(name).GetAnnotations()[annotation]
		return value, got == want
	})
}
