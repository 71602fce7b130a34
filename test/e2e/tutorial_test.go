//go:build e2e && linux

package e2e

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/e2e/images"
)

// TestTutorial runs the commands of docs/tutorial.md in one shell, on a cluster that has only Crossplane. It leaves out those that
// need the internet or a registry of the user: the test cluster has done their work.
func TestTutorial(t *testing.T) {
	python := os.Getenv("PYTHON")
	if python == "" {
		t.Skip("PYTHON names no Python with Chroma's client: run make e2e-tutorial") //nolint:forbidigo // The test needs a cluster of its own.
	}
	s := newChartScene(t, 2)
	store, err := os.ReadFile(filepath.Join(s.root, "examples", "tutorial", "store.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	reference := regexp.MustCompile(`image: docker.io/(\S+):(\S+)`).FindStringSubmatch(string(store))
	image, err := images.Program(filepath.Join(s.binaries, "versitygw"), nil).Build()
	if err == nil {
		_, err = pushTags(image, reference[1], reference[2])
	}
	if err != nil {
		t.Fatal(err)
	}
	s.removeChart()
	s.says(s.chromaCommand(unhealthy, "check"), "kubectl chroma install")

	log := filepath.Join(t.TempDir(), "output")
	script := []string{
		"exec >" + log + " 2>&1", "set -xo pipefail", "trap 'kill $(jobs -p) || true' EXIT", "cd " + s.root,
		"PATH=" + filepath.Dir(python) + ":$PATH", "REGISTRY=" + cluster.Registry, s.documented("tutorial.md", "Install")[2], "kubectl chroma check",
	}
	for _, section := range []string{"Create the Chroma", "Query it", "Back it up", "Make a mistake", "Undo it", "Upgrade", "Clean up"} {
		commands := s.documented("tutorial.md", section)
		if len(commands) == 0 {
			t.Fatalf("the section %q has no commands", section)
		}
		script = append(script, commands...)
	}
	began := time.Now()
	err = s.shell(strings.Join(script, "\n"))
	output, _ := os.ReadFile(log)
	t.Logf("the commands took %s:\n%s", time.Since(began).Round(time.Second), output)
	if err != nil {
		t.Fatal(err)
	}
	s.says(string(output), "\n[['apple', 'pear']]\n", "\n0 records\n", "\n4 records\n", "The copy is verified")
	s.waitGone("team")
	s.chromaCommand(fine, "uninstall", "--yes")
}
