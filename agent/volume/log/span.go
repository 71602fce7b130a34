package log

import (
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// NotCoveredError says that the log of a copy does not have all records of a time.
type NotCoveredError struct {
	// Covered are the times that the copy restores. It can be empty.
	Covered coverage.Span
}

func (e NotCoveredError) Error() string {
	if e.Covered.Empty() {
		return "the copy has no history"
	}
	return fmt.Sprintf("the copy covers only the times from %s to %s", e.Covered.From.Format(time.RFC3339), e.Covered.To.Format(time.RFC3339))
}
