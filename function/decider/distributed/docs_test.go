package distributed_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/settings"
)

var yamlBlock = regexp.MustCompile("(?s)```yaml\n(.*?)```")

// The examples in docs/guides/distributed.md work, and its table has all known versions.
func TestDocumentationWorks(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("..", "..", "..", "docs", "guides", "distributed.md"))
	if err != nil {
		t.Fatal(err)
	}
	blocks := yamlBlock.FindAllStringSubmatch(string(page), -1)
	if len(blocks) != 2 {
		t.Fatalf("%d examples instead of a Chroma and an Input", len(blocks))
	}
	var typed v1alpha1.Chroma
	if err := yaml.UnmarshalStrict([]byte(blocks[0][1]), &typed); err != nil {
		t.Fatal(err)
	}
	var example map[string]any
	if err := yaml.Unmarshal([]byte(blocks[0][1]), &example); err != nil {
		t.Fatal(err)
	}
	c := newCluster(t, "")
	c.XR.Object["spec"] = example["spec"]
	c.secret("chroma-postgres", map[string]string{"username": "chroma", "password": "s3cret"})
	c.secret("chroma-storage", map[string]string{"accessKeyId": "AKIA", "secretAccessKey": "key"})
	for range 12 {
		c.pass()
		c.settle()
	}
	if !c.Last.Ready || len(c.Resources()) != 69 {
		t.Errorf("the example gets ready: %d objects, %+v", len(c.Resources()), c.Last.Conditions)
	}

	var step struct {
		Input map[string]any `json:"input"`
	}
	if err := yaml.UnmarshalStrict([]byte(blocks[1][1]), &step); err != nil {
		t.Fatal(err)
	}
	if got, err := settings.Parse(step.Input, settings.Environment{}); err != nil || len(got.Checks.HostsDenied) != 2 || len(got.Checks.HostsAllowed) != 1 {
		t.Errorf("the Input is one: %+v, %v", got.Checks, err)
	}

	for _, version := range distributed.Versions() {
		if row := "| `" + version.Commit + "` | " + version.Chart + " |"; !strings.Contains(string(page), row) {
			t.Errorf("the page has no row %q", row)
		}
	}
}
