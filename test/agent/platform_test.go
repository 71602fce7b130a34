package agent

import (
	"crypto/tls"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestBackupAndRestoreNeedNoKeys in their Secret. As with EKS Pod Identity, the Pod has a token, for which a service gives it the keys.
func TestBackupAndRestoreNeedNoKeys(t *testing.T) {
	skip.Below(t, level.All) // It needs S3.
	f := start(t, 10)
	issuer := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.Header.Get("Authorization") != token {
			http.Error(response, "unknown ServiceAccount", http.StatusForbidden)
			return
		}
		json.NewEncoder(response).Encode(map[string]any{"AccessKeyId": storeKey, "SecretAccessKey": storeSecret, "Expiration": time.Now().Add(time.Hour)})
	}))
	defer issuer.Close()
	file := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	environment := slices.DeleteFunc(f.store.secret("demo", password), func(variable string) bool { return strings.HasPrefix(variable, "AWS_") })
	environment = append(environment, "AWS_CONTAINER_CREDENTIALS_FULL_URI="+issuer.URL, "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE="+file)
	saved := f.mustBackup(t, environment)
	if message, succeeded := run(t, environment, "restore", "--folder="+t.TempDir(), "--of=apps/demo"); !succeeded ||
		!strings.Contains(message, saved.Snapshot[:8]) {
		t.Errorf("want the snapshot %s, got %q", saved.Snapshot, message)
	}
}

// inNetwork says whether the test runs in a network of its own, which a script has set up. Otherwise it runs the test there.
func inNetwork(t *testing.T, script string) bool {
	t.Helper()
	const inside = "TEST_IN_OWN_NETWORK"
	if os.Getenv(inside) != "" {
		return true
	}
	script = "set -e; ip link set lo up; " + script
	if output, err := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", script).CombinedOutput(); err != nil {
		skip.CannotRunf(t, "needs Linux with IPv6, root, and the program ip: %v: %s", err, output)
	}
	test := exec.CommandContext(t.Context(), "unshare", "--net", "sh", "-c", script+`; exec "$@"`, "sh", os.Args[0], "-test.run=^"+t.Name()+"$")
	test.Env = append(os.Environ(), inside+"=1", variableAgent+"="+agent(t, "watch").Path)
	if output, err := test.CombinedOutput(); err != nil {
		t.Errorf("%v:\n%s", err, output)
	}
	return false
}

// startWithFamily a server with the function's file, and return its port.
func startWithFamily(t *testing.T, program server.Program, folder string, family corev1.IPFamily, environment ...string) string {
	t.Helper()
	config, err := objects.ConfigFile("demo", &v1alpha1.ChromaSpec{}, family)
	if err != nil {
		t.Fatal(err)
	}
	address, _ := url.Parse(server.Start(t, program, server.Options{Volume: folder, Config: []byte(config), Environment: environment}).URL)
	return address.Port()
}

func TestPodWithOnlyIPv6(t *testing.T) {
	skip.Below(t, level.Merge)
	const pod = "fd00::10"
	program := server.Require(t, version)
	if !inNetwork(t, "ip address add "+pod+"/128 dev lo") {
		return
	}
	at := func(port string) string { return net.JoinHostPort(pod, port) }
	heartbeat := func(port string) error { return client.New("http://" + at(port)).Heartbeat(t.Context()) }
	if heartbeat(startWithFamily(t, program, t.TempDir(), corev1.IPv4Protocol)) == nil {
		t.Error("the server listens on IPv6 without the setting, so the function need not set it")
	}
	if err := heartbeat(startWithFamily(t, program, t.TempDir(), corev1.IPv6Protocol)); err != nil {
		t.Errorf("the probe of the server: %v", err)
	}

	// With spec.access, the server is behind the agent, which has its usual ports.
	folder, secrets := t.TempDir(), t.TempDir()
	hidden := startWithFamily(t, program, folder, corev1.IPv6Protocol, "CHROMA_LISTEN_ADDRESS=127.0.0.1")
	if heartbeat(hidden) == nil {
		t.Error("clients can bypass the agent")
	}
	file := filepath.Join(secrets, "RESTIC_PASSWORD")
	if err := os.WriteFile(file, []byte(token), 0o600); err != nil {
		t.Fatal(err)
	}
	watch := agent(t, "watch", "--folder="+folder, "--server=http://127.0.0.1:"+hidden, "--tokens="+secrets, "--password="+file)
	watch.Args = slices.DeleteFunc(watch.Args, func(flag string) bool { return strings.HasPrefix(flag, "--proxy=") }) // A Pod has the default.
	if err := watch.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { watch.Process.Kill(); watch.Wait() })
	web := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	for address, want := range map[string]int{
		"http://" + at(strconv.Itoa(workload.Port)) + "/api/v2/heartbeat":     http.StatusOK,
		"http://" + at(strconv.Itoa(report.Port)) + report.PathVolume:         http.StatusOK,
		"https://" + at(strconv.Itoa(report.PortBackups)) + report.PathExport: http.StatusUnauthorized,
	} {
		got := 0
		for deadline := time.Now().Add(2 * time.Minute); got == 0 && time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
			if response, err := web.Get(address); err == nil { //nolint:noctx // A test.
				got = response.StatusCode
				response.Body.Close()
			}
		}
		if got != want {
			t.Errorf("%s: want %d, got %d", address, want, got)
		}
	}
}

func TestPodWithoutIPv6(t *testing.T) {
	const pod = "192.0.2.10"
	program := server.Require(t, version)
	if !inNetwork(t, "echo 1 >/proc/sys/net/ipv6/conf/all/disable_ipv6; ip address add "+pod+"/32 dev lo") {
		return
	}
	port := startWithFamily(t, program, t.TempDir(), corev1.IPv4Protocol)
	if err := client.New("http://" + net.JoinHostPort(pod, port)).Heartbeat(t.Context()); err != nil {
		t.Errorf("the probe of the server: %v", err)
	}
}
