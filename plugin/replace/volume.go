// Package replace has the rules for giving a single node another volume: what becomes of the old volume and of the last
// writes, which backup suits the new one, and where an interrupted command continues.
package replace

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// A Volume is what a single node gives up.
type Volume struct {
	// PVC and PV are nil if they do not exist.
	PVC, PV *unstructured.Unstructured
}

// VolumeOf a PVC, which can be nil.
func VolumeOf(ctx context.Context, client *cluster.Client, pvc *unstructured.Unstructured) (Volume, error) {
	volume, name := Volume{PVC: pvc}, live.Text(pvc, "spec", "volumeName")
	if name == "" {
		return volume, nil
	}
	pv, err := client.Find(ctx, cluster.PersistentVolume(), "", name)
	// The deletion of this PVC does nothing to the volume of another one.
	owner := live.Text(pv, "spec", "claimRef", "uid")
	if owner == "" || owner == string(pvc.GetUID()) {
		volume.PV = pv
	}
	return volume, err
}

// NeedsAdministrator is the refusal for a user who lacks a permission, usually one on PersistentVolumes.
func NeedsAdministrator(cause error, command string) error {
	return exit.Errorf(exit.Refused, "the volume was not replaced: %w\n"+
		"Ask an administrator for this permission, or to run:\n  %s", cause, command)
}

// HasPVC says whether the PVC has yet to be deleted.
func (v Volume) HasPVC() bool { return v.PVC != nil && v.PVC.GetDeletionTimestamp() == nil }

const policyField = "persistentVolumeReclaimPolicy"

// IsRetained says whether the deletion of the PVC would delete no data.
func (v Volume) IsRetained() bool {
	return v.PV == nil || live.Text(v.PV, "spec", policyField) == string(corev1.PersistentVolumeReclaimRetain)
}

// IsStatic says whether a user has created the volume, and no provisioner.
func (v Volume) IsStatic() bool {
	return v.PV != nil && v.PV.GetAnnotations()["pv.kubernetes.io/provisioned-by"] == ""
}

func retainPatch() map[string]any {
	return map[string]any{"spec": map[string]any{policyField: string(corev1.PersistentVolumeReclaimRetain)}}
}

func (v Volume) policyCommand(policy corev1.PersistentVolumeReclaimPolicy) string {
	return fmt.Sprintf(`kubectl patch pv %s -p '{"spec":{%q:%q}}'`, v.PV.GetName(), policyField, policy)
}

func (v Volume) notRetained(cause error) error {
	return exit.Errorf(exit.Refused, "the PVC stays, because Kubernetes could delete its volume: %w\n"+
		"Ask an administrator to keep the volume, and run the command again:\n  %s",
		cause, v.policyCommand(corev1.PersistentVolumeReclaimRetain))
}

// CheckPermissions asks the API server whether the user may retain the volume and delete its PVC.
func (v Volume) CheckPermissions(ctx context.Context, o *change.Options) error {
	if o.Dry() {
		return nil
	}
	if !v.IsRetained() {
		if err := o.Cluster.Merge(ctx, v.PV, retainPatch(), true); err != nil {
			return v.notRetained(err)
		}
	}
	if !v.HasPVC() {
		return nil
	}
	if err := o.Cluster.Delete(ctx, v.PVC, true); err != nil {
		return fmt.Errorf("nothing was changed: %w", err)
	}
	return nil
}

// Retain keeps Kubernetes from deleting the volume with its PVC.
func (v Volume) Retain(ctx context.Context, o *change.Options) error {
	if v.IsRetained() {
		return nil
	}
	if err := o.Merge(ctx, v.PV, retainPatch()); err != nil {
		return v.notRetained(err)
	}
	if o.Dry() {
		return nil
	}
	now, err := o.Cluster.Get(ctx, cluster.PersistentVolume(), "", v.PV.GetName())
	if err != nil {
		return v.notRetained(err)
	}
	if !(Volume{PV: now}).IsRetained() { // A webhook can undo the patch.
		return v.notRetained(errors.New("the reclaim policy is still not Retain"))
	}
	return nil
}

