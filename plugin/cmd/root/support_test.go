package root_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// containing fails unless a text has all wanted parts, whatever the white space is.
func containing(t *testing.T, text string, want ...string) {
	t.Helper()
	flat := strings.Join(strings.Fields(text), " ")
	for _, part := range want {
		if !strings.Contains(flat, part) {
			t.Errorf("want %q, got:\n%s", part, text)
		}
	}
}

func decoded[T any](t *testing.T, got fixture.Result) (out T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(got.Out), &out); err != nil {
		t.Fatalf("%v:\n%s", err, got)
	}
	return out
}

func setField(kind, name string, value any, path ...string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		s.Edit(kind, name, func(u *unstructured.Unstructured) { _ = unstructured.SetNestedField(u.Object, value, path...) })
	}
}
