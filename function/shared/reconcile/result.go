package reconcile

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Result is what one reconciliation decides.
type Result struct {
	// Resources to compose. Crossplane deletes an observed resource that is not here: package protocol keeps it.
	Resources []Resource

	// Requirements are the objects that the next call needs. Each result has to repeat them.
	Requirements map[string]Requirement

	// AskSchema asks for the schema of the XR's kind.
	AskSchema bool

	// Conditions of the XR. A time or a counter in a message would start a reconciliation each time.
	Conditions []Condition

	// Events to record, only on a transition.
	Events []Event

	// Status is the whole status of the XR. Crossplane removes missing fields.
	Status any

	// Ready says whether the XR is ready.
	Ready bool

	// TTL is the longest time to the next reconciliation.
	TTL time.Duration

	// Image is the verdict on the image in the spec of a single-node Chroma. It is not sent to Crossplane: the plugin shows it. Nil: the
	// decider has not come that far, and the conditions say why.
	Image *ImageVerdict
}

// An ImageVerdict says whether an image may open the data.
type ImageVerdict struct {
	compatibility.Verdict

	// Image that was judged, and its version. The version is zero if the image itself is refused.
	Image   string
	Version compatibility.Version
	// Data has the versions that may have opened the data, without those that have not started.
	Data compatibility.Data
	// WayBack is the verdict on the last ready image after this one has run, without annotations. Nil: the image is refused or unchanged.
	WayBack *ImageVerdict
}

// A Resource to compose.
type Resource struct {
	// Role is the annotation crossplane.io/composition-resource-name. It must never change.
	Role string
	// Manifest is an apply configuration, or a map[string]any for kinds without one. Crossplane applies only these fields.
	Manifest any
	// Ready says whether this resource is ready.
	Ready bool
}

// A Requirement asks for objects. A namespaced kind needs the namespace: without it Crossplane finds nothing.
type Requirement struct {
	APIVersion, Kind string
	Namespace        string
	// Name of one object. Empty: all that match Labels.
	Name string
	// Labels to match. Empty (with no Name): all objects of the kind in the namespace.
	Labels map[string]string
}

// Condition of the XR.
type Condition struct {
	Type    finding.ConditionType
	Status  metav1.ConditionStatus
	Reason  finding.Reason
	Message string
	// Finding that reason and message are printed from.
	Finding finding.Finding
}

// An Event to record on the XR.
type Event struct {
	// Warning is false for events of normal operation.
	Warning bool
	Reason  finding.Reason
	Message string
}
