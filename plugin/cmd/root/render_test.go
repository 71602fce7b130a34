package root_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestRenderExamples(t *testing.T) {
	skip.Below(t, level.Merge)
	examples, err := filepath.Glob("../../../examples/*.yaml")
	if err != nil || len(examples) == 0 {
		t.Fatalf("no examples: %v", err)
	}
	for _, example := range examples {
		name := strings.TrimSuffix(filepath.Base(example), ".yaml")
		t.Run(name, func(t *testing.T) {
			args := []string{"render", "-f", example}
			if strings.HasPrefix(name, "distributed") {
				// test/chartparity compares the hundred objects with the chart.
				args = append(args, "-o", "name")
			}
			got := fixture.Run(t, nil, "", args...)
			if got.Code != exit.Fine {
				t.Errorf("want exit code %d, got:\n%s", exit.Fine, got)
			}
			golden.Compare(t, "render/"+name+".objects.yaml", got.Out)
			golden.Compare(t, "render/"+name+".trace.txt", fixture.Run(t, nil, "", "render", "--trace", "-f", example).Out)
			if diff := cmp.Diff(got.Out, fixture.Run(t, nil, "", args...).Out); diff != "" {
				t.Errorf("two runs differ:\n%s", diff)
			}
		})
	}
}

const chromaHead = "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: demo}\n"

func TestRenderErrors(t *testing.T) {
	cases := map[string]struct {
		reason string
		stdin  string
		args   []string
		code   exit.Code
		want   []string
	}{
		"NoFile": {
			reason: "Without a file there is nothing to do, and that is a usage error.",
			args:   []string{"render"},
			code:   exit.Usage,
			want:   []string{"takes files or folders", "--help"},
		},
		"MissingFile": {
			reason: "The error names the file that is not there.",
			args:   []string{"render", "-f", "testdata/render/nothing.yaml"},
			code:   exit.Error,
			want:   []string{"testdata/render/nothing.yaml"},
		},
		"Address": {
			reason: "Nothing is connected to.",
			args:   []string{"render", "-f", "https://example.org/chroma.yaml"},
			code:   exit.Error,
			want:   []string{"https://example.org/chroma.yaml", "download"},
		},
		"BrokenYAML": {
			reason: "The error names the input and the line.",
			stdin:  "apiVersion: v1\nkind: [\n",
			args:   []string{"render", "-f", "-"},
			code:   exit.Error,
			want:   []string{"standard input", "line 2"},
		},
		"OtherKind": {
			reason: "A file without one of our kinds has nothing to render.",
			stdin:  "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: x}\n",
			args:   []string{"render", "-f", "-"},
			code:   exit.Usage,
			want:   []string{"Chroma", "ValdOperatorRelease"},
		},
		"UnknownField": {
			reason: "A field that the API server would drop is an error, as for kubectl.",
			stdin:  chromaHead + "spec: {storage: {size: 1Gi, clas: fast}}\n",
			args:   []string{"render", "-f", "-"},
			code:   exit.Refused,
			want:   []string{"standard input:4: Chroma default/demo", "spec.storage.clas"},
		},
		"RuleOfTheAPI": {
			reason: "What the API server would refuse is refused with its own words: file, object, field and the way out.",
			stdin:  chromaHead + "spec: {image: 'docker.io/chromadb/chroma:latest', storage: {size: 1Gi}}\n",
			args:   []string{"render", "-f", "-"},
			code:   exit.Refused,
			want:   []string{"standard input:4: Chroma default/demo", "spec.image", "1.5.9"},
		},
		"RuleOfTheFunction": {
			reason: "A repository that may not run is refused by the function, and the exit code says so.",
			stdin:  chromaHead + "spec: {image: 'example.org/chroma:1.5.9', storage: {size: 1Gi}}\n",
			args:   []string{"render", "-f", "-", "-o", "name"},
			code:   exit.Refused,
			want:   []string{"Chroma demo", "ImageNotAllowed"},
		},
		"NotReady": {
			reason: "The error says why the Chroma does not become ready, and what to do.",
			stdin: chromaHead + "spec: {storage: {size: 1Gi}}\n---\napiVersion: v1\nkind: Service\n" +
				"metadata: {name: demo-rw, namespace: default}\nspec: {ports: [{port: 80}]}\n",
			args: []string{"render", "-f", "-", "-o", "name"},
			code: exit.Unhealthy,
			want: []string{"does not become ready: NameConflict: Service demo-rw already exists", "choose another name"},
		},
		"Format": {
			reason: "An unknown format is a usage error that names the known ones.",
			stdin:  chromaHead + "spec: {storage: {size: 1Gi}}\n",
			args:   []string{"render", "-f", "-", "-o", "toml"},
			code:   exit.Usage,
			want:   []string{"yaml or json or name"},
		},
		"CompositionOfOthers": {
			reason: "A Composition that does not call the function has no settings for it.",
			stdin:  chromaHead + "spec: {storage: {size: 1Gi}}\n",
			args:   []string{"render", "-f", "-", "--composition", "testdata/render/inputs/composition-other.yaml"},
			code:   exit.Error,
			want:   []string{"composition-other.yaml", "function-chroma"},
		},
		"BadInput": {
			reason: "A setting that the function does not know is refused with file, step and path.",
			stdin:  chromaHead + "spec: {storage: {size: 1Gi}}\n",
			args:   []string{"render", "-f", "-", "--composition", "testdata/render/inputs/composition-bad.yaml"},
			code:   exit.Error,
			want:   []string{"composition-bad.yaml", "step chroma", "imges"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, tc.stdin, tc.args...)
			for _, want := range tc.want {
				if got.Code != tc.code || !strings.Contains(got.Err, want) {
					t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, want, got)
				}
			}
		})
	}
}

