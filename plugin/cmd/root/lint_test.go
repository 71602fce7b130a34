package root_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const head = "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: demo}\n"

const release = `apiVersion: vald.vdaas.org/v1
kind: ValdOperatorRelease
metadata: {name: demo}
spec:
  infrastructure:
  - {role: blue, type: kind, active: true, clusters: [{id: a, name: a}], nodePools: {general: {replicas: 1, machineResource: {cpu: "4", memory: 16Gi}}}}
  vectorEngine:
    name: demo
    vald: {agent: {ngt: {dimension: 768, searchEdgeSize: 50}, persistentVolume: {enabled: true}}, indexer: {indexDuration: 1m}, `

func TestLint(t *testing.T) {
	cases := map[string]struct {
		reason string
		file   string
		args   []string
		code   exit.Code
		want   []string
		not    string
	}{
		"Fine": {reason: "Nothing is wrong.", file: head + "spec: {" + memoryLimit + ", storage: {size: 1Gi}}\n", want: []string{"No problems found"}},
		"Rule": {
			reason: "A rule of the API is told with field and way out.", file: head + "spec: {image: 'docker.io/chromadb/chroma:latest', storage: {size: 1Gi}}\n",
			code: exit.Refused, want: []string{"error: standard input:4: Chroma default/demo: InvalidObject: spec.image", "1.5.9"},
		},
		"Unknown": {
			reason: "An unknown field is an error.",
			file:   head + "spec: {storag: {size: 1Gi}}\n", code: exit.Refused, want: []string{"spec.storag: unknown field. Did you mean storage?"},
		},
		"Function": {
			reason: "What only the function knows is an error with its reason.",
			file:   head + "spec: {image: 'example.org/chroma:1.5.9', storage: {size: 1Gi}}\n", code: exit.Refused, want: []string{"ImageNotAllowed"},
		},
		"Overlay": {
			reason: "A field without effect is an error.", file: release + "gateway: {indexReplica: 2}, overlay: {agent: {minReplicas: 3}}}\n",
			code: exit.Refused, want: []string{"UnknownFields", "spec.vectorEngine.vald.overlay.agent"},
		},
		"IndexReplica": {reason: "Too few agents are a warning.", file: release + "gateway: {indexReplica: 3}}\n", want: []string{"warning: ", "TooFewAgents"}},
		"Nodes": {
			reason: "The Nodes of the cluster are not needed.",
			file:   release + "gateway: {indexReplica: 2}}\n", args: []string{"--composition", "testdata/lint/require-match.yaml"}, want: []string{"No problems found"},
		},
		"History": {
			reason: "The error says what to write.",
			file:   head + "spec: {storage: {size: 1Gi, history: 2d}}\n", code: exit.Refused, want: []string{"spec.storage.history", "like 48h"},
		},
		"ShortHistory": {
			reason: "Seconds that no backup covers are a warning.",
			file:   head + "spec: {storage: {size: 1Gi}, backup: {schedule: '@weekly', repositorySecret: {name: a}}}\n", want: []string{"warning: ", "HistoryTooShort"},
		},
		"Compact": {
			reason: "The function would ignore the request.",
			file:   strings.Replace(head, "name: demo", "name: demo, annotations: {chroma.chromadotnet.org/compact: a b}", 1) + "spec: {storage: {size: 1Gi}}\n",
			code:   exit.Refused, want: []string{"CompactInvalid", "at most 63"},
		},
		"ReservedKey": {
			reason: "The Service selects by this label.", file: head + "spec: {storage: {size: 1Gi}, podMetadata: {labels: {a: b, app.kubernetes.io/component: db}}}\n",
			code: exit.Refused, want: []string{"spec.podMetadata.labels[app.kubernetes.io/component]", "the function sets the labels"}, not: "[a]",
		},
		"InvalidKey": {
			reason: "The key is named.", file: head + "spec: {storage: {size: 1Gi, metadata: {annotations: {a: b, c d: e}}}}\n",
			code: exit.Refused, want: []string{"spec.storage.metadata.annotations[c d]"}, not: "[a]",
		},
		"PullSecret": {
			reason: "The error shows the form.",
			file:   head + "spec: {storage: {size: 1Gi}, imagePullSecrets: [registry]}\n", code: exit.Refused,
			want: []string{"spec.imagePullSecrets[0]", "{name: NAME}"},
		},
		"Affinity": {
			reason: "The API server would refuse the Pod.",
			file:   head + "spec: {storage: {size: 1Gi}, affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: ''}]}}}\n",
			code:   exit.Refused, want: []string{"InvalidSpec", "topologyKey"},
		},
		"BackupResources": {
			reason: "The API server would refuse the CronJob.",
			file:   head + "spec: {storage: {size: 1Gi}, backup: {schedule: '@daily', repositorySecret: {name: a}, resources: {limits: {disk: 1Gi}}}}\n",
			code:   exit.Refused, want: []string{"spec.backup.resources.limits[disk]", "ephemeral-storage"},
		},
		"SmallGateway": {
			reason: "Held requests would fail.", file: head + "spec: {storage: {size: 1Gi}, gateway: {resources: {limits: {memory: 256M}}}}\n",
			want: []string{"warning: ", "limits[memory]", "at least 256Mi"},
		},
		"LargeGateway": {
			reason: "The default is enough.",
			file:   head + "spec: {" + memoryLimit + ", storage: {size: 1Gi}, gateway: {resources: {limits: {memory: 256Mi}}}}\n", want: []string{"No problems found"},
		},
		"LongAnnotation": {
			reason: "The API server would refuse the PVC.",
			file:   head + "spec: {storage: {size: 1Gi, metadata: {annotations: {a: " + strings.Repeat("a", 256<<10) + "}}}}\n",
			code:   exit.Refused, want: []string{"spec.storage.metadata.annotations", "Too long"},
		},
		"Accounts": {
			reason: "The ServiceAccounts can be in other files.",
			file: head + "spec: {" + memoryLimit +
				", storage: {size: 1Gi}, serviceAccountName: a, backup: {keep: {last: 1}, schedule: '@daily', repositorySecret: {name: a}, serviceAccountName: b}}\n",
			want: []string{"No problems found"},
		},
		"JSON": {
			reason: "Programs get a versioned document.",
			file:   head + "spec: {storage: {size: 0}}\n", args: []string{"-o", "json"}, code: exit.Refused, want: []string{`"kind": "LintResult"`},
		},
		"NoFile": {reason: "A file is needed.", args: []string{}, code: exit.Usage, want: []string{"takes files or folders"}},
		"NothingToDo": {
			reason: "A file without our kinds is a usage error.",
			file:   "apiVersion: v1\nkind: Secret\nmetadata: {name: x}\n", code: exit.Usage, want: []string{"contain no Chroma"},
		},
		"OtherVersion": {
			reason: "A version that is not served is named.",
			file:   strings.Replace(head, "v1alpha1", "v1", 1) + "spec: {storage: {size: 1Gi}}\n", code: exit.Refused, want: []string{"is not served"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			args := append([]string{"lint"}, tc.args...)
			if tc.file != "" {
				args = append(args, "-f", "-")
			}
			got := fixture.Run(t, nil, tc.file, args...)
			if tc.not != "" && strings.Contains(got.Out+got.Err, tc.not) {
				t.Errorf("\n%s\nwant no %q, got:\n%s", tc.reason, tc.not, got)
			}
			for _, want := range tc.want {
				if got.Code != tc.code || !strings.Contains(got.Out+got.Err, want) {
					t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, want, got)
				}
			}
		})
	}
}

func TestExamplesAreValid(t *testing.T) {
	examples, err := filepath.Glob("../../../examples/*.yaml")
	if err != nil || len(examples) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	for _, example := range examples {
		got := fixture.Run(t, nil, "", "lint", "-f", example)
		// The next test has the Valds that need a Composition.
		isModel := strings.HasSuffix(example, "vald-single.yaml") || strings.HasSuffix(example, "vald-overlay.yaml")
		warned := isModel && strings.Contains(got.Out, "warning")
		if got.Code != exit.Fine || warned || strings.Contains(got.Out, "NoMemoryLimit") {
			t.Errorf("%s: %s", example, got)
		}
	}
}

// TestSettingsOfExamplesAreValid: the examples with several clusters name this Composition.
func TestSettingsOfExamplesAreValid(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, example := range []string{"vald-clusters.yaml", "vald-blue-green.yaml"} {
		got := fixture.Run(t, nil, "", "lint", "-f", "../../../examples/"+example, "--composition", "../../../examples/settings/vald-delivery.yaml")
		if got.Code != exit.Fine || strings.Contains(got.Out, "warning") {
			t.Errorf("%s: %s", example, got)
		}
	}
}
