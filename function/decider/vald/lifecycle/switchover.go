package lifecycle

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/health"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// An oldVald is no longer in the spec. Its successor is the Vald of the same cluster name, or else all Valds in the spec.
type oldVald struct {
	// immediately: the user wants the behaviour of the Vald Operator.
	immediately bool
	// switching: an earlier reconciliation has kept it for its successors.
	switching bool
	// settled: the successors were ready before it left the spec. Then the user only removes a cluster.
	settled bool
	// created and ready say how far the successors are.
	created, ready bool
	confirmed      bool
	// same: a successor has the same ValdRelease, because two ids lead to one cluster.
	same bool
	// unreachable: provider-kubernetes cannot reach its cluster.
	unreachable bool
	// uninstalling: an earlier reconciliation has stopped it.
	uninstalling bool
	// removal is held if the Vald has its vectors only in memory.
	removal heldChange
}

// A fate of an old Vald.
type fate int

const (
	// deleted with its resource.
	deleted fate = iota
	// detached: only the Object is deleted, not the ValdRelease.
	detached
	// awaitsSuccessor until the successors are ready.
	awaitsSuccessor
	// awaitsUser until a user has confirmed the switch.
	awaitsUser
	// awaitsCluster until provider-kubernetes can reach the cluster.
	awaitsCluster
	// awaitsPermission until a user has allowed the loss of its vectors.
	awaitsPermission
)

// switches says whether successors replace the Vald, and a user has to confirm it.
func (o oldVald) switches() bool { return !o.immediately && (o.switching || !o.settled) }

func (o oldVald) fate() fate {
	switch {
	case o.same:
		return detached
	case o.uninstalling:
		return deleted
	case !o.created, o.switches() && !o.ready:
		return awaitsSuccessor
	case o.switches() && !o.confirmed:
		return awaitsUser
	case o.unreachable:
		return awaitsCluster
	case o.removal.exists() && !o.immediately && !o.switches():
		return awaitsPermission
	}
	return deleted
}

// A switchover is what happens to the old Valds.
type switchover struct {
	resources []protocol.Resource
	// switching are the deliveries that wait for their successors or a user, for the status.
	switching []valdv1.Delivery
	// waiting clusters by fate.
	waiting map[fate][]string
	// ids confirm the switch.
	ids []string
	// held are the old Valds that wait for a permission.
	held []heldVald
}

// replace the old Valds, which are the observed resources that are not wished.
func (w world) replace(wishes []wish) (switchover, error) {
	out := switchover{waiting: map[fate][]string{}}
	wished := make(map[string]bool, len(wishes))
	for _, wish := range wishes {
		wished[wish.role] = true
	}
	for _, role := range slices.Sorted(maps.Keys(w.observed)) {
		object := w.observed[role]
		if wished[role] || object.GetDeletionTimestamp() != nil {
			continue
		}
		old, delivery := w.old(object, wishes), deliveryOf(object)
		next, resource := old.fate(), protocol.Resource{Role: role, Ready: true}
		switch next {
		case deleted:
			resource = uninstall(role, object, w.Now)
		case detached:
			var err error
			if resource, err = detach(role, object); err != nil {
				return switchover{}, err
			}
		case awaitsPermission:
			out.held = append(out.held, heldVald{heldChange: old.removal, delivery: delivery})
		case awaitsUser, awaitsCluster:
			out.ids = append(out.ids, w.switchID(object))
			fallthrough
		case awaitsSuccessor:
			name := delivery.Cluster
			if delivery.ProviderConfig != "" {
				name += " (" + delivery.ProviderConfig + ")"
			}
			out.waiting[next] = append(out.waiting[next], name)
			if old.switches() {
				out.switching = append(out.switching, delivery)
			}
		}
		out.resources = append(out.resources, resource)
	}
	return out, nil
}

