//go:build e2e && linux

package e2e

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
)

// sizeDisk creates an XFS disk in the folder $0, or enlarges it, so that it has $1 bytes beside its journal. The least
// that XFS allows are 236 MiB, so a smaller PVC would pass for a folder on a shared disk.
const sizeDisk = `size=$(($1 + (64 << 20)))
mkdir -p "$0"
truncate -s $((size > 300 << 20 ? size : 300 << 20)) "$0.xfs"
if mountpoint -q "$0"; then
	losetup -c "$(findmnt -no SOURCE "$0")"
	xfs_growfs "$0"
else
	mkfs.xfs -q "$0.xfs"
	mount -o loop "$0.xfs" "$0"
fi`

// provideDisks does the work of a driver for the StorageClass with the name of the namespace, until the test ends. Each
// volume really fills and grows. A tmpfs would count as memory of the server.
func (s *scene) provideDisks() {
	s.Helper()
	s.kubectl("patch", "storageclass", s.namespace, "-p", `{"allowVolumeExpansion": true}`)
	s.Cleanup(func() {
		const remove = `for disk in "$0"*.xfs; do umount -l "${disk%.xfs}"; rm "$disk"; done`
		_ = s.node.Inside(context.Background(), "sh", "-c", remove, filepath.Join(s.node.Folder(), "volumes", s.unique)).Run() // It only frees space.
	})
	ctx, namespace := s.Context(), s.namespace
	s.meanwhile(func() error {
		list, err := s.client.Resource(kindPVC.resource).Namespace(namespace).List(ctx, listAll)
		for i := 0; err == nil && i < len(list.Items); i++ {
			pvc := corev1.PersistentVolumeClaim{}
			if err = runtime.DefaultUnstructuredConverter.FromUnstructured(list.Items[i].Object, &pvc); err == nil {
				err = s.provideDisk(ctx, pvc)
			}
		}
		time.Sleep(time.Second / 4)
		return err
	})
}

func (s *scene) provideDisk(ctx context.Context, pvc corev1.PersistentVolumeClaim) error {
	request, name := pvc.Spec.Resources.Requests.Storage(), s.unique+"-"+string(pvc.UID[:8])
	isOurs := ptr.Deref(pvc.Spec.StorageClassName, "") == s.namespace && pvc.DeletionTimestamp == nil
	if !isOurs || request.Cmp(*pvc.Status.Capacity.Storage()) <= 0 {
		return nil
	}
	folder := filepath.Join(s.node.Folder(), "volumes", name)
	if refusal, err := s.refusalOfDriver(ctx, pvc); err != nil || refusal != "" {
		return errors.Join(err, s.patchStatus(ctx, pvc, refusal))
	}
	if volume, err := s.get(ctx, kindVolume, "", name); err != nil || volume != nil && pvc.Status.Phase != corev1.ClaimBound {
		return err
	}
	if output, err := s.node.Inside(ctx, "sh", "-ec", sizeDisk, folder, strconv.FormatInt(request.Value(), 10)).CombinedOutput(); err != nil {
		return fmt.Errorf("cannot size the disk: %w: %s", err, output)
	}
	// The oldest kubectl takes text that begins with a brace for JSON.
	err := s.applyText(ctx, fmt.Appendf(nil, `apiVersion: v1
kind: PersistentVolume
metadata: {name: %s}
spec: {
  capacity: {storage: %s}, accessModes: [ReadWriteOnce], storageClassName: %s, persistentVolumeReclaimPolicy: Retain,
  claimRef: {namespace: %[3]s, name: %s, uid: %q}, local: {path: %q},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}}`,
		name, request, s.namespace, pvc.Name, pvc.UID, folder))
	if pvc.Status.Phase != corev1.ClaimBound {
		return err
	}
	const grown = `{"capacity": {"storage": %q}, "conditions": null, "allocatedResourceStatuses": null}`
	return errors.Join(err, s.patchStatus(ctx, pvc, fmt.Sprintf(grown, request)))
}

// These annotations of a PVC limit its driver.
const expandsOffline, largestDisk = "example.org/offline", "example.org/largest"

// refusalOfDriver returns the status that Kubernetes' external-resizer writes if the driver refuses. Empty: it expands the volume.
func (s *scene) refusalOfDriver(ctx context.Context, pvc corev1.PersistentVolumeClaim) (string, error) {
	var state string
	request, since := pvc.Spec.Resources.Requests.Storage(), time.Now()
	pod, err := s.get(ctx, kindPod, pvc.Namespace, pvc.Name)
	switch largest := pvc.Annotations[largestDisk]; {
	case largest != "" && request.Cmp(resource.MustParse(largest)) > 0:
		state = "ControllerResizeInfeasible"
	case pvc.Annotations[expandsOffline] != "" && pod != nil:
		state = "ControllerResizeInProgress"
	default:
		return "", err
	}
	if at := slices.IndexFunc(pvc.Status.Conditions, func(c corev1.PersistentVolumeClaimCondition) bool { return c.Type == "ControllerResizeError" }); at >= 0 {
		since = pvc.Status.Conditions[at].LastTransitionTime.Time
	}
	return fmt.Sprintf(`{"allocatedResources": {"storage": %q}, "allocatedResourceStatuses": {"storage": %q},
		"conditions": [{"type": "ControllerResizeError", "status": "True", "message": "the driver refuses", "lastTransitionTime": %q}]}`,
		request, state, since.UTC().Format(time.RFC3339)), err
}

func (s *scene) patchStatus(ctx context.Context, pvc corev1.PersistentVolumeClaim, status string) error {
	patch := []byte(`{"status": ` + cmp.Or(status, "{}") + `}`)
	_, err := s.client.Resource(kindPVC.resource).Namespace(pvc.Namespace).Patch(ctx, pvc.Name, types.MergePatchType, patch, metav1.PatchOptions{}, "status")
	return err
}
