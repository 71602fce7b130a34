package setup

import (
	"context"
	"encoding/json"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// Adoptable objects are those that Helm applies. The last is the ClusterRole by which the chart notices an installation by kubectl,
// so that Helm repeats an interrupted takeover.
func (i Installation) Adoptable() []*unstructured.Unstructured {
	objects := slices.DeleteFunc(slices.Clone(i.Before), Shared)
	marker := slices.IndexFunc(objects, func(object *unstructured.Unstructured) bool {
		return object.GetKind() == "ClusterRole" && object.GetName() == "function-chroma:crossplane"
	})
	return slices.Concat(objects[:marker], objects[marker+1:], objects[marker:marker+1])
}

// handOver the objects that kubectl or the plugin has applied. Helm 4 applies on the server, so it cannot change their fields.
// --force-conflicts is not enough: a field with an equal value would keep both managers, and fail a later upgrade.
func (i Installation) handOver(ctx context.Context) error {
	for _, object := range i.Adoptable() {
		err := i.await(ctx, func() (string, error) {
			found, err := i.Client.Get(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName())
			if apierrors.IsNotFound(err) {
				return "", nil
			}
			if err != nil || !isOurs(found) || !slices.ContainsFunc(found.GetManagedFields(), installedByKubectl) {
				return "", err
			}
			metadata := map[string]any{"resourceVersion": found.GetResourceVersion(), "managedFields": withoutKubectl(found.GetManagedFields())}
			return "", i.Client.Merge(ctx, found, map[string]any{"metadata": metadata}, false)
		})
		if err != nil {
			return err
		}
	}
	i.Tell("Helm can now change the objects that kubectl has applied.")
	return nil
}

// installedByKubectl tells whether kubectl or the plugin has written our manifest. A manual edit does not set our label.
func installedByKubectl(entry metav1.ManagedFieldsEntry) bool {
	var fields map[string]any
	if !strings.HasPrefix(entry.Manager, "kubectl") || entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil {
		return false
	}
	_, found, _ := unstructured.NestedFieldNoCopy(fields, "f:metadata", "f:labels", "f:"+labelName)
	return found
}

// withoutKubectl as a manager. Its fields keep their values. One entry stays, with a label that never changes: without any entry,
// the API server would give all fields to the manager before-first-apply.
func withoutKubectl(entries []metav1.ManagedFieldsEntry) []metav1.ManagedFieldsEntry {
	if others := slices.DeleteFunc(slices.Clone(entries), installedByKubectl); len(others) > 0 {
		return others
	}
	last := entries[0]
	last.Manager, last.FieldsV1 = "function-chroma-takeover", metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{"f:`+labelName+`":{}}}}`)
	return []metav1.ManagedFieldsEntry{last}
}
