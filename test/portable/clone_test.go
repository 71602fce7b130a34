package portable

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// tracked files of the repository, relative to its root. A clone has only these.
func tracked(t *testing.T, patterns ...string) []string {
	t.Helper()
	if _, err := os.Stat(filepath.Join(root(t), ".git")); err != nil {
		skip.CannotRunf(t, "needs a clone of the repository")
	}
	// In CI, the clone can belong to another user.
	list := exec.CommandContext(t.Context(), "git", append([]string{"-c", "safe.directory=" + root(t), "-C", root(t), "ls-files", "-z", "--"}, patterns...)...)
	output, err := list.Output()
	if err != nil || len(output) == 0 {
		t.Fatalf("cannot list the files %v: %v", patterns, err)
	}
	return strings.Split(strings.TrimSuffix(string(output), "\x00"), "\x00")
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func write(t *testing.T, path, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}

// run a command in a folder, with more variables, and return its output.
func run(t *testing.T, folder string, variables []string, words ...string) string {
	t.Helper()
	command := exec.CommandContext(t.Context(), words[0], words[1:]...)
	command.Dir = folder
	command.Env = append(command.Environ(), variables...)
	output, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v:\n%s", strings.Join(words, " "), err, output)
	}
	return string(output)
}

// TestPluginInstallsFromClone with the command in docs/start/install.md. The clone has the uncommitted changes too. With -trimpath in GOFLAGS,
// as in CI, all packages come from the build cache.
func TestPluginInstallsFromClone(t *testing.T) {
	skip.Below(t, level.Merge)
	clone, programs, home := filepath.Join(t.TempDir(), "another folder"), t.TempDir(), t.TempDir()
	for _, file := range tracked(t) {
		write(t, filepath.Join(clone, file), read(t, root(t), file))
	}
	install := regexp.MustCompile(`go install \S+`).FindString(read(t, clone, "docs/start/install.md"))
	if install == "" {
		t.Fatal("docs/start/install.md has no go install")
	}
	run(t, clone, []string{"GOBIN=" + programs}, strings.Fields(install)...)

	// The plugin must work without its sources.
	write(t, filepath.Join(home, "chroma.yaml"), read(t, clone, "examples/single-node.yaml"))
	if err := os.RemoveAll(clone); err != nil {
		t.Fatal(err)
	}
	rendered := run(t, home, []string{"HOME=" + home, "KUBECONFIG="}, filepath.Join(programs, "kubectl-chroma"), "render", "-f", "chroma.yaml")
	for _, want := range []string{"kind: Pod", "kind: Service", "name: demo-rw"} {
		if !strings.Contains(rendered, want) {
			t.Errorf("want %q in:\n%s", want, rendered)
		}
	}
}
