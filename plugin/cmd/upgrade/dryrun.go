package upgrade

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// A dryRun is the answer of the API server to a file.
type dryRun struct {
	// removed is a JSON merge patch with the fields that the Chroma would lose.
	removed map[string]any
	// refusal is empty if the API server accepts the file.
	refusal string
	// skipped says why the API server has not judged the file.
	skipped string
}

// tryFile applies a file in a dry run, in the way of the last apply. So a field that the file omits counts as removed.
// The existing Chroma can be nil.
func tryFile(ctx context.Context, client *cluster.Client, file, existing *unstructured.Unstructured) (dryRun, error) {
	manager, kind, patch, err := patchFor(file, existing)
	if err != nil {
		return dryRun{}, err
	}
	after, err := client.TryPatch(ctx, file, manager, kind, patch)
	status, isAnswer := errors.AsType[*apierrors.StatusError](err)
	switch refusal := cluster.RefusalOf(err); {
	case err == nil && existing == nil:
		return dryRun{}, nil
	case err == nil:
		return dryRun{removed: removedFields(inputOf(existing), inputOf(after))}, nil
	case !isAnswer:
		return dryRun{}, err
	// The same commit can create the namespace.
	case apierrors.IsNotFound(err), refusal == cluster.NoPermission:
		return dryRun{skipped: "The API server has not checked the file: " + status.Error()}, nil
	case refusal != cluster.NoRefusal:
		// Before this text, the API server quotes the whole object.
		_, unknownFields, _ := strings.Cut(status.Error(), "strict decoding error: ")
		return dryRun{refusal: "The API server refuses the file: " + cmp.Or(unknownFields, status.Error())}, nil
	}
	return dryRun{}, err
}

// patchFor a file, as kubectl, Argo CD or Flux would send it.
func patchFor(file, existing *unstructured.Unstructured) (manager string, _ types.PatchType, patch []byte, err error) {
	wanted := file.DeepCopy()
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"} {
		unstructured.RemoveNestedField(wanted.Object, "metadata", field) // The file can be from kubectl get.
	}
	delete(wanted.Object, "status")
	// Without the empty map, the patch would also remove the annotations of others.
	wanted.SetAnnotations(labels.Merge(wanted.GetAnnotations(), nil))
	patch, err = wanted.MarshalJSON()
	if err != nil || existing == nil {
		return cluster.Manager, types.ApplyPatchType, patch, err
	}
	if applier := change.ServerSideApplier(existing); applier != "" {
		return applier, types.ApplyPatchType, patch, nil
	}
	var last []byte
	if manifest := change.LastApplied(existing); manifest != nil {
		last, err = json.Marshal(inputOf(&unstructured.Unstructured{Object: manifest}))
	}
	current, currentErr := existing.MarshalJSON()
	patch, patchErr := jsonmergepatch.CreateThreeWayJSONMergePatch(last, patch, current)
	if err := cmp.Or(err, currentErr, patchErr); err != nil {
		return "", "", nil, fmt.Errorf("cannot compare the file with the cluster: %w", err)
	}
	return cluster.Manager, types.MergePatchType, patch, nil
}

// inputOf the function is the spec and the annotations of a Chroma.
func inputOf(object *unstructured.Unstructured) map[string]any {
	annotations := map[string]any{}
	for key, value := range object.GetAnnotations() {
		annotations[key] = value
	}
	return map[string]any{"spec": object.Object["spec"], "metadata": map[string]any{"annotations": annotations}}
}

// removedFields returns a JSON merge patch that only removes.
func removedFields(before, after map[string]any) map[string]any {
	removed := map[string]any{}
	for key, value := range before {
		old, wasObject := value.(map[string]any)
		now, isObject := after[key].(map[string]any)
		if after[key] == nil {
			removed[key] = nil
		} else if below := removedFields(old, now); wasObject && isObject && len(below) > 0 {
			removed[key] = below
		}
	}
	return removed
}
