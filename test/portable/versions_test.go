package portable

import (
	"regexp"
	"testing"

	"golang.org/x/mod/modfile"
)

// ofCluster matches the libraries whose versions go with a release of Kubernetes or Crossplane.
var ofCluster = regexp.MustCompile(`^((sigs\.)?k8s\.io|go\.etcd\.io|github\.com/crossplane|github\.com/google/cel-go)\b`)

// TestToolsShareLibraries with the product. With another version of one library, Go compiles everything above it again, which takes minutes.
func TestToolsShareLibraries(t *testing.T) {
	const product, oldestCrossplane = ".", "test/support/tools"
	for tool, clusterOf := range map[string]string{
		"test/support/tools":               oldestCrossplane,
		"test/support/tools/coredns":       oldestCrossplane,
		"test/support/tools/addons":        oldestCrossplane,
		"test/support/tools/helm-operator": oldestCrossplane,
		"test/support/tools/crd-ref-docs":  product,
	} {
		models := map[string]map[string]string{product: requirements(t, product+"/go.mod"), clusterOf: requirements(t, clusterOf+"/go.mod")}
		for library, version := range requirements(t, tool+"/go.mod") {
			model := product
			if ofCluster.MatchString(library) {
				model = clusterOf
			}
			if want, shared := models[model][library]; shared && version != want {
				t.Errorf("%s has %s %s, and %s/go.mod has %s: raise the lower one with go get", tool, library, version, model, want)
			}
		}
	}
}

func requirements(t *testing.T, file string) map[string]string {
	t.Helper()
	parsed, err := modfile.Parse(file, []byte(read(t, root(t), file)), nil)
	if err != nil || len(parsed.Require) == 0 {
		t.Fatalf("cannot read the requirements in %s: %v", file, err)
	}
	versions := map[string]string{}
	for _, required := range parsed.Require {
		versions[required.Mod.Path] = required.Mod.Version
	}
	return versions
}
