package root_test

import (
	"net/http"
	"slices"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/permission"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// alternatives are permissions that only some uses of a command need, with the reason.
func alternatives() map[string]string {
	const kinds, mode = "a command is about one kind or the other", "only a distributed Chroma has them"
	return map[string]string{
		"explain get valdoperatorreleases": kinds,
		"report get valdoperatorreleases":  kinds,
		"status get valdoperatorreleases":  kinds,
		"allow get valdoperatorreleases":   kinds,
		"allow patch valdoperatorreleases": kinds,
		"check get valdoperatorreleases":   kinds,
		"status list chromas":              "only without a name",
		"upgrade check list chromas":       "only without a name",
		"upgrade plan list chromas":        "only without a name",
		"upgrade apply list chromas":       "only without a name",
		"backup list list chromas":         "only without a name", //nolint:dupword // The command is backup list.
		"delete list objects":              "only with --wait, and only a distributed Chroma has them",
		"compact get cronjobs":             "only with spec.backup",
		"restart get deployments":          "only with spec.gateway",
		"check get serviceaccounts":        "what cannot be checked is told, and is not passed",
	}
}

// TestOptionalPermissionsAreOptional takes away, one after the other, each that a command makes use of.
func TestOptionalPermissionsAreOptional(t *testing.T) {
	skip.Below(t, level.Merge)
	unused := alternatives()
	for name, tc := range invocations() {
		if tc.Command == "install" {
			// It applies what it may, and tells the rest as an error.
			continue
		}
		t.Run(name, func(t *testing.T) {
			args := append(slices.Clone(tc.Args), "-n", "default")
			whole := fixture.Serve(t, fixture.Load(t, tc.State)...)
			want := fixture.Run(t, whole, "", args...)
			for _, rule := range optional(t, tc.Command) {
				isAsked := func(request string) bool { return needs(request, rule) }
				if !slices.ContainsFunc(whole.Requests(), isAsked) {
					continue
				}
				server := fixture.Serve(t, fixture.Load(t, tc.State)...)
				server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
					return isAsked(r.Method+" "+r.URL.Path) && fixture.Forbid("/")(w, r)
				}
				got := fixture.Run(t, server, "", args...)
				key := tc.Command + " " + rule.Verb + " " + rule.Resource
				if _, is := alternatives()[key]; is && got.Code != want.Code {
					delete(unused, key)
				} else if got.Code != want.Code {
					t.Errorf("without the permission to %s %s: want exit code %d, got:\n%s", rule.Verb, rule.Resource, want.Code, got)
				}
			}
		})
	}
	for key, why := range unused {
		t.Errorf("%q is excused (%s), and there is an answer without it", key, why)
	}
}

// optional permissions of a command in the namespace of its object.
func optional(t *testing.T, command string) []permission.Rule {
	t.Helper()
	return slices.DeleteFunc(rulesOf(t, command), func(r permission.Rule) bool { return !r.Optional || r.Namespace != "" })
}
