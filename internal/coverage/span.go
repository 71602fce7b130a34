package coverage

import "time"

// A Span of whole seconds, including both ends.
type Span struct{ From, To time.Time }

// Covers says whether the span has the second of a time.
func (s Span) Covers(at time.Time) bool {
	return at.Unix() >= s.From.Unix() && at.Unix() <= s.To.Unix()
}

// Empty spans cover no time.
func (s Span) Empty() bool { return s.From.IsZero() || s.To.Before(s.From) }
