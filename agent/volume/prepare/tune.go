package prepare

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/tuning"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// tuningLevel for the next server.
func (o Options) tuningLevel() v1alpha1.Tuning {
	if !tuning.Suits(o.Wanted) {
		return v1alpha1.TuningNone
	}
	return cmp.Or(o.Tuning, v1alpha1.TuningStandard)
}

// longestParking is how long a start may wait while the agent deletes the words of the full-text index.
const longestParking = 5 * time.Second

// tune the database for the next server, or remove the tuning. A known server gives the same answers either way, so after a failure the
// next start tries again. But an unknown version must find Chroma's own tables, so a failure refuses its first start.
func tune(ctx context.Context, db *sqlite.Stopped, options Options, last compatibility.Version, checked checkResult) (refusal *v1alpha1.VolumeStatus) {
	if checked.status.State == v1alpha1.VolumeDatabaseDamaged {
		return nil
	}
	level := options.tuningLevel()
	if level != v1alpha1.TuningNone {
		if checked.finished {
			_ = tuning.ParkFullText(ctx, db, longestParking)
			// The indexes must not take the space that the history of the log needs.
			if disk, err := sqlite.Space(ctx, db); err == nil && !disk.Short() {
				_ = tuneIndexes(ctx, db, level)
			}
		}
		return nil
	}
	err := cmp.Or(tuneIndexes(ctx, db, level), tuning.RestoreFullText(ctx, db))
	if err == nil || options.Wanted.Known() || last.Equal(options.Wanted) {
		return nil
	}
	// The function starts the last version again only after a refusal with collections.
	return &v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused, Collections: []string{"…"}, Message: fmt.Sprintf(
		"The agent cannot bring back Chroma's own SQL indexes for %s: %v. If the volume lacks space, raise spec.storage.size.", options.Wanted.Title(), err)}
}

func tuneIndexes(ctx context.Context, db *sqlite.Stopped, level v1alpha1.Tuning) error {
	change, err := tuning.Plan(ctx, db, level, tuning.Stopped)
	if err != nil {
		return nil //nolint:nilerr // The check has reported a database that cannot be read.
	}
	return change.Apply(ctx, db)
}