// old Vald of an observed resource.
func (w world) old(object *unstructured.Unstructured, wishes []wish) oldVald {
	delivery, annotations, uid := deliveryOf(object), w.vor.GetAnnotations(), installed(object).GetUID()
	isObject := object.GetKind() == protocol.ObjectKind
	lost := isObject && protocol.ConditionOf(object, "Synced").Status == metav1.ConditionFalse
	out := oldVald{
		immediately: annotations[valdv1.AnnotationSwitchImmediately] == chroma.AnnotationTrue,
		switching:   slices.Contains(w.vor.Status.OldDeliveries, delivery),
		confirmed:   slices.Contains(strings.Split(annotations[valdv1.AnnotationConfirmSwitch], ","), w.switchID(object)),
		settled:     true, created: true, ready: true,
		// Without a UID, the provider has created nothing yet.
		same: lost && uid == "", unreachable: lost || uid == "",
		uninstalling: isUninstalling(object), removal: w.heldRemoval(object),
	}
	successors := wishes
	if i := slices.IndexFunc(wishes, func(wish wish) bool { return wish.delivery.Cluster == delivery.Cluster }); i >= 0 {
		successors = wishes[i : i+1]
	}
	for _, wish := range successors {
		last, successor := w.lastStatus(wish.delivery), w.observed[wish.role]
		same := uid != "" && exists(successor) && installed(successor).GetUID() == uid
		out.same = out.same || same && isObject
		// Crossplane would delete the only ValdRelease.
		out.created = out.created && exists(successor) && !wish.isInstallationHeld() && (!same || isObject)
		out.ready = out.ready && reportOf(successor).deployed() && wish.health.State.Ready()
		out.settled = out.settled && last.Active && wasReady(last, wish.health) &&
			!slices.Contains(w.vor.Status.OldDeliveries, wish.delivery) // It has just returned to the spec.
	}
	out.settled = out.settled && slices.ContainsFunc(successors, func(wish wish) bool { return wish.health.State.Ready() })
	if last := w.lastStatus(delivery); !last.Active && last.HeldChange != "" { // A later failure of another Vald makes no switch of it.
		out.settled = true
	}
	return out
}

// wasReady says whether a Vald was ready before this reconciliation, and has not been seen to fail since.
func wasReady(last valdv1.ClusterStatus, now health.Verdict) bool {
	return ptr.Deref(last.Deployed, false) && ptr.Deref(last.Ready, true) && (now.State.Ready() || now.Served > 0)
}

// switchID of an old Vald is the last part of the UID of its resource, with the generation of the spec. The next Vald of the same cluster
// needs its own confirmation, and so does a later switch from the same Vald.
func (w world) switchID(object *unstructured.Unstructured) string {
	uid := string(object.GetUID())
	return fmt.Sprintf("%s-%d", uid[strings.LastIndexByte(uid, '-')+1:], w.managedGeneration())
}

// detach a ValdRelease from its Object: once the provider may only observe it, the Object can be deleted without it.
func detach(role string, object *unstructured.Unstructured) (protocol.Resource, error) {
	observe := []string{policyObserve}
	if policies, _, _ := unstructured.NestedStringSlice(object.Object, "spec", "managementPolicies"); slices.Equal(policies, observe) {
		return protocol.Resource{Role: role, Policy: protocol.Delete}, nil
	}
	intent, err := previous.Intent(object.DeepCopy())
	if err == nil {
		err = unstructured.SetNestedStringSlice(intent, observe, "spec", "managementPolicies")
	}
	return protocol.Resource{Role: role, Kept: intent, Ready: true}, err
}

// switchPending reports the old Valds that still run. The Vald Operator has no such condition, so it appears only if needed.
func (w world) switchPending(s switchover) []reconcile.Condition {
	reasons := []struct {
		fate   fate
		reason finding.Reason
	}{{awaitsUser, finding.SwitchUnconfirmed}, {awaitsCluster, finding.OldClusterUnreachable}, {awaitsSuccessor, finding.SuccessorNotDeployed}}
	for _, r := range reasons {
		if clusters := s.waiting[r.fate]; len(clusters) > 0 {
			return w.optional(finding.SwitchPending, metav1.ConditionTrue,
				finding.New(r.reason, finding.Facts{"clusters": finding.Few(clusters), "ids": strings.Join(s.ids, ",")}))
		}
	}
	if _, before := w.before[finding.SwitchPending]; !before {
		return nil
	}
	return w.optional(finding.SwitchPending, metav1.ConditionFalse, finding.New(finding.SwitchComplete, nil))
}
