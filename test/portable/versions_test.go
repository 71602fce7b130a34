package portable

import (
	"testing"

	"golang.org/x/mod/modfile"
)

// TestToolsShareLibraries with the product or with Crossplane. With another version of one library, Go compiles everything above it again,
// which takes minutes.
func TestToolsShareLibraries(t *testing.T) {
	const product, crossplane = "go.mod", "test/support/tools/go.mod"
	for tool, model := range map[string]string{
		"crd-ref-docs": product, "versitygw": product, "coredns": crossplane, "addons": crossplane, "helm-operator": crossplane,
	} {
		versions := requirements(t, model)
		for library, version := range requirements(t, "test/support/tools/"+tool+"/go.mod") {
			if want, shared := versions[library]; shared && version != want {
				t.Errorf("%s has %s %s, and %s has %s: raise the lower one with go get", tool, library, version, model, want)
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
