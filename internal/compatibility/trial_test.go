package compatibility

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// pairs of a table, as people write them.
func pairs(table []Passage) []string {
	var out []string
	for _, passage := range table {
		out = append(out, passage.From.Title()+" to "+passage.To.Title())
	}
	return out
}

func TestProductChangesEqualTrials(t *testing.T) {
	cases := map[string]struct {
		reason string
		table  []Passage
		want   []string
	}{
		"Passages": {
			reason: "What is not in the table is refused.", table: Passages(),
			want: []string{
				"Chroma 1.5.9 to VecturaDB 1.0.0-preview.1", "Chroma 1.5.9 to VecturaDB 1.0.0-preview.2", "Chroma 1.5.9 to VecturaDB 1.0.0-preview.3",
				"Chroma 1.5.9 to VecturaDB 1.0.0-preview.3.post1", "Chroma 1.5.9 to VecturaDB 1.0.0-preview.5", "Chroma 1.5.9 to VecturaDB 1.0.0-preview.9",
				"VecturaDB 1.0.0-preview.1 to VecturaDB 1.0.0-preview.2", "VecturaDB 1.0.0-preview.1 to VecturaDB 1.0.0-preview.3",
				"VecturaDB 1.0.0-preview.1 to VecturaDB 1.0.0-preview.3.post1",
				"VecturaDB 1.0.0-preview.2 to VecturaDB 1.0.0-preview.3", "VecturaDB 1.0.0-preview.2 to VecturaDB 1.0.0-preview.3.post1",
				"VecturaDB 1.0.0-preview.2 to VecturaDB 1.0.0-preview.5",
				"VecturaDB 1.0.0-preview.3 to VecturaDB 1.0.0-preview.3.post1", "VecturaDB 1.0.0-preview.3 to VecturaDB 1.0.0-preview.5",
				"VecturaDB 1.0.0-preview.3.post1 to VecturaDB 1.0.0-preview.5", "VecturaDB 1.0.0-preview.4 to VecturaDB 1.0.0-preview.5",
			},
		},
		"WaysBack": {
			reason: "They are in a table of their own, since each needs a user's consent.", table: WaysBack(),
			want: []string{
				"VecturaDB 1.0.0-preview.1 to Chroma 1.5.9",
				"VecturaDB 1.0.0-preview.2 to Chroma 1.5.9", "VecturaDB 1.0.0-preview.3 to Chroma 1.5.9", "VecturaDB 1.0.0-preview.3.post1 to Chroma 1.5.9",
				"VecturaDB 1.0.0-preview.4 to Chroma 1.5.9", "VecturaDB 1.0.0-preview.5 to Chroma 1.5.9", "VecturaDB 1.0.0-preview.9 to Chroma 1.5.9",
			},
		},
	}
	page, err := os.ReadFile("../../docs/reference/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, pairs(tc.table)); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
			for _, passage := range tc.table {
				// A row has run here, and has a date, if both versions have a known format.
				ran, tested := passage.From.Known() && passage.To.Known(), "no"
				if ran {
					tested = passage.Trial.Date
				}
				if trial := passage.Trial; (trial.Date != "") != ran || trial.Compared == "" || trial.Outcome == "" {
					t.Errorf("the trial behind %s is not told: %+v", pairs([]Passage{passage}), trial)
				}
				if row := "| " + passage.From.Title() + " | " + passage.To.Title() + " | " + tested + " | "; !strings.Contains(string(page), row) {
					t.Errorf("the page has no row %q", row)
				}
			}
		})
	}
}

func TestReturnToChromaExplainsAllLimits(t *testing.T) {
	for _, passage := range WaysBack() {
		for _, overrides := range []Overrides{{}, {v1alpha1.AnnotationAllowProductChange: "true"}} {
			v := Judge(Question{Data: data(t, string(passage.From.Product)+" "+passage.From.String()), Wanted: passage.To, Overrides: overrides})
			background := finding.Lookup(v.Finding().Reason).Background
			for _, text := range []string{"SPANN", "Chroma does not return them", "With BM25, the Python client cannot write", "BM25 vectors missing", "outdated"} {
				if !strings.Contains(background, text) {
					t.Errorf("from %s: the background does not say %q: %s", passage.From.Title(), text, background)
				}
			}
		}
	}
}
