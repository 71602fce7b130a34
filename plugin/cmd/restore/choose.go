package restore

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A chosenBackup fills a new volume.
type chosenBackup struct {
	*chroma.BackupStatus

	// full is the backup without its steps.
	full chroma.BackupStatus
	// isRead says that a Job has read the whole backup from the store.
	isRead bool
	// isLast says that the list has no newer data.
	isLast bool
	// isListed is false for a backup from the status.
	isListed bool
	// wasReported says that the status had the backup at the choice. It can get it while the user reads the question.
	wasReported bool
	// aboutSteps tells of steps that the backup lacks. It can be empty.
	aboutSteps string
}

// chooseWhole chooses the backup of a request without a time. If the listing has failed, the status stands in.
func (o *options) chooseWhole(
	v *live.View, request chroma.RestoreRequest, all []chroma.BackupStatus, listErr error,
) (*chosenBackup, error) {
	if damage := backups.DamageIn(all); damage != "" && request.Snapshot == latest {
		return nil, exit.Errorf(exit.Refused, "nothing was changed: %s", damage)
	}
	for _, known := range []*chroma.BackupStatus{v.Chroma.Status.Backup, v.Chroma.Status.IncompleteBackup} {
		if known == nil || !isOwn(v, request) {
			continue
		}
		if at := slices.IndexFunc(all, func(b chroma.BackupStatus) bool { return b.Snapshot == known.Snapshot }); at >= 0 {
			// The repository does not have all warnings, but only it marks the first backup of a replaced volume.
			reported := *known
			reported.ConfirmedLoss = all[at].ConfirmedLoss
			all[at] = reported
		} else if listErr != nil {
			all = append(all, *known)
		}
	}
	listed := slices.Clone(all)
	all = slices.DeleteFunc(all, func(b chroma.BackupStatus) bool { return !matches(&b, request.Snapshot) })
	missesSteps := listErr != nil && request.Snapshot == latest && live.BackupsOf(v.Object).IsContinuous()
	switch {
	case len(all) == 0 && listErr != nil:
		return nil, fmt.Errorf("cannot list the backups of %s, so nothing was changed: %w", request.Of, listErr)
	case len(all) == 0, len(all) > 1 && request.Snapshot != latest:
		return nil, exit.Errorf(exit.Refused, "%d backups of %s match %s, so nothing was changed. "+
			"Name the object of the backup with --of NAMESPACE/NAME, or list the IDs: kubectl chroma backup list %s",
			len(all), request.Of, request.Snapshot, change.Arguments(v.Object))
	case missesSteps && !o.Dry():
		return nil, fmt.Errorf("cannot list the steps of the continuous backup, so nothing was changed: %w\n"+
			"Fix this, and run the command again. To lose all writes after %s, name the backup %.8s instead of latest",
			listErr, live.Timestamp(all[0].Time.Time), all[0].Snapshot)
	case listErr != nil:
		fmt.Fprintln(o.Streams.ErrOut, "note: the backup is from the status, not from the repository:", listErr)
	}
	choice := catalog.Choice{Of: request.Of, Snapshot: request.Snapshot, Owner: ownerUID(v)}
	chosen, err := chooseListed(listed, choice, v.Chroma.Status.Backup)
	if err != nil {
		return nil, exit.Errorf(exit.Refused, "nothing was changed: %w", err)
	}
	one, err := entryOf(v, listed, chosen)
	if err != nil {
		return nil, err
	}
	one.isListed, one.aboutSteps = listErr == nil, stepsLeftOut(listed, one.BackupStatus)
	if missesSteps {
		one.aboutSteps = "Without --dry-run, the command adds the steps of the continuous backup, and says their time."
	}
	return one, nil
}

// chooseAt chooses the backup of a request with a time. Unlike a new Chroma, a replacement cannot just try one.
func chooseAt(v *live.View, request chroma.RestoreRequest, all []chroma.BackupStatus) (*chosenBackup, error) {
	unknown := catalog.Examined{}
	for i := range all {
		if !backups.HasTimes(&all[i]) {
			unknown[all[i].Snapshot] = coverage.Span{}
		}
	}
	choice := catalog.Choice{Of: request.Of, Snapshot: request.Snapshot}
	chosen, err := catalog.FromList(request.Of, all).ChooseAt(choice, request.At.Time, unknown)
	if err != nil {
		return nil, exit.Errorf(exit.Refused, "the volume was not replaced: %w", err)
	}
	return entryOf(v, all, chosen)
}

// entryOf a backup in the list from which it was chosen.
func entryOf(v *live.View, all []chroma.BackupStatus, chosen catalog.Backup) (*chosenBackup, error) {
	one := withID(all, chosen.ID)
	if chosen.Full() == nil {
		return nil, exit.Errorf(exit.Refused, "the repository has lost the full backup %.8s, which the steps in %.8s need, "+
			"so nothing was changed. Bring it back, or name another ID from: kubectl chroma backup list %s",
			one.Continues, one.Snapshot, change.Arguments(v.Object))
	}
	return &chosenBackup{
		BackupStatus: one, full: *withID(all, chosen.Full().ID), isLast: one == &all[len(all)-1], isListed: true,
		wasReported: matches(v.Chroma.Status.Backup, one.Snapshot),
	}, nil
}

// withID returns nil if a list lacks the backup.
func withID(all []chroma.BackupStatus, id string) *chroma.BackupStatus {
	at := slices.IndexFunc(all, func(b chroma.BackupStatus) bool { return b.Snapshot == id })
	if at < 0 {
		return nil
	}
	return &all[at]
}

// chooseListed prefers the object's own backups. A stored backup can lack the UID of its owner, so the backup in the status
// counts too. It can be nil.
func chooseListed(all []chroma.BackupStatus, choice catalog.Choice, last *chroma.BackupStatus) (catalog.Backup, error) {
	for i := range all {
		if last != nil && cmp.Or(all[i].Continues, all[i].Snapshot) == last.Snapshot {
			all[i].OwnerUID = choice.Owner
		}
	}
	return catalog.FromList(choice.Of, all).Choose(choice)
}

// matches says whether an ID or latest can mean a backup. The backup can be nil.
func matches(b *chroma.BackupStatus, snapshot string) bool {
	return b != nil &&
		(strings.HasPrefix(b.Snapshot, snapshot) || snapshot == latest && len(b.IncompleteCollections()) == 0)
}
