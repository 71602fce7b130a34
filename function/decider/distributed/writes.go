package distributed

import (
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// input of the protocol.
func (s system) input() protocol.Input {
	in := protocol.Input{
		Owner:    protocol.OwnerOf(s.Request, v1alpha1.LabelChroma, s.Name),
		Observed: map[string]*unstructured.Unstructured{}, Names: map[string]reconcile.Found{},
		Conditions: s.chroma.Status.Conditions, Retries: s.chroma.Status.Retries, Now: s.Now,
	}
	for role, object := range s.Observed {
		if s.composes(role) {
			in.Observed[role] = object
		}
	}
	maps.Copy(in.Names, s.Required)
	for role := range s.wanted {
		in.Names[role] = s.Required[askName(role)]
	}
	if len(in.Retries) > 0 || meta.IsStatusConditionFalse(in.Conditions, "Synced") {
		in.Content = make(map[string]string, len(s.wanted))
		for role, object := range s.wanted {
			in.Content[role] = protocol.Fingerprint(object.Manifest)
		}
	}
	return in
}

// composes says whether an observed object is ours. Crossplane shows the objects of all steps of the pipeline. To send back
// an object of another step would undo what that step changes. Our objects have a label, which a user may have removed.
func (s system) composes(role string) bool {
	return s.Marked(role, v1alpha1.LabelChroma, s.Name) || isMigration(role) || knownRoles()[role] ||
		restore.Composes(role) || role == v1alpha1.RoleIssuedTokens || strings.HasPrefix(role, v1alpha1.RoleClientPrefix)
}

// refusedWrite names the first object that the API server refuses. Writes that wait for another reason do not count.
func (s system) refusedWrite(resources []protocol.Resource) finding.Finding {
	for _, resource := range resources {
		refusal, refused := s.writes.Refusal(resource.Role)
		if !refused || resource.Policy != protocol.Apply {
			continue
		}
		object := s.wanted[resource.Role]
		return refusal.Finding(finding.WriteRefused, s.writes.Owner).On(object.Kind, object.Name)
	}
	return finding.Finding{}
}
