// Package reconcile has the input and the output of one reconciliation as plain values. The function, the plugin and the tests use
// them without gRPC.
package reconcile

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// AskSchema is the name of the question for the schema of the XR's kind.
const AskSchema = "composite"

// A Request is what one reconciliation observes.
type Request struct {
	// XR as observed. Its numbers are float64, as protobuf carries them: decode it before reading integers.
	XR *unstructured.Unstructured

	// Name and Namespace as users know them: those of the claim if there is one, else those of the XR.
	Name, Namespace string

	// ClaimBacked is true for the cluster-scoped XR behind a claim.
	ClaimBacked bool

	// Observed are the composed objects by role (crossplane.io/composition-resource-name).
	Observed map[string]*unstructured.Unstructured

	// OfEarlierSteps are the roles that earlier steps of the pipeline compose.
	OfEarlierSteps map[string]bool

	// Required are the answers to the requirements of the previous answer, by the same names.
	Required map[string]Found

	// Schema of the XR's kind on this cluster, nil where it was not asked for or is not known.
	Schema map[string]any

	// Settings of the composition step.
	Settings settings.Settings

	// Now is the time of the reconciliation.
	Now time.Time

	// Seed is the secret randomness from which new tokens are derived. The predictions of the plugin have none, and compose no Secrets.
	Seed []byte
}

// Marked says whether an observed resource has the label by which each release of this function marks its resources. A decider
// keeps such a resource if it does not know the role: a later release has added it. An earlier step may use the label too.
func (r Request) Marked(role, label, value string) bool {
	return !r.OfEarlierSteps[role] && r.Observed[role].GetLabels()[label] == value
}

// Found answers a Requirement. Crossplane 2.3 calls the function twice in each reconciliation, first without answers. In 2.4, the
// first call has the answers to the requirements of the last reconciliation. Crossplane uses a response only if the call had the
// right answers to all its requirements. So a result must require each answer that it depends on.
type Found struct {
	// Answered is false until Crossplane has looked for the objects.
	Answered bool
	// Objects that match, possibly from an outdated cache.
	Objects []*unstructured.Unstructured
}

// Absent says that no object matches.
func (f Found) Absent() bool { return f.Answered && len(f.Objects) == 0 }

// Named returns no answer if Crossplane has found an object with another name, for an earlier requirement.
func (f Found) Named(name string) Found {
	if object := f.Object(); object != nil && object.GetName() != name {
		return Found{}
	}
	return f
}

// Object is the object found by name, or nil.
func (f Found) Object() *unstructured.Unstructured {
	if len(f.Objects) == 0 {
		return nil
	}
	return f.Objects[0]
}

// References of a composite to its composed resources. Crossplane writes them before the resources and the status.
func References(xr *unstructured.Unstructured) []any {
	return slices.Concat(untyped.At[[]any](xr, "spec", "crossplane", "resourceRefs"), untyped.At[[]any](xr, "spec", "resourceRefs"))
}

// Answered says whether Crossplane has answered all of some questions.
func Answered(questions map[string]Requirement, answers map[string]Found) bool {
	for question := range questions {
		if !answers[question].Answered {
			return false
		}
	}
	return true
}
