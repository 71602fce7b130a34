package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"
)

// Forget the earlier snapshots of this Chroma that a new one replaces, except those from before losses. Keep says how
// many complete ones to keep, like daily: 7. While the repository is locked, the snapshots stay until the next backup.
func (r Restic) Forget(
	ctx context.Context, of Source, earlier []Snapshot, saved Snapshot, keep map[string]int, losses Losses,
) error {
	has := saved.Contents()
	if saved.incomplete() {
		keep = map[string]int{"last": 3, "daily": 7}
	}
	if len(keep) == 0 || has.Records == 0 { // If the data was lost, only the old backups have it.
		return nil
	}
	keep = maps.Clone(keep)
	if keep["last"] > 0 && !saved.incomplete() {
		keep["last"] += interimAmongLast(earlier, of, keep["last"]-1)
	}
	policy := []string{"--group-by=", "--tag=" + of.seriesFor(has).tag}
	for _, period := range slices.Sorted(maps.Keys(keep)) {
		policy = append(policy, "--keep-"+period+"="+strconv.Itoa(keep[period]))
	}
	expired, err := r.expired(ctx, policy)
	if err == nil {
		err = r.forget(ctx, unneeded(of, earlier, saved, expired, losses), "--retry-lock=5m")
	}
	if IsLocked(err) && has.Lineage == "" { // With steps, the next backup can meet a lock too.
		return nil
	}
	return err
}

// interimAmongLast counts the interim backups that would take the places of some others.
func interimAmongLast(all []Snapshot, of Source, others int) (count int) {
	for _, s := range slices.Backward(all) {
		switch {
		case others == 0, !s.counted(), s.UID() != of.UID:
		case s.Contents().Interim:
			count++
		default:
			others--
		}
	}
	return count
}

// unneeded returns the IDs of the expired snapshots that nothing else keeps, and of their steps. Until a continuous
// backup moves on to the new snapshot, the newest writes need the one before.
func unneeded(of Source, earlier []Snapshot, saved Snapshot, expired []Snapshot, losses Losses) (ids []string) {
	current, _ := NewestOfLineage(earlier, of, saved.Contents().Lineage)
	for _, full := range expired {
		// A backup that has ended during this one can have steps that the list lacks too.
		isListed := slices.ContainsFunc(earlier, func(s Snapshot) bool { return s.ID == full.ID })
		if !isListed || losses.keeps(full) || full.ID == current.ID || hasStepsAfter(earlier, full, saved.Time) {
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

// forget snapshots, and delete their data.
func (r Restic) forget(ctx context.Context, ids []string, flags ...string) error {
	for some := range slices.Chunk(ids, 10_000) { // A command line has a limit.
		if _, err := r.run(ctx, r.Scratch, slices.Concat([]string{"forget", "--prune"}, flags, some)...); err != nil {
			return err
		}
	}
	return nil
}

// expired returns the snapshots that a policy does not keep. restic itself can only keep others by a tag, and a new tag
// would change the ID that users know.
func (r Restic) expired(ctx context.Context, policy []string) (all []Snapshot, err error) {
	output, err := r.run(ctx, r.Scratch, append([]string{"forget", "--dry-run", "--no-lock"}, policy...)...)
	if err != nil {
		return nil, err
	}
	var groups []struct {
		Remove []Snapshot `json:"remove"`
	}
	if err := json.Unmarshal(output, &groups); err != nil {
		return nil, fmt.Errorf("cannot read what restic would delete: %w", err)
	}
	for _, group := range groups {
		all = append(all, group.Remove...)
	}
	return all, nil
}
