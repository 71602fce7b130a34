package root_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/lint"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// fileTree is a folder with files. A content that begins with -> is the target of a link.
type fileTree map[string]string

func (r fileTree) write(t *testing.T) string {
	t.Helper()
	folder := t.TempDir()
	for name, content := range r {
		path := filepath.Join(folder, name)
		err := os.MkdirAll(filepath.Dir(path), 0o750)
		if target, isLink := strings.CutPrefix(content, "->"); err == nil && isLink {
			err = os.Symlink(target, path)
		} else if err == nil {
			err = os.WriteFile(path, []byte(content), 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return folder
}

// memoryLimit is the field without which lint warns.
const memoryLimit = "resources: {limits: {memory: 1Gi}}"

func chromaNamed(name, fields string) string {
	if !strings.Contains(fields, "resources:") {
		fields = memoryLimit + ", " + fields
	}
	return "---\n" + strings.Replace(head, "demo", name, 1) + "spec: {storage: {size: 1Gi}, " + fields + "}\n"
}

func coreObject(kind, name, fields string) string {
	return "---\napiVersion: v1\nkind: " + kind + "\nmetadata: {name: " + name + "}\n" + fields + "\n"
}

func compositionNamed(name, apiVersion, kind, input string) string {
	return "---\napiVersion: apiextensions.crossplane.io/v1\nkind: Composition\nmetadata: {name: " + name + ", labels: {is: " + name + "}}\n" +
		"spec:\n  compositeTypeRef: {apiVersion: " + apiVersion + ", kind: " + kind + "}\n" +
		"  pipeline: [{step: a, functionRef: {name: function-chroma}, input: {apiVersion: chroma.fn.crossplane.io/v1beta1, kind: Input, " + input + "}}]\n"
}

func TestLintRepository(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		chromas = "chroma.chromadotnet.org/v1alpha1"
		image   = "image: 'docker.io/chromadb/chroma:1.5.9', "
		vald    = "---\n" + release + "gateway: {indexReplica: 1}}\n"
		spread  = "spec: {mode: distributed, distributed: {version: 93652ec, profile: Production, postgres: {host: pg, credentialsSecret: {name: a}}, " +
			"objectStorage: {s3: {endpoint: 'http://10.0.0.1', credentialsSecret: {name: b}}}, " + onTwoNodes + "}}\n"
	)
	demo, service := chromaNamed("demo", ""), coreObject("Service", "demo-rw", "spec: {ports: [{port: 80}]}")
	unlimited := chromaNamed("demo", "resources: {}")
	quota := func(hard string) string { return coreObject("ResourceQuota", "q", "spec: {hard: {"+hard+"}}") }
	strict := `images: {allowed: ["example.org/*"], default: "example.org/chromadb/chroma:1.5.9"}`
	compositions := compositionNamed("strict", chromas, "Chroma", strict) + compositionNamed("loose", chromas, "Chroma", "")
	cases := map[string]struct {
		files fileTree
		// compositions is the file of --composition.
		compositions string
		args         []string
		code         exit.Code
		// want the level of each finding, and a part of its text.
		want []string
	}{
		"MistypedKind": {files: fileTree{"a.yaml": demo + coreObject("Secrt", "a", "")}, want: []string{"warning: not known to have the kind Secrt"}},
		"InvalidSecret": {
			files: fileTree{"a.yaml": demo + coreObject("Secret", "Demo_Tokens, labels: {a: b c}", "data: {a: hunter2}")}, code: exit.Refused,
			want: []string{"error: metadata.labels", "error: metadata.name", "error: data[a]: the value is not base64"},
		},
		"PasswordInURL": {
			files: fileTree{"a.yaml": chromaNamed("a", "telemetry: {otlpEndpoint: 'https://me:hunter2@otel'}")},
			code:  exit.Refused, want: []string{"error: https://***@otel"},
		},
		"RefusedWhenComposed": {
			files: fileTree{"a.yaml": chromaNamed("a", "backup: {schedule: 0 25 * * *, timeZone: Europe/Roma, repositorySecret: {name: a}}, "+
				"access: {tokensSecret: {name: a}, allowFrom: [{podSelector: {}}, {ipBlock: {cidr: 10.0.0.0}}]}")},
			code: exit.Refused, want: []string{"error: spec.access.allowFrom[1].ipBlock.cidr", "error: spec.backup.schedule", "error: spec.backup.timeZone"},
		},
		"ScheduleOfVald": {
			files: fileTree{"a.yaml": fixture.ValdManifest("1m", "1m, saveSchedule: TZ=UTC")}, want: []string{"warning: indexer.saveSchedule"},
		},
		"NodesNotVisible": {
			files: fileTree{"a.yaml": vald},
			compositions: compositionNamed("a", "vald.vdaas.org/v1", "ValdOperatorRelease",
				"vald: {delivery: Objects, config: {operator: {node_pool: {require_match: true}}}}"),
			want: []string{"warning: NodesNotVisible"},
		},

		"NameTaken":            {files: fileTree{"a.yaml": demo + service}, code: exit.Refused, want: []string{"error: NameConflict: Service demo-rw"}},
		"NameTakenInOtherFile": {files: fileTree{"a.yaml": demo, "b.yaml": service}, want: []string{"warning: NameConflict: Service demo-rw"}},
		"PVCTaken": {
			files: fileTree{"a.yaml": demo + coreObject("PersistentVolumeClaim", "demo-1", "spec: {resources: {requests: {storage: 1Gi}}}")},
			want:  []string{"warning: NameConflict"},
		},
		"SameValdRelease": {
			files: fileTree{"a.yaml": vald + strings.Replace(vald, "name: demo", "name: b", 1)}, code: exit.Refused,
			want: []string{"error: belongs to ValdOperatorRelease default/demo"},
		},
		"OneLog": {
			files: fileTree{"a.yaml": head + strings.Replace(spread, "replicas: 2", "replicas: 1", 1)},
			want:  []string{"warning: DependsOnOneNode"},
		},
		"TwoDistributed": {
			files: fileTree{"a.yaml": head + spread + "---\n" + strings.Replace(head, "demo", "b", 1) + spread},
			code:  exit.Refused, want: []string{"error: DistributedNamespaceTaken"},
		},
		"NameTakenForSecondDistributed": {
			files: fileTree{
				"a.yaml": strings.Replace(head, "demo", "a, namespace: a", 1) + spread + "---\n" + head + spread +
					coreObject("Service", "sysdb", "spec: {ports: [{port: 80}]}"),
			},
			code: exit.Refused, want: []string{"error: default/demo: NameConflict: Service sysdb"},
		},
		"TwoClusters": {files: fileTree{"test/a.yaml": demo + vald, "live/a.yaml": demo + vald}},
		"QuotaForOne": {
			files: fileTree{"a.yaml": demo + chromaNamed("b", "") + chromaNamed("c", "hibernate: true") + quota("pods: 1")},
			code:  exit.Refused, want: []string{"error: default/b: PodRefused"},
		},
		"QuotaInOtherFile": {
			files: fileTree{"a.yaml": unlimited, "b.yaml": quota("limits.memory: 1Gi")},
			want:  []string{"warning: must specify limits.memory", "warning: NoMemoryLimit"},
		},
		"QuotaWithDefaults": {files: fileTree{
			"a.yaml": unlimited + quota("limits.memory: 1Gi"), "b.yaml": coreObject("LimitRange", "a", "spec: {limits: [{type: Container, default: {memory: 1Gi}}]}"),
		}},
		"StorageQuota": {
			files: fileTree{"a.yaml": demo + chromaNamed("b", "") + quota("requests.storage: 1Gi")},
			want:  []string{"warning: default/b: QuotaTooSmall: spec.storage: ResourceQuota q"},
		},

		"CompositionOfOtherObject": {
			files:        fileTree{"a.yaml": chromaNamed("a", "product: chroma, crossplane: {compositionRef: {name: strict}}") + chromaNamed("b", image)},
			compositions: compositionNamed("strict", chromas, "Chroma", strict), want: []string{
				"warning: default/b: SettingsAssumed: spec.crossplane.compositionRef: Crossplane can choose",
			},
		},
		"CompositionOfPackage": {
			files:        fileTree{"a.yaml": chromaNamed("a", image+"crossplane: {compositionRef: {name: chromas.chroma.chromadotnet.org}}")},
			compositions: compositionNamed("strict", chromas, "Chroma", strict),
		},
		"CompositionByName": {
			files: fileTree{
				"a.yaml": chromaNamed("a", image+"crossplane: {compositionRef: {name: strict}}") + chromaNamed("b", image+"crossplane: {compositionRef: {name: loose}}"),
			},
			compositions: compositions, code: exit.Refused, want: []string{"error: default/a: ImageNotAllowed"},
		},
		"CompositionByLabels": {
			files:        fileTree{"a.yaml": chromaNamed("a", image+"crossplane: {compositionSelector: {matchLabels: {is: strict}}}")},
			compositions: compositions, code: exit.Refused, want: []string{"error: ImageNotAllowed"},
		},
		"CompositionOfClaim": {
			files: fileTree{"a.yaml": chromaNamed("a", image+"compositionRef: {name: strict}")}, args: []string{"--claims"},
			compositions: strings.ReplaceAll(compositions, "kind: Chroma", "kind: XChroma"), code: exit.Refused, want: []string{"error: ImageNotAllowed"},
		},
		"CompositionMissing": {
			files:        fileTree{"a.yaml": chromaNamed("a", "crossplane: {compositionRef: {name: b}}")},
			compositions: compositions, want: []string{"warning: do not have this Composition"},
		},
		"CompositionAmbiguous": {
			files: fileTree{"a.yaml": demo}, compositions: compositions, want: []string{"warning: 2 Compositions match, so the result uses Composition loose"},
		},
		"NoComposition": {files: fileTree{"a.yaml": demo}, compositions: service, want: []string{"warning: has no Composition"}},

		"Kustomize": {
			files: fileTree{"a.yaml": demo, "b.yaml": "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\n", "kustomization.yaml": "resources: [a.yaml]\n"},
			want:  []string{"warning: | kubectl chroma lint -", "warning: | kubectl chroma lint -"},
		},
		"ForeignFile": {
			files: fileTree{"a.json": `{"spec": {}}`, "c.json": "{}", "b.yaml": chromaNamed("a", "typo: 1")}, code: exit.Error,
			want: []string{"error: a.json:1: FileUnreadable: document 1", "warning: c.json: PartIgnored: skipped", "error: spec.typo"},
		},
		"DocumentEnd": {
			files: fileTree{"a.yaml": demo + "...\n# comment\n" + demo + "...\n" + head}, want: []string{
				"warning: after the ... in line 13", "warning: already has this object",
			},
		},
		"Twice":        {files: fileTree{"a.yaml": demo, "b.yaml": demo}, want: []string{"warning: a.yaml already has this object"}},
		"LinkToFolder": {files: fileTree{"a/a.yaml": demo, "b": "->a"}, want: []string{"warning: link to a folder"}},
		"ClaimAssumed": {files: fileTree{"a.yaml": chromaNamed("a", "compositionUpdatePolicy: Automatic")}, want: []string{"warning: add --claims"}},

		"FixIsInFile": {
			files: fileTree{"a.yaml": chromaNamed("a", "resources: {requests: {memmory: 1Gi}}")},
			code:  exit.Refused, want: []string{"error: To correct it, edit the file."},
		},
		"NoSeparator": {
			files: fileTree{"a.yaml": demo + strings.TrimPrefix(coreObject("ConfigMap", "a", ""), "---\n")}, code: exit.Usage,
			want: []string{"warning: apiVersion: line 6 repeats", "warning: kind: line 7 repeats", "warning: metadata: line 8 repeats"},
		},
		"ListWithoutItems": {
			files: fileTree{"a.yaml": demo + "---\napiVersion: v1\nkind: List\nitem: []\n"}, code: exit.Refused, want: []string{"error: List: InvalidObject: items"},
		},
		"NoBreakSpace": {files: fileTree{"a.yaml": demo + "\u00a0\u00a0hibernate: true\n"}, code: exit.Refused, want: []string{"error: no-break"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			args := append([]string{"lint", "-o", "json", "-R", "-f", tc.files.write(t)}, tc.args...)
			if tc.compositions != "" {
				args = append(args, "--composition", "-")
			}
			got := fixture.Run(t, nil, tc.compositions, args...)
			var result v1.LintResult
			if err := json.Unmarshal([]byte(got.Out), &result); err != nil || got.Code != tc.code || strings.Contains(got.Out+got.Err, "hunter2") {
				t.Fatalf("want a document without passwords and exit code %d, got:\n%s", tc.code, got)
			}
			var found []string
			for i, item := range result.Items {
				text := lint.Text(item)
				if i < len(tc.want) {
					if _, part, _ := strings.Cut(tc.want[i], ": "); strings.Contains(text, part) {
						text = part
					}
				}
				found = append(found, item.Level+": "+text)
			}
			if diff := cmp.Diff(tc.want, found); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestRenderRepository(t *testing.T) {
	const vald = "---\n" + release + "gateway: {indexReplica: 1}}\n"
	withImage := func(version string) string {
		return chromaNamed("v"+version, "crossplane: {compositionRef: {name: c"+version+"}}") +
			compositionNamed("c"+version, "chroma.chromadotnet.org/v1alpha1", "Chroma", "images: {default: 'docker.io/chromadb/chroma:1.5."+version+"'}")
	}
	cases := map[string]struct {
		file string
		code exit.Code
		want []string
	}{
		"CauseOfVald": {file: vald + strings.Replace(vald, "name: demo", "name: b", 1), code: exit.Unhealthy, want: []string{"ValdRelease default-a already exists"}},
		"TwoCompositionsWithOneQuota": {
			file: withImage("7") + withImage("8") + coreObject("ResourceQuota", "q", "spec: {hard: {requests.storage: 1Gi}}"),
			want: []string{"image: docker.io/chromadb/chroma:1.5.7", "image: docker.io/chromadb/chroma:1.5.8", "ResourceQuota q would refuse the PVC"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, tc.file, "render", "-f", "-")
			for _, want := range tc.want {
				if got.Code != tc.code || !strings.Contains(got.Out+got.Err, want) {
					t.Errorf("want exit code %d and %q, got:\n%s", tc.code, want, got)
				}
			}
		})
	}
}

// onTwoNodes are the fields with which a distributed Chroma survives a lost Node.
const (
	twoApart = "{replicas: 2, affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: " +
		"[{topologyKey: kubernetes.io/hostname, labelSelector: {}}]}}}"
	onTwoNodes = "logService: " + twoApart + ", queryService: " + twoApart + ", compactionService: " + twoApart
)
