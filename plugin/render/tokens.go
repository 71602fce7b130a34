package render

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/function-chroma/function-chroma/agent/access/token"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// problemsOfLimitedTokens in a Secret that a Chroma of the files uses for them. They never show a value.
func (s *scene) problemsOfLimitedTokens(object manifest.Object) []manifest.Problem {
	if object.GetAPIVersion()+" "+object.GetKind() != "v1 Secret" || !slices.ContainsFunc(s.composites, func(of manifest.Object) bool {
		access := store.At[map[string]any](of.Unstructured, "spec", "access")
		return access != nil && of.GetNamespace() == object.GetNamespace() && as[chroma.Access](access).LimitedTokensSecretName(of.GetName()) == object.GetName()
	}) {
		return nil
	}
	secret, data := as[corev1.Secret](object.Object), map[string][]byte{}
	maps.Copy(data, secret.Data)
	for key, value := range secret.StringData {
		data[key] = []byte(value)
	}
	var out []manifest.Problem
	for _, client := range token.Clients(nil, data) {
		if client.Problem == "" {
			continue
		}
		path := field.NewPath("data")
		if _, plain := secret.StringData[client.Name]; plain {
			path = field.NewPath("stringData")
		}
		out = append(out, manifest.Problem{Field: path.Key(client.Name).String(), Message: "the agent would ignore this client: " + client.Problem})
	}
	return out
}
