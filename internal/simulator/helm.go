package simulator

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/hold"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// The helmOperator installs the chart of each ValdRelease.
type helmOperator struct{ *Cluster }

const managerHelm = "helm-operator"

// deployVald is the Vald Helm Operator. Of the chart, it installs the agents and the gateway.
func (c helmOperator) deployVald(key store.Key) {
	live := c.store.Peek(key)
	if live == nil || deleting(live) {
		return
	}
	release, wanted := c.draftOf(live, ActorHelm, managerHelm), values.Of(live.Object)
	defer func() { _ = release.updateStatus() }() // A later change wakes the operator again.
	failure := condition{kind: "ReleaseFailed", status: statusTrue, reason: "UpgradeError", message: "upgrade failed; rollback required"}
	if c.refusesUpgrade(key, wanted) {
		release.mark(failure)
		return
	}
	if _, reason, _ := Condition(live, failure.kind); reason == failure.reason {
		delete(statusOf(release.object), "conditions")
	}
	c.installComponent(component{wanted.Agents(), live, "agent"})
	c.installComponent(component{wanted.Gateway(), live, "gateway.lb"})
	release.mark(condition{kind: "Deployed", status: statusTrue, reason: "InstallSuccessful"})
}

func (c helmOperator) refusesUpgrade(release store.Key, wanted values.Values) bool {
	existing, set := c.workloadOf(release, values.KindStatefulSet, wanted.Agents().Name), &appsv1.StatefulSet{}
	return existing != nil && reconcile.Decode(existing, set) == nil && len(hold.Refused(set, wanted)) > 0
}

// workloadOf returns a workload of a ValdRelease, or nil.
func (c helmOperator) workloadOf(release store.Key, kind, app string) *unstructured.Unstructured {
	for _, workload := range c.store.List(store.Kind("apps/v1", kind), release.Namespace) {
		if labels := workload.GetLabels(); labels[values.LabelInstance] == release.Name && labels[values.LabelApp] == app {
			return workload
		}
	}
	return nil
}

// installComponent creates or scales a workload with its Pods. What a quota refuses is missing, and Vald is then not ready.
func (c helmOperator) installComponent(of component) {
	options := store.Options{Actor: ActorHelm, Manager: managerHelm}
	workload := c.workloadOf(store.KeyOf(of.release), of.Kind, of.Name)
	if workload == nil {
		workload = of.workload()
		// This cluster stands for all clusters of a ValdOperatorRelease, so a namespace can have several Valds.
		if c.store.Peek(store.KeyOf(workload)) != nil {
			workload.SetName(of.release.GetName() + "-" + of.Name)
		}
		var err error
		if workload, err = c.store.Create(workload, options); err != nil {
			return
		}
	}
	if scaled := c.draftOf(workload, ActorHelm, managerHelm); of.Kind == kindDaemonSet {
		scaled.object.Object["status"] = map[string]any{"desiredNumberScheduled": int64(1), "numberReady": int64(1)}
		_ = scaled.updateStatus()
	} else if untyped.At[int64](workload, "spec", "replicas") != of.Replicas {
		_ = unstructured.SetNestedField(scaled.object.Object, of.Replicas, "spec", "replicas")
		_ = scaled.update()
	}
	for i := int64(0); ; i++ {
		key := store.Key{GVK: kindPod(), Namespace: workload.GetNamespace(), Name: fmt.Sprintf("%s-%d", workload.GetName(), i)}
		switch exists, wanted := c.store.Peek(key) != nil, i < of.pods(c.config.Quick); {
		case wanted && !exists:
			_, _ = c.store.Create(of.pod(key, workload), options)
		case !wanted && exists:
			_ = c.store.Delete(key, store.DeleteOptions{Actor: ActorHelm})
		case !wanted:
			return
		}
	}
}

// remoteName returns the name that the external resource of an Object has here. A workload of Vald is that of the ValdRelease with the
// same ProviderConfig.
func (m *managed) remoteName() string {
	if m.manifest.GroupVersionKind().Group != appsv1.GroupName {
		return m.manifest.GetName()
	}
	for _, other := range m.cluster.store.List(kindObject(), m.key.Namespace) {
		release := store.KeyOf(protocol.Manifest(other))
		if release.GVK != kindValdRelease() || untyped.Text(other, "spec", "providerConfigRef", "name") != m.providerConfig().Name {
			continue
		}
		if workload := (helmOperator{m.cluster}).workloadOf(release, m.manifest.GetKind(), m.manifest.GetName()); workload != nil {
			return workload.GetName()
		}
	}
	return m.manifest.GetName()
}
