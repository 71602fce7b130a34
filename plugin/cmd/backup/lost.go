package backup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/component-helpers/scheduling/corev1/nodeaffinity"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/nodes"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A lostVolume is the volume of a single node on which no server can start any more.
type lostVolume struct {
	// cause is a sentence.
	cause string
	// pvc and pv are nil if they are gone.
	pvc, pv *unstructured.Unstructured
}

// hasPVC says whether the PVC has yet to be deleted. The volume can be nil.
func (l *lostVolume) hasPVC() bool {
	return l != nil && l.pvc != nil && l.pvc.GetDeletionTimestamp() == nil
}

// lostVolume returns nil unless the volume of an object is provably lost.
func (o *restoreOptions) lostVolume(ctx context.Context, v *live.View) (*lostVolume, error) {
	name, server := chroma.PVCName(v.Name()), live.ConditionOf(v.Reported(), string(finding.ServerReady))
	switch {
	case !v.SingleNode() || v.Chroma.Status.PVCUID == "", v.PVCError != nil && server.Status == "True":
		return nil, nil
	case v.PVCError != nil:
		return nil, fmt.Errorf("cannot tell whether PVC %s is lost, so nothing was changed: %w", name, v.PVCError)
	case v.PVC == nil:
		return &lostVolume{cause: "PVC " + name + " is gone."}, nil
	case string(v.PVC.GetUID()) == v.Chroma.Status.PVCUID:
		if v.Pod != nil && live.IsServing(v.Pod) { // It has newer data than any backup, also with a PVC in the phase Lost.
			return nil, nil
		}
		lost, err := lostBehind(ctx, o.Cluster, v.PVC)
		if apierrors.IsForbidden(err) {
			return nil, unknownVolume(v, err)
		}
		return lost, err
	case isFilling(v) && server.Reason != string(finding.PVCLost): // The function has just created this PVC.
		return nil, nil
	}
	return nil, exit.Errorf(exit.Refused, "PVC %s is not the PVC that %s has used, and can have other data. "+
		"Delete it yourself and run the command again, or use it: kubectl chroma volume accept %s",
		name, change.Name(v.Object), change.Arguments(v.Object))
}

// unknownVolume is for the many users who cannot read PersistentVolumes or Nodes. Their server may only be starting.
func unknownVolume(v *live.View, cause error) error {
	text := fmt.Sprintf("cannot tell whether the volume of PVC %s is lost: %v\nIf it is, an administrator can run "+
		"this command, or keep the volume and delete the PVC for you:\n  %s\n  kubectl delete pvc %s",
		v.PVC.GetName(), cause, retainCommand(live.Text(v.PVC, "spec", "volumeName")), change.Arguments(v.PVC))
	scheduled := live.ConditionOf(v.Pod, string(corev1.PodScheduled))
	if isPhaseLost(v.PVC) || scheduled.Reason == corev1.PodReasonUnschedulable {
		return exit.Errorf(exit.Refused, "nothing was changed: the server cannot start, and the command %s", text)
	}
	return nil
}

func isPhaseLost(pvc *unstructured.Unstructured) bool {
	return live.Text(pvc, "status", "phase") == string(corev1.ClaimLost)
}

// lostBehind a PVC that exists.
func lostBehind(ctx context.Context, client *cluster.Client, pvc *unstructured.Unstructured) (*lostVolume, error) {
	lost := &lostVolume{pvc: pvc, cause: "PVC " + pvc.GetName() + " has the phase Lost."}
	if name := live.Text(pvc, "spec", "volumeName"); name != "" {
		pv, err := client.Find(ctx, cluster.PersistentVolume(), "", name)
		if err != nil {
			return nil, err
		}
		// The deletion of this PVC does nothing to the volume of another one.
		if owner := live.Text(pv, "spec", "claimRef", "uid"); owner == "" || owner == string(pvc.GetUID()) {
			lost.pv = pv
		}
	}
	if isPhaseLost(pvc) {
		return lost, nil
	}
	if lost.pv == nil {
		return nil, nil
	}
	affinity := reconcile.Convert[corev1.PersistentVolume](lost.pv.Object).Spec.NodeAffinity
	if affinity == nil || affinity.Required == nil {
		return nil, nil
	}
	all, err := client.List(ctx, cluster.Node(), "", "")
	if err != nil || hasNode(affinity.Required, all) {
		return nil, err
	}
	lost.cause = "Each Node that can use the volume of PVC " + pvc.GetName() + " is deleted or out of service."
	return lost, nil
}

