package root_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestLintValdValues(t *testing.T) {
	const overlay = "spec: {}"
	cases := map[string]struct{ from, to, want string }{
		"Good":            {"", "", ""},
		"Duration":        {"1m", "1 hour", "error indexer.indexDuration"},
		"SaveDuration":    {"1m", "1m, saveDuration: 1d", "error indexer.saveDuration, warning NeverSaved"},
		"UnusedDuration":  {"1m", "1 hour, manager: false", ""},
		"Schedule":        {"1m", "1m, manager: false, saveSchedule: hourly", "error indexer.saveSchedule"},
		"NoEdges":         {"50", "50, creationEdgeSize: 0", "error agent.ngt.creationEdgeSize"},
		"NegativeEdges":   {"50", "-5", "error agent.ngt.searchEdgeSize"},
		"TooManyEdges":    {"50", "40000", "error agent.ngt.searchEdgeSize"},
		"AllEdges":        {"50", "0", ""},
		"Dimension":       {"768", "5000000000", "error agent.ngt.dimension"},
		"Bytes":           {"768", "768, objectType: uint8, distanceType: cos", ""},
		"ScaledHalves":    {"768", "768, objectType: float16, distanceType: normcos", ""},
		"ScaledBytes":     {"768", "768, objectType: uint8, distanceType: normcos", "error agent.ngt.objectType"},
		"HyperbolicBytes": {"768", "768, objectType: uint8, distanceType: poinc", "error agent.ngt.objectType"},
		"SparseJaccard":   {"768", "768, distanceType: spjac", "error agent.ngt.distanceType"},
		"BitsOfFloats":    {"768", "768, distanceType: ham", "warning agent.ngt.objectType"},
		"InnerProduct":    {"768", "768, distanceType: ip", "error DistanceIgnored"},
		"Sidecar":         {overlay, "spec: {agent: {sidecar: {enabled: true}}}", "error overlay.spec.agent.sidecar.enabled"},
		"Annotation":      {overlay, "spec: {agent: {podAnnotations: {timeout: long}}}", ""},
		"Null":            {overlay, "spec: {agent: {nodeSelector: {type: null, namespace: null}}}", "warning overlay"},
		"DefaultEdges":    {", searchEdgeSize: 50", "", ""},
		"FewEdges":        {"searchEdgeSize: 50", "searchEdgeSize: 10", "warning agent.ngt.searchEdgeSize"},
		"DefaultDuration": {"indexDuration: 1m", "", ""},
		"InMemory":        {"enabled: true", "enabled: false", "warning OnlyInMemory"},
		"SmallVolume":     {overlay, "spec: {agent: {persistentVolume: {size: 1Gi}}}", "warning VolumeTooSmall"},
		"OverlayTypes": {
			overlay, "spec: {agent: {ngt: {object_type: uint8, distance_type: norml2}}}",
			"error overlay.spec.agent.ngt.object_type",
		},
		"OverlayDuration": {
			overlay, "spec: {agent: {ngt: {auto_index_duration_limit: 1 hour}}}", "error overlay.spec.agent.ngt.auto_index_duration_limit",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, fixture.ValdManifest(tc.from, tc.to), "lint", "-f", "-", "-o", "json")
			var result v1.LintResult
			if err := json.Unmarshal([]byte(got.Out), &result); err != nil {
				t.Fatalf("%v:\n%s", err, got)
			}
			var found []string
			for _, item := range result.Items {
				at := strings.TrimPrefix(item.Field, "spec.vectorEngine.vald.")
				found = append(found, item.Level+" "+at+strings.TrimPrefix(item.Reason, "UnusableValue"))
			}
			want := []any{tc.want, strings.HasPrefix(tc.want, "error")}
			if diff := cmp.Diff(want, []any{strings.Join(found, ", "), got.Code == exit.Refused}); diff != "" {
				t.Errorf("findings and refusal: -want, +got:\n%s\n%s", diff, got)
			}
		})
	}
}
