package main

import (
	"errors"
	"go/parser"
	"go/token"
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/trial"
)

func parse(t *testing.T, text string) (version compatibility.Version) {
	t.Helper()
	if err := version.UnmarshalText([]byte(text)); err != nil {
		t.Fatal(err)
	}
	return version
}

func TestRows(t *testing.T) {
	const chroma, vectura = "chroma=1.5.9", "vecturadb=1.0.0-preview.3.post1"
	cases := map[string]struct {
		reason          string
		version, before string
		change          func(*candidate)
		// back is the result of the version before on the data of the new one.
		back    compatibility.Result
		formats string
		says    []string
		problem string
	}{
		"SameFormat": {
			reason: "A release that changes nothing extends the span.", version: "chroma=1.5.10", before: chroma, back: compatibility.ResultIdentical,
			formats: "A1 A2 B C V1 V2", says: []string{"replace the row C", "[]Span{{5, 0, 10}}"},
		},
		"OtherAnswers": {
			reason: "The same migrations do not make the same format.", version: "chroma=1.6.0", before: chroma, back: compatibility.ResultDiffers,
			formats: "A1 A2 B C D V1 V2", says: []string{`{From: "C", To: "D", Result: ResultIdentical`, `{From: "D", To: "C", Result: ResultDiffers`},
		},
		"NewMigration": {
			reason: "A new table must be known to the erasure.", version: "vecturadb=1.0.0-preview.77", before: vectura, back: compatibility.ResultPanics,
			change:  func(c *candidate) { c.traits.Format.Migrations.System, c.traits.ForeignTables = 20, []string{"jobs"} },
			formats: "A1 A2 B C V1 V2 V3", says: []string{"System: 20", "Limits: previewLimits()", `{From: preview("3.post1"), To: preview("77")`},
			problem: "the tables jobs",
		},
		"HistoriesFailed": {
			reason: "The row is shown with a warning.", version: "vecturadb=1.0.0-preview.77", before: vectura, back: compatibility.ResultIdentical,
			change: func(c *candidate) { c.histories = 0 }, formats: "A1 A2 B C V1 V2", says: []string{"DO NOT ADD"},
		},
		"WrongRow": {
			reason: "A known version is compared with its row.", version: chroma, before: "chroma=1.5.8", back: compatibility.ResultIdentical,
			change: func(c *candidate) { c.traits.Format.NeedsIndex = true }, formats: "A1 A2 B C V1 V2", problem: "format C does not fit",
		},
	}
	source, err := os.ReadFile("../../../" + formatsFile)
	if err != nil {
		t.Fatal(err)
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			version, before, known := parse(t, tc.version), parse(t, tc.before), compatibility.Formats()
			like := before.Format()
			c := candidate{version: version, histories: 1, reports: []trial.Report{
				{From: before, To: version, Opened: trial.Observation{Result: compatibility.ResultIdentical}},
				{From: version, To: before, Opened: trial.Observation{Result: tc.back}},
			}}
			c.traits.Format = compatibility.Format{Migrations: like.Migrations, NeedsIndex: like.NeedsIndex, ExactFloats: like.ExactFloats}
			if tc.change != nil {
				tc.change(&c)
			}
			var names []string
			for _, format := range c.table(known) {
				names = append(names, format.Name)
			}
			if diff := cmp.Diff(tc.formats, strings.Join(names, " ")); diff != "" {
				t.Errorf("\n%s\nformats: -want, +got:\n%s", tc.reason, diff)
			}
			for _, want := range tc.says {
				if text := c.text(known); !strings.Contains(text, want) {
					t.Errorf("\n%s\nwant %q in:\n%s", tc.reason, want, text)
				}
			}
			if got := errors.Join(c.problems(known)...); (got == nil) != (tc.problem == "") || got != nil && !strings.Contains(got.Error(), tc.problem) {
				t.Errorf("\n%s\nwant the problem %q, got %v", tc.reason, tc.problem, got)
			}
			overlay, err := withTable(string(source), c.table(known))
			if _, wrong := parser.ParseFile(token.NewFileSet(), formatsFile, overlay, 0); err != nil || wrong != nil {
				t.Errorf("the overlay is no Go: %v, %v", err, wrong)
			}
		})
	}
}
