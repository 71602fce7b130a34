package keeper

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// CheckAll lets the next start of the Pod compare every vector, and try again to build an index that needed too much
// memory. The request needs no token, so it is written only once.
func CheckAll(folder string) error {
	if s, err := state.Read(folder); err != nil || s.CheckAll {
		return err
	}
	attempts, err := filepath.Glob(filepath.Join(folder, repair.UUID+repair.Attempted))
	for _, attempt := range attempts {
		err = errors.Join(err, os.Remove(attempt))
	}
	if err != nil {
		return fmt.Errorf("cannot allow another attempt to build an index: %w", err)
	}
	return state.Update(folder, func(s *state.State) { s.CheckAll = true })
}

// BackedUp remembers when the last successful backup was started.
func BackedUp(folder string, began time.Time) error {
	return state.Update(folder, func(s *state.State) { s.BackedUp = began })
}
