package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
)

// Forget the old snapshots of this Chroma that a new one replaces, except those from before losses. Keep says how many
// complete ones to keep, like daily: 7. While the repository is locked, the snapshots stay until the next backup.
func (r Restic) Forget(ctx context.Context, of Source, saved Contents, keep map[string]int, losses Losses) (err error) {
	if len(saved.Incomplete) > 0 {
		keep = map[string]int{"last": 3, "daily": 7}
	}
	if len(keep) == 0 || saved.Records == 0 { // If the data was lost, only the old backups have it.
		return nil
	}
	selection := []string{"--group-by=", "--tag=" + of.seriesFor(saved).tag}
	for _, period := range slices.Sorted(maps.Keys(keep)) {
		selection = append(selection, "--keep-"+period+"="+strconv.Itoa(keep[period]))
	}
	if len(losses) > 0 {
		if selection, err = r.expired(ctx, selection, losses); len(selection) == 0 {
			return err
		}
	}
	_, err = r.run(ctx, r.Scratch, append([]string{"forget", "--prune", "--retry-lock=5m"}, selection...)...)
	if failed(err, exitLocked) {
		return nil
	}
	return err
}

// expired returns the IDs that neither a policy nor a loss keeps. restic itself can only keep a snapshot by a tag, and
// a new tag would change the ID that users know.
func (r Restic) expired(ctx context.Context, policy []string, losses Losses) (ids []string, err error) {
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
		for _, s := range slices.DeleteFunc(group.Remove, losses.keeps) {
			ids = append(ids, s.ID)
		}
	}
	return ids, nil
}
