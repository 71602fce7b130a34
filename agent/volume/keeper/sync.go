package keeper

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// SyncIndexes of a server that has ended, and note that in the state. Another Node can then trust them as this one
// does, and need not read all vectors twice before its server starts.
func SyncIndexes(ctx context.Context, folder, boot string) error {
	s, err := state.Read(folder)
	// If prepare has failed, the state is from another boot, and nobody has checked what its end did to the indexes.
	if err != nil || boot == "" || s.Host.Boot != boot {
		return err
	}
	s.Synced, err = volume.DigestIndexes(folder, s.Record.Starts, func(path string) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		return errors.Join(file.Sync(), file.Close())
	})
	if err != nil {
		return fmt.Errorf("another Node will compare every vector: %w", err)
	}
	return state.Write(folder, s)
}
