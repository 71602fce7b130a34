package versions

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func parse(t *testing.T, list string) (all []compatibility.Version) {
	t.Helper()
	for text := range strings.FieldsSeq(list) {
		version := compatibility.Version{}
		if err := version.UnmarshalText([]byte(text)); err != nil {
			t.Fatal(err)
		}
		all = append(all, version)
	}
	return all
}

func TestFormatShowsAnUnseenVersion(t *testing.T) {
	cases := map[string]struct {
		highest, format string
		request         Request
		want            string
	}{
		"Newer":                 {highest: "chroma=1.4.1", format: "C", want: "chroma=1.5.0"},
		"Same":                  {highest: "chroma=1.5.9", format: "C", want: "chroma=1.5.9"},
		"Older":                 {highest: "chroma=1.5.9", format: "B", want: "chroma=1.5.9"},
		"Unknown":               {highest: "chroma=1.4.1", want: "chroma=1.4.1"},
		"RestoredFromElsewhere": {format: "C", request: Request{Wanted: parse(t, "chroma=1.4.1")[0]}, want: "chroma=1.5.0"},
		"RestoredForVecturaDB":  {format: "C", request: Request{Wanted: parse(t, "vecturadb=1.0.0-preview.3")[0]}, want: "chroma=1.5.9"},
		"RecordOfTheFunction":   {format: "C", request: Request{Wanted: parse(t, "chroma=1.5.9")[0], Known: parse(t, "chroma=1.5.9")}, want: "chroma=1.5.9"},
		"CopiedFromElsewhere":   {format: "C", request: Request{Wanted: parse(t, "chroma=1.4.1")[0], Known: parse(t, "chroma=1.4.1")}, want: "chroma=1.5.0"},
		"FunctionLostItsRecord": {format: "C", request: Request{Wanted: parse(t, "chroma=1.5.9")[0], Unknown: true}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := Record{Highest: parse(t, tc.highest)}.Written([]string{tc.format}, tc.request)
			if diff := cmp.Diff(parse(t, tc.want), got.Highest); diff != "" {
				t.Errorf("Written(%q): -want, +got:\n%s", tc.format, diff)
			}
		})
	}
}

