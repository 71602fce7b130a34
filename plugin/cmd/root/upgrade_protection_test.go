package root_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestUpgradeWarnsIfProtectionMayEnd(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string]struct {
		reason, version string
		warns           bool
	}{
		"Unknown": {reason: "The table does not have this version.", version: "1.5.10", warns: true},
		"Same":    {reason: "Nothing changes.", version: "1.5.9"},
		"Refused": {reason: "The version does not run.", version: "1.4.99"},
	}
	for name, tc := range cases {
		for _, command := range []string{"check", "plan"} {
			t.Run(name+"/"+command, func(t *testing.T) {
				server := fixture.Serve(t, fixture.Load(t, "ready")...)
				got := fixture.Run(t, server, "", "upgrade", command, "demo", "-n", "default", "--image", tc.version, "-o", "json")
				if strings.Contains(got.Out, "protection against power failures may end") != tc.warns || !strings.Contains(got.Out, tc.version) {
					t.Errorf("\n%s\nwant a warning: %t, got:\n%s", tc.reason, tc.warns, got)
				}
			})
		}
	}
}
