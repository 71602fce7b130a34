package portable

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

// standIn for Docker and Go, and for each program that Go would build. It records its path, its arguments and kind's configuration.
const standIn = `#!/bin/sh
echo "$0 $*" >>"$CACHE/calls"
case "${0##*/} $1" in
  'go install') cp "$0" "$GOBIN/kind" ;;
  'go build') while [ "$1" != -o ]; do shift; done; mkdir -p "${2%/*}"; cp "$0" "$2" ;;
  'docker info') echo "$DOCKER_SIZE" ;;
  'docker inspect') echo 172.18.0.3 ;;
  'docker port') echo 127.0.0.1:32768 ;;
  'kind create') cat >"$CACHE/kind.yaml"; echo "$4" >"$KUBECONFIG" ;;
  'kubectl config') cat "$KUBECONFIG" ;;
esac
`

// withStandIns returns a cache, and the variables with which make up uses it and the stand-ins. The PATH begins with the given folder.
func withStandIns(t *testing.T, first string) (cache string, variables []string) {
	t.Helper()
	cache, path := t.TempDir(), t.TempDir()
	for _, program := range []string{"docker", "go", "kind", "kubectl"} {
		write(t, filepath.Join(path, program), standIn)
	}
	bin := filepath.Join(cache, "bin")
	if err := os.Mkdir(bin, 0o700); err != nil {
		t.Fatal(err)
	}
	return cache, []string{
		"PATH=" + first + ":" + path + ":" + os.Getenv("PATH"), "CACHE=" + cache, "BIN=" + bin, "VERSION=v0.1.0", "PACKAGED=",
		"KUBECONFIG=" + filepath.Join(cache, "kubeconfig"),
	}
}

// newCheckout has only the scripts, so that no test touches the cluster of the real checkout.
func newCheckout(t *testing.T) string {
	t.Helper()
	checkout := t.TempDir()
	if err := os.Symlink(filepath.Join(root(t), "test"), filepath.Join(checkout, "test")); err != nil {
		t.Fatal(err)
	}
	return checkout
}

// all returns the first group of each match.
func all(pattern, text string) (found []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

// TestEachCheckoutHasItsCluster although both share their tools, and the PATH has the kubectl of the first one.
func TestEachCheckoutHasItsCluster(t *testing.T) {
	first, second := newCheckout(t), newCheckout(t)
	cache, variables := withStandIns(t, filepath.Join(first, ".cache", "up"))
	clusterOf := func(checkout string) string {
		return strings.TrimSpace(run(t, checkout, variables, ".cache/up/kubectl", "config", "current-context"))
	}
	run(t, first, variables, "test/support/up.sh", "up")
	run(t, second, variables, "test/support/up.sh", "up")
	a, b := clusterOf(first), clusterOf(second)
	if a == b {
		t.Fatalf("both checkouts use the cluster %s", a)
	}
	run(t, first, variables, "test/support/up.sh", "down")

	calls := read(t, cache, "calls")
	for name, tc := range map[string]struct{ want, got []string }{
		"Clusters":        {[]string{a, b}, all(`kind create cluster --name (\S+)`, calls)},
		"Registries":      {[]string{a + "-registry", b + "-registry"}, all(`docker run -d --name (\S+)`, calls)},
		"DeletedCluster":  {[]string{a}, all(`kind delete cluster --name (\S+)`, calls)},
		"DeletedRegistry": {[]string{a + "-registry"}, all(`docker rm -f (\S+)`, calls)},
		"KeptCluster":     {[]string{b}, []string{clusterOf(second)}},
	} {
		if diff := cmp.Diff(tc.want, tc.got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s\n%s", name, diff, calls)
		}
	}
}

// TestUpWithDocker checks what make up tells kind and Helm, because Docker does not run in all CIs. Another kind is in the PATH.
func TestUpWithDocker(t *testing.T) {
	checkout := newCheckout(t)
	cache, variables := withStandIns(t, t.TempDir())
	run(t, checkout, variables, "test/support/up.sh", "up")
	run(t, checkout, variables, "test/support/up.sh", "down")

	bin, calls := filepath.Join(cache, "bin"), read(t, cache, "calls")
	var config struct{ ContainerdConfigPatches []string }
	if err := yaml.Unmarshal([]byte(read(t, cache, "kind.yaml")), &config); err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct{ want, got []string }{
		"OnlyThePinnedKindRuns": {[]string{bin + "/kind create", bin + "/kind delete"}, all(`(?m)^(\S+/kind \w+)`, calls)},
		"KindReadsItsConfig":    {[]string{"-"}, all(`kind create .*--config (\S+)`, calls)},
		"ContainerdReadsTheHosts": {
			all(`cat >(\S+)/172.18.0.3:5000/hosts.toml`, calls),
			all(`\[plugins."io.containerd.grpc.v1.cri".registry\]\s+config_path = "(.*)"`, strings.Join(config.ContainerdConfigPatches, "\n")),
		},
		"ChartHasATestedVersion": {
			all(`crossplane/crossplane/v2 v(\S+)`, read(t, root(t), "test/support/tools/crossplane-2.5/go.mod")),
			//nolint:dupword // The release and its chart have the same name.
			all(`helm .* crossplane crossplane .*--version (\S+)`, calls),
		},
		"OnlyNeededToolsAreBuilt": {[]string{"helm", "crossplane"}, all(`go build .* -o \S+/\.([a-z-]+)\.`, calls)},
	}
	for name, tc := range cases {
		if diff := cmp.Diff(tc.want, tc.got); diff != "" || len(tc.want) == 0 {
			t.Errorf("%s: -want, +got:\n%s\n%s", name, diff, calls)
		}
	}
}

// TestUpChecksSizeOfDocker before it builds anything. Otherwise a Pod would stay Pending, minutes later.
func TestUpChecksSizeOfDocker(t *testing.T) {
	size := func(cpus int, mebibytes int64) string { return fmt.Sprint(cpus, mebibytes<<20) }
	type result struct {
		Complaints     []string
		Builds, Passes bool
	}
	cases := map[string]struct {
		size string
		want result
	}{
		"Enough":       {size(3, 5900), result{nil, true, true}},
		"Unknown":      {"<no value> <no value>", result{nil, true, true}},
		"TwoCPUs":      {size(2, 8000), result{[]string{"warning: Docker has 2 CPUs and 8000 MiB"}, true, true}},
		"LittleMemory": {size(4, 3900), result{[]string{"warning: Docker has 4 CPUs and 3900 MiB"}, true, true}},
		"OneCPU":       {size(1, 8000), result{[]string{"cannot start a cluster: Docker has 1 CPU and 8000 MiB"}, false, false}},
		"NoMemory":     {size(4, 1950), result{[]string{"cannot start a cluster: Docker has 4 CPUs and 1950 MiB"}, false, false}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			cache, variables := withStandIns(t, t.TempDir())
			up := exec.CommandContext(t.Context(), "test/support/up.sh", "up")
			up.Dir, up.Env = newCheckout(t), append(os.Environ(), append(variables, "DOCKER_SIZE="+tc.size)...)
			output, err := up.CombinedOutput()
			got := result{
				Complaints: all(`(?m)^(.* MiB) .*the tutorial needs 3 CPUs and 6 GiB`, string(output)),
				Builds:     strings.Contains(read(t, cache, "calls"), "go build"), Passes: err == nil,
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s", diff, output)
			}
		})
	}
}
