package chromadb

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/compatibility"
)

func TestFormatsEqualTable(t *testing.T) {
	want := []string{}
	for _, format := range compatibility.Formats() {
		want = append(want, format.Name)
	}
	got := []string{}
	for system := range 20 {
		for metadata := range 20 {
			for queue := range 20 {
				for _, sparse := range []bool{false, true} {
					got = append(got, Migrations{System: system, Metadata: metadata, Queue: queue, Sparse: sparse}.Formats()...)
				}
			}
		}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("\nEach format of the table can be read from a volume, and no other\nFormats(): -want, +got:\n%s", diff)
	}
}
