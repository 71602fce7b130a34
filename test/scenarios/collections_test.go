package scenarios

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// exceedLimits of VecturaDB in a collection.
func (w *world) exceedLimits() *faults.Volume {
	volume := w.Volume(w.pvc("demo").GetUID())
	volume.Settings = []compatibility.Setting{{Collection: "docs", Name: "sync_threshold", Value: 10000}}
	return volume
}

// wantChromaAgain after a refusal: VecturaDB has never opened the data.
func (w *world) wantChromaAgain() {
	w.t.Helper()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.SettingsOutsideLimits)
	w.says(finding.UpgradeBlocked, "Collection docs has sync_threshold 10000", "from 2 to 4096", "kubectl chroma restart demo -n default")
	opened := slices.ContainsFunc(w.Volume(w.pvc("demo").GetUID()).Openings, func(o simulator.Opening) bool { return o.Image != image159 })
	if status := w.chroma("demo").Status; w.running("demo") != image159 || opened || status.DataProduct != chroma.ProductChroma {
		w.t.Errorf("want only %s, got %s, another opening: %t, and the record %v", image159, w.running("demo"), opened, status.DataVersions)
	}
}

func TestChromaStartsAgainWhileTuningStays(t *testing.T) {
	skip.Below(t, level.All)
	const unknown = "docker.io/chromadb/chroma:1.5.90"
	w := ready(t, image159)
	volume := w.Volume(w.pvc("demo").GetUID())
	volume.StaysTuned = errors.New("it needs 2 GiB of free space")
	w.apply(chromaOf("demo", unknown, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.TuningNotUndone)
	w.says(finding.UpgradeBlocked, "needs 2 GiB", "raise spec.storage.size", "kubectl chroma restart demo -n default")
	refused := w.running("demo")

	volume.StaysTuned = nil
	w.restart()
	w.settle()
	if diff := cmp.Diff([]string{image159, unknown}, []string{refused, w.running("demo")}); diff != "" {
		t.Errorf("after the refusal, and after the restart: -want, +got:\n%s", diff)
	}
}

func TestChromaStartsAgainAfterRefusedSettings(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	volume := w.exceedLimits()
	began := w.Now()
	w.apply(chromaOf("demo", preview3, nil))
	w.reach(func() bool { return len(volume.Openings) > 1 })
	if took := w.Now().Sub(began); took > time.Minute {
		t.Errorf("want Chroma again within a minute, got %s", took)
	}
	w.settle()
	w.wantChromaAgain()
	if got := w.chroma("demo").Status.DataVersions; len(got) > 1 {
		t.Errorf("want a record without VecturaDB, got %v", got)
	}
	answers := len(volume.Answers)
	w.Advance(3 * time.Hour)
	if len(volume.Answers) != answers {
		t.Errorf("want no further try, got %v", volume.Answers)
	}

	w.restart()
	w.settle()
	w.wantChromaAgain()

	volume.Settings = nil
	w.restart()
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if got, retries := w.running("demo"), w.chroma("demo").Status.Retries; got != preview3 || len(retries) > 0 {
		t.Errorf("want %s without retries, got %q and %v", preview3, got, retries)
	}
}

func TestRevertEndsRefusalOfSettings(t *testing.T) {
	w := ready(t, image159)
	w.exceedLimits()
	w.apply(chromaOf("demo", preview3, nil))
	w.settle()
	pod := w.pod("demo").GetUID()
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	if w.pod("demo").GetUID() != pod || len(w.chroma("demo").Status.Retries) > 0 {
		t.Errorf("want the same Pod without retries, got %v", w.chroma("demo").Status.Retries)
	}
}

// TestChromaStartsAgainAfterRefusedPodVanished before the function saw its report, or after that. The record can keep
// VecturaDB then, as after any Pod whose end nobody saw.
func TestChromaStartsAgainAfterRefusedPodVanished(t *testing.T) {
	skip.Below(t, level.All)
	cases := map[string]func(*world) bool{
		"Unseen": func(w *world) bool { return slices.Contains(w.exceedLimits().Answers, chroma.VolumeRefused) },
		"Seen":   func(w *world) bool { return len(w.chroma("demo").Status.Retries) > 0 },
	}
	for name, when := range cases {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			w.exceedLimits()
			w.apply(chromaOf("demo", preview3, nil))
			w.reach(func() bool { return when(w) })
			if w.pod("demo") != nil {
				w.must(w.Store().Delete(store.Key{GVK: kindPod, Namespace: namespace, Name: "demo-1"},
					store.DeleteOptions{Actor: simulator.ActorUser, GracePeriodSeconds: new(int64(0))}))
			}
			w.settle()
			w.wantChromaAgain()
		})
	}
}

func TestCloneWithRefusedSettingsNeedsChroma(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	w.exceedLimits()
	w.cloneVolume()
	w.apply(chromaOf("demo", preview3, nil))
	w.Advance(10 * time.Minute)
	// The volume does not show that its Chroma was ready.
	w.says(finding.UpgradeBlocked, "Change to Chroma 1.5.9 first")
	w.annotate("demo", chroma.AnnotationAllowUntestedUpgrade, "1.0.0-preview.3")
	w.Advance(10 * time.Minute)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.SettingsOutsideLimits)
	w.says(finding.UpgradeBlocked, "Collection docs", "Start the server with an image of Chroma first")
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
}

func TestVecturaDBStartsAgainToFinishWrites(t *testing.T) {
	skip.Below(t, level.Merge)
	const preview9 = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.9"
	for name, tc := range map[string]struct {
		first    string
		vanishes bool
	}{
		"OnlyVecturaDB":       {first: preview9},
		"AfterChroma":         {first: image159},
		"Vanished":            {first: preview9, vanishes: true},
		"VanishedAfterChroma": {first: image159, vanishes: true},
	} {
		t.Run(name, func(t *testing.T) {
			if tc.vanishes {
				skip.Below(t, level.All)
			}
			w := ready(t, tc.first)
			w.apply(chromaOf("demo", preview9, nil))
			w.settle()
			volume := w.Volume(w.pvc("demo").GetUID())
			volume.Unfinished = []string{"docs"}
			w.apply(chromaOf("demo", image159, nil))
			w.annotate("demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue)
			w.reach(func() bool { return slices.Contains(volume.Answers, chroma.VolumeRefused) })
			if tc.vanishes {
				w.must(w.Store().Delete(store.Key{GVK: kindPod, Namespace: namespace, Name: "demo-1"},
					store.DeleteOptions{Actor: simulator.ActorUser, GracePeriodSeconds: new(int64(0))}))
			}
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.SparseWritesUnfinished)
			w.says(finding.UpgradeBlocked, "such writes: docs.", "kubectl chroma restart demo -n default")
			refused := w.running("demo")

			volume.Unfinished = nil
			w.restart()
			w.settle()
			if diff := cmp.Diff([]string{preview9, image159}, []string{refused, w.running("demo")}); diff != "" {
				t.Errorf("after the refusal, and after the restart: -want, +got:\n%s", diff)
			}
		})
	}
}