// Fate says what becomes of the PVC and of its volume, in lines.
func (v Volume) Fate() []string {
	var lines []string
	if v.HasPVC() {
		lines = append(lines, "The command deletes PVC "+v.PVC.GetName()+".")
	}
	switch {
	case v.isDeleted():
		lines = append(lines, "PersistentVolume "+v.PV.GetName()+" is being deleted, so you cannot return to it. "+
			"Its disk stays. To note where that is: kubectl get pv "+v.PV.GetName()+" -o yaml")
	case v.PV != nil:
		lines = append(lines, "PersistentVolume "+v.PV.GetName()+" stays with its data, and with the reclaim policy Retain.")
	}
	return lines
}

// isDeleted says that only its PVC still keeps the PersistentVolume.
func (v Volume) isDeleted() bool { return v.PV != nil && v.PV.GetDeletionTimestamp() != nil }

// ReturnCommand gives a Chroma its retained volume back.
func ReturnCommand(of *unstructured.Unstructured, pv string) string {
	return "kubectl chroma volume accept " + change.Arguments(of) + " --volume " + pv
}

// ReturnAdvice says how to return to the retained volume of a Chroma. It can be empty.
func (v Volume) ReturnAdvice(of *unstructured.Unstructured) string {
	if v.PV == nil || v.isDeleted() {
		return ""
	}
	return fmt.Sprintf("The old volume is retained. To return to it:\n  %s\n", ReturnCommand(of, v.PV.GetName()))
}

// DeletionAdvice says how to free the disk of a retained volume, if that is known to differ from the one in use. Some
// provisioners name the folder after the PVC, so that both volumes have the same one. The advice can be empty.
func (v Volume) DeletionAdvice(inUse Volume) string {
	switch {
	case v.PV == nil, v.isDeleted():
		return ""
	case v.storage() == "" || inUse.storage() == "":
		return "Before you delete the unused volume, check that the Chroma does not use the same disk or folder.\n"
	case v.storage() == inUse.storage():
		return fmt.Sprintf("Warning: do not delete PersistentVolume %s. It has the same storage as "+
			"the volume in use (%s), so it is no copy, and its deletion can delete the live data.\n",
			v.PV.GetName(), v.storage())
	case v.IsStatic():
		return "To delete the unused volume later, erase its disk yourself, and run:\n" +
			"  kubectl delete pv " + v.PV.GetName() + "\n"
	}
	// Deleting a retained PersistentVolume leaves its disk. Only a provisioner deletes both.
	return "To delete the unused volume and its disk later:\n  " +
		v.policyCommand(corev1.PersistentVolumeReclaimDelete) + "\n"
}

// storage names the disk or the folder of a volume. Empty: it is unknown.
func (v Volume) storage() string {
	field := func(path ...string) string { return live.Text(v.PV, append([]string{"spec"}, path...)...) }
	// The handles of the CSI drivers for NFS and SMB differ even for the same folder.
	folder := cmp.Or(field("csi", "volumeAttributes", "subdir"), field("csi", "volumeAttributes", "subDir"))
	return cmp.Or(folder, field("csi", "volumeHandle"),
		field("local", "path"), field("hostPath", "path"), field("nfs", "path"))
}

// CheckNextDiffers returns an error if the provisioner would give the next PVC the folder of this one, because both
// have the same name. The restore would then find the old data. The command restores the backup as a new Chroma.
func (v Volume) CheckNextDiffers(command string) error {
	if v.PV == nil || v.PVC == nil || v.IsStatic() {
		return nil
	}
	folder := v.storage()
	isUnique := strings.Contains(folder, v.PV.GetName()) || strings.Contains(folder, string(v.PVC.GetUID()))
	if isUnique || !strings.Contains(folder, v.PVC.GetName()) {
		return nil
	}
	return exit.Errorf(exit.Refused, "the volume was not replaced: its provisioner names the folder after the PVC (%s), "+
		"so the new volume would have the old data.\n"+
		"To restore the backup as a new Chroma instead:\n  %s\n"+
		"Or set spec.backup.restoreOnCreate to false, and hibernate the Chroma. "+
		"Move the contents of that folder elsewhere, wake the Chroma, and run this command again.",
		terminal.Escape(folder), command)
}
