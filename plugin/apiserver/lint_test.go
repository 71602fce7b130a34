package apiserver

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/plugin/exit"
	"github.com/function-chroma/function-chroma/test/fixture"
)

// TestLintRefusesWhatKubectlRefuses, and nothing else but what the function or a limit refuses.
func TestLintRefusesWhatKubectlRefuses(t *testing.T) {
	s := start(t)
	program, cache := filepath.Join(cmp.Or(os.Getenv("E2E_BIN"), binaries), "kubectl"), t.TempDir()
	kubectl := func(args ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), program, append(args, "--kubeconfig", s.kubeconfig, "--cache-dir", cache)...).CombinedOutput()
	}
	for _, namespace := range []string{"team-a", "vald"} {
		if out, err := kubectl("create", "namespace", namespace); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	const (
		head  = "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\n"
		spec  = "spec: {storage: {size: 1Gi}}\n"
		named = head + "metadata: {name: demo}\n"
		plain = named + spec
		json  = `{"apiVersion": "chroma.chromadotnet.org/v1alpha1", "kind": "Chroma", "metadata": {"name": "demo"}, "spec": {"storage": {"size": "1Gi"}}}`
	)
	metadata := func(fields string) string { return head + "metadata: {" + fields + "}\n" + spec }
	files := map[string]string{
		"byte-order-mark":       "\ufeff" + json,
		"crlf":                  strings.ReplaceAll(plain+"---\n"+plain, "\n", "\r\n"),
		"only-cr":               strings.ReplaceAll(plain+"---\n"+plain, "\n", "\r"),
		"latin1":                "# M\xfcller\n" + plain,
		"json-stream":           json + json,
		"json-stream-bad":       json + strings.Replace(json, "1Gi", "1GB", 1),
		"json-trailing-comma":   strings.Replace(json, `"1Gi"`, `"1Gi",`, 1),
		"json-array":            "[" + json + "]",
		"json-repeated-key":     strings.Replace(json, `"size"`, `"size": "1GB", "size"`, 1),
		"list-bad-item":         `{"apiVersion": "v1", "kind": "List", "items": [` + json + "," + strings.Replace(json, "storage", "storag", 1) + "]}",
		"list-of-chromas":       "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: ChromaList\nitems: [{metadata: {name: a}, spec: {storage: {size: 1Gi}}}]\n",
		"repeated-key":          named + "spec: {storage: {size: 1GB}}\n" + spec,
		"repeated-key-last-bad": plain + "spec: {storage: {size: 1GB}}\n",
		"merge-key":             head + "metadata: {name: demo, labels: &a {b: c}, annotations: {<<: *a, b: d}}\n" + spec,
		"alias-across-document": metadata("name: &a demo") + "---\n" + metadata("name: *a"),
		"text-after-separator":  plain + "--- text\n" + plain,
		"tab":                   named + "spec:\n\tstorage: {size: 1Gi}\n",
		"no-api-version":        "kind: Chroma\nmetadata: {name: demo}\n" + spec,
		"no-spec":               named,
		"no-name":               metadata("namespace: default"),
		"other-version":         strings.Replace(plain, "v1alpha1", "v1", 1),
		"upper-case-name":       metadata("name: Demo"),
		"upper-case-field":      named + "Spec: {storage: {size: 1Gi}}\n",
		"label-yes":             metadata("name: demo, labels: {a: yes}"),
		"label-null":            metadata("name: demo, labels: {a: null}"),
		"label-date":            metadata("name: demo, labels: {a: 2026-01-01}"),
		"label-numeric-key":     metadata("name: demo, labels: {1: a}"),
		"label-with-space":      metadata("name: demo, labels: {a: b c}"),
		"labels-list":           metadata("name: demo, labels: [a]"),
		"labels-null":           metadata("name: demo, labels: null, creationTimestamp: null"),
		"finalizers-text":       metadata("name: demo, finalizers: a"),
		"owner-typo":            metadata("name: demo, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: a, uid: b, controler: true}]"),
		"size-number":           named + "spec: {storage: {size: 1.5}}\n",
		"field-null":            named + "spec: {storage: {size: 1Gi}, resources: null}\n",
		"status-of-wrong-type":  plain + "status: {phase: 1}\n",
		"status-unknown":        plain + "status: {fase: Ready}\n",
		"other-label-number":    plain + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {b: 1}}\n",
		"other-unknown-field":   plain + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndate: {}\n",
		"other-namespace":       plain + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: team-a}\n",
		"other-plain-quantity":  plain + "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: a}\nspec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1000000}}}\n",
		"other-repeated-env":    plain + "---\napiVersion: v1\nkind: PodTemplate\nmetadata: {name: a}\ntemplate: {spec: {containers: [{name: a, image: a, env: [{name: A}, {name: A}]}]}}\n",
		"own-generatename":      metadata("generateName: demo-"),
		"function-image":        named + "spec: {image: 'example.org/chroma:1.5.9', storage: {size: 1Gi}}\n",
		"function-selector":     named + "spec: {nodeSelector: {a b: c}, storage: {size: 1Gi}}\n",
	}
	// The API server accepts these files, and lint gives this reason.
	onlyLint := map[string]string{
		"function-image": "ImageNotAllowed", "function-selector": "InvalidSpec", "nested-flow-9000.yaml": "more than 100 levels", "only-cr": "would read only",
	}
	paths, err := filepath.Glob("../command/testdata/files/*")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no files: %v", err)
	}
	folder := t.TempDir()
	for name, content := range files {
		paths = append(paths, filepath.Join(folder, name))
		if err := os.WriteFile(filepath.Join(folder, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, path := range paths {
		name := filepath.Base(path)
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, "", "lint", "-f", path)
			if reason := onlyLint[name]; reason != "" && (got.Code == exit.Fine || !strings.Contains(got.Out+got.Err, reason)) {
				t.Errorf("want a refusal with %q, got:\n%s", reason, got)
			}
			if strings.HasPrefix(name, "nested") {
				return // The limit of nesting protects against this file, and the test does not send it.
			}
			verb := "apply"
			if strings.Contains(name, "generatename") {
				verb = "create" // As Argo CD does for hooks.
			}
			out, err := kubectl(verb, "--dry-run=server", "-f", path)
			if accepted := got.Code == exit.Fine || onlyLint[name] != ""; accepted != (err == nil) {
				t.Errorf("kubectl: %v: %s\nlint: %s", err, out, got)
			}
		})
	}
}
