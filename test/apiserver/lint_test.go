//go:build tools

package apiserver

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// TestLintRefusesWhatKubectlRefuses, and nothing else but what the function or a limit refuses.
func TestLintRefusesWhatKubectlRefuses(t *testing.T) {
	t.Parallel()
	s := start(t)
	executable, cache := program(t, "kubectl"), t.TempDir()
	kubectl := func(args ...string) ([]byte, error) {
		return exec.CommandContext(t.Context(), executable, append(args, "--kubeconfig", s.kubeconfig, "--cache-dir", cache)...).CombinedOutput()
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
	other := func(kind, fields string) string {
		return plain + "---\napiVersion: v1\nkind: " + kind + "\n" + fields + "\n"
	}
	files := map[string]string{
		"other-name":             other("Secret", "metadata: {name: Demo_Tokens}"),
		"other-name-of-service":  other("Service", "metadata: {name: a.b}\nspec: {ports: [{port: 80}]}"),
		"other-name-of-role":     plain + "---\napiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: 'a:B'}\n",
		"other-label-with-space": other("Secret", "metadata: {name: a, labels: {a: b c}}"),
		"other-annotation-key":   other("Secret", "metadata: {name: a, annotations: {a b: c}}"),
		"other-not-base64":       other("Secret", "metadata: {name: a}\ndata: {a: hunter2}"),
		"other-base64-lines":     other("Secret", `metadata: {name: a}`+"\n"+`data: {a: "YWJj\nYQ==\n", b: "", c: null}`),
		"other-binary-data":      other("ConfigMap", "metadata: {name: a}\nbinaryData: {a: b}"),
		"other-data-key":         other("ConfigMap", "metadata: {name: a}\ndata: {a/b: c}"),
		"list-without-items":     other("List", "item: []"),
		"document-end":           plain + "...\n" + named + "spec: {storag: {}}\n",
		"twice":                  plain + "---\n" + plain,
		"json-truncated":         json + json + json[:50],
		"no-break-space":         named + "spec:\n\u00a0\u00a0storage: {size: 1Gi}\n",
		"byte-order-mark":        "\ufeff" + json,
		"crlf":                   strings.ReplaceAll(plain+"---\n"+plain, "\n", "\r\n"),
		"only-cr":                strings.ReplaceAll(plain+"---\n"+plain, "\n", "\r"),
		"latin1":                 "# M\xfcller\n" + plain,
		"json-stream":            json + json,
		"json-stream-bad":        json + strings.Replace(json, "1Gi", "1GB", 1),
		"json-trailing-comma":    strings.Replace(json, `"1Gi"`, `"1Gi",`, 1),
		"json-array":             "[" + json + "]",
		"json-repeated-key":      strings.Replace(json, `"size"`, `"size": "1GB", "size"`, 1),
		"list-bad-item":          `{"apiVersion": "v1", "kind": "List", "items": [` + json + "," + strings.Replace(json, "storage", "storag", 1) + "]}",
		"list-of-chromas":        "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: ChromaList\nitems: [{metadata: {name: a}, spec: {storage: {size: 1Gi}}}]\n",
		"repeated-key":           named + "spec: {storage: {size: 1GB}}\n" + spec,
		"repeated-key-last-bad":  plain + "spec: {storage: {size: 1GB}}\n",
		"merge-key":              head + "metadata: {name: demo, labels: &a {b: c}, annotations: {<<: *a, b: d}}\n" + spec,
		"alias-across-document":  metadata("name: &a demo") + "---\n" + metadata("name: *a"),
		"text-after-separator":   plain + "--- text\n" + plain,
		"tab":                    named + "spec:\n\tstorage: {size: 1Gi}\n",
		"no-api-version":         "kind: Chroma\nmetadata: {name: demo}\n" + spec,
		"no-spec":                named,
		"no-name":                metadata("namespace: default"),
		"other-version":          strings.Replace(plain, "v1alpha1", "v1", 1),
		"upper-case-name":        metadata("name: Demo"),
		"upper-case-field":       named + "Spec: {storage: {size: 1Gi}}\n",
		"label-yes":              metadata("name: demo, labels: {a: yes}"),
		"label-null":             metadata("name: demo, labels: {a: null}"),
		"label-date":             metadata("name: demo, labels: {a: 2026-01-01}"),
		"label-numeric-key":      metadata("name: demo, labels: {1: a}"),
		"label-with-space":       metadata("name: demo, labels: {a: b c}"),
		"labels-list":            metadata("name: demo, labels: [a]"),
		"labels-null":            metadata("name: demo, labels: null, creationTimestamp: null"),
		"finalizers-text":        metadata("name: demo, finalizers: a"),
		"owner-typo":             metadata("name: demo, ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: a, uid: b, controler: true}]"),
		"size-number":            named + "spec: {storage: {size: 1.5}}\n",
		"field-null":             named + "spec: {storage: {size: 1Gi}, resources: null}\n",
		"status-of-wrong-type":   plain + "status: {phase: 1}\n",
		"status-unknown":         plain + "status: {fase: Ready}\n",
		"other-label-number":     plain + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, labels: {b: 1}}\n",
		"other-unknown-field":    plain + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndate: {}\n",
		"other-namespace":        plain + "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: team-a}\n",
		"other-plain-quantity": plain + "---\napiVersion: v1\nkind: PersistentVolumeClaim\nmetadata: {name: a}\n" +
			"spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1000000}}}\n",
		"other-repeated-env": plain + "---\napiVersion: v1\nkind: PodTemplate\nmetadata: {name: a}\n" +
			"template: {spec: {containers: [{name: a, image: a, env: [{name: A}, {name: A}]}]}}\n",
		"own-generatename":  metadata("generateName: demo-"),
		"function-image":    named + "spec: {image: 'example.org/chroma:1.5.9', storage: {size: 1Gi}}\n",
		"function-selector": named + "spec: {nodeSelector: {a b: c}, storage: {size: 1Gi}}\n",
	}
	// kubectl gets the composed object with the same values instead of these files.
	composed := map[string]string{}
	for i, fields := range []string{
		"schedule: 0 25 * * *", "schedule: 0 3 * * 7", "schedule: '*/0 3 * * *'", "schedule: '0 3 ? jan-MAR mon,fri'",
		"schedule: '@midnight'", "schedule: 0 3 31 2 *",
		"schedule: 0 3 * * *, timeZone: Europe/Roma", "schedule: 0 3 * * *, timeZone: Europe", "schedule: 0 3 * * *, timeZone: Etc/GMT+1",
	} {
		name := fmt.Sprint("composed-cronjob-", i)
		files[name] = named + "spec: {storage: {size: 1Gi}, backup: {repositorySecret: {name: a}, " + fields + "}}\n"
		composed[name] = "apiVersion: batch/v1\nkind: CronJob\nmetadata: {name: a}\nspec: {" + fields +
			", jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: a, image: a}]}}}}}\n"
	}
	for i, peer := range []string{
		"ipBlock: {cidr: 10.0.0.0}", "ipBlock: {cidr: 10.0.0.1/8}", "ipBlock: {cidr: 'fd00::/8', except: ['fd00::/9']}",
		"ipBlock: {cidr: 10.0.0.0/8, except: [10.0.0.0/8]}",
		"ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/16]}", "ipBlock: {cidr: 10.0.0.0/8}, podSelector: {}", "podSelector: {matchLabels: {a: b c}}",
		"namespaceSelector: {matchExpressions: [{key: a, operator: In}]}", "podSelector: {}, namespaceSelector: {matchExpressions: [{key: a, operator: Exists}]}",
	} {
		name := fmt.Sprint("composed-policy-", i)
		files[name] = named + "spec: {storage: {size: 1Gi}, access: {tokensSecret: {name: a}, allowFrom: [{" + peer + "}]}}\n"
		composed[name] = "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a}\nspec: {podSelector: {}, ingress: [{from: [{" + peer + "}]}]}\n"
	}
	files["vald-duration"] = fixture.ValdManifest("1m", "1 hour")
	files["vald-edges"] = fixture.ValdManifest("50", "40000, creationEdgeSize: 0")
	files["vald-dimension"] = fixture.ValdManifest("768", "5000000000")
	// The API server accepts these files, and lint gives this reason.
	onlyLint := map[string]string{
		"function-image": "ImageNotAllowed", "function-selector": "InvalidSpec", "nested-flow-9000.yaml": "more than 100 levels", "only-cr": "would read only",
		"vald-duration": "indexDuration", "vald-edges": "searchEdgeSize", "vald-dimension": "dimension",
	}
	// Since 1.33, kubectl reads invalid JSON as YAML, and so does lint.
	versions, err := kubectl("version")
	if err != nil {
		t.Fatalf("%v: %s", err, versions)
	}
	onlyKubectl := map[string]bool{"json-trailing-comma": regexp.MustCompile(`Client Version: v1\.3[0-2]\.`).Match(versions)}
	// Only later API servers refuse a range with more bits than its prefix, so lint warns.
	const ambiguousRange = "composed-policy-1"
	onlyKubectl[ambiguousRange] = !regexp.MustCompile(`Server Version: v1\.3[0-5]\.`).Match(versions)
	paths, err := filepath.Glob("../../plugin/cmd/root/testdata/files/*")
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
			t.Parallel()
			got := fixture.Run(t, nil, "", "lint", "-f", path)
			if reason := onlyLint[name]; reason != "" && (got.Code == exit.Fine || !strings.Contains(got.Out+got.Err, reason)) {
				t.Errorf("want a refusal with %q, got:\n%s", reason, got)
			}
			if name == ambiguousRange && !strings.Contains(got.Out+got.Err, "write 10.0.0.0/8") {
				t.Errorf("want a warning with the right range, got:\n%s", got)
			}
			if strings.HasPrefix(name, "nested") {
				return // The limit of nesting protects against this file, and the test does not send it.
			}
			if composed[name] != "" {
				if err := os.WriteFile(path, []byte(composed[name]), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			verb := "apply"
			if strings.Contains(name, "generatename") {
				verb = "create" // As Argo CD does for hooks.
			}
			out, err := kubectl(verb, "--dry-run=server", "-f", path)
			if accepted := got.Code == exit.Fine || onlyLint[name] != ""; accepted != ((err == nil) != onlyKubectl[name]) {
				t.Errorf("kubectl: %v: %s\nlint: %s", err, out, got)
			}
		})
	}
}
