package watch

import (
	"context"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

const (
	// trimInterval is how often watch looks at the size of the WAL.
	trimInterval = 250 * time.Millisecond
	// trimRetry is the pause after an error, which the log would otherwise have four times a second.
	trimRetry = time.Minute
)

// trimWAL until the Pod ends.
func (s *sidecar) trimWAL(ctx context.Context, log func(error)) {
	trimmer := sqlite.Trimmer{Folder: s.Folder}
	for pause := trimInterval; ; {
		select {
		case <-ctx.Done():
			return
		case <-s.lost:
			return
		case <-time.After(pause):
		}
		pause = trimInterval
		if err := trimmer.Trim(ctx); err != nil && ctx.Err() == nil {
			log(fmt.Errorf("cannot empty the WAL: %w", err))
			pause = trimRetry
		}
	}
}
