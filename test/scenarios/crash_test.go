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
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestEditDuringReconciliationIsKept(t *testing.T) {
	skip.Below(t, level.All)
	for seed := range uint64(12) { // The order of a reconciliation's writes is random.
		r := newRun(t, seed, realFunction)
		r.create(image158)
		r.editAtFirstWrite(image159)
		r.Advance(3 * time.Minute)
		r.check(t)
		if got := r.chroma("demo").Status.DataVersion; got != "1.5.9" {
			t.Errorf("seed %d: the edit was not seen: data version %s", seed, got)
		}
		if got := r.running("demo"); got != image159 {
			t.Errorf("seed %d: the edit was undone: running %q", seed, got)
		}
	}
}

func TestRetainRightBeforeDeletion(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, propagation := range []metav1.DeletionPropagation{metav1.DeletePropagationBackground, metav1.DeletePropagationForeground} {
		t.Run(string(propagation), func(t *testing.T) {
			w := newWorld(t, nil)
			w.Admit(guard)
			w.apply(chromaOf("demo", image159, withPolicy(chroma.PVCDelete)))
			w.settle()
			w.apply(chromaOf("demo", image159, withPolicy(chroma.PVCRetain)))
			if err := w.Delete(kindChroma, namespace, "demo", propagation); err == nil {
				t.Errorf("the deletion is refused as long as the PVC would go with it")
			}
			w.settle()
			w.deleteChroma("demo", propagation)
			if w.pvc("demo") == nil {
				t.Errorf("the PVC is gone")
			}
		})
	}
}

func TestNamespaceDeletion(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 1, realFunction)
	r.spec.Spec.PVCDeletionPolicy = chroma.PVCDelete
	r.create(image159)
	r.spec.Spec.PVCDeletionPolicy = chroma.PVCRetain
	r.did(r.applySpec()) // The guard must not hold it up.
	r.must(r.Delete(kindNamespace(), "", namespace, metav1.DeletePropagationBackground))
	r.Advance(5 * time.Minute)
	if r.Get(kindNamespace(), "", namespace) != nil {
		t.Errorf("the namespace is still there")
	}
	r.createNamespace(nil)
	r.create(image158)
	r.check(t)
	if got := r.running("demo"); got != image158 {
		t.Errorf("a new Chroma in a new namespace: want %s, got %q", image158, got)
	}
}

// restoreStatus of the Chroma from a backup.
func (w *world) restoreStatus(status any) {
	w.t.Helper()
	of := w.Get(kindChroma, namespace, "demo")
	of.Object["status"] = status
	_, err := w.Store().Update(of, store.Options{Actor: simulator.ActorUser, Manager: "restore", Subresource: "status"})
	w.must(err)
}

func TestPVCRecordOutranksRestoredStatus(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, lost := range map[string]bool{"Older": false, "Lost": true} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image158)
			before := w.Get(kindChroma, namespace, "demo").Object["status"]
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			if lost {
				before = map[string]any{}
			}
			w.restoreStatus(before)
			w.apply(chromaOf("demo", image158, nil))
			w.settle()
			w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
			if got := w.running("demo"); got != image159 {
				t.Errorf("running: want %s, got %q", image159, got)
			}
		})
	}
}

// An older function that cannot read the version record keeps all objects and starts no server.
func TestOlderSchemaKeepsEverything(t *testing.T) {
	r := newRun(t, 1, realFunction)
	r.newer = true
	r.create(image158)
	r.newer = false
	before := r.pod("demo").GetUID()
	r.did(r.ask(image159))
	r.Advance(3 * time.Minute)
	r.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.VersionRecordNewer)
	if pod := r.pod("demo"); pod == nil || pod.GetUID() != before {
		t.Errorf("the running Pod was replaced")
	}
	r.did(r.deletePod(nil))
	r.Advance(3 * time.Minute)
	r.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.VersionRecordNewer)
	if r.pod("demo") != nil {
		t.Errorf("a Pod was started")
	}
	r.newer = true
	r.Advance(3 * time.Minute)
	r.check(t)
	if got := r.running("demo"); got != image159 {
		t.Errorf("with the newer function again: want %s, got %q", image159, got)
	}
}

// TestRestoredClusterFollowsVolume: the volume knows of an upgrade that the snapshot does not.
func TestRestoredClusterFollowsVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRun(t, 1, realFunction)
	r.create(image158)
	snapshot := r.snapshot()
	r.did(r.ask(image159))
	r.Advance(3 * time.Minute)
	r.restoreObjects(snapshot)
	r.Advance(15 * time.Minute)
	if got := r.running("demo"); got != image159 || r.chroma("demo").Status.DataVersion != "1.5.9" {
		t.Errorf("want what opened the data last, 1.5.9, got %q and a record of %s", got, r.chroma("demo").Status.DataVersion)
	}
	r.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
	before := r.counts["writes"]
	r.Advance(15 * time.Minute)
	if after := r.counts["writes"]; after != before {
		t.Errorf("it was written to %d times after it had come to rest", after-before)
	}
	r.check(t)
}