func TestRenderUsesRequiredObjects(t *testing.T) {
	chroma := chromaHead + "spec: {image: 'docker.io/chromadb/chroma:1.5.8', storage: {size: 10Gi}}\n"
	got := fixture.Run(t, nil, chroma, "render", "-f", "-", "--required", "testdata/render/inputs/pvc.yaml", "-o", "name")
	if got.Code != exit.Refused || !strings.Contains(got.Err, "Downgrade") {
		t.Errorf("want 1.5.8 refused on a PVC that 1.5.9 has opened, got:\n%s", got)
	}
}

func TestRenderUsesCompositionSettings(t *testing.T) {
	chroma := chromaHead + "spec: {storage: {size: 10Gi}}\n"
	got := fixture.Run(t, nil, chroma, "render", "-f", "-", "--composition", "testdata/render/inputs/composition.yaml")
	if got.Code != exit.Fine || !strings.Contains(got.Out, "image: docker.io/chromadb/chroma:1.5.8") {
		t.Errorf("want the default image of the Composition, got:\n%s", got)
	}
}

func TestOneMistakeIsOneError(t *testing.T) {
	cases := map[string]struct{ spec, want string }{
		"Type": {
			spec: "{storage: {size: 1Gi}, resources: {requests: {cpu: 0.5}}}",
			want: "spec.resources.requests.cpu: must be of type integer,string: \"number\". Put the value in quotes.",
		},
		"Pattern": {spec: "{storage: {size: 10 GB}}", want: "spec.storage.size: Invalid value: \"10 GB\": size must be a quantity above 0, like 10Gi"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, chromaHead+"spec: "+tc.spec+"\n", "render", "-f", "-")
			want := "error: standard input:4: Chroma default/demo: InvalidObject: " + tc.want + "\n"
			if diff := cmp.Diff(want, got.Err); got.Code != exit.Refused || diff != "" {
				t.Errorf("exit code %d, -want, +got:\n%s", got.Code, diff)
			}
		})
	}
}
