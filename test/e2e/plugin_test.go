//go:build e2e && linux

package e2e

import (
	"archive/zip"
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// Exit codes of the plugin.
const (
	fine      = 0
	misused   = 2
	refused   = 3
	unhealthy = 4
)

// pluginProgram returns the path of kubectl-chroma. The first call builds it.
func (e *environment) pluginProgram(ctx context.Context) (string, error) {
	e.plugin.Do(func() {
		folder, err := os.MkdirTemp("", "e2e-plugin-")
		if err != nil {
			e.pluginError = fmt.Errorf("cannot create the plugin's folder: %w", err)
			return
		}
		e.pluginPath = filepath.Join(folder, "kubectl-chroma")
		e.pluginError = e.goBuild(ctx, e.pluginPath, "./plugin")
	})
	return e.pluginPath, e.pluginError
}

// chromaCommand runs kubectl chroma in the scene's namespace, and checks its exit code.
func (s *scene) chromaCommand(code int, arguments ...string) string {
	s.Helper()
	program, err := s.pluginProgram(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	began := time.Now()
	output, err := s.run(s.Context(), nil, program, append(arguments, "-n", s.namespace)...)
	got := 0
	if exited := (*exec.ExitError)(nil); errors.As(err, &exited) {
		got = exited.ExitCode()
	} else if err != nil {
		s.Fatal(err)
	}
	s.logf("%s: kubectl chroma %s: exit code %d after %.1f s", s.Name(), strings.Join(arguments, " "), got, time.Since(began).Seconds())
	if got != code {
		s.Fatalf("kubectl chroma %s exits with %d, not %d:\n%s", strings.Join(arguments, " "), got, code, output)
	}
	return output
}

// says fails if the output lacks one of the texts.
func (s *scene) says(output string, texts ...string) {
	s.Helper()
	unwrapped := strings.Join(strings.Fields(output), " ") // The plugin wraps long sentences.
	for _, text := range texts {
		if !strings.Contains(output, text) && !strings.Contains(unwrapped, text) {
			s.Errorf("the output lacks %q:\n%s", text, output)
		}
	}
}

// TestPlugin operates a Chroma with the plugin only, from its creation to its deletion.
func TestPlugin(t *testing.T) {
	overlap(t)
	s := newScene(t, 2)
	s.apply(manifest("demo", "1.4.1", nil))
	s.says(s.chromaCommand(fine, "status", "demo", "-w"), "demo  Ready", "1.4.1")
	s.write("demo")

	t.Log("Looking")
	s.says(s.chromaCommand(fine, "status", "-A"), s.namespace, "1.4.1", "Ready")
	status := map[string]any{}
	if err := json.Unmarshal([]byte(s.chromaCommand(fine, "status", "demo", "-o", "json")), &status); err != nil || status["kind"] == nil {
		t.Errorf("status -o json: %v: %v", err, status)
	}
	s.says(s.chromaCommand(fine, "explain", "demo"), "PodReady")
	s.says(s.chromaCommand(fine, "explain", "DowngradeChangesFormat"), "uses another data format")
	s.says(s.chromaCommand(fine, "check", "demo"), "a collection was created, written to and deleted", "Permissions of Crossplane")
	s.says(s.chromaCommand(fine, "status", "demo"), chroma.Endpoint("demo", s.namespace))
	s.says(s.chromaCommand(fine, "version"), "unction")
	s.forward("demo", "/api/v2/heartbeat", "heartbeat")

	t.Log("Upgrading")
	s.says(s.chromaCommand(fine, "upgrade", "check", "demo", "--image", image("1.5.9")), "1.5.9")
	s.says(s.chromaCommand(refused, "upgrade", "check", "demo", "--image", image("1.1.1")), "DowngradeChangesFormat")
	s.says(s.chromaCommand(refused, "upgrade", "plan", "demo", "--image", image("1.1.1")), "DowngradeChangesFormat")
	s.chromaCommand(refused, "upgrade", "apply", "demo", "--image", image("1.1.1"), "--yes")
	s.says(s.chromaCommand(fine, "upgrade", "apply", "demo", "--image", image("1.5.9"), "--wait", "--yes"), "1.5.9")
	s.settledNow("demo", "1.5.9")
	s.verify("demo")

	t.Log("Restarting")
	before := s.pod("demo").UID
	s.chromaCommand(fine, "restart", "demo", "--yes")
	s.wait("another Pod", patience, func() (string, bool) {
		pod := s.pod("demo")
		return "", pod != nil && pod.UID != before
	})
	s.waitReady("demo", "1.5.9")

	t.Log("Going back")
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitCondition("demo", "UpgradeBlocked", "True", "Downgrade")
	s.says(s.chromaCommand(fine, "status", "demo"), "Downgrade", "kubectl chroma allow downgrade demo -n "+s.namespace)
	s.chromaCommand(fine, "allow", "downgrade", "demo", "--yes")
	s.waitReady("demo", "1.5.0")
	s.chromaCommand(fine, "allow", "downgrade", "demo", "--revoke")
	if got := s.chroma("demo").Annotations[chroma.AnnotationAllowDowngrade]; got != "" {
		t.Errorf("the permission is not revoked: %q", got)
	}
	s.verify("demo")

	t.Log("An incident")
	s.kubectl("set", "image", "pod/"+chroma.PodName("demo"), "chroma="+repository+":latest")
	s.wait("an incident", patience, func() (string, bool) {
		got := s.chroma("demo").Status.DataVersionUnknownIncident
		return got, got != ""
	})
	s.says(s.chromaCommand(fine, "incident", "list", "-A"), s.namespace, "demo")
	s.says(s.chromaCommand(fine, "incident", "show", "demo"), s.chroma("demo").Status.DataVersionUnknownIncident)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitCondition("demo", "UpgradeBlocked", "True", "DataVersionUnknown")
	s.chromaCommand(fine, "incident", "declare", "demo", "--version", "1.5.9", "--yes")
	s.waitReady("demo", "1.5.9")
	s.verify("demo")

	t.Log("A report")
	archive := filepath.Join(t.TempDir(), "report.zip")
	s.chromaCommand(fine, "report", "demo", "-f", archive)
	s.checkReport(archive, "chroma-demo", "pod-demo-1")

	t.Log("Deleting the Chroma, and using its PVC again")
	uid := s.pvc("demo").UID
	s.says(s.chromaCommand(fine, "delete", "demo", "--keep-data", "--wait", "--yes"), chroma.PVCName("demo"))
	if pvc := s.pvc("demo"); pvc == nil || pvc.UID != uid || s.chroma("demo") != nil {
		t.Fatal("the PVC is lost, or the Chroma still exists")
	}
	s.waitGone("demo") // The Pod still uses the PVC.
	s.says(s.chromaCommand(fine, "volume", "list", "--unused"), chroma.PVCName("demo"), "1.5.9")
	s.chromaCommand(fine, "volume", "adopt", chroma.PVCName("demo"), "--yes")
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.verify("demo")

	t.Log("Losing the PVC")
	s.kubectl("delete", "pvc", chroma.PVCName("demo"), "--wait=false")
	s.kubectl("delete", "pod", chroma.PodName("demo"), "--wait=false")
	s.waitCondition("demo", "ServerReady", "False", "PVCLost")
	s.chromaCommand(fine, "volume", "accept", "demo", "--new", "--yes")
	s.waitReady("demo", "1.5.9")
	s.says(s.chromaCommand(fine, "delete", "demo", "--delete-data", "--wait", "--yes"), chroma.PVCName("demo"))
	// The Chroma exists until its Pod has stopped.
	s.wait("PVC deleted", time.Minute, func() (string, bool) { return "it exists", s.pvc("demo") == nil })
}

// settledNow fails unless the Chroma is Ready with a version, without waiting for it.
func (s *scene) settledNow(name, version string) {
	s.Helper()
	if seen, settled := s.settled(name, image(version)); !settled {
		s.Errorf("%s is not Ready with %s: %s", name, version, seen)
	}
}

// TestInstall checks the manifests of kubectl chroma install with a server-side dry run.
func TestInstall(t *testing.T) {
	overlap(t)
	s := newScene(t, 0)
	program, err := s.pluginProgram(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, arguments := range [][]string{{"install"}, {"install", "--claims"}} {
		text, err := s.run(t.Context(), nil, program, append(arguments, "--version", release)...)
		if err != nil {
			t.Fatal(err)
		}
		output, err := s.run(t.Context(), []byte(text), "kubectl", "apply", "--server-side", "--force-conflicts", "--dry-run=server", "-f", "-")
		if err != nil {
			t.Error(err)
		}
		s.says(output, "clusterrole.rbac.authorization.k8s.io/function-chroma:crossplane",
			"validatingadmissionpolicy", "configuration.pkg.crossplane.io/configuration-chroma", "deploymentruntimeconfig")
	}
}

// forward a port with the plugin, send a request through it, and check that the response has a text.
func (s *scene) forward(name, path, text string) {
	s.Helper()
	program, err := s.pluginProgram(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(s.Context(), time.Minute)
	defer cancel()
	cmd := s.command(ctx, program, "port-forward", name, "--port", "0", "--address", "127.0.0.1", "-n", s.namespace)
	output, err := cmd.StdoutPipe()
	if err != nil {
		s.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		s.Fatal(err)
	}
	line, err := bufio.NewReader(output).ReadString('\n')
	found := regexp.MustCompile(`127\.0\.0\.1:\d+`).FindString(line)
	if err != nil || found == "" {
		s.Fatalf("port-forward says %q: %v", line, err)
	}
	client := http.Client{Timeout: 10 * time.Second, Transport: &http.Transport{DialContext: s.dial, DisableKeepAlives: true}}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+found+path, nil)
	if err != nil {
		s.Fatal(err)
	}
	response, err := client.Do(request)
	if err != nil {
		s.Fatalf("cannot reach the server through %s: %v", found, err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK || !strings.Contains(string(body), text) {
		s.Errorf("through the forwarded port the server answers %s %q: %v", response.Status, body, err)
	}
	cancel()
	_ = cmd.Wait() // It was killed.
	s.logf("%s: asked the server through %s", s.Name(), found)
}

// dial an address, from the node if the tests started it.
func (e *environment) dial(ctx context.Context, network, address string) (net.Conn, error) {
	if e.node != nil {
		return e.node.DialContext(ctx, network, address)
	}
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

// checkReport checks that the archive has all files, and no credentials.
func (s *scene) checkReport(archive string, files ...string) {
	s.Helper()
	reader, err := zip.OpenReader(archive)
	if err != nil {
		s.Fatalf("cannot open the report: %v", err)
	}
	defer reader.Close()
	var names []string
	for _, file := range reader.File {
		names = append(names, file.Name)
		content, err := fs.ReadFile(reader, file.Name)
		if err != nil {
			s.Fatalf("cannot read the report: %v", err)
		}
		for _, secret := range []string{postgresPassword, storeKey, storeSecret} {
			if strings.Contains(string(content), secret) {
				s.Errorf("%s of the report has the secret %s", file.Name, secret)
			}
		}
	}
	s.says(strings.Join(names, "\n"), append(files, "status.txt", "status.yaml", "version.txt")...)
	s.logf("%s: the report has %d files", s.Name(), len(names))
}
