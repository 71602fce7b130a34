package history

import (
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestLongestGap(t *testing.T) {
	const day = 24 * time.Hour
	for schedule, want := range map[string]time.Duration{
		"* * * * *": time.Minute, "*/25 * * * *": 25 * time.Minute, "@hourly": time.Hour, "0 3 * * *": day, "0 1,22 * * *": 21 * time.Hour,
		"0 9-17 * * 1-5": 64 * time.Hour, "@weekly": 7 * day, "0 3 * * mon": 7 * day, "@monthly": 31 * day, "0 0 31 * *": 61 * day,
		"0 0 1 * 0": 7 * day, "* * * 1-11 *": 31*day + time.Minute, "@yearly": 366 * day, "0 0 29 2 *": 1461 * day,
		"@daily": day, "0 0 1-31 * 0": day, "0 0 2-31 * *": 2 * day, "0 0 1-30 * *": 2 * day, "0 0 * 2-12 *": 32 * day,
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
		if got := judge(spec, Unchanged).Reason; got != want {
			t.Errorf("%s: want %s, got %s", text, want, got)
		}
	}
}
