package render

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/cli-runtime/pkg/printers"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/plugin/preview"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const distributedSpec = "mode: distributed, distributed: {version: %s, postgres: {host: pg, credentialsSecret: {name: pg}}, " +
	"objectStorage: {s3: {endpoint: 'http://s3:9000', credentialsSecret: {name: s3}}}%s}"

func chromaWith(spec string) string {
	if !strings.Contains(spec, "storage:") && !strings.Contains(spec, "distributed") {
		spec += ", storage: {size: 1Gi}"
	}
	return "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: demo}\nspec: {" + spec + "}\n"
}

func clusterOf(t *testing.T, file string) *Cluster {
	t.Helper()
	s, err := (&Files{Stdin: strings.NewReader(file), composites: []string{"-"}}).Read()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// TestLintObjectsAsSimulationDoes: lint asks the function directly. The full simulation says what a cluster would report.
func TestLintObjectsAsSimulationDoes(t *testing.T) {
	predictor, err := preview.NewFunction()
	if err != nil {
		t.Fatal(err)
	}
	for file, want := range map[string]string{
		chromaWith("access: {tokensSecret: {name: a}}, backup: {schedule: '0 3 * * *', repositorySecret: {name: b}}, priorityClassName: c"): "",
		chromaWith("hibernate: true"):                                             "",
		chromaWith("image: 'example.org/chroma:1.5.9'"):                           "ImageNotAllowed",
		chromaWith("resources: {requests: {memory: 2Gi}, limits: {memory: 1Gi}}"): "InvalidSpec",
		chromaWith("nodeSelector: {'a b': c}"):                                    "InvalidSpec",
		chromaWith("tolerations: [{key: a, operator: Exists, value: b}], storage: {size: 1Gi, storageClass: fast}, pvcDeletionPolicy: Delete"): "InvalidSpec",
		chromaWith("compositionUpdatePolicy: Automatic, nodeSelector: {'a b': c}"):                                                             "InvalidSpec",
		strings.Replace(chromaWith("hibernate: false"), "Chroma", "XChroma", 1):                                                                "ClaimRequired",
		chromaWith(fmt.Sprintf(distributedSpec, "abcdef0", "")):                                                                                "VersionNotKnown",
		chromaWith(fmt.Sprintf(distributedSpec, "93652ec", ", imageRegistry: example.org/a")):                                                  "ImageNotAllowed",
	} {
		s := clusterOf(t, file)
		object := s.Composites[0]
		run, err := s.prepare(s.Composites, Details{Steps: true})
		if err != nil {
			t.Fatal(err)
		}
		if err := run.Run(); err != nil {
			t.Fatal(err)
		}
		got := Objection(s.Predict(t.Context(), predictor, object).Conditions)
		if diff := cmp.Diff(Objection(run.Conditions(run.Store().Peek(store.KeyOf(object.Unstructured)))), got); diff != "" {
			t.Errorf("%s-simulated, +predicted:\n%s", file, diff)
		}
		if (len(got) == 0) != (want == "") || len(got) > 0 && string(got[0].Reason) != want {
			t.Errorf("%swant %q, got %v", file, want, got)
		}
	}
}

// TestQuickSimulationGivesSameObjects as the one with real times and all managed fields.
func TestQuickSimulationGivesSameObjects(t *testing.T) {
	skip.Below(t, level.Merge)
	vald, err := os.ReadFile("../../examples/vald-single.yaml")
	if err != nil {
		t.Fatal(err)
	}
	// These count writes, or have random numbers.
	counters := regexp.MustCompile(` +\S+/reconcile-request: "\d+"\n|composite: demo-\w+`)
	for _, file := range []string{
		chromaWith(
			"access: {tokensSecret: {name: a}, tlsSecret: {name: b}, allowFrom: [{podSelector: {}}]}, backup: {schedule: '0 3 * * *', repositorySecret: {name: c}}"),
		chromaWith("compositionUpdatePolicy: Automatic, pvcDeletionPolicy: Delete"),
		chromaWith("hibernate: true"),
		chromaWith("hibernate: false") + "---\napiVersion: v1\nkind: LimitRange\nmetadata: {name: a}\nspec: {limits: [{type: Container, default: {memory: 1Gi}}]}\n",
		chromaWith(fmt.Sprintf(distributedSpec, "93652ec", "")),
		string(vald),
	} {
		var printed [2]string
		for i, withSteps := range []bool{true, false} {
			outcomes, err := clusterOf(t, file).render(t.Context(), Details{Steps: withSteps})
			if err != nil {
				t.Fatal(err)
			}
			var text strings.Builder
			printer := &printers.YAMLPrinter{}
			for _, object := range objectsOf(outcomes) {
				if err := printer.PrintObj(object, &text); err != nil {
					t.Fatal(err)
				}
			}
			printed[i] = counters.ReplaceAllString(text.String(), "") + fmt.Sprint(verdictOf(outcomes))
		}
		if diff := cmp.Diff(printed[0], printed[1]); diff != "" {
			t.Errorf("%s-full, +quick:\n%s", file, diff)
		}
	}
}