// TestDowngradeInRestoredCluster: a user allows a downgrade from the version that only the volume knew.
func TestDowngradeInRestoredCluster(t *testing.T) {
	skip.Below(t, level.All)
	const preview2 = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.2"
	r := newRun(t, 1, realFunction)
	r.create(image158)
	snapshot := r.snapshot()
	r.did(r.ask(image159))
	r.Advance(3 * time.Minute)
	r.annotate("demo", chroma.AnnotationAllowProductChange, chroma.AnnotationTrue)
	r.did(r.ask(preview3))
	r.Advance(3 * time.Minute)
	r.restoreObjects(snapshot)
	r.Advance(15 * time.Minute)
	r.did(r.downgrade(nil))
	r.Advance(3 * time.Minute)
	if got := r.running("demo"); got != preview2 {
		t.Errorf("running: want %s, got %q", preview2, got)
	}
	r.check(t)
}

func TestReasonsOfRefusedWrites(t *testing.T) {
	skip.Below(t, level.All)
	cases := map[string]struct {
		reason string
		kind   string
		want   finding.Reason
	}{
		"Pod":       {reason: "A quota for Pods.", kind: "pods", want: finding.PodRefused},
		"ConfigMap": {reason: "A quota for ConfigMaps.", kind: "configmaps", want: finding.ConfigRefused},
		"Service":   {reason: "A quota for Services.", kind: "services", want: finding.ServiceRefused},
		"PVC":       {reason: "A quota for PVCs, which the provider reports.", kind: "persistentvolumeclaims", want: finding.PVCRefused},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(&unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": kindQuota().Kind, "metadata": map[string]any{"name": "few", "namespace": namespace},
				"spec": map[string]any{"hard": map[string]any{tc.kind: "0"}},
			}})
			w.apply(chromaOf("demo", image159, nil))
			w.Advance(10 * time.Minute)
			_, because, message := simulator.Condition(w.Get(kindChroma, namespace, "demo"), string(finding.ServerReady))
			if because != string(tc.want) || !strings.Contains(message, "exceeded quota: few") {
				t.Errorf("\n%s\nServerReady: want %s with the API's words, got %s: %s", tc.reason, tc.want, because, message)
			}
			w.must(w.Delete(kindQuota(), namespace, "few", metav1.DeletePropagationBackground))
			w.settle()
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
		})
	}
}

func TestUnboundPVCExplainsFix(t *testing.T) {
	w := newWorld(t, nil)
	w.SetUnschedulable(true) // No volume is provisioned before a node is chosen.
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(6 * time.Minute)
	_, because, message := simulator.Condition(w.Get(kindChroma, namespace, "demo"), string(finding.ServerReady))
	if because != string(finding.Unschedulable) || !strings.Contains(message, "no data yet") {
		t.Errorf("want Unschedulable and how to start again, got %s: %s", because, message)
	}
}

func TestOutOfServiceTaintReplacesPod(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, func(c *simulator.Config) { c.Nodes = []string{"node-1", "node-2"} })
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	node := w.pod("demo").Spec.NodeName
	w.SetNodeLost(node, true)
	w.Advance(time.Minute)
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(3 * time.Minute)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.NodeLost)
	w.must(w.TaintOutOfService(node))
	w.Advance(10 * time.Minute)
	if got := w.running("demo"); got != image159 || w.pod("demo").Spec.NodeName == node {
		t.Errorf("want %s on another node, got %q", image159, got)
	}
}

// TestLostPVCKnownFromRecordObject: the status restored from before the PVC was seen, and the PVC's
// Object deleted with it.
func TestLostPVCKnownFromRecordObject(t *testing.T) {
	w := ready(t, image158)
	lost := w.chroma("demo").Status.PVCUID
	w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.losePod()
	w.must(w.Delete(simulatorKindObject(), namespace, "demo-pvc", metav1.DeletePropagationBackground))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
	w.restoreStatus(map[string]any{})
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
	if w.pvc("demo") != nil {
		t.Fatalf("the lost PVC was replaced by an empty one")
	}
	w.annotate("demo", chroma.AnnotationAcceptPVC, chroma.AcceptNewPVCPrefix+lost)
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.DataIntact, metav1.ConditionTrue, finding.Intact) // The user wanted an empty volume.
}

// TestReplacingPVCWithStaleCache follows the advice in docs/guides/restore.md: wait for PVCLost before you replace a PVC.
func TestReplacingPVCWithStaleCache(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, tc := range map[string]struct {
		reason       string
		wait, starts bool
	}{
		"AfterPVCLost":  {reason: "No server starts before a user accepts the new PVC.", wait: true},
		"BeforePVCLost": {reason: "The documented limit: Crossplane creates the Pod that its cache still has.", starts: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := ready(t, image159)
			if !tc.wait {
				w.FreezeCaches(kindPod, kindPVC)
			}
			w.must(w.Delete(kindPVC, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
			w.Advance(time.Minute)
			if tc.wait {
				w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.PVCLost)
				w.FreezeCaches(kindPod, kindPVC)
			}
			w.apply(foreign(handedOver(), nil))
			w.Advance(5 * time.Minute)
			if got := w.pod("demo") != nil; got != tc.starts {
				t.Errorf("%s\na Pod exists: want %t, got %t", tc.reason, tc.starts, got)
			}
		})
	}
}
