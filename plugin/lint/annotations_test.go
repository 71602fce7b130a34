package lint

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

const pvcUID = "3f1c9a52-7b0e-4d6a-9c11-5e2f8a7d4b60"

func annotated(file, annotations string) string {
	return strings.Replace(file, "{name: demo}", "{name: demo, annotations: {"+annotations+"}}", 1)
}

func TestLintWarnsOfIgnoredAndLastingAnnotations(t *testing.T) {
	const ours = chroma.Group + "/"
	cases := []struct {
		key, value string
		warns      bool
	}{
		{ours + "allow-downgrade", "True", true},
		{ours + "allow-downgrade", "true", true},
		{ours + "allow-product-change", "true", true},
		{ours + "allow-downgrades", "true", true},
		{ours + "data-version", "1.5.9", true},
		{ours + "allow-product-change", "false", false},
		{ours + "allow-format-downgrade", "true", true},
		{ours + "allow-format-downgrade", "1.0.0-preview.3", false},
		{ours + "allow-untested-upgrade", "true", true},
		{ours + "allow-untested-upgrade", "1.0.0-preview.10.post1", false},
		{ours + "allow-data-change", "true", true},
		{ours + "allow-data-change", chroma.DataChange("a", "b"), false},
		{ours + "declared-data-version", "1.4.1", true},
		{ours + "declared-data-version", "chroma:1.4.1/record-lgxrga6d-0", false},
		{ours + "accept-pvc", "new", true},
		{ours + "accept-pvc", "new/" + pvcUID, false},
		{ours + "restore", `{"id":"a1","snapshot":"latest"}`, true},
		{"example.org/allow-downgrades", "True", false},
	}
	var file strings.Builder
	var want, got []string
	for i, tc := range cases {
		name := fmt.Sprintf("c%d", i)
		file.WriteString("---\n" + strings.Replace(annotated(chromaWith("hibernate: false"), fmt.Sprintf("%s: %q", tc.key, tc.value)), "demo", name, 1))
		if tc.warns {
			want = append(want, fmt.Sprintf("%s Chroma default/%s metadata.annotations[%s]", v1.LevelWarning, name, tc.key))
		}
	}
	for _, found := range lintOf(t, file.String()) {
		got = append(got, found.Level+" "+found.Object+" "+found.Field)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// TestLintKnowsDocumentedAnnotations: the page is generated from the constants, so it shows one that the list lacks.
func TestLintKnowsDocumentedAnnotations(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/annotations.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "## Annotations that users set on a Chroma\n")
	section, _, _ = strings.Cut(section, "\n## ")
	keys := regexp.MustCompile(regexp.QuoteMeta(chroma.Group)+`/[a-z-]+`).FindAllString(section, -1)
	if len(keys) == 0 {
		t.Fatal("docs/reference/annotations.md has no annotations of a Chroma")
	}
	for _, key := range keys {
		if problems := lintOf(t, annotated(chromaWith("hibernate: false"), key+": ''")); len(problems) > 0 {
			t.Errorf("add %s to UserAnnotations in apis/chroma/v1alpha1/metadata.go: %v", key, problems)
		}
	}
}

func TestLintWarnsOfRestoreRequestOnVald(t *testing.T) {
	vald, err := os.ReadFile("../../examples/vald-single.yaml")
	if err != nil {
		t.Fatal(err)
	}
	request := "name: my-vor\n  annotations: {" + chroma.AnnotationRestore + ": '{}'}"
	found := lintOf(t, strings.Replace(string(vald), "name: my-vor", request, 1))
	if len(found) != 1 || found[0].Level != v1.LevelWarning || !strings.Contains(found[0].Message, "takes effect once") {
		t.Errorf("want a warning about the request, got %v", found)
	}
}
