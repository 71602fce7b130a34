package chart_test

import (
	"crypto/sha256"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v52ce844"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

// TestGolden compares the SHA-256 of each object with the golden file, because one changed byte can restart Pods after an upgrade.
// UPDATE=1 writes the file. To see what changed, compare the output of kubectl chroma render -f examples/distributed.yaml.
func TestGolden(t *testing.T) {
	for _, version := range known() {
		if version.Commit == v52ce844.Previous().Commit {
			continue // It has the objects of 52ce844.
		}
		folder := filepath.Join("testdata", version.Commit)
		t.Run(version.Commit, func(t *testing.T) {
			values := derive(t, version, readChroma(t, filepath.Join(folder, "chroma.yaml")))
			values.Checksums = chart.Checksums{
				Postgres: chart.CredentialsChecksum("uid", "chroma", "s3cret"),
				S3:       chart.CredentialsChecksum("uid", "AKIA", "key"),
			}
			var hashes strings.Builder
			for _, object := range version.Objects(values) {
				text, err := yaml.Marshal(object.Manifest)
				if err != nil {
					t.Fatal(err)
				}
				fmt.Fprintf(&hashes, "%x %s\n", sha256.Sum256(text), object.Role)
			}
			golden.CompareFile(t, filepath.Join(folder, "hashes.txt"), hashes.String())
		})
	}
}
