//go:build e2e && linux

// Package tutorial runs the commands of docs/start/tutorial.md as a reader does. `make e2e-tutorial` starts it.
package tutorial

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

const (
	root = "../../.."
	// block matches the commands between fences.
	block = "(?s)```bash\n(.*?)```"
)

// detour before the last section: new Pods of the gateway and of the server, and a store without a Pod.
// The network then refuses the connection, or has no route.
const detour = `
kubectl delete pod -l app.kubernetes.io/component=gateway
kubectl rollout status deployment/team-gateway --timeout=2m
kubectl chroma status team --watch --timeout 2m
[[ $(kubectl chroma status team --verbose) = *Unhealthy* ]]
status=$(kubectl chroma status team)
[[ $status != *Unhealthy* ]]
kubectl chroma restart team --yes --wait
kubectl label pod trial-store app-
sleep 3
[[ $(timeout 15 kubectl chroma backup list team 2>&1) = *':7070: connect: '* ]]`

// asTeam follows the commands of "Give your users roles" in docs/start/install.md. From here on, kubectl acts as a member of the team.
const asTeam = `
cp .cache/up/kubeconfig .cache/up/administrator
sed -i 's/^  user:$/&\n    as: member\n    as-groups: [shop-team]/' .cache/up/kubeconfig
kubectl config set-context --current --namespace=shop
for refused in 'list chromas -n default' 'get pvc -n default' 'get nodes' 'create objects.kubernetes.m.crossplane.io'; do
  [[ $(kubectl auth can-i $refused 2>/dev/null) = no* ]]
done`

const asAdministrator = "mv .cache/up/administrator .cache/up/kubeconfig"

// TestTutorial begins without a cluster, and with a Python without packages. Its reader has only one namespace.
func TestTutorial(t *testing.T) {
	if found := traces(t); len(found) > 0 {
		t.Fatalf("the test would delete your cluster. Run make down first. Found: %q", found)
	}
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "localhost:8000")
	if err != nil {
		t.Fatalf("the tutorial would write to another server: %v", err)
	}
	listener.Close()
	install, lessons, _ := strings.Cut(page(t, "start/tutorial.md"), "\n## Create the Chroma\n")
	up, python := printed(t, install, "`(make up && [^`]*)`")[0], t.TempDir()
	t.Cleanup(func() {
		shell(t, printed(t, install, "`(make down)`")...)
		if found := traces(t); len(found) > 0 {
			t.Errorf("make down has left %q", found)
		}
	})

	// An upgrade asks Docker Hub for its tag. The test must not depend on the answer.
	offline := httptest.NewServer(http.NotFoundHandler())
	t.Cleanup(offline.Close)
	commands := printed(t, lessons, block)
	output := shell(t, append([]string{
		"python3 -m venv " + python, "source " + python + "/bin/activate", printed(t, install, "`(pip install [^`]*)`")[0],
		up + " || exit", // set -e ignores a failure before &&.
		"export {https_proxy,HTTPS_PROXY}=" + offline.URL + " {no_proxy,NO_PROXY}=localhost,127.0.0.1",
		printed(t, page(t, "start/install.md"), block)[0], asTeam,
	}, slices.Insert(commands, len(commands)-1, detour)...)...)
	for _, want := range printed(t, lessons, "It prints `([^`]*)`") {
		says(t, output, "\n"+want+"\n")
	}
	says(t, output, "The certificate is for localhost")
	says(t, output, "The copy is verified")

	// After an uninstall, the cluster has Crossplane, and its registry has the packages.
	t.Run("InstallIntoOwnCluster", func(t *testing.T) {
		_, path, _ := strings.Cut(up, "&&")
		shell(t, path, "kubectl wait --for=delete chroma/team --timeout=2m", asAdministrator, "kubectl chroma uninstall --yes")
		says(t, shell(t, path, "! kubectl chroma check"), "kubectl chroma install")
		shell(t, path, "REGISTRY="+cluster.Registry, printed(t, install, block)[2], "kubectl chroma check")
	})
}

func page(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(root, "docs", path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// printed returns the first group of each match.
func printed(t *testing.T, text, pattern string) (found []string) {
	t.Helper()
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	if len(found) == 0 {
		t.Fatalf("the tutorial has nothing like %q", pattern)
	}
	return found
}

func says(t *testing.T, output, want string) {
	t.Helper()
	if !strings.Contains(output, want) {
		t.Errorf("the output lacks %q", want)
	}
}

// shell runs commands in one Bash, without Docker and without the variables of make and of other tests.
// Its kubeconfig is empty, so that no command can reach your current context.
func shell(t *testing.T, commands ...string) string {
	t.Helper()
	script := "PS4='+ $SECONDS s: '; trap 'kill $(jobs -p) 2>/dev/null || true' EXIT\n" + strings.Join(commands, "\n")
	cmd := exec.CommandContext(context.WithoutCancel(t.Context()), "bash", "-exo", "pipefail", "-c", script)
	ours := regexp.MustCompile(`^(MAKE\w*|E2E_\w*|CACHE|PACKAGED|KUBECONFIG|RESTIC|VERSITYGW|GOFLAGS|CGO_ENABLED)=`)
	cmd.Env = append(slices.DeleteFunc(os.Environ(), ours.MatchString), "DOCKER_HOST=unix:///dev/null", "KUBECONFIG="+os.DevNull)
	var output strings.Builder
	both := io.MultiWriter(&output, t.Output())
	cmd.Dir, cmd.Stdout, cmd.Stderr = root, both, both
	if err := cmd.Run(); err != nil {
		t.Fatal(err)
	}
	return output.String()
}

// traces of make up: its folders, and the processes that name them.
func traces(t *testing.T) (found []string) {
	t.Helper()
	processes, _ := filepath.Glob("/proc/[0-9]*/cmdline") // The pattern is valid.
	for _, name := range []string{"up", "cluster"} {
		folder, err := filepath.Abs(filepath.Join(root, ".cache", name))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(folder); err == nil {
			found = append(found, folder)
		}
		for _, file := range processes {
			if line, err := os.ReadFile(file); err == nil && strings.Contains(string(line), folder+"/") {
				found = append(found, string(line))
			}
		}
	}
	return found
}
