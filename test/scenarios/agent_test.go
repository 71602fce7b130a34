package scenarios

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// restart the server, and return how long it was not ready.
func (w *world) restart() time.Duration {
	w.t.Helper()
	old, began := w.pod("demo").GetUID(), w.Now()
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	if !w.Until(5000, func() bool { return w.pod("demo") != nil && w.pod("demo").GetUID() != old && w.running("demo") != "" }) {
		w.t.Fatalf("the server does not start: %s", w.message(finding.ServerReady))
	}
	return w.Now().Sub(began)
}

func (w *world) hasAgent() bool { return len(w.pod("demo").Spec.InitContainers) > 0 }

func TestServerStartsWithoutBrokenAgent(t *testing.T) {
	skip.Below(t, level.All)
	for name, fault := range map[string]simulator.ImageFault{
		"NoImage": {Pull: true}, "PrepareCrashes": {Exits: true, ExitCode: 2},
		"ProxyCrashes": crashingProxy(), "OlderAgent": {NoProxy: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			w.SetImageFault(agentImage, fault)
			if took := w.restart(); took > withoutAgentWithin {
				t.Errorf("want a server within %s, got one after %s", withoutAgentWithin, took)
			}
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			want := finding.LeftInWAL // The agent has run before the server, and not after it.
			if fault.Pull {
				want = finding.NotChecked
			}
			w.want("demo", finding.DataIntact, metav1.ConditionUnknown, want)
			if took := w.restart(); took > 10*time.Second || w.hasAgent() {
				t.Errorf("the next start waits for the failed image again: %s", took)
			}
			w.SetImageFault(agentImage, simulator.ImageFault{})
			w.Advance(time.Hour)
			w.restart()
			w.settle()
			if !w.hasAgent() {
				t.Errorf("the image is not tried again after an hour")
			}
			w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
		})
	}
}

// TestServerStartsWithoutMirroredAgent: a webhook puts its own init container first, and names a mirror without the image.
func TestServerStartsWithoutMirroredAgent(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	const mirror = "mirror.example.org/function-chroma:v1.0.0"
	w.Admit(func(request *store.Request) error {
		containers, found, _ := unstructured.NestedSlice(request.Object.Object, "spec", "initContainers")
		if request.Key.GVK != kindPod || request.Before != nil || !found {
			return nil
		}
		for _, container := range containers {
			container.(map[string]any)["image"] = mirror
		}
		first := map[string]any{"name": "mesh", "image": "registry.example.org/mesh:1"}
		return unstructured.SetNestedSlice(request.Object.Object, append([]any{first}, containers...), "spec", "initContainers")
	})
	w.SetImageFault(mirror, simulator.ImageFault{Pull: true})
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if created := w.podsCreated(); created != 2 {
		t.Errorf("want one Pod with the agent, and one without, got %d Pods", created)
	}
}

// TestProductChangesAfterCrashingAgent: the first server was never ready, but it has opened the data.
func TestProductChangesAfterCrashingAgent(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 1, realFunction)
	r.SetImageFault(agentImage, simulator.ImageFault{Exits: true, ExitCode: 2, OnlySideContainers: true})
	r.spec.Spec.Image = image159
	r.did(r.createXR(nil))
	r.reach(func() bool { return r.because(finding.ServerReady) == finding.PodReady })
	r.spec.Spec.Image = preview3
	r.did(r.applySpec())
	r.settle()
	r.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	r.check(t)
}

func TestRunningPodGetsAgentWithNextStart(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.setAgent("Disabled")
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.DataIntact, metav1.ConditionUnknown, finding.AgentDisabled)
	pod := w.pod("demo").GetUID()
	w.setAgent("Enabled")
	w.settle()
	w.want("demo", finding.DataIntact, metav1.ConditionUnknown, finding.NotChecked)
	w.says(finding.DataIntact, "kubectl chroma restart demo -n default")
	if w.pod("demo").GetUID() != pod {
		t.Errorf("the Pod was replaced")
	}
	w.restart()
	w.settle()
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact)
}

