package distributed

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// namespaceRole is the role of the ServiceAccount that decides which Chroma has the namespace.
func namespaceRole() string { return chart.RoleOf(chart.KindServiceAccount, chart.NamespaceAccount) }

// nameFinding says who else has a name that this Chroma needs. MemberLists have no owner, because the sysdb removes it: the
// names of their Objects count.
func (s system) nameFinding() finding.Finding {
	var waiting finding.Finding
	for _, object := range s.objects {
		if s.Observed[object.Role] != nil {
			continue
		}
		kind, _ := requiredKind(object)
		found := s.Required[askName(object.Role)]
		switch s.writes.Owner.ObstacleIn(found) {
		case protocol.HeldByAnother:
			// Once this Chroma has the namespace, only a single-node Chroma can have another name in it.
			if owner := otherChroma(found.Object()); owner != "" && s.live(namespaceRole()) == nil {
				return finding.New(finding.DistributedNamespaceTaken, finding.Facts{"owner": owner})
			}
			return finding.New(finding.NameConflict, nil).On(kind, object.Name)
		case protocol.HeldByPredecessor:
			if object.Kind != chart.KindJob { // A Job of ours that is replaced delays the migration only.
				waiting = finding.New(finding.WaitingForPredecessor, nil).On(kind, object.Name)
			}
		case protocol.NameUnanswered:
			if object.Role == namespaceRole() {
				waiting = finding.New(finding.Observing, nil)
			}
		case protocol.None, protocol.Deleting, protocol.Refused, protocol.Interrupted:
		}
	}
	return waiting
}

// otherChroma that controls an object. Empty: something else does, or nothing.
func otherChroma(object *unstructured.Unstructured) string {
	controller := metav1.GetControllerOf(object)
	if controller == nil || schema.FromAPIVersionAndKind(controller.APIVersion, controller.Kind).Group != v1alpha1.Group {
		return ""
	}
	return cmp.Or(object.GetLabels()[v1alpha1.LabelChroma], controller.Name)
}
