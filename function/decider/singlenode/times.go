package singlenode

import (
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// What is wrong with history or at, for requests that did not pass the API server.
const (
	invalidHistory = "spec.storage.history must be a duration from 0s to 87600h with the units h, m or s, like 48h for " +
		"two days"
	invalidAt = "spec.storage.source.backup.at must be a time in whole seconds with its time zone, like " +
		"2026-12-18T09:41:07Z"
	atAndBefore = "spec.storage.source.backup has both at and before: keep at for the records of that second, or " +
		"before for the last backup before that time"
)

// withoutUnreadableTimes removes the values with which the whole composite could not be decoded, and says what is wrong
// with one of them.
func withoutUnreadableTimes(xr *unstructured.Unstructured) (readable *unstructured.Unstructured, problem string) {
	remove := func(why string, parse func(string) error, path ...string) {
		value, _, _ := unstructured.NestedFieldNoCopy(xr.Object, path...)
		if text, _ := value.(string); value != nil && parse(text) != nil {
			xr, problem = xr.DeepCopy(), why
			unstructured.RemoveNestedField(xr.Object, path...)
		}
	}
	remove(
		invalidAt,
		func(text string) error { return new(time.Time).UnmarshalText([]byte(text)) },
		"spec",
		"storage",
		"source",
		"backup",
		"at",
	)
	parseDuration := func(text string) error {
		_, err := time.ParseDuration(text)
		return err //nolint:wrapcheck // Only nil counts.
	}
	remove(invalidHistory, parseDuration, "spec", "storage", "history")
	// Only a feature depends on each of these values, so it gets one that its condition reports.
	for _, path := range [][]string{{"spec", "gateway", "holdTimeout"}, {"spec", "backup", "continuous", "interval"}} {
		value, _, _ := unstructured.NestedFieldNoCopy(xr.Object, path...)
		if text, _ := value.(string); value != nil && parseDuration(text) != nil {
			xr = xr.DeepCopy()
			_ = unstructured.SetNestedField(xr.Object, "0s", path...) // The field exists.
		}
	}
	return xr, problem
}

// invalidTimes says what is wrong with history or at. Empty: nothing is.
func invalidTimes(storage *chroma.Storage) string {
	switch history, source := storage.HistoryOrDefault(), storage.Source; {
	case history < 0, history > chroma.LongestHistory:
		return invalidHistory
	case source == nil, source.Backup.At == nil:
		return ""
	case source.Backup.At.Unix() <= 0, source.Backup.At.Nanosecond() != 0:
		return invalidAt
	case source.Backup.Before != nil:
		return atAndBefore
	}
	return ""
}
