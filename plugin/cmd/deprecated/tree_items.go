package deprecated

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/cluster"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// treeOf a view. Each object follows its parent.
func treeOf(v *live.View) v1.Tree {
	out := v1.Tree{
		Header: v1.HeaderOf(v1.KindTree), Of: v.Object.GetKind(), Namespace: v.Namespace(), Name: v.Name(), Notes: slices.Sorted(slices.Values(v.Notes)),
	}
	out.Items = append(out.Items, itemOf(v.Object, "", ""))
	root := nameOf(v.Object)
	if v.XR != nil && v.XR != v.Object {
		out.Items = append(out.Items, itemOf(v.XR, root, ""))
		root = nameOf(v.XR)
	}
	for _, role := range slices.Sorted(maps.Keys(v.Observed)) {
		object := v.Observed[role]
		out.Items = append(out.Items, itemOf(object, root, role))
		if role == chroma.RolePVC || role == chroma.FormerRolePVC && v.Observed[chroma.RolePVC] == nil {
			out.Items = append(out.Items, pvcBelow(v, nameOf(object))...)
		}
		for _, below := range v.Below(object) {
			out.Items = append(out.Items, itemOf(below, nameOf(object), ""))
		}
	}
	out.Items = append(out.Items, unseen(v, root)...)
	if v.Pod != nil && v.Observed[chroma.RolePod] == nil {
		// A Pod that the function deletes is not composed any more.
		out.Items = append(out.Items, itemOf(v.Pod, root, ""))
	}
	return out
}

// unseen objects that the composite refers to. They are deleted, or have lost the annotation with their role.
func unseen(v *live.View, parent string) []v1.TreeItem {
	var out []v1.TreeItem
	for _, reference := range live.References(v.XR, v.Namespace()) {
		found := false
		for _, object := range v.Observed {
			found = found || object.GroupVersionKind() == reference.GroupVersionKind() && object.GetName() == reference.Name
		}
		if found {
			continue
		}
		item := v1.TreeItem{
			APIVersion: reference.APIVersion, Kind: reference.Kind, Namespace: reference.Namespace, Name: reference.Name,
			Parent: parent, State: "not seen: gone, or without its role", Health: v1.HealthBad,
		}
		if v.XR.GetDeletionTimestamp() != nil {
			item.State, item.Health = "gone", ""
		}
		out = append(out, item)
	}
	return out
}

// pvcBelow the Object that manages the PVC. A lost PVC is an item too.
func pvcBelow(v *live.View, parent string) []v1.TreeItem {
	if v.PVC != nil {
		return []v1.TreeItem{itemOf(v.PVC, parent, "")}
	}
	if !v.SingleNode() || v.Chroma.Status.PVCUID == "" {
		return nil
	}
	kind := cluster.PersistentVolumeClaim()
	out := v1.TreeItem{
		APIVersion: kind.GroupVersion().String(), Kind: kind.Kind, Namespace: v.Namespace(), Name: chroma.PVCName(v.Name()), Parent: parent,
		State: "gone", Health: v1.HealthBad,
	}
	if v.PVCError != nil {
		out.State, out.Health = "cannot be read", ""
	}
	return []v1.TreeItem{out}
}

func nameOf(object *unstructured.Unstructured) string {
	return object.GetKind() + " " + object.GetName()
}

func itemOf(object *unstructured.Unstructured, parent, role string) v1.TreeItem {
	out := v1.TreeItem{
		APIVersion: object.GetAPIVersion(), Kind: object.GetKind(), Namespace: object.GetNamespace(), Name: object.GetName(), Parent: parent, Role: role,
	}
	out.State, out.Health = stateOf(object)
	return out
}

// stateOf an object in a word or two.
func stateOf(object *unstructured.Unstructured) (state, health string) {
	if object.GetDeletionTimestamp() != nil {
		return "being deleted", v1.HealthWaiting
	}
	synced, ready := live.ConditionOf(object, "Synced"), live.ConditionOf(object, "Ready")
	switch {
	case ended(object):
		return phaseOf(object)
	case synced.Status == "False":
		return "not synced: " + synced.Reason, v1.HealthBad
	case ready.Status == "True":
		return "ready", v1.HealthGood
	case object.GetKind() == cluster.Object().Kind && synced.Status == "True" && ready.Status == "False":
		// provider-kubernetes updates this condition only every ten minutes. The next item has the current state.
		return "synced; not ready when looked at last", ""
	case ready.Status == "" && synced.Status == "True":
		return "synced", v1.HealthGood
	case ready.Status != "":
		return strings.TrimSpace("not ready " + ready.Reason), v1.HealthWaiting
	}
	return phaseOf(object)
}

// ended tells whether an object is a Pod that has ended. Such a Pod need not be ready.
func ended(object *unstructured.Unstructured) bool {
	phase := live.Text(object, "status", "phase")
	return object.GetKind() == "Pod" && (phase == "Succeeded" || phase == "Failed")
}

// phaseOf an object without the conditions Ready and Synced.
func phaseOf(object *unstructured.Unstructured) (state, health string) {
	switch object.GetKind() {
	case "Deployment", "StatefulSet":
		return replicasOf(object)
	case "Job":
		return jobOf(object)
	case chart.KindMemberList:
		members, _, _ := unstructured.NestedSlice(object.Object, "spec", "members")
		return fmt.Sprintf("members: %d", len(members)), ""
	}
	phase := live.Text(object, "status", "phase")
	switch phase {
	case "":
		return "there", ""
	case "Pending":
		return phase, v1.HealthWaiting
	case "Lost", "Failed":
		return phase, v1.HealthBad
	}
	return phase, v1.HealthGood
}

// replicasOf a workload: how many are ready.
func replicasOf(object *unstructured.Unstructured) (state, health string) {
	wanted, ready := wantedReplicas(object), statusNumber(object, "readyReplicas")
	if ready < wanted {
		return fmt.Sprintf("%d/%d ready", ready, wanted), v1.HealthWaiting
	}
	return fmt.Sprintf("%d/%d ready", ready, wanted), v1.HealthGood
}

func jobOf(object *unstructured.Unstructured) (state, health string) {
	switch {
	case live.ConditionOf(object, "Complete").Status == "True":
		return "complete", v1.HealthGood
	case live.ConditionOf(object, "Failed").Status == "True":
		return "failed", v1.HealthBad
	}
	return "running", v1.HealthWaiting
}
