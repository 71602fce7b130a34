package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

const painted = "\x1b[32m"

func TestColoursOnATerminal(t *testing.T) {
	cases := map[string]struct {
		reason      string
		environment map[string]string
		args        []string
		want        bool
	}{
		"Terminal": {reason: "A user sees colours.", want: true},
		"NoColor":  {reason: "NO_COLOR turns them off.", environment: map[string]string{"NO_COLOR": "1"}},
		"Never":    {reason: "So does the flag.", args: []string{"--color", "never"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			got := fixture.OnScreen(t, server, tc.environment, append([]string{"status", "demo", "-n", "default"}, tc.args...)...)
			if got.Code != exit.Fine || !strings.Contains(got.Out, "demo") || strings.Contains(got.Out, painted) != tc.want {
				t.Errorf("\n%s\nwant colours: %t, got:\n%q", tc.reason, tc.want, got)
			}
		})
	}
}

func TestTableOnATerminal(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	got := fixture.OnScreen(t, server, nil, "status", "-n", "default")
	if got.Code != exit.Fine || !strings.Contains(got.Out, painted) {
		t.Errorf("a user sees colours: %q", got)
	}
}
