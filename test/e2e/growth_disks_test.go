//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
)

// sizeDisk creates an XFS disk in the folder $0, or enlarges it, so that it has $1 bytes beside its journal. The least
// that XFS allows are 236 MiB.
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
	grown := fmt.Appendf(nil, `{"status": {"capacity": {"storage": %q}}}`, request)
	_, patchErr := s.client.Resource(kindPVC.resource).Namespace(pvc.Namespace).Patch(ctx, pvc.Name, types.MergePatchType, grown, metav1.PatchOptions{}, "status")
	return errors.Join(err, patchErr)
}