// TestRefusedAgentStartsServerAlone: the rules of the namespace allow the server, but not the agent beside it.
func TestRefusedAgentStartsServerAlone(t *testing.T) {
	skip.Below(t, level.Merge)
	least := memoryRange("")
	_ = unstructured.SetNestedSlice(least.Object, []any{map[string]any{"type": "Container", "min": map[string]any{"memory": "128Mi"}}}, "spec", "limits")
	for name, tc := range map[string]struct {
		rule *unstructured.Unstructured
		says string
	}{
		"Quota":      {memoryQuota("1Gi"), "exceeded quota"},
		"LimitRange": {least, "minimum memory usage per Container is 128Mi"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(tc.rule, chromaOf("demo", image159, withMemory("1Gi")))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			w.want("demo", finding.DataIntact, metav1.ConditionUnknown, finding.NotChecked)
			w.says(finding.DataIntact, tc.says)
			if got := w.podsCreated(); got != 1 {
				t.Errorf("want the refusal predicted, got %d Pods", got)
			}
		})
	}
}

func TestDataIntact(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		volume  faults.Volume
		keepLog bool
		want    string
	}{
		"Intact":        {keepLog: true, want: "True Intact"},
		"Rebuilt":       {volume: faults.Volume{Damaged: true}, keepLog: true, want: "True IndexRebuilt"},
		"Damaged":       {volume: faults.Volume{Damaged: true}, want: "False IndexDamaged"},
		"NotBuilt":      {volume: faults.Volume{Damaged: true, Memory: 32 * gibibyte}, keepLog: true, want: "False IndexNotBuilt"},
		"LogIncomplete": {want: "False LogIncomplete"},
		"NotChecked":    {volume: faults.Volume{Unreadable: true}, keepLog: true, want: "Unknown NotChecked"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { c.Spec.Storage.KeepLog = &tc.keepLog }))
			w.settle()
			volume := w.Volume(w.pvc("demo").GetUID())
			volume.Damaged, volume.Memory, volume.Unreadable = tc.volume.Damaged, tc.volume.Memory, tc.volume.Unreadable
			w.restart()
			w.settle()
			if got := w.condition("demo", finding.DataIntact); got != tc.want {
				t.Errorf("DataIntact: want %s, got %s", tc.want, got)
			}
		})
	}
}

func TestDataIntactOfNewVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, tc := range map[string]struct {
		image   string
		keepLog bool
		want    string
	}{
		"Protected":  {image159, true, "True Intact"},
		"WithoutLog": {image159, false, "False LogIncomplete"},
		"VecturaDB":  {preview3, true, "True Intact"},
		"NewPreview": {"ghcr.io/vecturadb/vecturadb:1.0.0-preview.9", true, "Unknown NotChecked"},
		"NewVersion": {chromas + ":1.99.0", true, "Unknown NotChecked"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(chromaOf("demo", tc.image, func(c *chroma.Chroma) { c.Spec.Storage.KeepLog = &tc.keepLog }))
			w.settle()
			if got := w.condition("demo", finding.DataIntact); got != tc.want {
				t.Errorf("DataIntact: want %s, got %s", tc.want, got)
			}
		})
	}
}

// TestDataOfNewVersionNeedsUpdate: the agent cannot check a data format that it does not know. A restart does not change that.
func TestDataOfNewVersionNeedsUpdate(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.Volume(w.pvc("demo").GetUID()).Unreadable = true
	w.apply(chromaOf("demo", chromas+":1.99.0", nil))
	w.settle()
	w.want("demo", finding.DataIntact, metav1.ConditionUnknown, finding.NotChecked)
	w.says(finding.DataIntact, "does not know Chroma 1.99.0")
}

// TestRewrittenImageNeedsNoUpdate: a webhook replaced the tag by a digest, but the agent knows the version.
func TestRewrittenImageNeedsNoUpdate(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.Volume(w.pvc("demo").GetUID()).Unreadable = true
	w.SetImageWebhook(func(string) string { return chromas + "@sha256:" + strings.Repeat("a", 64) }, false)
	w.restart()
	w.settle()
	w.want("demo", finding.DataIntact, metav1.ConditionUnknown, finding.NotChecked)
	w.says(finding.DataIntact, "To check the data, restart the server")
}

