package watch

import (
	"context"
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/node"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// newRoomMaker returns the parts that keep the volume from filling up.
func (s *sidecar) newRoomMaker(log func(error)) *keeper.RoomMaker {
	kills := node.Kills{}
	return &keeper.RoomMaker{
		Gauge: &keeper.Gauge{
			Folder: s.Folder, Name: node.VolumeName(s.Folder), Guard: brake.NewGuard(s.Folder), State: s.state,
			Memory: func() (used, limit, killedAt int64) {
				kills = kills.After(s.files.Processes(), node.CountKills(), time.Now()) // The Gauge makes one call at a time.
				return s.files.Memory(), node.MemoryLimit(), kills.Last
			},
		},
		Keeper: &keeper.Keeper{
			Folder: s.Folder, History: ptr.Deref(s.History, v1alpha1.DefaultHistory), State: s.state, Answers: s.answers,
		},
		Log: func(err error) { log(fmt.Errorf("cannot make room for a write: %w", err)) },
	}
}

// followCapacity of the volume and the memory until the Pod ends.
func (s *sidecar) followCapacity(ctx context.Context, gauge *keeper.Gauge, log func(error)) {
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