func TestDataWithoutRecordIsJudgedByItsFormat(t *testing.T) {
	const python, later, preview = "0.x", "later", "vecturadb=1.0.0-preview."
	for name, tc := range map[string]struct {
		format, wanted string
		want           finding.Reason
	}{
		"TestedFormat":       {format: "C", wanted: preview + "3"},
		"OlderFormat":        {format: "B", wanted: preview + "3", want: finding.ProductChangeNotKnown},
		"UntestedPreview":    {format: "C", wanted: preview + "10", want: finding.ProductChangeNotKnown},
		"OwnFormat":          {format: "V2", wanted: preview + "3.post1"},
		"OlderPreview":       {format: "V2", wanted: preview + "1", want: finding.DowngradeChangesFormat},
		"UntestedUpgrade":    {format: "V2", wanted: preview + "9", want: finding.UpgradeNotKnown},
		"WayBack":            {format: "V2", wanted: "chroma=1.5.9", want: finding.ProductChange},
		"LaterForChroma":     {format: later, wanted: "chroma=1.5.9", want: finding.ProductChange},
		"LaterForEarlier":    {format: later, wanted: preview + "1", want: finding.DowngradeChangesFormat},
		"LaterForLater":      {format: later, wanted: preview + "9"},
		"PythonForChroma":    {format: python, wanted: "chroma=1.0.0"},
		"PythonForVecturaDB": {format: python, wanted: preview + "3", want: finding.ProductChangeNotKnown},
	} {
		t.Run(name, func(t *testing.T) {
			request := Request{Wanted: parse(t, tc.wanted)[0]}
			record := Record{}.Written([]string{tc.format}, request)
			switch tc.format {
			case python:
				record = Record{}.WrittenByPython(request)
			case later:
				record = Record{}.WrittenByLaterVecturaDB(request)
			}
			var got finding.Reason
			if verdict := record.Judge(request); !verdict.Allowed {
				got = verdict.Finding().Reason
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("the refusal: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestJudge lets servers open a volume one after the other.
func TestJudge(t *testing.T) {
	type start struct {
		wanted, known string
		unknown       bool
		annotations   map[string]string
		// refused, or never started because its image cannot be pulled.
		refused, unstarted bool
	}
	const old, newer, next, vectura = "chroma=1.4.1", "chroma=1.5.8", "chroma=1.5.9", "vecturadb=1.0.0-preview.3"
	allowDowngrade := map[string]string{v1alpha1.AnnotationAllowDowngrade: v1alpha1.AnnotationTrue}
	const untested = "vecturadb=1.0.0-preview.10"
	allowUntested := map[string]string{v1alpha1.AnnotationAllowUntestedUpgrade: "1.0.0-preview.10"}
	cases := map[string]struct {
		starts []start
		want   string
	}{
		"Upgrade":                          {[]start{{wanted: newer}, {wanted: next, known: newer}}, next},
		"DowngradeOfUnknownData":           {[]start{{wanted: next}, {wanted: newer, unknown: true, refused: true}}, next},
		"PermittedDowngradeOfUnknownData":  {[]start{{wanted: next}, {wanted: newer, unknown: true, annotations: allowDowngrade}}, next},
		"RestoredCloneStartsItsOwnVersion": {[]start{{wanted: next}, {wanted: next, unknown: true}}, next},
		"UnknownDataWithoutRecord":         {[]start{{wanted: next, unknown: true, refused: true}}, ""},
		"IncompleteRecordOfTheFunction":    {[]start{{wanted: next, known: next, unknown: true, refused: true}}, ""},
		"FunctionHasAnOlderRecord":         {[]start{{wanted: next}, {wanted: old, known: old, refused: true}}, next},
		"FunctionHasJudgedAKnownVersion":   {[]start{{wanted: next}, {wanted: newer, known: next}}, next},
		"LastVersionStartsAgain":           {[]start{{wanted: next}, {wanted: newer, known: next}, {wanted: newer, unknown: true}}, next},
		"UnstartedVersionDoesNotCount":     {[]start{{wanted: newer}, {wanted: next, known: newer, unstarted: true}, {wanted: newer, known: next}}, newer},
		"UnstartedVersionNeverCountsLater": {
			[]start{{wanted: newer}, {wanted: next, known: newer, unstarted: true}, {wanted: newer, known: next, unstarted: true}, {wanted: newer, known: next}}, newer,
		},
		"VersionOfARunningPodWasChanged": {[]start{{wanted: newer}, {wanted: newer, known: next}, {wanted: newer, unknown: true}}, next},
		"UntestedUpgradeOfUnknownData":   {[]start{{wanted: vectura}, {wanted: untested, unknown: true, refused: true}}, vectura},
		"PermittedUntestedUpgrade": {
			[]start{{wanted: vectura}, {wanted: untested, unknown: true, annotations: allowUntested}, {wanted: untested, unknown: true}}, untested,
		},
		"OtherProduct": {[]start{{wanted: next}, {wanted: vectura, known: next}}, next + " " + vectura},
		"OtherProductThatTheFunctionForgot": {
			[]start{{wanted: next}, {wanted: vectura, known: next}, {wanted: next, known: next, refused: true}}, next + " " + vectura,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			record, count := Record{}, 0
			for i, s := range tc.starts {
				request := Request{
					Wanted: parse(t, s.wanted)[0], Known: parse(t, s.known), Unknown: s.unknown, Overrides: s.annotations,
				}
				record = record.After(count).With(request)
				verdict := record.Judge(request)
				if verdict.Allowed == s.refused {
					t.Errorf("start %d of %s: allowed is %t: %s", i+1, s.wanted, verdict.Allowed, record.Refused(verdict).Message)
				}
				if verdict.Allowed {
					record = record.Allow(request.Wanted)
				}
				if verdict.Allowed && !s.unstarted {
					count++
				}
			}
			if diff := cmp.Diff(parse(t, tc.want), record.After(count).Highest); diff != "" {
				t.Errorf("highest versions: -want, +got:\n%s", diff)
			}
		})
	}
}
