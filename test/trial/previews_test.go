package trial

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestServersOfPyPI repeats some rows of the tables with VecturaDB and with Chroma 1.2.
func TestServersOfPyPI(t *testing.T) {
	skip.Below(t, level.All)
	t.Parallel()
	const first = "1.0.0-preview.1"
	cases := map[string]struct {
		reason   string
		from, to string
		// other are the collections that the second server serves differently.
		other []string
	}{
		"ToVecturaDB": {reason: "VecturaDB returns what Chroma wrote.", from: "1.5.9", to: server.VecturaDB},
		"Upgrade":     {reason: "Sparse vectors and BM25 survive a new format.", from: first, to: server.VecturaDB},
		"Downgrade":   {reason: "The first preview cannot count forks.", from: server.VecturaDB, to: first, other: []string{fork}},
		"WayBack":     {reason: "Chroma lacks only the sparse vectors.", from: server.VecturaDB, to: "1.5.9", other: []string{bm25, fork, sparse}},
		"ToA2":        {reason: "Afterwards, 1.1.1 cannot list the collections.", from: "1.1.1", to: "1.2.2"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			data, err := Write(t.Context(), require(t, tc.from), t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			report, err := data.Open(t.Context(), require(t, tc.to), t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.other, slices.Sorted(maps.Keys(report.Opened.Questions))); diff != "" || !report.Opened.KeepsDense() {
				t.Errorf("\n%s\ncollections with other answers: -want, +got:\n%s\n%q", tc.reason, diff, report.Opened.Details)
			}
			for _, contradiction := range Judge(report, compatibility.Steps(), compatibility.Passages()).Contradictions {
				t.Errorf("\n%s\nthe table is wrong: %s\n%q", tc.reason, contradiction, report.Back.Details)
			}
			if tc.other != nil && report.Back.Result != compatibility.ResultIdentical {
				t.Errorf("the first server must return everything again: %q", report.Back.Details)
			}
			if name == "WayBack" {
				wantOnlySparseLost(t, report.Opened)
			}
		})
	}
}

// wantOnlySparseLost fails the test unless dense searches and the other metadata work in a collection with sparse vectors.
func wantOnlySparseLost(t *testing.T, opened Observation) {
	t.Helper()
	for _, question := range []string{"count", "nearest", "nearest by a number", "nearest by a word", withoutTerms} {
		if slices.Contains(opened.Questions[bm25], question) {
			t.Errorf("%s: Chroma has another answer", question)
		}
	}
}

func TestProbesFindTheColumnsOfAFormat(t *testing.T) {
	t.Parallel()
	for _, number := range []string{"1.5.9", server.VecturaDB} {
		t.Run(number, func(t *testing.T) {
			t.Parallel()
			skip.Below(t, level.All)
			release := require(t, number)
			data, err := Write(t.Context(), release, t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			got, err := data.Probe(t.Context(), t.TempDir())
			if err != nil {
				t.Fatal(err)
			}
			row := release.Version.Format()
			want := compatibility.Format{Migrations: row.Migrations, NeedsIndex: row.NeedsIndex, ExactFloats: row.ExactFloats}
			if diff := cmp.Diff(want, got.Format); diff != "" || len(got.ForeignTables) > 0 {
				t.Errorf("Probe(...): -table, +server:\n%s\ntables that the erasure does not know: %q", diff, got.ForeignTables)
			}
		})
	}
}
