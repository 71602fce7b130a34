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

// problemsOfLimitedTokens in a Secret that a Chroma of the files uses for tokens. They never show a value.
func (s *scene) problemsOfLimitedTokens(object manifest.Object) []manifest.Problem {
	if object.GetAPIVersion()+" "+object.GetKind() != "v1 Secret" {
		return nil
	}
	usedAs := func(name func(access chroma.Access, of string) string) bool {
		return slices.ContainsFunc(s.composites, func(of manifest.Object) bool {
			access := store.At[map[string]any](of.Unstructured, "spec", "access")
			return access != nil && of.GetNamespace() == object.GetNamespace() && name(as[chroma.Access](access), of.GetName()) == object.GetName()
		})
	}
	limited := usedAs(chroma.Access.LimitedTokensSecretName)
	if !limited && !usedAs(func(access chroma.Access, _ string) string { return access.TokensSecret.Name }) {
		return nil
	}
	secret, data := as[corev1.Secret](object.Object), map[string][]byte{}
	maps.Copy(data, secret.Data)
	for key, value := range secret.StringData {
		data[key] = []byte(value)
	}
	var out []manifest.Problem
	for _, client := range token.Clients(nil, data) {
		problem := manifest.Problem{Message: "the agent would ignore this client: " + client.Problem, Warning: client.Problem == token.ProblemVariable}
		switch {
		case !limited && client.Token != "" && client.Limited():
			problem = manifest.Problem{Message: "this Secret has tokens for the whole server: move the entry to the Secret <name>-limited-tokens"}
		case !limited, client.Problem == "":
			continue
		}
		path := field.NewPath("data")
		if _, plain := secret.StringData[client.Name]; plain {
			path = field.NewPath("stringData")
		}
		problem.Field = path.Key(client.Name).String()
		out = append(out, problem)
	}
	return out
}
