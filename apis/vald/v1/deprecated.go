package v1

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// This file has the names of earlier releases. They keep working.

// A Retry of a refused write.
//
// Deprecated: use Retry of the package apis/chroma/v1alpha1.
type Retry = chroma.Retry

// ValdReleaseGroupVersionKind of what is generated.
//
// Deprecated: use GroupVersion().WithKind(KindValdRelease).
func ValdReleaseGroupVersionKind() schema.GroupVersionKind {
	return GroupVersion().WithKind(KindValdRelease)
}
