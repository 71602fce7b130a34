package catalog

import (
	"slices"
	"time"
)

// Expired returns the IDs of the earlier snapshots that a new one replaces, except those from before losses. Keep says
// how many complete ones to keep, like daily: 7.
func Expired(of Source, earlier []Snapshot, saved Snapshot, keep map[string]int, losses Losses) []string {
	has := saved.Contents()
	if saved.incomplete() {
		keep = map[string]int{"last": 3, "daily": 7}
	}
	if len(keep) == 0 || has.Records == 0 { // If the data was lost, only the old backups have it.
		return nil
	}
	series := slices.DeleteFunc(append(slices.Clone(earlier), saved), func(s Snapshot) bool {
		return s.Steps != nil || !slices.Contains(s.Tags, of.seriesFor(has).tag)
	})
	return unneeded(of, earlier, saved, beyondPolicy(series, keep), losses)
}

// unneeded returns the IDs of the expired snapshots that nothing else keeps, and of their steps. Until a continuous
// backup moves on to the new snapshot, the newest writes need the one before.
func unneeded(of Source, earlier []Snapshot, saved Snapshot, expired []Snapshot, losses Losses) (ids []string) {
	current, _ := NewestOfLineage(earlier, of, saved.Contents().Lineage)
	for _, full := range expired {
		if full.ID == saved.ID || losses.keeps(full) || full.ID == current.ID || hasStepsAfter(earlier, full, saved.Time) {
			continue
		}
		ids = append(append(ids, snapshotsOfSteps(earlier, full.firstID())...), full.ID)
	}
	return ids
}

func hasStepsAfter(all []Snapshot, full Snapshot, t time.Time) bool {
	s := continued(all, full)
	return s.Steps != nil && s.Time.After(t)
}
