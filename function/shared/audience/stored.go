package audience

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// Earlier releases and ChromaDB.Operator admitted everyone, and stored nothing about it. So a server is open by default if it has
// left traces, and none of them says otherwise.

// Traces are what shows that a server has existed before this reconciliation.
type Traces struct {
	// Stored is nil if the status is new, lost, or from an earlier release.
	Stored *chroma.NetworkStatus
	// Witness is an object that exists before the first server, like its PVC. It can be nil. The function must give it the annotation
	// closed-by-default in the write that creates it: the status of that reconciliation can get lost.
	Witness *unstructured.Unstructured
	// Existed says that the status or other objects show an earlier server. It counts only without a witness.
	Existed bool
}

// OpenByDefault says whether a server can have clients that no manifest names.
func OpenByDefault(of Traces) bool {
	switch {
	case of.Stored != nil: // The status comes first, because a restore can bring the PVC of another server.
		return of.Stored.OpenByDefault
	case of.Witness != nil:
		return of.Witness.GetAnnotations()[chroma.AnnotationClosedByDefault] != chroma.AnnotationTrue
	}
	return of.Existed
}
