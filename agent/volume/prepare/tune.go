package prepare

import (
	"cmp"
	"context"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/tuning"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// tuningLevel for the next server.
func (o Options) tuningLevel() v1alpha1.Tuning {
	if !o.Wanted.IsTunable() {
		return v1alpha1.TuningNone
	}
	return cmp.Or(o.Tuning, v1alpha1.TuningStandard)
}

// longestParking is how long a start may wait while the agent deletes the words of the full-text index.
const longestParking = 5 * time.Second

// tune the database for the next server, or remove the tuning. A known server gives the same answers either way, so after a failure the
// next start tries again. It returns an error only if it cannot undo the tuning.
func tune(ctx context.Context, db *sqlite.Stopped, level v1alpha1.Tuning, checked checkResult) error {
	switch {
	case checked.status.State == v1alpha1.VolumeDatabaseDamaged:
		if parked, _ := tuning.IsParked(ctx, db); parked && level == v1alpha1.TuningNone {
			return sqlite.ErrDatabaseDamaged
		}
	case level == v1alpha1.TuningNone:
		return cmp.Or(tuneIndexes(ctx, db, level), tuning.RestoreFullText(ctx, db))
	case checked.finished:
		_ = tuning.ParkFullText(ctx, db, longestParking)
		// The indexes must not take the space that the history of the log needs.
		if disk, err := sqlite.Space(ctx, db); err == nil && !disk.Short() {
			_ = tuneIndexes(ctx, db, level)
		}
	}
	return nil
}

func tuneIndexes(ctx context.Context, db *sqlite.Stopped, level v1alpha1.Tuning) error {
	change, err := tuning.Plan(ctx, db, level, tuning.Stopped)
	if err != nil {
		return nil //nolint:nilerr // The check has reported a database that cannot be read.
	}
	return change.Apply(ctx, db)
}
