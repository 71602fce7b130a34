package lint

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	vald "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// singleNodeOf a subject. It is nil for any other object.
func singleNodeOf(of subject) *chroma.Chroma {
	var typed chroma.Chroma
	if of.GetKind() == vald.Kind || isDistributed(of.Object) || reconcile.Decode(of.Unstructured, &typed) != nil {
		return nil
	}
	return &typed
}

// unlimitedMemory warns of a server without a memory limit.
func unlimitedMemory(of subject) []manifest.Problem {
	typed := singleNodeOf(of)
	if typed == nil || typed.Spec.Resources != nil && !typed.Spec.Resources.Limits.Memory().IsZero() {
		return nil
	}
	ranges := reconcile.Requirement{APIVersion: "v1", Kind: "LimitRange", Namespace: of.GetNamespace()}
	for _, object := range of.cluster.Others.Find(ranges) {
		for _, item := range as[corev1.LimitRange](object.Object).Spec.Limits {
			if item.Type == corev1.LimitTypeContainer && !item.Default.Memory().IsZero() {
				return nil
			}
		}
	}
	return []manifest.Problem{{
		Field: "spec.resources", Warning: true,
		Message: "without a memory limit, the server can exhaust its Node, and no alert warns you. Set limits.memory.",
	}}
}

// lowCeilings warns of a ceiling below the present size, which a file from a cluster has in its status.
func lowCeilings(of subject) (problems []manifest.Problem) {
	typed := singleNodeOf(of)
	if typed == nil {
		return nil
	}
	spec, grown := typed.Spec, chroma.Sizes{}
	if typed.Status.Sizes != nil {
		grown = *typed.Status.Sizes
	}
	compare := func(field, what string, ceiling *resource.Quantity, sizes ...*resource.Quantity) {
		present := ceiling
		for _, size := range sizes {
			if ceiling != nil && size != nil && size.Cmp(*present) > 0 {
				present = size
			}
		}
		if present != ceiling {
			problems = append(problems, manifest.Problem{Field: field, Warning: true, Message: fmt.Sprintf(
				"%s is below the %s of %s, which then never grows. Raise this ceiling, or remove it.", ceiling, what, present)})
		}
	}
	if spec.Storage != nil {
		compare("spec.storage.maxSize", "size", spec.Storage.MaxSize, spec.Storage.Size, grown.Storage)
	}
	if spec.Resources != nil {
		compare("spec.maxMemory", "memory limit", spec.MaxMemory, spec.Resources.Limits.Memory(), grown.Memory)
	}
	return problems
}
