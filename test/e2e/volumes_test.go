//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// makeVolumes creates PersistentVolumes from folders of the node, because it has no provisioner. Your own cluster uses its default
// StorageClass.
func (s *scene) makeVolumes(count int) {
	s.Helper()
	if s.node != nil {
		s.makeVolumesOf("local", "10Gi", count)
	}
}

// makeClass creates a StorageClass with volumes, which no other test can take.
func (s *scene) makeClass(name, size string, volumes int) {
	s.Helper()
	s.applyGlobal(map[string]any{
		"apiVersion": "storage.k8s.io/v1", "kind": "StorageClass", "metadata": map[string]any{"name": name},
		"provisioner": "kubernetes.io/no-provisioner", "volumeBindingMode": "WaitForFirstConsumer",
	})
	s.Cleanup(func() {
		if _, err := s.run(contextOf(s.T), nil, "kubectl", "delete", "storageclass", name); err != nil {
			s.Error(err)
		}
	})
	s.makeVolumesOf(name, size, volumes)
}

// makeVolumesOf a class on some Nodes. Without Nodes, each one can use them.
func (s *scene) makeVolumesOf(class, size string, count int, nodes ...any) {
	s.Helper()
	where := map[string]any{"key": "kubernetes.io/hostname", "operator": "Exists"}
	if len(nodes) > 0 {
		where["operator"], where["values"] = "In", nodes
	}
	for i := range count {
		name := s.unique + "-" + class + fmt.Sprint(nodes...) + "-" + strconv.Itoa(i)
		folder := filepath.Join(s.node.Folder(), "volumes", name)
		if err := os.MkdirAll(folder, 0o755); err != nil {
			s.Fatalf("cannot create a volume: %v", err)
		}
		volume := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "PersistentVolume", "metadata": map[string]any{"name": name},
			"spec": map[string]any{
				"capacity": map[string]any{"storage": size}, "accessModes": []any{"ReadWriteOnce"},
				"storageClassName": class, "persistentVolumeReclaimPolicy": "Retain",
				// Kubernetes does not set the Pod's group on hostPath volumes.
				"local": map[string]any{"path": folder},
				"nodeAffinity": map[string]any{"required": map[string]any{"nodeSelectorTerms": []any{map[string]any{
					"matchExpressions": []any{where},
				}}}},
			},
		}}
		s.createVolume(volume)
	}
}

// makeHostPath creates a volume as the provisioners of minikube and local-path do.
func (s *scene) makeHostPath(name, class, folder string) {
	s.Helper()
	folder = filepath.Join(s.node.Folder(), "volumes", folder)
	s.must(errors.Join(os.MkdirAll(folder, 0o777), os.Chmod(folder, 0o777)))
	s.createVolume(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "PersistentVolume",
		"metadata": map[string]any{"name": name, "annotations": map[string]any{"pv.kubernetes.io/provisioned-by": "example.org/hostpath"}},
		"spec": map[string]any{
			"capacity": map[string]any{"storage": "10Gi"}, "accessModes": []any{"ReadWriteOnce"},
			"storageClassName": class, "persistentVolumeReclaimPolicy": "Retain",
			"hostPath": map[string]any{"path": folder, "type": "DirectoryOrCreate"},
		},
	}})
}

func (s *scene) createVolume(volume *unstructured.Unstructured) {
	s.Helper()
	if _, err := s.client.Resource(kindVolume.resource).Create(s.Context(), volume, metav1.CreateOptions{}); err != nil {
		s.Fatalf("cannot create a volume: %v", err)
	}
	if s.sharesVolumes.Load() {
		return
	}
	s.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		if err := s.client.Resource(kindVolume.resource).Delete(ctx, volume.GetName(), metav1.DeleteOptions{}); err != nil && !apierrors.IsNotFound(err) {
			s.Errorf("cannot delete a volume: %v", err)
		}
	})
}
