package simulator_test

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"pgregory.net/rapid"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// walk disturbs one server at random. Errors of single disturbances (an object that is not there) are part of it.
type walk struct {
	cluster *cluster
	steps   int
	problem string
	version uint64
}

// changed holds what is true after every single write, by any controller or user.
func (w *walk) changed(change store.Change) {
	if change.After == nil || change.Actor == store.ActorRestore {
		return
	}
	version, err := strconv.ParseUint(change.After.GetResourceVersion(), 10, 64)
	if err != nil || version <= w.version {
		w.problem = fmt.Sprintf("%s: version %s after %d", change.Key, change.After.GetResourceVersion(), w.version)
	}
	w.version = version
	if change.Before == nil {
		return
	}
	if change.Before.GetUID() != change.After.GetUID() || change.After.GetGeneration() < change.Before.GetGeneration() {
		w.problem = fmt.Sprintf("%s: identity or generation went wrong: %v", change.Key, simulator.Write{Before: change.Before, After: change.After}.Differences())
	}
	if deleting(change.Before) && !deleting(change.After) {
		w.problem = fmt.Sprintf("%s: came back to life", change.Key)
	}
	if change.Subresource == "status" && change.Before.GetGeneration() != change.After.GetGeneration() {
		w.problem = fmt.Sprintf("%s: a status write raised the generation", change.Key)
	}
}

func (w *walk) disturb(t *rapid.T) {
	c := w.cluster
	switch rapid.IntRange(0, 21).Draw(t, "disturbance") {
	case 0:
		_ = c.Apply(server("demo", rapid.SampledFrom([]string{older, newer}).Draw(t, "image")))
	case 1:
		_ = c.SetImage(simulator.Namespace, "demo-1", rapid.SampledFrom([]string{older, newer, "other:1"}).Draw(t, "image"))
	case 2:
		_ = c.Delete(kindPod(), simulator.Namespace, "demo-1", "")
	case 3:
		_ = c.ForceDeletePod(simulator.Namespace, "demo-1")
	case 4:
		_ = c.Delete(kindServer(), simulator.Namespace, "demo",
			rapid.SampledFrom([]metav1.DeletionPropagation{"Background", "Foreground", "Orphan"}).Draw(t, "cascade"))
	case 5:
		_ = c.Delete(kindPVC(), simulator.Namespace, "demo-1", "")
	case 6:
		c.CrashCrossplane(rapid.IntRange(1, 12).Draw(t, "write"), rapid.Bool().Draw(t, "after"))
	case 7:
		c.FreezeCaches(kindPod(), kindPVC(), kindServer())
	case 8:
		c.ThawCaches()
	case 9:
		c.Refuse(&faults.Refusal{
			Kind: rapid.SampledFrom([]string{"Pod", "Object", "ConfigMap"}).Draw(t, "kind"),
			Code: rapid.SampledFrom([]int{403, 409, 422}).Draw(t, "code"), Message: "no", Times: 2,
		})
	case 10:
		c.SetProviderDown(rapid.Bool().Draw(t, "down"))
	case 11:
		c.SetFunctionDown(rapid.Bool().Draw(t, "down"))
	case 12:
		c.SetCrossplaneDown(rapid.Bool().Draw(t, "down"))
	case 13:
		c.SetNodeLost("node-1", rapid.Bool().Draw(t, "lost"))
	case 14:
		c.HoldNextDecision(rapid.SampledFrom([]time.Duration{time.Second, time.Minute}).Draw(t, "hold"))
	case 15:
		c.CrashPod(simulator.Namespace, "demo-1", 139, false)
	case 16:
		c.EvictPod(simulator.Namespace, "demo-1", "Failed")
	case 17:
		c.SetImageWebhook(func(string) string { return "mirror:1" }, rapid.Bool().Draw(t, "updates"))
	case 18:
		c.Advance(rapid.SampledFrom([]time.Duration{100 * time.Millisecond, 5 * time.Second, time.Minute}).Draw(t, "pause"))
	default:
		for range rapid.IntRange(1, 10).Draw(t, "steps") {
			c.Step()
			w.steps++
		}
	}
}

// TestRandomWalk disturbs a server in every way there is. Whatever happened, the rules of the API server hold after
// every write, and once the disturbances end everything settles, nothing without an owner is left and the server runs.
func TestRandomWalk(tb *testing.T) {
	skip.Below(tb, level.Merge)
	rapid.Check(tb, func(t *rapid.T) {
		w := &walk{}
		f := &fake{change: replaceEnded}
		c := newCluster(tb, simulator.Config{
			Seed: rapid.Uint64().Draw(t, "seed"), Composites: []simulator.Composite{{Kind: kindServer(), Function: f}}, Changed: w.changed,
		})
		w.cluster = c
		for range rapid.IntRange(1, 40).Draw(t, "disturbances") {
			w.disturb(t)
			f.calls = nil
			if w.problem != "" {
				t.Fatal(w.problem)
			}
		}
		c.Heal()
		c.Advance(time.Minute)
		if deleting(c.Get(kindPVC(), simulator.Namespace, "demo-1")) {
			// A Pod that was scheduled and has not mounted the PVC yet waits forever, and the PVC for the Pod: as on a
			// real cluster a user has to end it.
			_ = c.Delete(kindPod(), simulator.Namespace, "demo-1", "")
		}
		c.Advance(10 * time.Minute)
		if err := c.Apply(server("demo", newer)); err != nil {
			t.Fatal(err)
		}
		c.Advance(10 * time.Minute)
		if err := c.Settle(5000); err != nil {
			t.Fatal(err)
		}
		for _, o := range c.Objects() {
			for _, owner := range o.GetOwnerReferences() {
				if c.Store().ByUID(owner.UID) == nil {
					t.Errorf("%s has an owner that is gone", store.KeyOf(o))
				}
			}
		}
		pod := podIn(c)
		if got := conditionLine(xrOf(c), "Synced") + ", " + imageOf(pod) + ", " + state(c); got != "True ReconcileSuccess, "+newer+", Running  " &&
			untyped.Text(pod, "status", "phase") != "Running" {
			t.Errorf("after the disturbances: %s", got)
		}
		if n := runningServers(c, pod); n != 1 {
			t.Errorf("want one running server of the Pod, got %d: %v", n, c.Pending())
		}
	})
}

func runningServers(c *cluster, pod *unstructured.Unstructured) int {
	n := 0
	for _, v := range c.Volumes() {
		for _, o := range v.Running() {
			if o.Pod == pod.GetUID() {
				n++
			}
		}
	}
	return n
}
