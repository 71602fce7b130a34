package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestStatusOfChromaThatStaysOpen(t *testing.T) {
	for selector, want := range map[string]string{
		"app: other": "add one of these lines to spec.access",
		"":           "only clients that NetworkPolicy ",
	} {
		objects := fixture.Load(t, "ready")
		for _, object := range objects {
			if status, has := object.Object["status"].(map[string]any); has && object.GetKind() == "Chroma" {
				status["network"] = map[string]any{"audience": "UnknownClients", "openByDefault": true}
			}
		}
		server := fixture.Serve(t, objects...)
		withPolicy(selector)(server)
		got := strings.Join(strings.Fields(fixture.Run(t, server, "", "status", "demo").Out), " ")
		if !strings.Contains(got, want) || strings.Contains(got, "only clients that") == strings.Contains(got, "allowFrom") {
			t.Errorf("with a policy for %s: want %q, got:\n%s", selector, want, got)
		}
	}
}
