//go:build tools

package applications

import (
	"encoding/json"
	"maps"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/support/server"
)

func TestChromasOwnTestsPass(t *testing.T) {
	const overlay, passed = "allow_reset: true\n", "passed"
	// The files or folders in chromadb/test, and how many of their tests must pass with Chroma alone. That is a few less than usual.
	least := map[string]int{
		"test_api.py": 170, "api/": 70, "client/": 9, "configurations/": 64,
		"property/test_filtering.py": 14, "property/test_collections.py": 5,
	}
	files := slices.Sorted(maps.Keys(least))

	chroma, _ := url.Parse(server.Start(t, server.Require(t, release), server.Options{
		Volume: t.TempDir(), Overlay: overlay, Environment: []string{server.OneIndexThread},
	}).URL)
	s, volume := newSite(t, false), t.TempDir()
	s.startPod(t, volume, overlay)() // The agent changes the settings of a database only after the server has created it.
	metrics := server.FreeAddress(t)
	s.startPod(t, volume, overlay, "--address="+metrics)
	front := s.startGateway(t)

	var alone, protected map[string]string
	var runs sync.WaitGroup
	runs.Go(func() { t.Run("Alone", func(t *testing.T) { alone = runSuite(t, chroma.Port(), files) }) })
	runs.Go(func() {
		t.Run("Protected", func(t *testing.T) {
			protected = runSuite(t, front.port, files, `CHROMA_SERVER_HEADERS={"X-Chroma-Token": "admin"}`)
		})
	})
	runs.Wait()
	byAgent, byServer := filteredSearches(t, metrics)
	if t.Logf("searches with a filter: %d by the agent, %d by the server", byAgent, byServer); byAgent <= byServer {
		t.Error("the agent has answered too few searches")
	}

	maps.DeleteFunc(alone, func(_, result string) bool { return result != passed })
	for _, file := range files {
		count := 0
		for name := range alone {
			if strings.HasPrefix(name, file) {
				count++
			}
		}
		t.Logf("%s: %d tests passed with Chroma alone", file, count)
		if count < least[file] {
			t.Errorf("%s: want at least %d tests that pass with Chroma alone, got %d", file, least[file], count)
		}
	}
	maps.DeleteFunc(protected, func(name, _ string) bool { return alone[name] != passed })
	if diff := cmp.Diff(alone, protected); diff != "" {
		t.Errorf("-alone, +through the gateway and the proxy:\n%s", diff)
	}
}

// runSuite returns the result of each test in some files of Chroma's package.
func runSuite(t *testing.T, port string, files []string, variables ...string) (results map[string]string) {
	t.Helper()
	command := script(t, "suite.py", append([]string{"results.json"}, files...)...)
	command.Env = slices.Concat(command.Env, variables, []string{
		"CHROMA_INTEGRATION_TEST_ONLY=1", "CHROMA_SERVER_HOST=127.0.0.1", "CHROMA_SERVER_HTTP_PORT=" + port,
		"CHROMA_HYPOTHESIS_CI_REPRODUCE_ONLY=1", // To shorten an example that fails would take minutes.
	})
	output, err := command.CombinedOutput()
	t.Logf("%s", output)
	if err != nil {
		t.Fatalf("cannot run the tests: %v", err)
	}
	text, err := os.ReadFile(filepath.Join(command.Dir, "results.json"))
	if err != nil || json.Unmarshal(text, &results) != nil {
		t.Fatalf("cannot read the results: %v: %s", err, text)
	}
	return results
}

// script in Python, with an empty home folder and without telemetry. It gets no variable of the user, like a key or a proxy.
func script(t *testing.T, name string, arguments ...string) *exec.Cmd {
	t.Helper()
	file, err := filepath.Abs(name)
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), os.Getenv("PYTHON"), append([]string{"-B", file}, arguments...)...)
	command.Dir = t.TempDir()
	command.Env = []string{
		"HOME=" + command.Dir, "TMPDIR=" + command.Dir, "PYTHONHASHSEED=1", "LD_LIBRARY_PATH=" + os.Getenv("LD_LIBRARY_PATH"),
		"ANONYMIZED_TELEMETRY=False", "MEM0_TELEMETRY=False", "HAYSTACK_TELEMETRY_ENABLED=False",
	}
	return command
}
