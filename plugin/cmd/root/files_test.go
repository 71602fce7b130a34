package root_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestFilesOfUsers: test/apiserver compares the same files with kubectl and a real API server.
func TestFilesOfUsers(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		folder = "testdata/files/"
		quotes = ". Put the value in quotes."
		fine   = "No problems found."
		// unlimited is the only finding about the recorded Chromas.
		unlimited = "Chroma default/demo: NoMemoryLimit"
	)
	read := func(name string) string {
		text, err := os.ReadFile(folder + name)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	const plain = head + "spec: {storage: {size: 1Gi}, " + memoryLimit + "}\n"
	distributed := read("distributed-with-resources.yaml")
	// kubectl get prints a Chroma and its objects without managed fields.
	exported := regexp.MustCompile(`(?m)^  managedFields:\n(  [- ] .*\n)+`).ReplaceAllString(read("../get-with-objects.yaml"), "")
	cases := []struct {
		command, stdin string
		code           exit.Code
		want           []string
	}{
		{command: "lint -f utf16-two.yaml", code: exit.Refused, want: []string{"Chroma default/two: InvalidObject: spec.storage.size", "10GB"}},
		{command: "lint -f utf16.yaml", want: []string{fine}},
		{command: "lint -f utf16.json", want: []string{fine}},
		{command: "lint -f get-with-status.yaml", want: []string{unlimited}},
		{command: "lint -f hook-generatename.yaml", want: []string{fine}},
		{command: "lint -f label-number.yaml -f namespace-number.yaml -f name-number.yaml -f annotation-true.yaml", code: exit.Refused, want: []string{
			"metadata.labels[version]: must be a string, but YAML reads the value as a number" + quotes,
			"Chroma 2024/demo: InvalidObject: metadata.namespace: must be a string", "Chroma default/2024: InvalidObject: metadata.name: must be a string",
			"allow-downgrade]: must be a string, but YAML reads the value as a boolean" + quotes,
		}},
		{command: "lint -f metadata-typo.yaml -f kind-lowercase-second.yaml -f group-typo-second.yaml -o json", code: exit.Refused, want: []string{
			`"field": "metadata.namepsace"`, "has no kind chroma.", "chromadotnet.com/v1alpha1 has no kind Chroma.", `"level": "error"`,
		}},
		{command: "lint -f nested-flow-9000.yaml", code: exit.Error, want: []string{"more than 100 levels"}},
		{command: "lint -f distributed-with-resources.yaml -f vald-agent-pool-zero.yaml -f vald-index-replicas.yaml -o json", want: []string{
			"SingleNodeFields", "AgentPoolEmpty", "TooFewAgents", `"level": "warning"`,
		}},
		{command: "lint -f -", stdin: plain + plain, want: []string{"warning: standard input:6: PartIgnored: kind: line 6 repeats this key of line 2"}},
		{command: "lint -f -", stdin: strings.Replace(plain, "Chroma", "chroma", 1), code: exit.Refused, want: []string{"has no kind chroma"}},
		{
			command: "lint -f -", stdin: plain + "---\napiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: b}\nstringData: {pin: 4711}\n",
			code: exit.Refused, want: []string{"Secret b/a: InvalidObject: .stringData.pin: expected string" + quotes},
		},
		{command: "lint -f - -f ../render/inputs/composition-other.yaml", stdin: plain, want: []string{fine}},
		{
			command: "lint -f - -f ../render/inputs/pvc.yaml", stdin: head + "spec: {image: 'docker.io/chromadb/chroma:1.5.8', storage: {size: 10Gi}}\n",
			code: exit.Refused, want: []string{"Downgrade"},
		},
		{command: "lint -f ../get-with-objects.yaml", want: []string{unlimited}},
		{command: "lint -f -", stdin: exported, want: []string{unlimited}},
		{
			command: "lint -f -", stdin: plain + "---\napiVersion: v1\nkind: Pod\nmetadata: {name: a}\nspec:\n---\napiVersion: v1\nkind: PersistentVolumeClaim\n" +
				"metadata: {name: demo-1}\nspec:\n", code: exit.Refused, want: []string{"spec.resources.requests.storage"},
		},
		{command: "render -f namespace-number.yaml", code: exit.Refused, want: []string{"metadata.namespace: must be a string"}},
		{command: "render -f get-with-status.yaml -o name", want: []string{"pod/demo-1"}},
		{command: "render -f access.yaml", want: []string{"image: " + workload.ReleaseImage, "--tokens=", "secretName: demo-tokens", "secretName: demo-tls"}},
		{command: "render -f backup.yaml", want: []string{"kind: CronJob", "image: " + workload.ReleaseImage}},
		{
			command: "render -f - -o name", stdin: distributed + "---\n" + strings.Replace(distributed, "name: dist", "name: rival", 1),
			code: exit.Unhealthy, want: []string{"DistributedNamespaceTaken"},
		},
		{
			command: "render -f - -o name", code: exit.Unhealthy, want: []string{"does not become ready"},
			stdin: plain + "---\n" + strings.Replace(plain, "demo", "second",
				1) + "---\napiVersion: v1\nkind: ResourceQuota\nmetadata: {name: a}\nspec: {hard: {pods: '1'}}\n",
		},
	}
	for _, tc := range cases {
		t.Run(tc.command, func(t *testing.T) {
			args := strings.Fields(tc.command)
			for i, arg := range args {
				if strings.Contains(arg, ".") {
					args[i] = folder + arg
				}
			}
			got := fixture.Run(t, nil, tc.stdin, args...)
			for _, want := range tc.want {
				hasMore := want == unlimited && strings.Count(got.Out+got.Err, "\n") > 1
				if got.Code != tc.code || !strings.Contains(got.Out+got.Err, want) || hasMore {
					t.Errorf("want exit code %d and %q, got:\n%s", tc.code, want, got)
				}
			}
		})
	}
}
