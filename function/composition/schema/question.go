package schema

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// patience with a field that is not in the status yet. A refused status is tried again after 1, 2, 4 and 8 s.
const patience = 3 * time.Second

// needsSchema says whether the API server may have refused a field: it is not in the status, which was written some time ago.
// Crossplane 2.3 loses its own conditions together with the status, so nothing else shows the refusal.
//
// A result that adds a resource was not tried yet, and the first call for a new composite only asks questions. A busy Crossplane has only
// been late with them, and the schema would make it later still.
func needsSchema(request reconcile.Request, result reconcile.Result) bool {
	observed, _, _ := unstructured.NestedFieldNoCopy(request.XR.Object, "status")
	references := len(reconcile.References(request.XR))
	firstCall := references == 0 && len(request.Required) == 0 && len(result.Requirements) > 0
	if has(observed, result.Status) || len(result.Resources) > references || firstCall {
		return false
	}
	last := lastWritten(request.XR)
	return !last.IsZero() && request.Now.Sub(last) > patience
}

// lastWritten is when the status was written, else when the XR was created. Zero: the XR is not in a cluster.
func lastWritten(xr *unstructured.Unstructured) time.Time {
	last := xr.GetCreationTimestamp().Time
	for _, entry := range xr.GetManagedFields() {
		if entry.Subresource == "status" && entry.Time != nil && entry.Time.After(last) {
			last = entry.Time.Time
		}
	}
	return last
}

// has says whether every wanted field is observed, with any value.
func has(observed, wanted any) bool {
	switch w := wanted.(type) {
	case map[string]any:
		o, _ := observed.(map[string]any)
		for key, value := range w {
			if item, there := o[key]; !there || !has(item, value) {
				return false
			}
		}
	case []any:
		o, isList := observed.([]any)
		if !isList && len(w) > 0 {
			return false // The definition declares another type for the field.
		}
		for i, value := range w {
			if i < len(o) && !has(o[i], value) {
				return false
			}
		}
	}
	return true
}
