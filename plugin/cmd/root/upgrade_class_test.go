package root_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestMissingClass: what is played has the classes of the cluster, and none of its own.
func TestMissingClass(t *testing.T) {
	for _, command := range []string{"check", "plan"} {
		t.Run(command, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				_ = unstructured.SetNestedField(u.Object, "important", "spec", "priorityClassName")
			})
			got := fixture.Run(t, server, "", "upgrade", command, "demo", "-n", "default", "--image", repository+"1.5.10")
			if got.Code != exit.Refused || !strings.Contains(got.String(), "InvalidSpec") {
				t.Errorf("the API would refuse such a Pod: want that said, got:\n%s", got)
			}
		})
	}
}

// TestMissingSecret: many users cannot read the Secrets in spec.access. For them, the plugin assumes that the Secrets exist.
func TestUpgradeWithMissingSecret(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, command := range []string{"check", "plan"} {
		t.Run(command, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "access")...)
			run := func() fixture.Result {
				return fixture.Run(t, server, "", "upgrade", command, "demo", "-n", "default", "--image", repository+"1.5.10")
			}
			if got := run(); got.Code != exit.Refused || !strings.Contains(got.String(), "no Secret") {
				t.Errorf("want an upgrade that is refused, got:\n%s", got)
			}
			server.Fault = fixture.Forbid("/secrets/")
			if got := run(); got.Code != 0 {
				t.Errorf("want an upgrade that is allowed, got:\n%s", got)
			}
		})
	}
}
