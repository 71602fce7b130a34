package root_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Crossplane labels all objects with the name of the outermost composite.
func TestComposedChromaShowsItsObjects(t *testing.T) {
	skip.Slow(t)
	const label = "crossplane.io/composite"
	status := func(composite string) string {
		objects := fixture.Load(t, "distributed-ready")
		for _, object := range objects {
			if object.GetLabels()[label] != "" {
				object.SetLabels(labels.Merge(object.GetLabels(), labels.Set{label: composite}))
			}
		}
		return fixture.Run(t, fixture.Serve(t, objects...), "", "status", "demo", "--verbose", "-n", "default").String()
	}
	alone := status("demo")
	if diff := cmp.Diff(alone, status("shop")); diff != "" || !strings.Contains(alone, "StatefulSet") {
		t.Errorf("want the objects in:\n%s\n-alone, +with a parent:\n%s", alone, diff)
	}
}

func TestFilesForCrossplaneHaveNoSecret(t *testing.T) {
	const manifest = `{apiVersion: v1, kind: Secret, metadata: {name: repository}, data: {RESTIC_PASSWORD: czNjcmV0}}
---
{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {name: demo}, spec: {
  storage: {size: 1Gi}, backup: {schedule: "0 3 * * *", repositorySecret: {name: repository}}}}`
	parent := t.TempDir()
	got := fixture.Run(t, nil, manifest, "render", "-", "--for-crossplane", parent)
	folder := filepath.Join(parent, "chroma_default_demo")
	if got.Code != exit.Fine || got.Out != folder+"\n" {
		t.Fatalf("want the folder %s, got:\n%s", folder, got)
	}
	for file, want := range map[string]string{
		"xr.yaml": "phase: Ready", "observed.yaml": "kind: CronJob", "required.yaml": "name: repository",
		"composition.yaml": "mode: Disabled", "definition.yaml": "kind: CompositeResourceDefinition",
	} {
		text, err := os.ReadFile(filepath.Join(folder, file))
		if err != nil || !strings.Contains(string(text), want) || strings.Contains(string(text), "czNjcmV0") {
			t.Errorf("%s: want %q and no password, got the error %v and:\n%s", file, want, err, text)
		}
	}
}
