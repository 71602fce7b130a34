package root_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Crossplane labels all objects with the name of the outermost composite.
func TestComposedChromaShowsItsObjects(t *testing.T) {
	skip.Below(t, level.Merge)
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

func TestConflictComesBeforeAnyWrite(t *testing.T) {
	skip.Below(t, level.Merge)
	for line, tc := range map[string]struct{ state, annotation string }{
		"restore latest --into demo --replace": {"backup", chroma.AnnotationRestore},
		"restore --cancel --into demo":         {"backup", chroma.AnnotationRestore},
		"restart demo":                         {"distributed-ready", chroma.AnnotationRestart},
	} {
		server := fixture.Serve(t, fixture.Load(t, tc.state)...)
		set("Chroma", "demo", fmt.Sprintf(`metadata: {annotations: {%s: "{}"}, managedFields: [{manager: kustomize-controller, `+
			`operation: Apply, fieldsV1: {"f:metadata": {"f:annotations": {"f:%[1]s": {}}}}}]}`, tc.annotation))(server)
		got := fixture.Run(t, server, "", strings.Fields(line+" -n default")...)
		if got.Code != exit.Refused || !strings.Contains(got.Err, "--force-conflicts") || len(server.Changes()) > 0 {
			t.Errorf("%s: want a refusal, got %v and:\n%s", line, server.Changes(), got)
		}
		if got := fixture.Run(t, server, "", strings.Fields(line+" -n default --force-conflicts --dry-run client")...); !strings.Contains(got.Err,
			"note: kustomize-controller will undo") {
			t.Errorf("%s with the advised flag: want a note, got:\n%s", line, got)
		}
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
