package repository

import (
	"time"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// copiedAt returns a time before which the copy of an older agent has all writes. Such a copy does not store when it
// began, but its small file arrives first.
func copiedAt(arrived, snapshot time.Time) time.Time {
	if snapshot.Before(arrived) {
		arrived = snapshot
	}
	return arrived.Add(-coverage.Margin)
}
