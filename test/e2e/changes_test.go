//go:build e2e && linux

package e2e

import (
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestDowngrade goes back to a version of the same data format with one annotation, which is not enough for another format.
func TestDowngrade(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	before := s.pod("demo").UID
	s.kubectl("annotate", "chroma", "demo", chroma.AnnotationAllowDowngrade+"=true")
	s.apply(manifest("demo", "1.1.1", nil))
	message := s.waitCondition("demo", "UpgradeBlocked", "True", "DowngradeChangesFormat")
	if !strings.Contains(message, "kubectl chroma allow format-downgrade") {
		t.Errorf("the condition says what else is needed, got %q", message)
	}
	if s.pod("demo").UID != before {
		t.Fatal("the running server was replaced")
	}
	s.apply(manifest("demo", "1.5.0", nil))
	s.waitReady("demo", "1.5.0")
	s.verify("demo")
	if got := s.pvc("demo").Annotations[chroma.AnnotationDataVersion]; got != "1.5.9" {
		t.Errorf("status.dataVersion: want 1.5.9, got %s", got)
	}
}

// TestCompositionSwitched moves a Chroma to another Composition and back. Its server keeps running.
func TestCompositionSwitched(t *testing.T) {
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	pod, pvc := s.pod("demo").UID, s.pvc("demo").UID

	name := s.copyComposition("chromas."+chroma.Group, "other", map[string]any{"images": map[string]any{"allowed": []any{repository}}})
	for _, to := range []string{name, "chromas." + chroma.Group} {
		s.kubectl("patch", "chroma", "demo", "--type=merge", "-p", `{"spec":{"crossplane":{"compositionRef":{"name":"`+to+`"},"compositionRevisionRef":null}}}`)
		s.wait("Composition "+to+" in use", patience, func() (string, bool) {
			seen := s.kubectl("get", "chroma", "demo", "-o", "jsonpath={.spec.crossplane.compositionRevisionRef.name}")
			return seen, strings.HasPrefix(seen, to+"-")
		})
		if to == name { // The other Composition would start this image.
			s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["image"] = vectura }))
			s.waitCondition("demo", "UpgradeBlocked", "True", "ImageNotAllowed")
			s.apply(manifest("demo", "1.5.9", nil))
		}
		s.waitCondition("demo", "UpgradeBlocked", "False", "NotBlocked")
		s.waitReady("demo", "1.5.9")
		if to == name && s.pod("demo").UID != pod {
			t.Error("the Pod was replaced")
		}
		if s.pvc("demo").UID != pvc {
			t.Error("the PVC was replaced")
		}
		s.verify("demo")
	}
}

// copyComposition with another Input, and return the name of the copy.
func (s *scene) copyComposition(of, name string, input map[string]any) string {
	s.Helper()
	name += "." + s.namespace
	composition, err := s.get(s.Context(), kindComposition, "", of)
	if err != nil || composition == nil {
		s.Fatalf("cannot find the Composition: %v", err)
	}
	input["apiVersion"], input["kind"] = "chroma.fn.crossplane.io/v1beta1", "Input"
	step := composition.Object["spec"].(map[string]any)["pipeline"].([]any)[0].(map[string]any)
	step["input"] = input
	s.applyGlobal(map[string]any{
		"apiVersion": composition.GetAPIVersion(), "kind": composition.GetKind(), "metadata": map[string]any{"name": name}, "spec": composition.Object["spec"],
	})
	s.Cleanup(func() {
		if _, err := s.run(contextOf(s.T), nil, "kubectl", "delete", "composition", name, "--wait=false"); err != nil {
			s.Error(err)
		}
	})
	return name
}

// otherTemplate is a release whose Pods differ from those of the release under test.
const otherTemplate = "v0.1.1"

