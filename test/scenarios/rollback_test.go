package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestErasedVersionsKeepManualEdit: the agent's report is from before the edit, so it cannot replace the erased versions.
func TestErasedVersionsKeepManualEdit(t *testing.T) {
	skip.Below(t, level.All)
	for name, statusIsBehind := range map[string]bool{"StatusIsCurrent": false, "StatusIsBehind": true} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image141)
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			w.edit(preview3)
			w.annotate("demo", chroma.AnnotationDeclaredDataVersion, "vecturadb:1.0.0-preview.3/"+w.chroma("demo").Status.DataVersionUnknownIncident)
			if statusIsBehind {
				w.Admit(func(r *store.Request) error {
					if r.Key.GVK == kindChroma && r.Subresource == "status" {
						return store.NewConflict(r.Key)
					}
					return nil
				})
			}
			w.Advance(time.Minute)
			w.must(w.Annotate(kindPVC, namespace, "demo-1", chroma.AnnotationDataVersions, ""))
			w.Advance(time.Minute)
			got := w.pvc("demo").GetAnnotations()
			want := []string{"chroma=1.5.9,vecturadb=1.0.0-preview.3", "vecturadb"}
			if diff := cmp.Diff(want, []string{got[chroma.AnnotationDataVersions], got[chroma.AnnotationDataProduct]}); diff != "" {
				t.Errorf("versions and last product on the PVC: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestRollbackOpensOnlyAllowedImages, with the agent and without it.
func TestRollbackOpensOnlyAllowedImages(t *testing.T) {
	skip.Below(t, level.All)
	const mistyped, image157 = chromas + ":1.5.90", chromas + ":1.5.7"
	type step func(*world)
	ask := func(image string) step { return func(w *world) { w.apply(chromaOf("demo", image, withMemory("1Gi"))) } }
	askLarger := func(image string) step { return func(w *world) { w.apply(chromaOf("demo", image, withMemory("2Gi"))) } }
	allowDowngrade := func(w *world) { w.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue) }
	allowFormat := func(w *world) { w.annotate("demo", chroma.AnnotationAllowFormatDowngrade, "1.4.1") }
	forbidDowngrade := func(w *world) { w.annotate("demo", chroma.AnnotationAllowDowngrade, "") }
	crash158 := func(w *world) { w.SetImageFault(image158, simulator.ImageFault{Exits: true, ExitCode: 1}) }
	crash159 := func(w *world) { w.SetImageFault(image159, simulator.ImageFault{Exits: true, ExitCode: 1}) }
	eraseVersions := func(w *world) { w.must(w.Annotate(kindPVC, namespace, "demo-1", chroma.AnnotationDataVersions, "")) }
	set158 := func(w *world) { w.must(w.SetImage(namespace, "demo-1", image158)) }
	set157 := func(w *world) { w.must(w.SetImage(namespace, "demo-1", image157)) }
	setMissing158 := func(w *world) { // The function sees the edit before the kubelet acts.
		const missing = "ghcr.io/chroma-core/chroma:1.5.8"
		node := w.pod("demo").Spec.NodeName
		w.SetImageFault(missing, simulator.ImageFault{Pull: true})
		w.SetNodeLost(node, true)
		w.must(w.SetImage(namespace, "demo-1", missing))
		w.Advance(3 * time.Second)
		w.SetNodeLost(node, false)
	}
	missing159 := func(w *world) { w.SetImageFault(image159, simulator.ImageFault{Pull: true}) }
	rewrite := func(from, to string) step {
		return func(w *world) { w.SetImageWebhook(strings.NewReplacer(from, to).Replace, false) }
	}
	noWebhook := func(w *world) { w.SetImageWebhook(nil, false) }
	mirror := func(w *world) { w.SetImageWebhook(mirrored, false) }
	quota := func(w *world) { w.apply(memoryQuota("1500Mi")) }
	refuseLarger := func(w *world) {
		w.Admit(func(r *store.Request) error { return memoryPolicy(r, resource.MustParse("1Gi")) })
	}
	refuse159 := func(w *world) {
		w.Admit(func(r *store.Request) error {
			if r.Key.GVK == kindPod && r.Before == nil && decode[corev1.Pod](w.t, r.Object).Spec.Containers[0].Image == image159 {
				return store.NewForbidden(r.Key, "the image is not signed")
			}
			return nil
		})
	}
	refuseOnce := func(w *world) {
		refused := false
		w.Admit(func(r *store.Request) error {
			if refused || r.Key.GVK != kindPod || r.Before != nil {
				return nil
			}
			refused = true
			return store.NewForbidden(r.Key, "denied request")
		})
	}
	deleteChroma := func(w *world) { w.deleteChroma("demo", metav1.DeletePropagationBackground) }
	full := func(full bool) step { return func(w *world) { w.SetUnschedulable(full) } }
	losePod := (*world).losePod
	for name, tc := range map[string]struct {
		steps []step
		// opened are the images that opened the data. The last image runs.
		opened     []string
		blocked    finding.Reason
		needsAgent bool
	}{
		"RefusedUpgradeAndLostPod": {
			steps:  []step{refuseLarger, ask(image141), askLarger(image159), losePod, ask(image141)},
			opened: []string{image141}, blocked: finding.NotBlocked,
		},
		"RefusedImage": {
			steps:  []step{refuse159, ask(image141), ask(image159), losePod},
			opened: []string{image141}, blocked: finding.PodRefused,
		},
		"QuotaAndLostPods": {
			steps:  []step{quota, ask(image141), askLarger(image159), losePod, losePod},
			opened: []string{image141}, blocked: finding.PodRefused,
		},
		"RefusedMistypedTag": {
			steps:  []step{refuseLarger, ask(image159), askLarger(mistyped), losePod},
			opened: []string{image159}, blocked: finding.PodRefused,
		},
		"RefusedUpgradeAndLostUnscheduledPod": {
			steps:  []step{refuseLarger, ask(image141), full(true), askLarger(image159), losePod, full(false)},
			opened: []string{image141}, blocked: finding.PodRefused,
		},
		"CorrectedTagAboveQuota": {
			steps:  []step{quota, ask(image158), ask(mistyped), askLarger(image158)},
			opened: []string{image158}, blocked: finding.PodRefused,
		},
		"MistypedTagRefusedOnce": { // Crossplane does not report this refusal, so the Pod may have run unseen.
			steps:  []step{ask(image158), refuseOnce, ask(mistyped), ask(image158), allowDowngrade},
			opened: []string{image158}, blocked: finding.DowngradeAllowed,
		},
		"MistypedTagOfDeletedChroma": {
			steps:  []step{ask(mistyped), deleteChroma, ask(image159)},
			opened: []string{image159}, blocked: finding.NotBlocked, needsAgent: true, // Only the volume shows that nothing started.
		},
		"OlderFormatAfterMistypedTag": {
			steps:  []step{ask(image159), ask(mistyped), allowDowngrade, ask(image141)},
			opened: []string{image159}, blocked: finding.DowngradeChangesFormat,
		},
		"OlderFormatAfterCrash": {
			steps:  []step{crash159, ask(image158), ask(image159), allowDowngrade, ask(image141), losePod},
			opened: []string{image158, image159, image158}, blocked: finding.DowngradeChangesFormat,
		},
		"OlderFormatAfterCrashOfDeletedChroma": {
			steps:  []step{crash159, ask(image158), ask(image159), deleteChroma, ask(image159), allowDowngrade, ask(image141), losePod},
			opened: []string{image158, image159, image158}, blocked: finding.DowngradeChangesFormat,
		},
		"AllowedOlderFormatAfterCrash": {
			steps:  []step{crash159, ask(image158), ask(image159), allowDowngrade, allowFormat, ask(image141)},
			opened: []string{image158, image159, image141}, blocked: finding.DowngradeAllowed,
		},
		"ManualRollbackAndLostPod": {
			steps:  []step{crash159, ask(image159), ask(image158), set158, losePod},
			opened: []string{image159, image158}, blocked: finding.Downgrade,
		},
		"CrashedDowngradeAndErasedVersions": {
			steps:  []step{crash158, ask(image159), allowDowngrade, ask(image158), forbidDowngrade, losePod, eraseVersions, losePod},
			opened: []string{image159, image158, image159}, blocked: finding.Downgrade, needsAgent: true, // Only the volume has the versions.
		},
		"MistypedTagWithMirror": {
			steps:  []step{mirror, ask(image159), ask(mistyped), ask(image159), ask(preview3)},
			opened: []string{mirrored(image159), preview3}, blocked: finding.NotBlocked,
		},
		"DowngradeAfterRewrittenImage": {
			steps:  []step{rewrite(image158, image159), ask(image158), ask(image157)},
			opened: []string{image159}, blocked: finding.Downgrade,
		},
		"OlderFormatAfterRewrittenImage": {
			steps:  []step{rewrite(image141, image159), ask(image141), ask(image159), noWebhook, deleteChroma, ask(image141)},
			opened: []string{image159}, blocked: finding.DowngradeChangesFormat,
		},
		"MissingImageAfterManualEdit": {
			steps:  []step{missing159, ask(image158), ask(image157), set157, ask(image159), ask(image158)},
			opened: []string{image158, image157, image158}, blocked: finding.NotBlocked,
		},
		"MissingManualImageAfterRollback": {
			steps:  []step{crash159, ask(image158), ask(image159), allowDowngrade, ask(image158), forbidDowngrade, setMissing158, losePod},
			opened: []string{image158, image159, image158}, blocked: finding.Downgrade,
		},
	} {
		for _, agent := range []string{"Enabled", "Disabled"} {
			if tc.needsAgent && agent == "Disabled" {
				continue
			}
			t.Run(name+"/Agent"+agent, func(t *testing.T) {
				w := newWorld(t, nil)
				w.setAgent(agent)
				w.SetImageFault(mistyped, simulator.ImageFault{Pull: true})
				w.SetImageFault(mirrored(mistyped), simulator.ImageFault{Pull: true})
				for _, step := range tc.steps {
					step(w)
					w.Advance(6 * time.Minute) // The kubelet's longest back-off is five minutes.
				}
				var opened []string
				for _, opening := range w.Volume(w.pvc("demo").GetUID()).Openings {
					opened = append(opened, opening.Image)
				}
				if diff := cmp.Diff(tc.opened, slices.Compact(opened)); diff != "" {
					t.Errorf("images that opened the data: -want, +got:\n%s", diff)
				}
				if _, got, _ := simulator.Condition(w.xr("demo"), string(finding.UpgradeBlocked)); got != string(tc.blocked) {
					t.Errorf("UpgradeBlocked: want %s, got %s", tc.blocked, got)
				}
				w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			})
		}
	}
}
