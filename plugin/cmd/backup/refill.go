package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/backup"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// listTimeout ends the wait for a Job that gets no Node.
const listTimeout = 2 * time.Minute

// A chosenBackup fills a new volume.
type chosenBackup struct {
	*chroma.BackupStatus

	// isListed is false for a backup from the status.
	isListed bool
	// aboutSteps tells of steps that the backup lacks. It can be empty.
	aboutSteps string
}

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

func consequences(v *live.View, lost *lostVolume, chosen *chosenBackup) string {
	text := fmt.Sprintf("%s A new volume gets the backup %.8s, which has %s.\nAll writes after %s are lost.",
		lost.cause, chosen.Snapshot, backups.Contents(backups.OwnerOf(v.Object), *chosen.BackupStatus),
		live.Timestamp(chosen.Time.Time))
	last, warnings := v.Chroma.Status.Backup, chosen.Warnings()
	if chosen.Continues != "" {
		text += fmt.Sprintf(" That is the time of the last step after the full backup %.8s.", chosen.Continues)
		if matches(last, chosen.Continues) {
			warnings = strings.TrimSpace(warnings + " " + last.Warnings())
		}
	} else if !matches(last, chosen.Snapshot) { // Older agents stored the time when the data was already read.
		text += " Writes during that backup can be lost too."
	}
	if chosen.aboutSteps != "" {
		text += "\n" + chosen.aboutSteps
	}
	if len(chosen.IncompleteCollections()) > 0 {
		text += "\nWarning: the backup " + backups.Lacks(chosen.BackupStatus) + "."
	}
	if warnings != "" {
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
) (*chosenBackup, error) {
	if o.chosen != nil {
		return o.chosen, nil
	}
	all, listErr := o.list(ctx, v, request)
	if ctx.Err() != nil {
		return nil, cmp.Or(listErr, ctx.Err())
	}
	if damage := damageIn(all); damage != "" && request.Snapshot == latest {
		return nil, exit.Errorf(exit.Refused, "nothing was changed: %s", damage)
	}
	for _, known := range []*chroma.BackupStatus{v.Chroma.Status.Backup, v.Chroma.Status.IncompleteBackup} {
		if known == nil || !isOwn(v, request) {
			continue
		}
		if at := slices.IndexFunc(all, func(b chroma.BackupStatus) bool { return b.Snapshot == known.Snapshot }); at >= 0 {
			all[at] = *known // The repository does not have all warnings.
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
	one := &all[slices.IndexFunc(all, func(b chroma.BackupStatus) bool { return b.Snapshot == chosen.ID })]
	if chosen.Full() == nil {
		return nil, exit.Errorf(exit.Refused, "the repository has lost the full backup %.8s, which the steps in %.8s need, "+
			"so nothing was changed. Bring it back, or name another ID from: kubectl chroma backup list %s",
			one.Continues, one.Snapshot, change.Arguments(v.Object))
	}
	o.chosen = &chosenBackup{BackupStatus: one, isListed: listErr == nil, aboutSteps: stepsLeftOut(listed, one)}
	if missesSteps {
		o.chosen.aboutSteps = "Without --dry-run, the command adds the steps of the continuous backup, and says their time."
	}
	return o.chosen, nil
}

// chooseListed prefers the object's own backups. An older agent lists no UIDs, so the backup in the status counts too.
// It can be nil.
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
	if request.Snapshot != latest {
		t.Container.WithEnv(applycorev1.EnvVar().WithName(arguments.VariableListedSnapshot).WithValue(request.Snapshot))
	}
	return runListing(ctx, &o.Options, t.Object(&arguments.Snapshots{Of: request.Of}, o.Now()), o.Timeout)
}