// TestFunctionTemplate installs a function with another Pod template. No server restarts. The next new Pod has the new template.
func TestFunctionTemplate(t *testing.T) {
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the test pushes another function to the registry of its own node")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	before := s.pod("demo").UID

	s.pushFunction(otherTemplate, "WithReadinessProbe(probe(5, 3))", "WithReadinessProbe(probe(5, 4))")
	t.Cleanup(func() { s.setFunction(release) })
	s.setFunction(otherTemplate)
	s.kubectl("annotate", "chroma", "demo", "e2e/look=1")
	s.waitQuiet()
	if s.pod("demo").UID != before {
		t.Fatal("another template restarts a server")
	}
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["config"] = map[string]any{"maxPayloadSizeBytes": 1 << 20} }))
	s.wait("a Pod of the new template", patience, func() (string, bool) {
		pod := s.pod("demo")
		return "", pod != nil && pod.UID != before && pod.Spec.Containers[0].ReadinessProbe.FailureThreshold == 4
	})
	s.waitReady("demo", "1.5.9")
	s.verify("demo")

	before = s.pod("demo").UID
	s.setFunction(release)
	s.kubectl("annotate", "chroma", "demo", "e2e/look-", "e2e/again=1")
	s.waitQuiet()
	if s.pod("demo").UID != before {
		t.Fatal("the earlier template restarts a server")
	}
}

// pushFunction builds and pushes a release of the function with one change in its source.
func (s *scene) pushFunction(version, what, instead string) {
	s.Helper()
	folder, source := s.TempDir(), filepath.Join(s.root, "function", "decider", "singlenode", "objects", "pod.go")
	text, err := os.ReadFile(source)
	if err != nil {
		s.Fatal(err)
	}
	if strings.Count(string(text), what) != 1 {
		s.Fatalf("%s has not %q exactly once", source, what)
	}
	changed, overlay := filepath.Join(folder, "pod.go"), filepath.Join(folder, "overlay.json")
	if err := os.WriteFile(changed, []byte(strings.Replace(string(text), what, instead, 1)), 0o600); err != nil {
		s.Fatal(err)
	}
	encoded, err := json.Marshal(map[string]any{"Replace": map[string]string{source: changed}})
	if err != nil {
		s.Fatal(err)
	}
	if err := os.WriteFile(overlay, encoded, 0o600); err != nil {
		s.Fatal(err)
	}
	builder := filepath.Join(folder, "build")
	if err := s.goBuild(s.Context(), builder, "./package/build"); err != nil {
		s.Fatal(err)
	}
	arguments := []string{
		"-root", s.root, "-crossplane", filepath.Join(s.binaries, "crossplane"), "-output", filepath.Join(folder, "dist"),
		"-version", version, "-registry", cluster.Registry, "-native",
	}
	cmd := exec.CommandContext(s.Context(), builder, arguments...)
	cmd.Env = append(os.Environ(), strings.TrimSpace("GOFLAGS="+os.Getenv("GOFLAGS")+" -overlay="+overlay))
	if output, err := cmd.CombinedOutput(); err != nil {
		s.Fatalf("cannot build the function: %v: %s", err, output)
	}
	if _, err := s.run(s.Context(), nil, builder, append(arguments, "-push")...); err != nil {
		s.Fatal(err)
	}
}

// setFunction to a release, and wait until only Pods of this release run.
func (s *scene) setFunction(version string) {
	s.Helper()
	ctx := contextOf(s.T)
	list, err := s.client.Resource(kindFunction.resource).List(ctx, listAll)
	if err != nil || len(list.Items) != 1 {
		s.Fatalf("cannot find the one function: %v", err)
	}
	name := list.Items[0].GetName()
	if _, err := s.run(ctx, nil, "kubectl", "patch", "function.pkg.crossplane.io", name, "--type=merge", "-p",
		`{"spec":{"package":"`+cluster.Registry+`/function-chroma:`+version+`"}}`); err != nil {
		s.Fatal(err)
	}
	err = s.until(ctx, "function "+version, 2*time.Minute, func(context.Context) (string, bool) {
		output, err := s.run(ctx, nil, "kubectl", "-n", crossplaneNamespace, "get", "pod", "-l", "app.kubernetes.io/name=function-chroma",
			"-o", `jsonpath={range .items[*]}{.spec.containers[0].image} {.status.conditions[?(@.type=="Ready")].status}{"\n"}{end}`)
		if err != nil {
			return err.Error(), false
		}
		one := cluster.Registry + "/function-chroma:" + version + " True\n"
		return output, output == one+one
	})
	if err != nil {
		s.Fatal(err)
	}
}
