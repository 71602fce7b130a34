package portable

import (
	"testing"

	"golang.org/x/mod/modfile"
)

// TestToolsShareLibraries with the product. With another version of one library, Go compiles everything above it again, which takes minutes.
func TestToolsShareLibraries(t *testing.T) {
	product := requirements(t, "go.mod")
	// The product keeps the version of its Kubernetes, because it judges manifests as an API server does.
	delete(product, "github.com/google/cel-go")
	for _, tool := range []string{"test/support/tools", "test/support/tools/coredns", "test/support/tools/addons", "test/support/tools/crd-ref-docs", "test/support/tools/helm-operator"} {
		for library, version := range requirements(t, tool+"/go.mod") {
			if want, shared := product[library]; shared && version != want {
				t.Errorf("%s has %s %s, and the product has %s: raise the lower one with go get", tool, library, version, want)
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
