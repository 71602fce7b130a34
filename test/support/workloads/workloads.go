// Package workloads makes the Pods of Deployments, StatefulSets and Jobs in a simulated cluster, as their controllers do, and
// lists the ready ones in MemberLists, as Chroma's sysdb does.
package workloads

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
)

// manager is the field manager of Kubernetes' controllers.
const manager = "kube-controller-manager"

// labelRevision tells Pods of an older template apart.
const labelRevision = "controller-revision-hash"

// Workloads of one cluster.
type Workloads struct {
	cluster *simulator.Cluster
	// leaderless Pods of the sysdb lead no more.
	leaderless map[types.UID]bool
	addresses  int
}

// Add the Pods of workloads to a cluster.
func Add(cluster *simulator.Cluster) *Workloads {
	w := &Workloads{cluster: cluster, leaderless: map[types.UID]bool{}}
	cluster.Handle(simulator.ActorWorkloads, w.reconcile)
	cluster.Handle(ActorSysDB, w.listMembers)
	cluster.Watch(func(change store.Change) {
		if change.Key.GVK == kindPod() {
			w.wakeOwner(change)
		}
		if change.Key.GVK == kindPod() || change.Key.GVK == kindMemberList() {
			cluster.Later(simulator.Task{Controller: ActorSysDB, Key: store.Key{Namespace: change.Key.Namespace}}, sysDBInterval)
		}
	})
	faults.Of(cluster).Admit(w.admit)
	return w
}

func kindPod() schema.GroupVersionKind { return store.Kind("v1", "Pod") }

func (w *Workloads) wakeOwner(change store.Change) {
	pod := cmp.Or(change.After, change.Before)
	if owner := metav1.GetControllerOf(pod); owner != nil && slices.Contains([]string{"Deployment", "StatefulSet", "Job"}, owner.Kind) {
		w.cluster.Wake(simulator.ActorWorkloads, store.Key{GVK: store.Kind(owner.APIVersion, owner.Kind), Namespace: pod.GetNamespace(), Name: owner.Name})
	}
}

// admit gives each Pod that runs an address of its own, and refuses a RoleBinding without its Role.
func (w *Workloads) admit(r *store.Request) error {
	if r.Verb == store.VerbDelete {
		return nil
	}
	if r.Key.GVK == kindPod() && untyped.Text(r.Object, "status", "phase") == "Running" && untyped.Text(r.Object, "status", "podIP") == "" {
		w.addresses++
		return unstructured.SetNestedField(r.Object.Object, fmt.Sprintf("10.1.%d.%d", w.addresses/250, w.addresses%250+1), "status", "podIP")
	}
	role := store.Key{GVK: r.Key.GVK.GroupVersion().WithKind("Role"), Namespace: r.Key.Namespace, Name: untyped.Text(r.Object, "roleRef", "name")}
	if r.Before == nil && r.Key.GVK.Kind == "RoleBinding" && w.cluster.Store().Peek(role) == nil {
		return store.NewNotFound(role)
	}
	return nil
}

// PodsOf a workload by the label app, in order of their names.
func (w *Workloads) PodsOf(namespace, app string) []*unstructured.Unstructured {
	return slices.DeleteFunc(w.cluster.Store().List(kindPod(), namespace), func(pod *unstructured.Unstructured) bool {
		return pod.GetLabels()["app"] != app
	})
}

// workload with the Pods that it controls, in order of their names. A Deployment controls its Pods directly here.
type workload struct {
	*Workloads

	object   *unstructured.Unstructured
	pods     []*unstructured.Unstructured
	replicas int
	// revision of the template.
	revision string
}

// reconcile a workload by one step. What it writes wakes it again.
func (w *Workloads) reconcile(key store.Key) {
	live := w.cluster.Store().Peek(key)
	if live == nil || live.GetDeletionTimestamp() != nil {
		return
	}
	template, _ := json.Marshal(untyped.At[any](live, "spec", "template")) //nolint:errchkjson // It came from JSON.
	of := &workload{Workloads: w, object: live, replicas: 1, revision: fmt.Sprintf("%x", sha256.Sum256(template))[:8]}
	if replicas, given := untyped.At[any](live, "spec", "replicas").(int64); given {
		of.replicas = int(replicas)
	}
	for _, pod := range w.cluster.Store().List(kindPod(), key.Namespace) {
		if metav1.IsControlledBy(pod, live) {
			of.pods = append(of.pods, pod)
		}
	}
	switch key.GVK.Kind {
	case "Job":
		of.controlJob()
	case "StatefulSet":
		of.controlSet()
		of.report()
	default:
		of.controlDeployment()
		of.report()
	}
}

// create a Pod of the template.
func (w *workload) create(name string) {
	template := &unstructured.Unstructured{Object: untyped.At[map[string]any](w.object, "spec", "template")}
	pod := store.Key{GVK: kindPod(), Namespace: w.object.GetNamespace(), Name: name}.Object(map[string]any{"spec": template.Object["spec"]})
	labels := template.GetLabels()
	labels[labelRevision] = w.revision
	if w.object.GetKind() == "Job" {
		labels["batch.kubernetes.io/job-name"] = w.object.GetName()
	}
	pod.SetLabels(labels)
	pod.SetAnnotations(template.GetAnnotations())
	pod.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(w.object, w.object.GroupVersionKind())})
	if _, err := w.cluster.Store().Create(pod, store.Options{Actor: simulator.ActorWorkloads, Manager: manager}); err != nil {
		w.cluster.Retry(simulator.Task{Controller: simulator.ActorWorkloads, Key: store.KeyOf(w.object)})
	}
}

func (w *workload) delete(pod *unstructured.Unstructured) {
	_ = w.cluster.Store().Delete(store.KeyOf(pod), store.DeleteOptions{Actor: simulator.ActorWorkloads, UID: pod.GetUID()})
}

// randomName of a Pod.
func (w *workload) randomName(prefix string) string {
	return fmt.Sprintf("%s-%05x", prefix, w.cluster.Random().IntN(1<<20))
}

// outdated says that a Pod has an older template.
func (w *workload) outdated(pod *unstructured.Unstructured) bool {
	return pod.GetLabels()[labelRevision] != w.revision
}

func ready(pod *unstructured.Unstructured) bool {
	status, _, _ := simulator.Condition(pod, "Ready")
	return status == "True" && pod.GetDeletionTimestamp() == nil
}

func ended(pod *unstructured.Unstructured) bool {
	return slices.Contains([]string{"Failed", "Succeeded"}, untyped.Text(pod, "status", "phase"))
}
