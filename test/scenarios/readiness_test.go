package scenarios

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestChromaReadyWithServer: Crossplane alone would call it Ready once all that is composed is, and a Pod
// that was refused is not composed.
func TestChromaReadyWithServer(t *testing.T) {
	skip.Below(t, level.All)
	refuse := func(kind string) func(*world) {
		return func(w *world) {
			w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: kind, Code: 403, Message: "exceeded quota: few"})
		}
	}
	older := func(w *world) { w.apply(chromaOf("demo", image141, nil)) }
	cases := map[string]struct {
		reason string
		// before the Chroma is made, and when its server was ready or should have been.
		before, after func(*world)
		server        finding.Reason
	}{
		"Well":           {reason: "The server answers.", server: finding.PodReady},
		"RefusedByRules": {reason: "What is refused is told in UpgradeBlocked; the server runs on.", after: older, server: finding.PodReady},
		"RefusedByAPI":   {reason: "There is no Pod, and all else is ready.", before: refuse("Pod"), server: finding.PodRefused},
		"NoService":      {reason: "Nobody reaches a server without its Service.", before: refuse("Service"), server: finding.ServiceRefused},
		"NeverReady": {reason: "The server does not answer.", before: func(w *world) {
			w.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
		}, server: finding.PodNotReady},
		"NoPVC": {reason: "The data is gone.", after: func(w *world) {
			w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.losePod()
		}, server: finding.PVCLost},
		"Unknown": {reason: "The server runs, and nobody knows what.", after: func(w *world) { w.edit(chromas + ":latest") }, server: finding.PodReady},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			if tc.before != nil {
				tc.before(w)
			}
			w.apply(chromaOf("demo", image159, nil))
			w.Advance(5 * time.Minute)
			if tc.after != nil {
				tc.after(w)
				w.Advance(5 * time.Minute)
			}
			want := metav1.ConditionFalse
			if tc.server == finding.PodReady {
				want = metav1.ConditionTrue
			}
			w.want("demo", finding.ServerReady, want, tc.server)
			if ready, _, _ := simulator.Condition(w.Get(kindChroma, namespace, "demo"), "Ready"); ready != string(want) {
				t.Errorf("\n%s\nReady: want %s, got %s", tc.reason, want, ready)
			}
			if phase := w.chroma("demo").Status.Phase; (phase == chroma.PhaseReady) != (want == metav1.ConditionTrue) {
				t.Errorf("\n%s\nphase: %s while Ready is %s", tc.reason, phase, want)
			}
		})
	}
}

// TestReadyComesWithItsStatus: after kubectl wait --for=condition=Ready, kubectl get shows the phase and the image of the ready server.
func TestReadyComesWithItsStatus(t *testing.T) {
	skip.Below(t, level.All)
	for name, fresh := range map[string]func(*testing.T) *world{
		"Namespaced":  func(t *testing.T) *world { t.Helper(); return newWorld(t, nil) },
		"ClaimBacked": newClaimBacked,
	} {
		t.Run(name, func(t *testing.T) {
			w := fresh(t)
			for _, image := range []string{image158, image159} {
				w.apply(chromaOf("demo", image, nil))
				w.settle()
			}
			var got []string
			was := ""
			for _, change := range w.changes {
				if change.Key.GVK != kindChroma || change.After == nil {
					continue
				}
				ready, _, _ := simulator.Condition(change.After, "Ready")
				if status := decode[chroma.Chroma](t, change.After).Status; ready == "True" && was != ready {
					got = append(got, string(status.Phase)+" "+status.Image)
				}
				was = ready
			}
			if diff := cmp.Diff([]string{"Ready " + image158, "Ready " + image159}, got); diff != "" {
				t.Errorf("the status when Ready became True: -want, +got:\n%s", diff)
			}
		})
	}
}
