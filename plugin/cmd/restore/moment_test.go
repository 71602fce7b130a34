package restore

import (
	"strings"
	"testing"
	"time"
)

func TestParseMoment(t *testing.T) {
	now := time.Date(2026, 12, 18, 10, 0, 0, 5e8, time.UTC)
	for text, want := range map[string]string{
		"2026-12-18T09:41:07Z":      "at 2026-12-18T09:41:07Z",
		"2026-12-18T09:41:07.000Z":  "at 2026-12-18T09:41:07Z",
		"2026-12-18T10:41:07+01:00": "at 2026-12-18T09:41:07Z",
		"10m":                       "at 2026-12-18T09:50:00Z",
		"0s":                        "at 2026-12-18T10:00:00Z",
		"2026-12-18T10:00:01Z":      "in the future",
		"2026-12-18T09:41:07-01:00": "in the future",
		"2026-12-18T09:41:07.3Z":    "before it is 2026-12-18T09:41:06Z",
		"2026-12-18T09:41:07":       "with its zone",
		"2026-02-30T09:41:07Z":      "must be a time",
		"0001-01-01T00:00:00Z":      "before any backup",
		"999999h":                   "before any backup",
		"-10m":                      "negative",
		"10":                        "must be a time",
		"":                          "must be a time",
	} {
		at, err := parseMoment(text, now)
		got := "at " + at.Format(time.RFC3339Nano)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%q: want %q, got %q", text, want, got)
		}
	}
}
