package root_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// lintItems of standard input. One run judges many objects, because it first compiles the rules of the API.
func lintItems(t *testing.T, file string, code exit.Code) []v1.Finding {
	t.Helper()
	got := fixture.Run(t, nil, file, "lint", "-", "-o", "json")
	var result v1.LintResult
	if err := json.Unmarshal([]byte(got.Out), &result); err != nil || got.Code != code {
		t.Fatalf("want a document and exit code %d, got:\n%s", code, got)
	}
	return result.Items
}

// wantFindings lints a Chroma for each spec. A spec has one finding that contains the text, or none for an empty text.
func wantFindings(t *testing.T, code exit.Code, cases [][2]string) {
	t.Helper()
	var file strings.Builder
	want, got := map[string]string{}, map[string]string{}
	specs := map[string]string{}
	for i, tc := range cases {
		name := fmt.Sprint("c", i)
		file.WriteString("---\n" + strings.Replace(head, "demo", name, 1) + "spec: {" + tc[0] + "}\n")
		specs["Chroma default/"+name], want[tc[0]], got[tc[0]] = tc[0], tc[1], ""
	}
	for _, item := range lintItems(t, file.String(), code) {
		if item.Reason == string(finding.NoMemoryLimit) { // Some cases cannot have a limit. Package lint tests this warning.
			continue
		}
		spec, text := specs[item.Object], item.Field+": "+item.Message
		if want[spec] != "" && strings.Contains(text, want[spec]) {
			text = want[spec]
		}
		got[spec] += text
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestLintWarnsOfDangerousValues(t *testing.T) {
	const (
		sized  = "storage: {size: 1Gi}, "
		spread = "mode: distributed, distributed: {version: 93652ec, profile: Production, postgres: {host: pg, credentialsSecret: {name: a}}, " +
			"objectStorage: {s3: {endpoint: 'http://10.0.0.1', credentialsSecret: {name: b}}}, " + onTwoNodes + ", "
	)
	wantFindings(t, exit.Fine, [][2]string{
		{sized + "service: {type: LoadBalancer}", "spec.service.type: everyone who reaches this LoadBalancer"},
		{sized + "service: {type: NodePort}", "Set spec.access.clients"},
		{sized + "service: {type: LoadBalancer}, access: {tokensSecret: {name: a}}", ""},
		{sized + "service: {type: LoadBalancer}, access: {allowFrom: [{ipBlock: {cidr: 10.0.0.0/8}}]}", ""},
		{sized + "service: {type: LoadBalancer}, access: {allowFrom: [{ipBlock: {cidr: 0.0.0.0/0}}]}", "everyone who reaches"},
		{sized + "service: {type: ClusterIP}", ""},
		{sized + "backup: {schedule: '@daily', repositorySecret: {name: a}, keep: {last: 1}, continuous: null}", "continuous: a key without"},
		{sized + "access: null", "spec.access: a key without a value has no effect"},
		{"storage: {size: 10}", "spec.storage.size: 10 means 10 bytes, too small for a volume. Use the unit Gi, like 10Gi"},
		{"storage: {size: 10m}", "10m means 0.01 bytes, too small for a volume. Use the unit Gi, like 10Gi"},
		{"storage: {size: 20Mi}", "like 20Gi"},
		{"storage: {size: 1000000}", "like 10Gi"},
		{"storage: {size: 5Pi}", "Check the unit, like 5Gi"},
		{"storage: {size: 100Mi}", ""},
		{"storage: {size: 10737418240}", ""},
		{sized + "resources: {limits: {memory: 8Mi}}", "spec.resources.limits[memory]: 8Mi is too little for a container. Did you mean 8Gi?"},
		{
			sized + "resources: {limits: {memory: 2m}}",
			"spec.resources.limits[memory]: 2m means 0.002 bytes, too little for a container. Use the unit Mi or Gi, like 2Gi",
		},
		{sized + "resources: {requests: {memory: 512}}", "like 512Mi"},
		{sized + "resources: {requests: {memory: 512Ti}}", "Check the unit"},
		{sized + "resources: {requests: {cpu: 500}}", "500 whole CPUs. For thousandths of a CPU, write m, like 500m"},
		{sized + "resources: {limits: {ephemeral-storage: 2}}", "limits[ephemeral-storage]"},
		{sized + "resources: {requests: {memory: 0, cpu: 2m}, limits: {memory: 512M, cpu: 128}}", ""},
		{sized + "gateway: {resources: {requests: {memory: 64m}}}", "spec.gateway.resources.requests[memory]"},
		{sized + "gateway: {resources: {limits: {memory: 256m}}}", "at least 256Mi"},
		{
			sized + "backup: {schedule: '@hourly', repositorySecret: {name: a}, keep: {last: 1}, resources: {limits: {memory: 1k}}}",
			"spec.backup.resources.limits[memory]",
		},
		{spread + "sysdb: {resources: {requests: {memory: 4}}}}", "spec.distributed.sysdb.resources.requests[memory]"},
	})
}

func TestLintSuggestsFields(t *testing.T) {
	const sized = "storage: {size: 1Gi}, "
	wantFindings(t, exit.Refused, [][2]string{
		{sized + "acces: {}", "spec.acces: unknown field. Did you mean access?"},
		{sized + "iamge: a", "Did you mean image?"},
		{sized + "node_selector: {}", "Did you mean nodeSelector?"},
		{"storage: {size: 1Gi, storageClassName: a}", "Did you mean storageClass?"},
		{sized + "storageClass: a", "Did you mean spec.storage.storageClass?"},
		{sized + "storageClassName: a", "Did you mean spec.storage.storageClass?"},
		{sized + "tokensSecret: {name: a}", "Did you mean spec.access.tokensSecret?"},
		{"storage: {size: 1Gi, hibernate: true}", "Did you mean spec.hibernate?"},
		{sized + "tolerations: [{operator: Exists, efect: NoSchedule}]", "spec.tolerations[0].efect: unknown field. Did you mean effect?"},
		{sized + "replicas: 3", "spec.replicas: unknown field. A single-node Chroma has no replicas"},
		{sized + "replicaCount: 3", "has no replicas"},
		{sized + "gateway: {replica: 3}", "Did you mean replicas?"},
		{
			strings.TrimSuffix(strings.TrimPrefix(distributedWith("52ce844"), "spec: {"), "}\n") + ", replicas: 3",
			"Set spec.distributed.COMPONENT.replicas for one of these: frontend, ",
		},
		{sized + "service.type: ClusterIP", "A key cannot be a path with dots"},
		{sized + "service: {zzz: 1}", "Remove it, or use one of these: annotations, "},
	})
}

func TestFindingsHaveLines(t *testing.T) {
	file := head + "spec:\n  storage:\n    size: 10\n  image: example.org/chroma:1.5.9\n---\n" +
		strings.Replace(head, "demo", "b, lables: {}", 1) + "spec:\n  access:\n    tlsSecret: {}\n  storage: {size: 1Gi}\n" +
		coreObject("Secret", "a", "stringData:\n  pin: 4711")
	var got []string
	for _, item := range lintItems(t, file, exit.Refused) {
		got = append(got, fmt.Sprintf("%d %s %s", item.Line, item.Reason, item.Field))
	}
	want := []string{
		"6 ImplausibleAmount spec.storage.size", "7 ImageNotAllowed ", "11 InvalidObject metadata.lables",
		"14 InvalidObject spec.access.tlsSecret.name", "21 InvalidObject ",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestSettingsOfInstallation(t *testing.T) {
	t.Parallel()
	const (
		mirror = "registry.example.com/mirror/chroma:1.5.9"
		images = "images: {default: '" + mirror + "', allowed: ['registry.example.com/mirror/*'], products: {registry.example.com/mirror/chroma: chroma}}"
		group  = "chroma.chromadotnet.org/v1alpha1"
	)
	folder := fileTree{
		"chroma.yaml": chromaNamed("a", "image: '"+mirror+"'"), "default.yaml": chromaNamed("a", ""),
		"input.yaml": images, "values.yaml": "openshift: true\nclaims: false\nmonitoring: {enabled: true}\ninput: {" + images + "}\n",
		"install.yaml": fixture.Run(t, nil, images, "install", "--input", "-").Out,
		"other.yaml":   fixture.Run(t, nil, "", "install", "--version", "v1").Out,
		"typo.yaml":    "imges: {}", "level.yaml": "openshift: true\n" + images,
		"same-section.yaml":  compositionNamed("a", group, "Chroma", "images: {default: 'docker.io/chromadb/chroma:1.5.8'}"),
		"other-section.yaml": compositionNamed("a", group, "Chroma", "security: {runAsUser: 7}"),
		"own/a.yaml":         chromaNamed("a", "image: '"+mirror+"'"), "own/input.yaml": images,
	}.write(t)
	cases := []struct {
		command string
		code    exit.Code
		want    string
	}{
		{"lint chroma.yaml", exit.Refused, "ImageNotAllowed"},
		{"lint chroma.yaml --input input.yaml", exit.Fine, "No problems found"},
		{"lint own/. --input own/input.yaml", exit.Fine, "No problems found"},
		{"lint chroma.yaml --input install.yaml", exit.Fine, "No problems found"},
		{"lint chroma.yaml -f install.yaml", exit.Fine, "No problems found"},
		{"lint chroma.yaml install.yaml other.yaml", exit.Fine, "these settings differ"},
		{"lint chroma.yaml other.yaml --input values.yaml", exit.Fine, "No problems found"},
		{"lint chroma.yaml --input input.yaml --composition same-section.yaml", exit.Refused, "ImageNotAllowed"},
		{"lint chroma.yaml --input input.yaml --composition other-section.yaml", exit.Fine, "No problems found"},
		{"render default.yaml --input values.yaml", exit.Fine, "image: " + mirror},
		{"lint chroma.yaml --input typo.yaml", exit.Usage, `unknown field "imges"`},
		{"lint chroma.yaml --input level.yaml", exit.Usage, "belong below input"},
		{"lint chroma.yaml --input same-section.yaml", exit.Usage, "give it to --composition"},
		{"lint chroma.yaml --input missing.yaml", exit.Usage, "missing.yaml"},
		{"lint - --input -", exit.Usage, "only once"},
	}
	for _, tc := range cases {
		t.Run(tc.command, func(t *testing.T) {
			t.Parallel()
			args := strings.Fields(tc.command)
			for i, arg := range args {
				if strings.Contains(arg, ".") {
					args[i] = filepath.Join(folder, arg)
				}
			}
			if got := fixture.Run(t, nil, "", args...); got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("want exit code %d and %q, got:\n%s", tc.code, tc.want, got)
			}
		})
	}
}

func TestFolderOfExamplesIsValid(t *testing.T) {
	skip.Below(t, level.Merge)
	if got := fixture.Run(t, nil, "", "lint", "-R", "../../../examples"); got.Code != exit.Fine ||
		!strings.Contains(got.Out, "dashboard.json: PartIgnored: skipped") {
		t.Errorf("want only warnings, got:\n%s", got)
	}
}
