package lint

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// secretUse is what a Chroma does with a Secret. If several Chromas name it, the last use in this list counts.
type secretUse int

const (
	notForTokens secretUse = iota
	// withoutAccess: it would have the limited tokens, if the Chroma required tokens.
	withoutAccess
	forWholeServer
	forLimitedTokens
)

func useOf(secret subject) secretUse {
	use := notForTokens
	for _, of := range secret.cluster.Composites {
		if of.GroupVersionKind().Group != chroma.Group || of.GetNamespace() != secret.GetNamespace() {
			continue
		}
		fields := untyped.At[map[string]any](of.Unstructured, "spec", "access")
		switch access, name := as[chroma.Access](fields), secret.GetName(); {
		case name == access.LimitedTokensSecretName(of.GetName()) && !access.RequiresTokens():
			use = max(use, withoutAccess)
		case name == access.LimitedTokensSecretName(of.GetName()):
			use = forLimitedTokens
		case name == access.TokensSecret.Name:
			use = max(use, forWholeServer)
		}
	}
	return use
}

const keptAfterRemoval = "a client that you remove from stringData keeps its access, because kubectl and Argo CD " +
	"leave its key in the Secret. Use data, with values in base64"

// ineffectiveTokens in a Secret that a Chroma of the files uses for tokens. They never show a value.
func ineffectiveTokens(of subject) []manifest.Problem {
	if of.GetAPIVersion()+" "+of.GetKind() != "v1 Secret" || of.GetName() == "" {
		return nil
	}
	use := useOf(of)
	switch use {
	case notForTokens:
		return nil
	case withoutAccess:
		return []manifest.Problem{
			{Message: "these tokens limit nobody: the Chroma requires no tokens, so every client gets in. Set spec.access.clients", Warning: true},
		}
	case forWholeServer, forLimitedTokens:
	}
	limited := use == forLimitedTokens
	secret, data := as[corev1.Secret](of.Unstructured.Object), map[string][]byte{}
	maps.Copy(data, secret.Data)
	for key, value := range secret.StringData {
		data[key] = []byte(value)
	}
	var out []manifest.Problem
	if len(secret.StringData) > 0 {
		out = append(out, manifest.Problem{Field: "stringData", Message: keptAfterRemoval, Warning: true})
	}
	for _, client := range token.Clients(nil, data) {
		problem := manifest.Problem{Message: "the agent would ignore this client: " + client.Problem, Warning: client.Problem == token.ProblemVariable}
		switch {
		case !limited && client.Token != "" && client.Limited():
			problem = manifest.Problem{Message: "this Secret has tokens for the whole server: move the entry to the Secret " +
				"<name>-limited-tokens, or to the one in spec.access.limitedTokensSecret"}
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
