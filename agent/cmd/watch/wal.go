package watch

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
)

// guardWAL until the Pod ends.
func (s *sidecar) guardWAL(ctx context.Context, guard *brake.Guard, log func(error)) {
	defer func() { _ = guard.Close() }() // No transaction is open, so an error loses nothing.
	for logged := ""; ; {
		guard.Wait(ctx)
		select {
		case <-ctx.Done():
			return
		case <-s.lost:
			return
		default:
		}
		// The log would otherwise have a lasting error four times a second.
		if err := guard.Look(ctx); err != nil && ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			log(fmt.Errorf("cannot empty the WAL: %w", err))
		}
	}
}
