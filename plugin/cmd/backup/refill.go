package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/backup"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// listTimeout ends the wait for a Job that gets no Node.
const listTimeout = 2 * time.Minute

// forNewVolume completes a request that replaces a lost volume, or that repeats such a request. The text says what the
// user loses. Other requests are unchanged.
func (o *restoreOptions) forNewVolume(
	ctx context.Context, v *live.View, lost *lostVolume, request chroma.RestoreRequest,
) (chroma.RestoreRequest, string, error) {
	current, plain := currentRequest(v), request
	switch {
	case lost == nil && current.LostPVC == "":
		return request, "", nil
	case lost == nil && v.PVC != nil && string(v.PVC.GetUID()) == current.LostPVC:
		return request, "", volumeIsBack(v)
	}
	if !strings.Contains(request.Of, "/") { // The agent lists the backups of one namespace.
		request.Of = v.Namespace() + "/" + request.Of
	}
	chosen, err := o.choose(ctx, v, request)
	if err != nil {
		return request, "", err
	}
	request.Snapshot = chosen.Snapshot
	if lost == nil { // The new volume exists.
		if request.LostPVC = current.LostPVC; !isSame(request, current) {
			return plain, "", nil
		}
		return request, "", nil
	}
	request.LostPVC = v.Chroma.Status.PVCUID
	return request, consequences(v, lost, chosen), nil
}

func consequences(v *live.View, lost *lostVolume, chosen *chroma.BackupStatus) string {
	text := fmt.Sprintf("%s A new volume gets the backup %.8s, which has %s.\nAll writes after %s are lost.",
		lost.cause, chosen.Snapshot, backups.Contents(backups.OwnerOf(v.Object), *chosen), live.Timestamp(chosen.Time.Time))
	if !matches(v.Chroma.Status.Backup, chosen.Snapshot) { // The repository has the time when the data was already read.
		text += " Writes during that backup can be lost too."
	}
	if len(chosen.IncompleteCollections()) > 0 {
		text += "\nWarning: the backup " + backups.Lacks(chosen) + "."
	}
	if warnings := chosen.Warnings(); warnings != "" {
		text += "\nWarning: " + terminal.Escape(warnings)
	}
	if lost.hasPVC() {
		text += "\nThe command deletes PVC " + lost.pvc.GetName() + "."
	}
	if lost.pv != nil {
		text += "\nPersistentVolume " + lost.pv.GetName() + " stays with its data, and with the reclaim policy Retain."
	}
	return text
}

// choose the backup of a request, once for each command.
func (o *restoreOptions) choose(
	ctx context.Context, v *live.View, request chroma.RestoreRequest,
) (*chroma.BackupStatus, error) {
	if o.chosen != nil {
		return o.chosen, nil
	}
	all, unlisted := o.list(ctx, v, request)
	if ctx.Err() != nil {
		return nil, cmp.Or(unlisted, ctx.Err())
	}
	for _, known := range []*chroma.BackupStatus{v.Chroma.Status.Backup, v.Chroma.Status.IncompleteBackup} {
		if known == nil || !isOwn(v, request) {
			continue
		}
		if at := slices.IndexFunc(all, func(b chroma.BackupStatus) bool { return b.Snapshot == known.Snapshot }); at >= 0 {
			all[at] = *known // The repository does not have all warnings.
		} else if unlisted != nil {
			all = append(all, *known)
		}
	}
	all = slices.DeleteFunc(all, func(b chroma.BackupStatus) bool { return !matches(&b, request.Snapshot) })
	switch {
	case len(all) == 0 && unlisted != nil:
		return nil, fmt.Errorf("cannot list the backups of %s, so nothing was changed: %w", request.Of, unlisted)
	case len(all) == 0, len(all) > 1 && request.Snapshot != latest:
		return nil, exit.Errorf(exit.Refused, "%d backups of %s match %s, so nothing was changed. "+
			"Name the object of the backup with --of NAMESPACE/NAME, or list the IDs: kubectl chroma backup list %s",
			len(all), request.Of, request.Snapshot, change.Arguments(v.Object))
	case unlisted != nil:
		fmt.Fprintln(o.Streams.ErrOut, "note: the backup is from the status, not from the repository:", unlisted)
	}
	o.chosen = latestOf(all, v.Chroma.Status.Backup)
	return o.chosen, nil
}

// latestOf some backups, the oldest first. Like the agent, it skips empty ones. The own last backup can be nil: those
// after it are from an object with the same name in another cluster.
func latestOf(all []chroma.BackupStatus, own *chroma.BackupStatus) *chroma.BackupStatus {
	isOwn := func(b chroma.BackupStatus) bool { return own != nil && b.Snapshot == own.Snapshot }
	if at := slices.IndexFunc(all, isOwn); at >= 0 {
		all = all[:at+1]
	}
	for i, one := range slices.Backward(all) {
		if one.Records > 0 || one.Image == "" { // A user's own snapshot has no count.
			return &all[i]
		}
	}
	return &all[len(all)-1]
}

// matches says whether an ID or latest can mean a backup. The backup can be nil.
func matches(b *chroma.BackupStatus, snapshot string) bool {
	return b != nil &&
		(strings.HasPrefix(b.Snapshot, snapshot) || snapshot == latest && len(b.IncompleteCollections()) == 0)
}

// list the backups that a request can mean. The object's CronJob may be missing, or have another repository.
func (o *restoreOptions) list(
	ctx context.Context, v *live.View, request chroma.RestoreRequest,
) (_ []chroma.BackupStatus, err error) {
	if o.Dry() {
		return nil, errors.New("a dry run starts no Job")
	}
	t := podFor(v, request)
	t.Name = chroma.CronJobName(v.Name(), "-backup-ls")
	if t.Agent, err = job.FindAgent(ctx, o.Cluster, "", v); err != nil {
		return nil, errors.New("cannot find the image of the agent: you need the permission to get functionrevisions")
	}
	backup.WithRepository(t.Container, request.RepositorySecret)
	t.Pod.WithVolumes(backup.RepositoryVolume(request.RepositorySecret))
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	return runListing(ctx, &o.Options, t.Object(&arguments.Snapshots{Of: request.Of}, o.Now()), o.Timeout)
}
