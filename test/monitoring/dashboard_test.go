package monitoring

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// TestPanelsShowValues evaluates the queries of the panels that combine metrics. The Chroma "older" has an agent with fewer metrics.
func TestPanelsShowValues(t *testing.T) {
	const demo, older = `{namespace="apps", chroma="demo", pod="demo"}`, `{namespace="apps", chroma="older", pod="older"}`
	type samples map[string]float64
	scraped := samples{
		"chroma_volume_size_bytes" + demo: 1000, "chroma_volume_free_bytes" + demo: 250, "chroma_database_free_bytes" + demo: 500,
		"chroma_volume_size_bytes" + older: 1000, "chroma_volume_free_bytes" + older: 500,
		"chroma_info" + demo: 1, "chroma_info" + older: 1, "chroma_index_memory_bytes" + demo: 4e8, "chroma_history_start_timestamp_seconds" + demo: 20,

		`chroma_client_requests_total{namespace="apps", chroma="demo", pod="demo", client="import", kind="write"}`: 7,
		`chroma_client_requests_total{namespace="apps", chroma="demo", pod="demo", client="search", kind="read"}`:  9,

		`kube_pod_container_resource_limits{namespace="apps", pod="demo", container="chroma", resource="memory"}`:  1e9,
		`kube_pod_container_resource_limits{namespace="apps", pod="older", container="agent", resource="memory"}`:  64e6,
		`kube_pod_container_resource_limits{namespace="apps", pod="other", container="chroma", resource="memory"}`: 2e9,
	}
	wanted := map[string][]samples{
		"Used space of the volume":                            {{demo: 0.75, older: 0.5}, {demo: 0.25}},
		"Free space in a week, if the data continues to grow": {{demo: 750, older: 500}},
		"Memory with all indexes":                             {{demo: 5e8}, {demo: 1e9}},
		"Writes by client":                                    {{`{namespace="apps", chroma="demo", client="import"}`: 0}},
		"Reads by client":                                     {{`{namespace="apps", chroma="demo", client="search"}`: 0}},
		"Length of the history":                               {{demo: 100}},
	}

	var series, tests []any
	for name, value := range scraped {
		series = append(series, map[string]any{"series": name, "values": fmt.Sprintf("%.0fx2", value)})
	}
	queries := panelQueries(t)
	for title, targets := range wanted {
		if len(queries[title]) != len(targets) {
			t.Fatalf("panel %q: want %d queries, got %q", title, len(targets), queries[title])
		}
		for i, want := range targets {
			var expected []any
			for labels, value := range want {
				expected = append(expected, map[string]any{"labels": labels, "value": value})
			}
			tests = append(tests, map[string]any{"expr": queries[title][i], "eval_time": "2m", "exp_samples": expected})
		}
	}
	text, err := yaml.Marshal(map[string]any{"tests": []any{map[string]any{"interval": "1m", "input_series": series, "promql_expr_test": tests}}})
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "panels.yaml")
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if output, err := exec.CommandContext(t.Context(), program(t, "promtool"), "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, output)
	}
}

// panelQueries for all Chromas, by the title of their panel.
func panelQueries(t *testing.T) map[string][]string {
	t.Helper()
	var dashboard struct {
		Panels []struct {
			Title   string
			Targets []struct{ Expr string }
		}
	}
	if err := json.Unmarshal([]byte(read(t, "../../examples/monitoring/dashboard.json")), &dashboard); err != nil {
		t.Fatal(err)
	}
	queries, variables := map[string][]string{}, strings.NewReplacer("$namespace", ".*", "$chroma", ".*", "$__rate_interval", "2m")
	for _, panel := range dashboard.Panels {
		for _, target := range panel.Targets {
			queries[panel.Title] = append(queries[panel.Title], variables.Replace(target.Expr))
		}
	}
	return queries
}
