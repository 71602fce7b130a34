// Package provided lists the images of servers that the local node has. The node pulls nothing from the internet, so a
// manifest with another image never starts there.
package provided

import (
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/mod/modfile"
)

// The repositories in the node's registry.
const (
	Chroma = "chromadb/chroma"
	Store  = "versity/versitygw"
)

// ChromaVersions cover the data formats that the cluster tests need.
func ChromaVersions() []string { return []string{"1.1.1", "1.4.1", "1.5.0", "1.5.9"} }

// StoreVersion returns the version of the S3 server, which is built from a module in this checkout.
func StoreVersion(root string) (string, error) {
	const module = "github.com/versity/versitygw"
	path := filepath.Join(root, "test/support/tools/versitygw/go.mod")
	text, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	parsed, err := modfile.Parse(path, text, nil)
	if err != nil {
		return "", err
	}
	for _, required := range parsed.Require {
		if required.Mod.Path == module {
			return required.Mod.Version, nil
		}
	}
	return "", fmt.Errorf("%s does not require %s", path, module)
}
