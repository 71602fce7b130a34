//go:build tools

// Package render renders the examples with the real Crossplane, the way a user's pipeline does.
package render

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

const (
	examples = "../../examples"
	apis     = "../../apis"
	// claim is the example of a claim.
	claim = "claim.yaml"
)

// kindFolders have the definition and the Composition of each kind that a user can render, below apis.
func kindFolders() map[string]string {
	return map[string]string{"Chroma": "chroma", "XChroma": "claims", "ValdOperatorRelease": "vald"}
}

func TestRenderExamples(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join(examples, "*.yaml"))
	if err != nil {
		t.Fatal(err)
	}

	if len(paths) == 0 {
		t.Fatalf("there are no examples in %s", examples)
	}

	p := start(t)

	for _, path := range paths {
		if filepath.Base(path) == claim {
			continue // Crossplane makes an XR of a claim, which is an example of its own.
		}

		t.Run(strings.TrimSuffix(filepath.Base(path), ".yaml"), func(t *testing.T) {
			folder := folderOf(t, path)
			composition, definition := filepath.Join(folder, "composition.yaml"), filepath.Join(folder, "definition.yaml")

			got := p.render(t, path, composition, "--xrd="+definition, "--include-function-results")
			golden.CompareFile(t, filepath.Join("golden", filepath.Base(path)), string(got))

			bare := p.render(t, path, composition, "--include-function-results")
			if diff := cmp.Diff(decisions(t, got), decisions(t, bare)); diff != "" {
				t.Errorf("\nAn XR should render the same without the XRD's defaults, since older CLIs do not fill them in.\nrender(...): -with XRD, +without:\n%s", diff)
			}

			p.validate(t, definition, p.render(t, path, composition, "--xrd="+definition, "--include-full-xr"))
		})
	}
}

// TestRenderReconciliations renders what later reconciliations observe: each folder of reconciliations has the composite resource as the
// previous one left it, the composed resources that exist, and the required resources.
func TestRenderReconciliations(t *testing.T) {
	folders, err := filepath.Glob("reconciliations/*")
	if err != nil {
		t.Fatal(err)
	}

	if len(folders) == 0 {
		t.Fatal("there are no reconciliations")
	}

	p := start(t)

	for _, given := range folders {
		t.Run(filepath.Base(given), func(t *testing.T) {
			composite := filepath.Join(given, "xr.yaml")
			folder := folderOf(t, composite)

			got := p.render(t, composite, filepath.Join(folder, "composition.yaml"),
				"--xrd="+filepath.Join(folder, "definition.yaml"), "--include-function-results",
				"--observed-resources="+filepath.Join(given, "observed.yaml"),
				"--required-resources="+filepath.Join(given, "required.yaml"))
			golden.CompareFile(t, filepath.Join("golden", filepath.Base(given)+".yaml"), string(got))
		})
	}
}

// TestRenderShowsAgent: outside a cluster, the function has no FunctionRevision with its image.
func TestRenderShowsAgent(t *testing.T) {
	const given = "reconciliations/version-record-seen"

	read := func(name string) []byte {
		content, err := os.ReadFile(filepath.Join(given, name))
		if err != nil {
			t.Fatal(err)
		}

		return content
	}
	write := func(content ...[]byte) string {
		path := filepath.Join(t.TempDir(), "objects.yaml")
		if err := os.WriteFile(path, bytes.Join(content, []byte("\n---\n")), 0o600); err != nil {
			t.Fatal(err)
		}

		return path
	}
	composite := write(bytes.Replace(read("xr.yaml"), []byte("\nspec:\n"),
		[]byte("\nspec:\n  access: {tokensSecret: {name: tokens}}\n  backup: {schedule: '0 3 * * *', repositorySecret: {name: backups}}\n"), 1))
	p := start(t)
	render := func(observed ...[]byte) []byte {
		return p.render(t, composite, filepath.Join(apis, "chroma", "composition.yaml"),
			"--observed-resources="+write(observed...), "--required-resources="+filepath.Join(given, "required.yaml"))
	}
	find := func(rendered []byte, kind string, wants ...string) []byte {
		for document := range bytes.SplitSeq(rendered, []byte("---\n")) {
			if !bytes.Contains(document, []byte("\nkind: "+kind+"\n")) {
				continue
			}

			for _, want := range wants {
				if !bytes.Contains(document, []byte(want)) {
					t.Errorf("the %s lacks %q:\n%s", kind, want, document)
				}
			}

			return document
		}

		t.Fatalf("there is no %s in:\n%s", kind, rendered)

		return nil
	}

	pod := find(render(read("observed.yaml")), "Pod", workload.ReleaseImage, "--tokens=", "secretName: tokens")
	find(render(read("observed.yaml"), pod), "CronJob", workload.ReleaseImage)
}

// folderOf the definition and the Composition of the kind of a composite resource.
func folderOf(t *testing.T, composite string) string {
	t.Helper()

	content, err := os.ReadFile(composite)
	if err != nil {
		t.Fatal(err)
	}

	xr := &unstructured.Unstructured{}
	if err := yaml.Unmarshal(content, xr); err != nil {
		t.Fatal(err)
	}

	folder, ok := kindFolders()[xr.GetKind()]
	if !ok {
		t.Fatalf("%s has the kind %q, which is not known here", composite, xr.GetKind())
	}

	return filepath.Join(apis, folder)
}

// decisions of the function in what was rendered: all of it but what Crossplane itself writes to the XR of a claim, which
// it knows for one from the XRD alone.
func decisions(t *testing.T, rendered []byte) []map[string]any {
	t.Helper()

	var out []map[string]any

	for reader := utilyaml.NewYAMLReader(bufio.NewReader(bytes.NewReader(rendered))); ; {
		document, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return out
		}

		if err != nil {
			t.Fatal(err)
		}

		object := map[string]any{}
		if err := yaml.Unmarshal(document, &object); err != nil {
			t.Fatal(err)
		}

		if len(out) == 0 {
			unstructured.RemoveNestedField(object, "spec")
			unstructured.RemoveNestedField(object, "status", "claimConditionTypes")
		}

		out = append(out, object)
	}
}