// clonedFrom a Chroma with an image: its PVC is left, without the annotations of the original.
func clonedFrom(t *testing.T, image string) *world {
	t.Helper()
	w := ready(t, image)
	w.cloneVolume()
	return w
}

// cloneVolume for a PVC without a version record, and delete the original and its Chroma.
func (w *world) cloneVolume() {
	original := w.pvc("demo").GetUID()
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.apply(foreign(handedOver(), nil))
	w.CloneVolume(original, w.pvc("demo").GetUID())
}

// TestClonedPVCStartsServer with the version record on the volume: the annotations of the original were lost.
func TestClonedPVCStartsServer(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		wanted, running string
		blocked         finding.Reason
	}{
		"SameVersion":  {wanted: image159, running: image159, blocked: finding.NotBlocked},
		"OlderVersion": {wanted: image141, blocked: finding.DowngradeChangesFormat},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := clonedFrom(t, image159)
			w.apply(chromaOf("demo", tc.wanted, nil))
			w.settle()
			if got := w.running("demo"); got != tc.running {
				t.Errorf("want %q running, got %q", tc.running, got)
			}
			if _, reason, _ := simulator.Condition(w.Get(kindChroma, namespace, "demo"), string(finding.UpgradeBlocked)); reason != string(tc.blocked) {
				t.Errorf("UpgradeBlocked: want %s, got %s: %s", tc.blocked, reason, w.message(finding.UpgradeBlocked))
			}
			if got := w.chroma("demo").Status; got.DataVersion != "1.5.9" || got.DataVersionUnknown {
				t.Errorf("want the record of the volume, got %q", got.DataVersion)
			}
		})
	}
}

// TestCloneOfEmptyVolumeStartsServer: the agent had prepared the original, but no server opened it.
func TestCloneOfEmptyVolumeStartsServer(t *testing.T) {
	w := newWorld(t, nil)
	w.SetImageFault(image159, simulator.ImageFault{Pull: true})
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.cloneVolume()
	w.apply(chromaOf("demo", image141, nil))
	w.settle()
	if got := w.running("demo"); got != image141 {
		t.Errorf("want %s running, got %q: %s", image141, got, w.condition("demo", finding.UpgradeBlocked))
	}
}

// TestDeclaredVersionStays although the volume shows only an older one: a server without the agent may have opened the data.
func TestDeclaredVersionStays(t *testing.T) {
	skip.Below(t, level.Merge)
	w := clonedFrom(t, image141)
	w.apply(chromaOf("demo", image141, nil))
	incident := func() string { return w.chroma("demo").Status.DataVersionUnknownIncident }
	for range 100 {
		if incident() != "" {
			break
		}
		w.Advance(50 * time.Millisecond)
	}
	w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "1.5.9/"+incident())
	w.settle()
	if got := w.chroma("demo").Status.DataVersion; got != "1.5.9" {
		t.Errorf("status.dataVersion: want the declared 1.5.9, got %q: %s", got, w.condition("demo", finding.UpgradeBlocked))
	}
}

// TestDeclaredProductIsAskedAgain if the volume shows only Chroma: VecturaDB ran without the agent, and the version record was lost.
func TestDeclaredProductIsAskedAgain(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image158)
	w.setAgent("Disabled")
	for _, image := range []string{image159, preview3} {
		w.apply(chromaOf("demo", image, nil))
		w.settle()
	}
	w.cloneVolume()
	w.apply(chromaOf("demo", preview3, nil))
	w.settle()
	declare := func() {
		w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "vecturadb:1.0.0-preview.3/"+w.chroma("demo").Status.DataVersionUnknownIncident)
		w.settle()
	}
	declare()
	w.setAgent("Enabled")
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
	w.says(finding.UpgradeBlocked, "The agent found that Chroma 1.5.8 opened the volume last, not VecturaDB 1.0.0-preview.3.")
	declare()
	if got := w.running("demo"); got != preview3 {
		t.Errorf("want VecturaDB running again, got %q: %s", got, w.message(finding.ServerReady))
	}
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ProductChange)
	if got := w.running("demo"); got != preview3 {
		t.Errorf("Chroma opened data of VecturaDB without a permission: %q is running", got)
	}
}
