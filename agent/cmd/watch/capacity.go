package watch

import (
	"context"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/node"
	"github.com/function-chroma/function-chroma/agent/openfiles"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
)

// followCapacity of the volume and the memory until the Pod ends.
func (s *sidecar) followCapacity(ctx context.Context, server *openfiles.Raiser, guard *brake.Guard, log func(error)) {
	gauge := keeper.Gauge{
		Folder: s.Folder, Name: node.VolumeName(s.Folder), Guard: guard, State: s.state,
		Memory: func() (used, limit int64) { return server.Memory(), node.MemoryLimit() },
	}
	for logged := ""; ; {
		select {
		case <-ctx.Done():
			return
		case <-s.lost:
			return
		case <-time.After(keeper.GaugeInterval):
		}
		// The log would otherwise have a lasting error four times a second.
		if err := gauge.Look(ctx); err != nil && ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			log(fmt.Errorf("cannot follow the free space: %w", err))
		}
	}
}
