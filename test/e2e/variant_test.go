//go:build e2e && linux

package e2e

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// TestClaimVariant uses the Configuration with Crossplane claims.
func TestClaimVariant(t *testing.T) {
	s := newScene(t, 2)
	s.useClaims()
	s.apply(manifest("kept", "1.5.0", nil))
	s.apply(manifest("gone", "1.5.9", policy(chroma.PVCDelete)))
	s.waitReady("kept", "1.5.0")
	s.waitReady("gone", "1.5.9")
	s.waitEffective("gone", chroma.PVCDelete)
	s.write("kept")
	s.apply(manifest("kept", "1.5.9", nil))
	s.waitReady("kept", "1.5.9")
	s.verify("kept")
	// The user sets the annotations on the claim.
	s.apply(manifest("kept", "1.5.0", nil))
	s.waitCondition("kept", "UpgradeBlocked", "True", "Downgrade")
	s.kubectl("annotate", "chroma", "kept", chroma.AnnotationAllowDowngrade+"=true")
	s.waitReady("kept", "1.5.0")
	s.verify("kept")

	uid := s.pvc("kept").UID
	s.kubectl("delete", "chroma", "kept", "--wait=false")
	s.kubectl("delete", "chroma", "gone", "--wait=false", "--cascade=foreground")
	s.waitGone("kept")
	s.waitGone("gone")
	s.wait("PVC of gone deleted", time.Minute, func() (string, bool) { return "it exists", s.pvc("gone") == nil })
	if pvc := s.pvc("kept"); pvc == nil || pvc.UID != uid || pvc.DeletionTimestamp != nil {
		t.Errorf("the PVC of kept is lost")
	}
}

// TestPromptClaimVariant is TestPrompt with a Crossplane claim.
func TestPromptClaimVariant(t *testing.T) {
	s := newScene(t, 1)
	s.useClaims()
	s.changeFiveTimes(kindXChroma)
}

// TestUpgradeClaimVariant from each release. The Object of release A gave the PVC the XChroma as its owner.
func TestUpgradeClaimVariant(t *testing.T) {
	eachRelease(t, nil, upgradeClaimVariant)
}

func upgradeClaimVariant(t *testing.T, name string) {
	s := newScene(t, 1)
	earlier, current := s.buildCommit(name), s.currentBuild()
	s.useClaims()
	t.Cleanup(func() { s.installBuild(current, "--claims") })
	s.installBuild(earlier, "--claims")
	if isEarly(name) {
		s.allowOwners()
	}
	s.apply(manifest("demo", "1.5.9", policy(chroma.PVCDelete)))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	s.wait("PVC with an owner", patience, func() (string, bool) { return "no owner", len(s.pvc("demo").OwnerReferences) == 1 })
	pod, pvc := s.pod("demo").UID, s.pvc("demo").UID

	s.installBuild(current, "--claims")
	s.apply(manifest("demo", "1.5.9", policy(chroma.PVCRetain)))
	s.waitEffective("demo", chroma.PVCRetain)
	if s.pod("demo").UID != pod {
		t.Error("the upgrade replaced the Pod")
	}
	s.verify("demo")
	s.kubectl("delete", "chroma", "demo", "--wait=false")
	s.waitGone("demo")
	if now := s.pvc("demo"); now == nil || now.UID != pvc || now.DeletionTimestamp != nil {
		t.Error("the PVC is lost")
	}
}

// useClaims installs the Configuration with claims until the test ends. Both Configurations define the same kind, so no Chroma may exist
// then: the tests with claims are the last ones.
func (s *scene) useClaims() {
	s.Helper()
	s.waitNoComposites()
	s.Cleanup(func() { s.replaceConfiguration("configuration-chroma-claims", "configuration-chroma") })
	s.replaceConfiguration("configuration-chroma", "configuration-chroma-claims")
}

// composite resource of a claim: its XChroma.
func (s *scene) composite(name string) *unstructured.Unstructured {
	s.Helper()
	claim, err := s.get(s.Context(), kindChroma, s.namespace, name)
	if err != nil || claim == nil {
		s.Fatalf("cannot find the claim %s: %v", name, err)
	}
	reference, _, _ := unstructured.NestedString(claim.Object, "spec", "resourceRef", "name")
	composite, err := s.get(s.Context(), kindXChroma, "", reference)
	if err != nil || composite == nil {
		s.Fatalf("cannot find the composite %q of %s: %v", reference, name, err)
	}
	return composite
}
