package scenarios

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// everTold tells whether any answer had a condition with the reason.
func (w *world) everTold(because finding.Reason) bool {
	for _, p := range w.reconciliations {
		for _, call := range p.Calls {
			for _, c := range call.Response.GetConditions() {
				if c.GetReason() == string(because) {
					return true
				}
			}
		}
	}
	return false
}

// composed objects of the Chroma "demo", by kind.
func composed() map[schema.GroupVersionKind][]string {
	return map[schema.GroupVersionKind][]string{
		kindPod: {chroma.PodName("demo")},
		corev1.SchemeGroupVersion.WithKind("ConfigMap"): {chroma.ConfigName("demo")},
		corev1.SchemeGroupVersion.WithKind("Service"):   {chroma.ServiceName("demo")},
		simulatorKindObject():                           {chroma.PVCObjectName("demo"), chroma.LedgerObjectName("demo")},
	}
}

func TestPredecessorIsAwaited(t *testing.T) {
	skip.Below(t, level.All)
	for _, policy := range []chroma.PVCDeletionPolicy{chroma.PVCRetain, chroma.PVCDelete} {
		t.Run(string(policy), func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(chromaOf("demo", image159, withPolicy(policy)))
			w.settle()
			w.SetProviderDown(true) // The Objects wait for it with their finalizers.
			w.must(w.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
			w.reach(func() bool { return w.Get(kindChroma, namespace, "demo") == nil })
			w.apply(chromaOf("demo", image159, withPolicy(policy)))
			w.Advance(30 * time.Second)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.WaitingForPredecessor)
			for kind, names := range composed() {
				for _, name := range names {
					if o := w.Get(kind, namespace, name); o != nil && controlledBy(o, w.chroma("demo").GetUID()) {
						t.Errorf("%s %s was composed meanwhile", kind.Kind, name)
					}
				}
			}
			w.SetProviderDown(false)
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			if w.everTold(finding.NameConflict) {
				t.Errorf("it was told of a NameConflict")
			}
		})
	}
}

func TestOrphansAreNoNameConflict(t *testing.T) {
	w := ready(t, image159)
	before := map[string]types.UID{}
	for kind, names := range composed() {
		for _, name := range names {
			before[name+" "+kind.Kind] = w.Get(kind, namespace, name).GetUID()
		}
	}
	w.deleteChroma("demo", metav1.DeletePropagationOrphan)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	for kind, names := range composed() {
		for _, name := range names {
			o := w.Get(kind, namespace, name)
			if o == nil || o.GetUID() != before[name+" "+kind.Kind] || !controlledBy(o, w.chroma("demo").GetUID()) {
				t.Errorf("%s %s was not taken over: %v", kind.Kind, name, o)
			}
		}
	}
	if w.everTold(finding.NameConflict) {
		t.Errorf("it was told of a NameConflict")
	}
}

func TestDeletionDuringOutageKeepsRecord(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, propagation := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationOrphan} {
		t.Run(string(propagation), func(t *testing.T) {
			w := ready(t, image158)
			w.SetProviderDown(true)
			w.edit("docker.io/chromadb/chroma:latest")
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
			w.must(w.Delete(kindChroma, namespace, "demo", propagation))
			w.reach(func() bool { return w.Get(kindChroma, namespace, "demo") == nil })
			if propagation == metav1.DeletePropagationOrphan {
				w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground)) // It would tell by itself.
				w.reach(func() bool { return w.Get(kindPod, namespace, "demo-1") == nil })
			}
			w.apply(chromaOf("demo", image158, nil))
			w.Advance(30 * time.Second)
			w.SetProviderDown(false)
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
			if w.Get(kindPod, namespace, "demo-1") != nil {
				t.Error("a Pod was started on data whose version is not known")
			}
		})
	}
}

// The composite behind a claim has a generated name, and so a field manager of its own. The fields of the earlier
// manager stay in an adopted Object, even if the function no longer sends them.
func TestAdoptedObjectCreatesAcceptedPVC(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, policy := range []struct{ before, after chroma.PVCDeletionPolicy }{
		{chroma.PVCRetain, chroma.PVCRetain}, {chroma.PVCDelete, chroma.PVCRetain}, {chroma.PVCDelete, chroma.PVCDelete},
	} {
		t.Run(string(policy.before+"Then"+policy.after), func(t *testing.T) {
			w := newClaimBacked(t)
			w.apply(chromaOf("demo", image159, withPolicy(policy.before)))
			w.settle()
			lost := w.pvc("demo").GetUID()
			w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.SetFunctionDown(true)
			orphan := func(object *unstructured.Unstructured) { object.SetOwnerReferences(nil) }
			w.must(w.Edit(simulatorKindObject(), namespace, chroma.PVCObjectName("demo"), "kubectl-edit", orphan))
			w.SetProviderDown(true)
			w.must(w.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground))
			w.reach(func() bool { return w.Get(kindChroma, namespace, "demo") == nil })
			w.SetFunctionDown(false)
			w.SetProviderDown(false)
			w.apply(chromaOf("demo", image159, withPolicy(policy.after)))
			w.Advance(time.Minute)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
			w.Watch(func(c store.Change) {
				if c.Key.GVK != kindPVC || c.After == nil {
					return
				}
				for _, owner := range c.After.GetOwnerReferences() {
					if w.Store().ByUID(owner.UID) == nil {
						t.Errorf("the new PVC has the deleted owner %s, so Kubernetes can delete it", owner.Name)
					}
				}
			})
			w.annotate("demo", chroma.AnnotationAcceptPVC, chroma.AcceptNewPVCPrefix+string(lost))
			// The provider gets time to act on the first manifest without the UID.
			w.reach(func() bool {
				object := w.Get(simulatorKindObject(), namespace, chroma.PVCObjectName("demo"))
				return untyped.Text(object, "spec", "forProvider", "manifest", "metadata", "uid") == ""
			})
			w.SetFunctionDown(true)
			w.Advance(time.Minute)
			w.SetFunctionDown(false)
			w.Advance(5 * time.Minute)
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
		})
	}
}
