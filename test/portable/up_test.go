package portable

import (
	"os"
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
  'go build') while [ "$1" != -o ]; do shift; done; cp "$0" "$2" ;;
  'docker inspect') echo 172.18.0.3 ;;
  'docker port') echo 127.0.0.1:32768 ;;
  'kind create') cat >"$CACHE/kind.yaml" ;;
esac
`

// TestUpWithDocker checks what make up tells kind and Helm, because Docker does not run in all CIs. Another kind is in the PATH.
func TestUpWithDocker(t *testing.T) {
	cache, path := t.TempDir(), t.TempDir()
	bin := filepath.Join(cache, "bin")
	for _, program := range []string{"docker", "go", "kind", "kubectl"} {
		write(t, filepath.Join(path, program), standIn)
	}
	write(t, filepath.Join(bin, "kubectl-chroma"), standIn)
	variables := []string{"PATH=" + path + ":" + os.Getenv("PATH"), "CACHE=" + cache, "BIN=" + bin, "VERSION=v0.1.0", "PACKAGED="}
	run(t, root(t), variables, "test/support/up.sh", "up")
	run(t, root(t), variables, "test/support/up.sh", "down")

	calls := read(t, cache, "calls")
	all := func(pattern, text string) (found []string) {
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
			found = append(found, match[1])
		}
		return found
	}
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
			all(`crossplane/crossplane/v2 v(\S+)`, read(t, root(t), "test/support/tools/crossplane-2.4/go.mod")), all(`helm .* crossplane crossplane .*--version (\S+)`, calls), //nolint:dupword // The release and its chart have the same name.
		},
		"OnlyNeededToolsAreBuilt": {[]string{"helm", "crossplane"}, all(`go build .* -o \S+/\.([a-z-]+)\.`, calls)},
	}
	for name, tc := range cases {
		if diff := cmp.Diff(tc.want, tc.got); diff != "" || len(tc.want) == 0 {
			t.Errorf("%s: -want, +got:\n%s\n%s", name, diff, calls)
		}
	}
}
