//go:build tools

package render

import (
	"bytes"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
)

// A pipeline is the checkout of a user's repository in CI.
type pipeline struct {
	*testing.T

	folder, programs string
}

// newPipeline has the definitions that the CLI would download.
func newPipeline(t *testing.T) pipeline {
	t.Helper()
	p := pipeline{T: t, folder: t.TempDir(), programs: filepath.Dir(setting(t, cliVariable))}
	for image, variable := range map[string]string{
		"crossplane/crossplane@stable":                  coreDefinitionsVariable,
		"crossplane-contrib/provider-kubernetes@v1.3.1": providerDefinitionsVariable,
	} {
		cached := filepath.Join(p.folder, ".chroma/cache/xpkg.crossplane.io", image)
		if err := os.CopyFS(cached, os.DirFS(setting(t, variable))); err != nil {
			t.Fatal(err)
		}
	}
	return p
}

// commit one file with some documents.
func (p pipeline) commit(documents ...[]byte) {
	p.Helper()
	file := filepath.Join(p.folder, "deploy", "all.yaml")
	err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, bytes.Join(documents, []byte("\n---\n")), 0o600))
	if err != nil {
		p.Fatal(err)
	}
}

func (p pipeline) run(program string, arguments ...string) (out []byte, log string, err error) {
	program, err = filepath.Abs(program)
	if err != nil {
		return nil, "", err
	}
	command, stderr := exec.CommandContext(p.Context(), program, arguments...), &strings.Builder{}
	command.Dir, command.Env, command.Stderr = p.folder, append(os.Environ(), "CHROMA_BIN="+p.programs), stderr
	out, err = command.Output()
	return out, stderr.String(), err
}

const script = examples + "/ci/check-chroma.sh"

// TestScriptShowsSettledObjects compares Crossplane's objects with those of the plugin, for a file with two documents.
func TestScriptShowsSettledObjects(t *testing.T) {
	const secret = "{apiVersion: v1, kind: Secret, metadata: {name: team-tokens}, data: {app: czNjcmV0LXZhbHVl}}"
	for example, kind := range map[string]string{
		"team": "CronJob", "vecturadb": "Pod", "distributed": "StatefulSet", "vald-single": "ValdRelease", "claim-xchroma": "Pod",
	} {
		t.Run(example, func(t *testing.T) {
			p := newPipeline(t)
			manifest, err := os.ReadFile(filepath.Join(examples, example+".yaml"))
			if err != nil {
				t.Fatal(err)
			}
			p.commit([]byte(secret), manifest)
			rendered, log, err := p.run(script, "deploy")
			if err != nil {
				t.Fatalf("%v: %s", err, log)
			}
			simulated, log, err := p.run(filepath.Join(p.programs, "kubectl-chroma"), "render", "deploy")
			if err != nil {
				t.Fatalf("%v: %s", err, log)
			}
			got := composedIn(t, rendered)
			if diff := cmp.Diff(composedIn(t, simulated), got); diff != "" {
				t.Errorf("-plugin, +Crossplane:\n%s", diff)
			}
			if !slices.ContainsFunc(got, func(name string) bool { return strings.HasPrefix(name, kind+" ") }) {
				t.Errorf("want a %s, got %q", kind, got)
			}
			if !isReady(objectsIn(t, rendered)[0]) {
				t.Errorf("want a ready composite, got:\n%v", objectsIn(t, rendered)[0].Object["status"])
			}
		})
	}
}

func TestScriptFailsForRefusedObject(t *testing.T) {
	p := newPipeline(t)
	p.commit([]byte("{apiVersion: v1, kind: ConfigMap, metadata: {name: first}}"),
		[]byte("{apiVersion: chroma.chromadotnet.org/v1alpha1, kind: Chroma, metadata: {name: demo}, spec: {storage: {sise: 1Gi}}}"))
	_, log, err := p.run(script, "deploy")
	if failed, _ := errors.AsType[*exec.ExitError](err); failed == nil || failed.ExitCode() != 3 || !strings.Contains(log, "sise") {
		t.Errorf("want exit code 3 and the field, got %v: %s", err, log)
	}
}

func objectsIn(t *testing.T, text []byte) (objects []*unstructured.Unstructured) {
	t.Helper()
	for decoder := utilyaml.NewYAMLOrJSONDecoder(bytes.NewReader(text), 4096); ; {
		object := &unstructured.Unstructured{}
		err := decoder.Decode(&object.Object)
		if errors.Is(err, io.EOF) {
			return objects
		}
		if err != nil {
			t.Fatal(err)
		}
		if object.Object != nil {
			objects = append(objects, object)
		}
	}
}

// composedIn returns the kinds and the names of the composed resources in some documents.
func composedIn(t *testing.T, text []byte) (names []string) {
	t.Helper()
	for _, object := range objectsIn(t, text) {
		if object.GetAnnotations()["crossplane.io/composition-resource-name"] != "" {
			names = append(names, object.GetKind()+" "+object.GetName())
		}
	}
	slices.Sort(names)
	return names
}

func isReady(composite *unstructured.Unstructured) bool {
	conditions, _, _ := unstructured.NestedSlice(composite.Object, "status", "conditions")
	return slices.ContainsFunc(conditions, func(item any) bool {
		condition := item.(map[string]any)
		return condition["type"] == "Ready" && condition["status"] == "True"
	})
}
