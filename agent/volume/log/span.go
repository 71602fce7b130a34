package log

import (
	"fmt"
	"time"
)

// A Span of whole seconds, including both ends.
type Span struct{ From, To time.Time }

// Covers says whether the span has the second of a time.
func (s Span) Covers(at time.Time) bool {
	return at.Unix() >= s.From.Unix() && at.Unix() <= s.To.Unix()
}

// Empty spans cover no time.
func (s Span) Empty() bool { return s.From.IsZero() || s.To.Before(s.From) }

// NotCoveredError says that the log of a copy does not have all records of a time.
type NotCoveredError struct {
	// Covered are the times that the copy restores. It can be empty.
	Covered Span
}

func (e NotCoveredError) Error() string {
	if e.Covered.Empty() {
		return "the copy has no history"
	}
	return fmt.Sprintf("the copy covers only the times from %s to %s", e.Covered.From.Format(time.RFC3339), e.Covered.To.Format(time.RFC3339))
}
