package hold

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/release"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/previous"
)

// Applied returns the values that an existing ValdRelease has after Crossplane has applied the wanted ones. Server-side apply keeps
// the fields of other managers, like the Vald Operator.
func Applied(existing *unstructured.Unstructured, wanted values.Values) values.Values {
	if !previous.IsComposed(existing) && existing.GetUID() != "" && metav1.GetControllerOfNoCopy(existing) == nil {
		return release.Overlay(values.Of(existing.Object), wanted) // The first apply removes nothing.
	}
	return release.Overlay(remaining(existing, values.Of(existing.Object), wanted, []string{"spec"}), wanted)
}

// remaining returns the members of an object that are not wanted, and stay all the same.
func remaining(existing *unstructured.Unstructured, object, wanted map[string]any, at []string) map[string]any {
	out := map[string]any{}
	for key, value := range object {
		path := append(slices.Clip(at), key)
		if child, isObject := value.(map[string]any); isObject {
			wantedChild, _ := wanted[key].(map[string]any)
			if rest := remaining(existing, child, wantedChild, path); len(rest) > 0 {
				out[key] = rest
			}
		} else if value != nil && wanted[key] == nil && hasOtherManager(existing, path) {
			out[key] = value
		}
	}
	return out
}

// hasOtherManager says whether a manager other than Crossplane has set a field.
func hasOtherManager(existing *unstructured.Unstructured, path []string) bool {
	return slices.ContainsFunc(previous.Owners(existing, path...), func(owner previous.Owner) bool {
		return !strings.HasPrefix(owner.Manager, previous.ManagerPrefix)
	})
}
