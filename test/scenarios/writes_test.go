package scenarios

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Crossplane begins the next reconciliation before its cache has the conditions that the last one wrote.
func TestOldConditionsDoNotReturn(t *testing.T) {
	w := newWorld(t, nil)
	w.apply(chromaOf("demo", image159, nil))
	w.reach(func() bool { return w.running("demo") == image159 })
	w.FreezeCaches(kindChroma)
	w.Advance(time.Second)
	w.ThawCaches()
	w.settle()
	was := ""
	for _, change := range w.changes {
		if change.Key.GVK != kindChroma || change.After == nil {
			continue
		}
		ready, _, _ := simulator.Condition(change.After, "Ready")
		if was == "True" && ready != was {
			t.Errorf("Ready changed from True to %s, and the server was ready", ready)
		}
		was = ready
	}
	if was != "True" {
		t.Errorf("Ready: want True, got %q", was)
	}
}

// Crossplane's circuit breaker has 100 tokens and gets one a second. Each update of a composite resource or of its resources
// costs two. For a new Pod, Crossplane and the kubelet cause 40 events, whatever the function answers.
func TestChangesTakeEffectWithinOneSecond(t *testing.T) {
	skip.Below(t, level.All)
	podStops := func(w *world) bool { return w.pod("demo") == nil || w.pod("demo").GetDeletionTimestamp() != nil }
	changes := []struct {
		name      string
		change    func(*chroma.ChromaSpec)
		effective func(*world) bool
		// events that the circuit breaker counts, at most.
		events int
	}{
		{"resources", func(spec *chroma.ChromaSpec) {
			spec.Resources = &chroma.Resources{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("30m")}}
		}, podStops, 46},
		{"annotations", func(spec *chroma.ChromaSpec) {
			spec.Service = &chroma.Service{Annotations: map[string]string{"team": "search"}}
		}, func(w *world) bool {
			return w.Get(corev1.SchemeGroupVersion.WithKind("Service"), namespace, chroma.ServiceName("demo")).GetAnnotations()["team"] == "search"
		}, 10},
		{"image", func(spec *chroma.ChromaSpec) { spec.Image = image159 }, podStops, 56},
		{"config", func(spec *chroma.ChromaSpec) { spec.Config = &chroma.Config{CORSAllowOrigins: []string{"*"}} }, podStops, 46},
		{"tolerations", func(spec *chroma.ChromaSpec) { spec.Tolerations = []corev1.Toleration{{Key: "database"}} }, podStops, 46},
	}
	for name, fresh := range map[string]func(*testing.T) *world{
		"Namespaced":  func(t *testing.T) *world { t.Helper(); return newWorld(t, nil) },
		"ClaimBacked": newClaimBacked,
	} {
		t.Run(name, func(t *testing.T) {
			w := fresh(t)
			w.apply(chromaOf("demo", image158, nil))
			w.reach(func() bool { return w.running("demo") == image158 })
			w.Advance(time.Second)
			events := func() int { return w.WatchEvents(store.KeyOf(w.xr("demo"))) }
			if got := events(); got > 90 {
				t.Errorf("creation: want at most 90 watch events, got %d", got)
			}
			w.Advance(5 * time.Minute)
			spec := chroma.ChromaSpec{Image: image158}
			for _, change := range changes {
				before := events()
				change.change(&spec)
				w.apply(chromaOf("demo", "", func(of *chroma.Chroma) {
					spec.Storage = of.Spec.Storage
					of.Spec = spec
				}))
				w.Advance(time.Second)
				if !change.effective(w) {
					t.Errorf("%s: no effect within 1 s", change.name)
				}
				w.Advance(11 * time.Second)
				if got := events() - before; got > change.events {
					t.Errorf("%s: want at most %d watch events, got %d", change.name, change.events, got)
				}
			}
		})
	}
}
