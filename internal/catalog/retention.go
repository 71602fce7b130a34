package catalog

import (
	"fmt"
	"slices"
	"time"
)

// A Reason says why retention keeps or deletes a backup.
type Reason string

// The reasons, by their rank.
const (
	KeptAsNewest    Reason = "it has the newest data"
	KeptInDoubt     Reason = "restic could not read all snapshots"
	KeptBeforeEmpty Reason = "the new backup has no records"
	KeptForLoss     Reason = "it has records that were lost since"
	KeptAsAbandoned Reason = "its volume was replaced less than a week ago"
	KeptForSteps    Reason = "new steps can still continue it"
	KeptByPolicy    Reason = "the retention policy includes it"

	DeletedWithoutFull Reason = "the repository has lost the full backup of these steps"
	DeletedAsReplaced  Reason = "a later backup restores each of its seconds"
	DeletedByPolicy    Reason = "the retention policy no longer includes it"
)

// Deletes says whether a backup is deleted for this reason.
func (r Reason) Deletes() bool {
	return r == DeletedWithoutFull || r == DeletedAsReplaced || r == DeletedByPolicy
}

// A Verdict of retention about one backup.
type Verdict struct {
	Backup Backup
	Reason Reason
}

func (v Verdict) String() string {
	if v.Reason.Deletes() {
		return fmt.Sprintf("Deleting the backup %.8s, because %s.", v.Backup.ID, v.Reason)
	}
	return fmt.Sprintf("Keeping the backup %.8s, because %s.", v.Backup.ID, v.Reason)
}

// Verdicts of retention, the newest backup first.
type Verdicts []Verdict

// Expired returns restic's IDs of the snapshots to delete.
func (v Verdicts) Expired() (ids []string) {
	for i := range v {
		if v[i].Reason.Deletes() {
			ids = append(ids, idsOf(v[i].Backup.bySnapshot())...)
		}
	}
	return ids
}

func idsOf(all []Backup) (ids []string) {
	for i := range all {
		ids = append(ids, all[i].ID)
	}
	return ids
}

// Retain judges the backups of an object after a new one has been read back. Keep says how many complete backups stay,
// like daily: 7. Only an incomplete backup replaces incomplete ones.
func (c Catalog) Retain(saved Backup, keep map[string]int) Verdicts {
	if !saved.isComplete() {
		keep = map[string]int{"last": 3, "daily": 7}
	}
	inSeries := func(b Backup) bool { return b.UID == saved.UID && b.isComplete() == saved.isComplete() }
	earlier := where(c.before(saved), func(b Backup) bool { return inSeries(b) && b.Steps == nil })
	r := retention{
		saved: saved, newer: c.after(saved), losses: c.currentLosses(saved),
		sawAll: len(c.unreadable) == 0 && len(saved.recordedLosses) > 0,
	}
	r.continued, _ = lastOfLineage(earlier, saved.UID, saved.Lineage)
	r.policy = keptByPolicy(append(earlier, saved), keep)
	r.abandoned = c.abandonedChains(saved, agreedTime(earlier, saved))
	var verdicts Verdicts
	ends := map[string]Backup{}
	for _, b := range c.byName[saved.Of] {
		if b.Steps != nil {
			ends[b.chain] = b
		}
	}
	for _, b := range slices.Backward(where(c.byName[saved.Of], inSeries)) {
		end, hasSteps := ends[b.chain]
		if !hasSteps {
			end = b
		}
		reason := r.judge(b, end)
		if b.ID == saved.ID || b.Steps == nil && !reason.Deletes() && reason != KeptAsNewest {
			r.kept = append(r.kept, b)
		}
		verdicts = append(verdicts, Verdict{Backup: b, Reason: reason})
	}
	return verdicts
}

// agreedTime is the earlier time of the last two full backups, because one clock can be ahead.
func agreedTime(earlier []Backup, saved Backup) time.Time {
	if len(earlier) > 0 && earlier[len(earlier)-1].Time.Before(saved.Time) {
		return earlier[len(earlier)-1].Time
	}
	return saved.Time
}

// currentLosses are those of a new backup, and those of any object with its name whose week has not ended.
func (c Catalog) currentLosses(saved Backup) Losses {
	losses, seen := c.LossesAt(saved), map[string]bool{}
	for _, b := range slices.Backward(c.byName[saved.Of]) {
		if seen[b.UID] || !b.isComparable() {
			continue
		}
		seen[b.UID] = true
		hasEnded := func(l Loss) bool { return b.UID != saved.UID && !saved.Time.Before(l.until()) }
		losses = append(losses, slices.DeleteFunc(c.LossesAt(b), hasEnded)...)
	}
	return losses
}

// retention has the facts for the verdicts after one backup.
type retention struct {
	saved Backup
	// newer backups have not been read back yet, so they replace nothing.
	newer []Backup
	// sawAll says that the listings before and after the backup were complete.
	sawAll bool
	losses Losses
	// abandoned has the chains of replaced volumes.
	abandoned map[string]bool
	// continued gets the steps until the continuous backup notices the saved one.
	continued Backup
	policy    map[string]bool
	// kept has the full backups that stay, from the saved one back to the one being judged.
	kept []Backup
}

// judge a backup, given the end of its chain.
func (r retention) judge(b, end Backup) Reason {
	switch {
	case b.ID == r.saved.ID, slices.ContainsFunc(r.newer, end.sameEntry):
		return KeptAsNewest
	case !r.sawAll:
		return KeptInDoubt
	case r.saved.isEmpty():
		return KeptBeforeEmpty
	case r.losses.needs(b):
		return KeptForLoss
	case r.abandoned[b.chain]:
		return KeptAsAbandoned
	case b.chain == r.continued.chain:
		return KeptForSteps
	case b.Full() == nil:
		return DeletedWithoutFull
	case !r.policy[b.Full().ID]:
		return DeletedByPolicy
	case (b.Steps != nil || b.Interim) && slices.ContainsFunc(r.kept, end.isReplacedBy):
		return DeletedAsReplaced
	}
	return KeptByPolicy
}

// isReplacedBy says whether a later backup restores each second from the full part of this one to its last step.
func (b Backup) isReplacedBy(later Backup) bool {
	return later.Lineage == b.Lineage && later.Time.After(b.Time) &&
		!later.History.Empty() && !later.History.From.After(b.Full().Time)
}

// RepeatedSteps returns restic's IDs of an object's snapshots whose steps a later snapshot has too.
func (c Catalog) RepeatedSteps(of Source) (ids []string) {
	if len(c.unreadable) > 0 {
		return nil
	}
	for _, b := range c.byName[of.Of()] {
		if b.UID == of.UID && b.Steps != nil {
			ids = append(ids, idsOf(b.Steps.shorter)...)
		}
	}
	return ids
}
