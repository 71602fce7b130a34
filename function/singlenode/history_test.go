package singlenode

import (
	"cmp"
	"slices"
	"strconv"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestLongestGap(t *testing.T) {
	const day = 24 * time.Hour
	for schedule, want := range map[string]time.Duration{
		"* * * * *": time.Minute, "*/25 * * * *": 25 * time.Minute, "@hourly": time.Hour, "0 3 * * *": day, "0 1,22 * * *": 21 * time.Hour,
		"0 9-17 * * 1-5": 64 * time.Hour, "@weekly": 7 * day, "0 3 * * mon": 7 * day, "@monthly": 31 * day, "0 0 31 * *": 61 * day,
		"0 0 1 * 0": 7 * day, "* * * 1-11 *": 31*day + time.Minute, "@yearly": 366 * day, "0 0 29 2 *": 1461 * day,
		"0 0 30 2 *": 0, "61 * * * *": 0, "TZ=UTC": 0, "": 0,
	} {
		if got := longestGap(schedule); got != want {
			t.Errorf("longestGap(%q): want %s, got %s", schedule, want, got)
		}
	}
}

func TestHistoryFinding(t *testing.T) {
	for text, want := range map[string]finding.Reason{
		"{storage: {}}":            finding.HistoryAsSpecified,
		"{storage: {history: 0s}}": finding.HistoryAsSpecified,
		"{storage: {history: 24h}, backup: {schedule: '@daily'}}": finding.HistoryAsSpecified,
		"{storage: {history: 23h}, backup: {schedule: '@daily'}}": finding.HistoryTooShort,
		"{storage: {history: 0s}, backup: {schedule: '@daily'}}":  finding.HistoryTooShort,
		"{storage: {}, backup: {schedule: '@weekly'}}":            finding.HistoryTooShort,
		"{storage: {keepLog: false}}":                             finding.HistoryAsSpecified,
		"{storage: {keepLog: false, history: 0s}}":                finding.HistoryAsSpecified,
		"{storage: {keepLog: false, history: 1h}}":                finding.HistoryWithoutLog,
	} {
		var spec chroma.ChromaSpec
		if err := yaml.Unmarshal([]byte(text), &spec); err != nil {
			t.Fatal(err)
		}
		if got := historyFinding(spec, nil).Reason; got != want {
			t.Errorf("%s: want %s, got %s", text, want, got)
		}
	}
}

// TestInvalidTimes in requests that did not pass the API server, like those of crossplane composition render.
func TestInvalidTimes(t *testing.T) {
	const at = "2026-12-18T09:41:07Z"
	for text, want := range map[string]string{
		"history: 0s": "", "history: 2d": invalidHistory, "history: ''": invalidHistory, "history: 48": invalidHistory,
		"history: -1h": invalidHistory, "history: 99999h": invalidHistory, "history: 999999999h": invalidHistory,
		"source: {backup: {at: " + at + "}}": "", "source: {backup: {at: 10m}}": invalidAt, "source: {backup: {at: 7}}": invalidAt,
		"source: {backup: {at: 2026-12-18T09:41:07.5Z}}": invalidAt, "source: {backup: {at: " + at + ", before: " + at + "}}": atAndBefore,
	} {
		xr := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte("{kind: Chroma, spec: {storage: {size: 1Gi, "+text+"}}}"), &xr.Object); err != nil {
			t.Fatal(err)
		}
		w, err := observe(reconcile.Request{XR: xr, Name: "demo", Namespace: "default"})
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		if got := w.invalid().Detail; got != want {
			t.Errorf("%s: want %q, got %q", text, want, got)
		}
	}
}

func TestHistoryGoesBack(t *testing.T) {
	hour := &metav1.Duration{Duration: time.Hour}
	for _, histories := range [][2]*metav1.Duration{{nil, hour}, {hour, nil}, {hour, {}}} {
		wanted := chroma.ChromaSpec{Storage: &chroma.Storage{StorageClass: "fast", History: histories[0]}}
		last := withPodFields(chroma.ChromaSpec{}, chroma.ChromaSpec{Storage: &chroma.Storage{History: histories[1]}})
		got, want := withPodFields(wanted, last).Storage, cmp.Or(histories[1], &metav1.Duration{Duration: chroma.DefaultHistory}).Duration
		if got.HistoryOrDefault() != want || got.StorageClass != "fast" || wanted.Storage.History != histories[0] {
			t.Errorf("%v: want %s in a copy of the storage, got %+v", histories, want, got)
		}
	}
}

// TestRequestInGitIsRemembered while other requests come and go.
func TestRequestInGitIsRemembered(t *testing.T) {
	w := world{chroma: &chroma.Chroma{Status: chroma.ChromaStatus{Compact: &chroma.CompactResult{Request: "git"}}}}
	w.chroma.SetAnnotations(map[string]string{chroma.AnnotationCompact: "git"})
	for i := range 3 * mostEarlierCompacts {
		w.observedCompacts().with(&chroma.CompactResult{Request: strconv.Itoa(i)}).writeStatus(&w.chroma.Status)
	}
	if got := w.chroma.Status.EarlierCompactRequests; len(got) != mostEarlierCompacts || !slices.Contains(got, "git") {
		t.Errorf("want %d requests, and git among them, got %v", mostEarlierCompacts, got)
	}
}
