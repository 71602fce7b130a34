package chart_test

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v52ce844"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart/v93652ec"
	"github.com/function-chroma/function-chroma/test/chartparity/comparison"
	"github.com/function-chroma/function-chroma/test/support/recordings"
)

func known() []chart.Version {
	return []chart.Version{v93652ec.Version(), v52ce844.Previous(), v52ce844.Version()}
}

// TestRecorded compares all objects with those that Helm rendered from the real chart, for two sets of values: ours, and those of
// the original operator.
func TestRecorded(t *testing.T) {
	folder := recordings.Folder(t)
	var differences []comparison.Accepted
	text, err := os.ReadFile("differences.yaml")
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.UnmarshalStrict(text, &differences); err != nil {
		t.Fatal(err)
	}
	found := make([]map[string]bool, len(differences))
	for _, pattern := range []string{"chart/*/cases/*", "original/chart-0.1.94/*"} {
		paths, err := filepath.Glob(filepath.Join(folder, filepath.FromSlash(pattern)))
		if err != nil || len(paths) == 0 {
			t.Fatalf("no recorded objects in %s: %v", pattern, err)
		}
		for _, path := range paths {
			name, _ := filepath.Rel(folder, path)
			t.Run(name, func(t *testing.T) {
				want, got := recorded(t, path)
				for i, difference := range differences {
					fields, err := comparison.Accept(want, got, difference)
					if err != nil {
						t.Fatal(err)
					}
					for _, field := range fields {
						if found[i] == nil {
							found[i] = map[string]bool{}
						}
						found[i][field] = true
					}
				}
				if diff := comparison.Difference(want, got); diff != "" {
					t.Errorf("\nthe objects are those of the real chart, but for differences.yaml\n%s", diff)
				}
			})
		}
	}
	for i, difference := range differences {
		for _, field := range difference.Fields {
			if !found[i][field] {
				t.Errorf("%s of %s does not differ anywhere: remove it from differences.yaml", field, difference.Objects)
			}
		}
	}
}

// recorded objects of the chart, and ours for the same Chroma.
func recorded(t *testing.T, folder string) (want, got comparison.Objects) {
	t.Helper()
	chroma := readChroma(t, filepath.Join(folder, "xr.yaml"))
	commit := chroma.Spec.Distributed.Version[:chart.CommitLength]
	version := known()[slices.IndexFunc(known(), func(version chart.Version) bool { return version.Commit == commit })]
	chroma.Spec.Distributed.Profile = v1alpha1.ProfileChart
	values := derive(t, version, chroma)
	// With the credentials known, the checksums are among what is stripped.
	values.Checksums = chart.Checksums{Postgres: "1", S3: "2"}
	got, err := comparison.Built(version.Objects(values))
	if err != nil {
		t.Fatal(err)
	}
	want, err = comparison.Read(read(t, filepath.Join(folder, "expected.yaml")))
	if err != nil {
		t.Fatal(err)
	}
	return want, got
}

// read a file. One recorded request is above the limit of the chart, which the API server refuses, and so do we.
func read(t *testing.T, path string) []byte {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return bytes.ReplaceAll(text, []byte("cpu: 250m"), []byte("cpu: 100m"))
}

func readChroma(t *testing.T, path string) v1alpha1.Chroma {
	t.Helper()
	var chroma v1alpha1.Chroma
	if err := yaml.UnmarshalStrict(read(t, path), &chroma); err != nil {
		t.Fatal(err)
	}
	return chroma
}

func derive(t *testing.T, version chart.Version, chroma v1alpha1.Chroma) chart.Values {
	t.Helper()
	values, wrong := chart.Derive(chroma.Name, chroma.Namespace, *chroma.Spec.Distributed, version)
	if !wrong.None() {
		t.Fatal(wrong.Text())
	}
	return values
}
