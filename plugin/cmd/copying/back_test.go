package copying

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

func TestNameOfSeveralTeamsNeedsChoice(t *testing.T) {
	acme, press := place{"acme", "wiki", "pages"}, place{"press", "wiki", "pages"}
	both := []string{"--tenant acme --database wiki", "--tenant press --database wiki"}
	for name, tc := range map[string]struct {
		choice arguments.Choice
		chosen []place
		want   []string
	}{
		"Everything":     {arguments.Choice{}, []place{acme, press}, nil},
		"OneCollection":  {arguments.Choice{Collections: []string{"pages"}}, []place{acme, press}, both},
		"TwoCollections": {arguments.Choice{Collections: []string{"notes", "pages"}}, []place{{"acme", "wiki", "notes"}, acme, press}, both},
		"UniqueNames":    {arguments.Choice{Collections: []string{"notes", "pages"}}, []place{{"acme", "wiki", "notes"}, press}, nil},
		"Database":       {arguments.Choice{Databases: []string{"wiki"}}, []place{{"acme", "wiki", "notes"}, acme, press}, both},
		"NamedTenants":   {arguments.Choice{Tenants: []string{"acme", "press"}, Collections: []string{"pages"}}, []place{acme, press}, nil},
		"TwoDatabases": {
			arguments.Choice{Tenants: []string{"acme"}, Collections: []string{"pages"}}, []place{acme, {"acme", "shop", "pages"}},
			[]string{"--tenant acme --database shop", "--tenant acme --database wiki"},
		},
	} {
		if diff := cmp.Diff(tc.want, namesakes(tc.choice, tc.chosen)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
