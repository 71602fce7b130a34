// Package monitoring tests the examples in examples/monitoring.
package monitoring

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/test/support/skip"
)

// rules of the alerts.
type rules struct {
	Spec struct {
		Groups []struct {
			Name  string `json:"name"`
			Rules []rule `json:"rules"`
		} `json:"groups"`
	} `json:"spec"`
}

type rule struct {
	Alert       string            `json:"alert"`
	Expr        string            `json:"expr"`
	For         string            `json:"for,omitempty"`
	Labels      map[string]string `json:"labels"`
	Annotations map[string]string `json:"annotations"`
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func alerts(t *testing.T) (found rules) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte(read(t, "../../examples/monitoring/alerts.yaml")), &struct {
		APIVersion string         `json:"apiVersion"`
		Kind       string         `json:"kind"`
		Metadata   map[string]any `json:"metadata"`
		*rules
	}{rules: &found}); err != nil {
		t.Fatal(err)
	}
	return found
}

// program of Prometheus. CI installs Debian's package.
func program(t *testing.T, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		skip.CannotRunf(t, "there is no %s: apt-get install prometheus", name)
	}
	return path
}

func TestAlertsFire(t *testing.T) {
	promtool, folder := program(t, "promtool"), t.TempDir()
	spec, err := yaml.Marshal(alerts(t).Spec)
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string]string{"rules.yaml": string(spec), "alerts.yaml": read(t, "testdata/alerts.yaml")} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if output, err := exec.CommandContext(t.Context(), promtool, "test", "rules", filepath.Join(folder, "alerts.yaml")).CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, output)
	}
}

func TestEachAlertHasTestAndRunbook(t *testing.T) {
	tests, page := read(t, "testdata/alerts.yaml"), read(t, "../../docs/reference/alerts.md")
	for _, rule := range alerts(t).Spec.Groups[0].Rules {
		if !strings.Contains(tests, "- name: "+rule.Alert+"\n") {
			t.Errorf("testdata/alerts.yaml has no test of %s", rule.Alert)
		}
		if !strings.Contains(page, "\n## `"+rule.Alert+"`\n") ||
			!strings.HasSuffix(rule.Annotations["runbook_url"], "/docs/reference/alerts.md#"+strings.ToLower(rule.Alert)) {
			t.Errorf("docs/reference/alerts.md has no section for %s, or the alert does not link to it", rule.Alert)
		}
		if !strings.Contains(rule.Annotations["description"], ": kubectl ") {
			t.Errorf("the description of %s does not end with a command", rule.Alert)
		}
	}
}
