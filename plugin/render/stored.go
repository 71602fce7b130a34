package render

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// asStored returns a copy of a LimitRange with the API server's defaults, because the admission of Pods depends on them.
// It returns other objects unchanged, and also a LimitRange that cannot be read, which lint reports.
func asStored(object manifest.Object) manifest.Object {
	var typed corev1.LimitRange
	if object.GroupVersionKind() != corev1.SchemeGroupVersion.WithKind("LimitRange") || reconcile.Decode(object.Unstructured, &typed) != nil {
		return object
	}
	object.Unstructured = object.DeepCopy()
	object.Object["spec"] = *reconcile.Convert[map[string]any](admission.Stored(typed.Spec))
	return object
}