// hasNode says whether a Node can use a volume, now or when it is ready again.
func hasNode(required *corev1.NodeSelector, all []*unstructured.Unstructured) bool {
	return slices.ContainsFunc(all, func(node *unstructured.Unstructured) bool {
		matches, err := nodeaffinity.NewLazyErrorNodeSelector(required).Match(reconcile.Convert[corev1.Node](node.Object))
		answer := reconcile.Found{Answered: true, Objects: []*unstructured.Unstructured{node}}
		return err != nil || matches && nodes.StateIn(answer, node.GetName()) != nodes.ShutDown
	})
}

func isRetained(pv *unstructured.Unstructured) bool {
	return live.Text(pv, "spec", "persistentVolumeReclaimPolicy") == string(corev1.PersistentVolumeReclaimRetain)
}

func retainCommand(pv string) string {
	return "kubectl patch pv " + pv + ` -p '{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}'`
}

// retain keeps Kubernetes from deleting a volume with its PVC. The volume can be nil.
func (o *restoreOptions) retain(ctx context.Context, lost *lostVolume) error {
	if lost == nil || lost.pv == nil || isRetained(lost.pv) {
		return nil
	}
	policy := map[string]any{"persistentVolumeReclaimPolicy": string(corev1.PersistentVolumeReclaimRetain)}
	err := o.Merge(ctx, lost.pv, map[string]any{"spec": policy})
	if err == nil && !o.Dry() {
		var now *unstructured.Unstructured
		if now, err = o.Cluster.Get(ctx, cluster.PersistentVolume(), "", lost.pv.GetName()); err == nil && !isRetained(now) {
			err = errors.New("the reclaim policy is still not Retain")
		}
	}
	if err != nil {
		return exit.Errorf(exit.Refused, "the PVC stays, because Kubernetes could delete its volume: %w\n"+
			"Ask an administrator to keep the volume, and run the command again:\n  %s", err, retainCommand(lost.pv.GetName()))
	}
	return nil
}

// release deletes the PVC of a lost volume, which can be nil. Its Node can have returned during the wait.
func (o *restoreOptions) release(ctx context.Context, v *live.View, lost *lostVolume) error {
	if !lost.hasPVC() {
		return nil
	}
	if o.Dry() {
		return stillRuns(v, o.Delete(ctx, lost.pvc))
	}
	now, err := o.reread(ctx, v)
	if err == nil {
		err = now.PVCError
	}
	// A request that was refused or cancelled fills no new volume.
	if err != nil || now.PVC == nil || !isFilling(now) || currentRequest(now).LostPVC != string(lost.pvc.GetUID()) ||
		now.PVC.GetUID() != lost.pvc.GetUID() {
		return stillRuns(v, err)
	}
	if lost, err = lostBehind(ctx, o.Cluster, now.PVC); err != nil {
		return stillRuns(v, err)
	}
	if lost == nil {
		return volumeIsBack(v)
	}
	if err := o.retain(ctx, lost); err != nil {
		return err
	}
	return stillRuns(v, o.Delete(ctx, lost.pvc))
}

func volumeIsBack(v *live.View) error {
	return exit.Errorf(exit.Refused, "a restore waits for the deletion of PVC %s, but its volume no longer seems lost. "+
		"To keep its data: %s", chroma.PVCName(v.Name()), cancelCommand(v))
}
