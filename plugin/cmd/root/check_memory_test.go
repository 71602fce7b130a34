package root_test

import (
	"fmt"
	"net/http"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestCheckMemoryOfCrossplane(t *testing.T) {
	const uncounted = -1
	cases := map[string]struct {
		limit           string
		counts          map[string]int
		forbidden       string
		result, message string
	}{
		"Small": {
			"1Gi", map[string]int{"pods": 100, "secrets": 1}, "", v1.ResultPassed, "with 100 Pods and 1 Secret in the cluster, it needs about 131Mi of its 1Gi",
		},
		"ManyPods":     {"1Gi", map[string]int{"pods": 20000}, "", v1.ResultWarning, "resourcesCrossplane.limits.memory=2Gi"},
		"ManySecrets":  {"1Gi", map[string]int{"secrets": 50000}, "", v1.ResultWarning, "resourcesCrossplane.limits.memory=3Gi"},
		"ManyChromas":  {"1Gi", map[string]int{"pods": 700, "chromas": 700}, "", v1.ResultWarning, "about 855Mi"},
		"Raised":       {"2Gi", map[string]int{"pods": 20000}, "", v1.ResultPassed, "about 909Mi of its 2Gi"},
		"NoLimit":      {"0", map[string]int{"pods": 20000}, "", v1.ResultPassed, "no limit"},
		"NoNumber":     {"1Gi", map[string]int{"pods": uncounted}, "", v1.ResultSkipped, "does not report their number"},
		"PodsHidden":   {"1Gi", nil, "/v1/pods", v1.ResultSkipped, "cannot count the Pods"},
		"SecretHidden": {"1Gi", map[string]int{"pods": 100}, "/v1/secrets", v1.ResultSkipped, "plus the Secrets"},
		"PodsSuffice":  {"1Gi", map[string]int{"pods": 20000}, "/v1/secrets", v1.ResultWarning, "with 20,000 Pods in the cluster"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, slices.Concat(healthyPackages("v0.1.0"), objectsIn(t, prerequisites))...)
			container := map[string]any{"resources": map[string]any{"limits": map[string]any{"memory": tc.limit}}}
			setField("Deployment", "crossplane", []any{container}, "spec", "template", "spec", "containers")(server)
			reviews := &world{}
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				if tc.forbidden != "" && fixture.Forbid(tc.forbidden)(w, r) {
					return true
				}
				count, known := tc.counts[path.Base(r.URL.Path)]
				if !known || r.URL.Query().Has("labelSelector") {
					return reviews.fault(w, r)
				}
				if r.URL.RawQuery != "limit=1" || !strings.Contains(r.Header.Get("Accept"), "as=PartialObjectMetadataList") {
					t.Errorf("%s reads more than the metadata of one object", r.URL)
				}
				metadata := ""
				switch {
				case count == uncounted:
					metadata = `"continue": "next"`
				case count > 1:
					metadata = fmt.Sprintf(`"continue": "next", "remainingItemCount": %d`, count-1)
				}
				fmt.Fprintf(w, `{"metadata": {%s}, "items": [{}]}`, metadata)
				return true
			}
			got := fixture.Run(t, server, "", "check", "-o", "json")
			var found v1.Check
			for _, check := range decoded[v1.CheckList](t, got).Items {
				if check.Name == "Memory of Crossplane" {
					found = check
				}
			}
			if diff := cmp.Diff(tc.result, found.Result); diff != "" || got.Code != exit.Fine || !strings.Contains(found.Message, tc.message) {
				t.Errorf("want no failure and %q. The result: -want, +got:\n%s\n%s", tc.message, diff, got)
			}
			for _, request := range beyond(t, "check", server.Requests()) {
				t.Errorf("check asks for %q, which the table does not name", request)
			}
		})
	}
}
