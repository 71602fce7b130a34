package token_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// neighbour is another Chroma with some Secrets in spec.access.
func neighbour(name string, secrets map[string]string) change {
	return func(s *fixture.Server) {
		object := &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"name": name, "namespace": "default"}}}
		object.SetGroupVersionKind(chroma.GroupVersionKind())
		for field, secret := range secrets {
			_ = unstructured.SetNestedField(object.Object, secret, "spec", "access", field, "name")
		}
		s.Add(object)
	}
}

func TestChangeNamesChromasWithSameSecret(t *testing.T) {
	application := func(s *fixture.Server) {
		secret := fixture.Secret("acme-past", nil)
		secret.SetLabels(map[string]string{chroma.Group + "/token-of": "past"})
		secret.SetAnnotations(map[string]string{chroma.Group + "/client": "acme"})
		s.Add(secret)
	}
	for line, want := range map[string][]string{
		"create app":               {"same Secret: admins, past\n"},
		"create app --tenant acme": {"same Secret: past\n"},
		"revoke acme --yes":        {"same Secret: past\n", "kubectl delete secret -n default acme-past"},
	} {
		t.Run(strings.ReplaceAll(line, " ", ""), func(t *testing.T) {
			s := serve(t, "tokens", application, neighbour("admins", map[string]string{"tokensSecret": whole}), neighbour("open", nil),
				neighbour("past", map[string]string{"tokensSecret": whole, "limitedTokensSecret": limited}))
			expect(t, run(t, s, line), exit.Fine, want...)
		})
	}
}
