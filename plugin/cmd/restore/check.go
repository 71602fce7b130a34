package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
)

const (
	// listStart ends the wait for a Job that gets no Node.
	listStart = 2 * time.Minute
	// A Job that reads a backup has readTimeout, and a second for each slowestRead bytes.
	readTimeout = 15 * time.Minute
	slowestRead = 1 << 20
)

// choose the backup of a request, once for each command. Only a dry run of --replace can return none.
func (o *options) choose(
	ctx context.Context, v *live.View, request chroma.RestoreRequest,
) (_ *chosenBackup, err error) {
	if o.chosen != nil {
		return o.chosen, nil
	}
	all, listErr := o.list(ctx, v, request, backups.ListingJob)
	isInStatus := request.At == nil && isOwn(v, request) && matches(v.Chroma.Status.Backup, request.Snapshot)
	switch {
	case ctx.Err() != nil:
		err = cmp.Or(listErr, ctx.Err())
	case request.Replace && o.Dry() && !isInStatus:
	case request.Replace && !o.Dry() && listErr != nil:
		err = fmt.Errorf("cannot check the backup, so nothing was changed: %w", listErr)
	case request.At != nil:
		o.chosen, err = o.cover(ctx, v, request, all)
	default:
		o.chosen, err = o.chooseWhole(v, request, all, listErr)
	}
	return o.chosen, err
}

// cover the time of a request with one of all backups, or with a new one if the time is later.
func (o *options) cover(
	ctx context.Context, v *live.View, request chroma.RestoreRequest, all []chroma.BackupStatus,
) (*chosenBackup, error) {
	isReached := slices.ContainsFunc(all, func(b chroma.BackupStatus) bool {
		return backups.HasTimes(&b) && reaches(&b, request.At.Time)
	})
	canCover := isOwn(v, request) && replace.LastWritesOf(v).CanBackUp() && !backups.ThroughAPI(v.Chroma.Status.Backup)
	if isReached || request.Snapshot != latest || !canCover {
		return chooseAt(v, request, all)
	}
	if _, err := o.rewind.backUp(ctx, v); err != nil {
		return nil, fmt.Errorf("the volume was not replaced: %w", err)
	}
	all, err := o.list(ctx, v, request, jobFindsTime)
	if err != nil {
		return nil, err
	}
	return chooseAt(v, request, all)
}

// list the backups that a request can mean.
func (o *options) list(
	ctx context.Context, v *live.View, request chroma.RestoreRequest, what string,
) ([]chroma.BackupStatus, error) {
	if o.Dry() {
		return nil, errors.New("a dry run starts no Job")
	}
	t, err := o.listing(ctx, v, request)
	if err != nil {
		return nil, err
	}
	object := t.Object(&arguments.Snapshots{Of: request.Of}, o.Now())
	return backups.RunListing(ctx, &o.Options, object, job.Limits{Start: listStart, End: o.Timeout}, what)
}

// listing is no copy of the object's CronJob, which may be missing, or have another repository.
func (o *options) listing(
	ctx context.Context, v *live.View, request chroma.RestoreRequest,
) (_ *job.Transfer, err error) {
	t := podFor(v, request)
	t.Name = chroma.CronJobName(v.Name(), "-backup-ls")
	t.Agent, err = job.FindAgent(ctx, o.Cluster, "", v)
	if err != nil {
		return nil, errors.New("cannot find the image of the agent: you need the permission to get functionrevisions")
	}
	backup.WithRepository(t.Container, request.RepositorySecret)
	t.Pod.WithVolumes(backup.RepositoryVolume(request.RepositorySecret))
	if request.Snapshot != latest {
		t.Container.WithEnv(applycorev1.EnvVar().WithName(arguments.VariableListedSnapshot).WithValue(request.Snapshot))
	}
	return t, nil
}

// readChosen lets the agent read the chosen backup from the store, once for each command.
func (o *options) readChosen(ctx context.Context, v *live.View, request chroma.RestoreRequest) error {
	if o.Dry() || o.chosen.isRead {
		return nil
	}
	t, err := o.listing(ctx, v, request)
	if err != nil {
		return err
	}
	t.Name = chroma.CronJobName(v.Name(), "-backup-read")
	t.Container.WithEnv(applycorev1.EnvVar().WithName(arguments.VariableReadSnapshot).WithValue(request.Snapshot))
	object := t.Object(&arguments.Snapshots{Of: request.Of}, o.Now())
	limit := readTimeout + time.Duration(o.chosen.Size/slowestRead)*time.Second
	if err := job.CreateWithin(ctx, o.Cluster, object, limit); err != nil {
		return err
	}
	what := fmt.Sprintf("the Job that reads the backup %.8s", request.Snapshot)
	all, err := backups.AwaitListing(ctx, &o.Options, object, job.Limits{End: o.Timeout}, what)
	if err != nil {
		return fmt.Errorf("the volume was not replaced: %w", err)
	}
	if ptr.Deref(withID(all, request.Snapshot), chroma.BackupStatus{}).ProvenAt == nil {
		return fmt.Errorf("the volume was not replaced, because the Job has not confirmed that the backup %.8s is whole. "+
			"Its agent may be too old. Run the command as a user who may read FunctionRevisions, so that the Job gets the agent of the function", request.Snapshot)
	}
	o.chosen.isRead = true
	return nil
}

// checkStillListed waits for running backups, whose retention can delete the chosen one. If none runs, it trusts a
// recent listing.
func (o *options) checkStillListed(
	ctx context.Context, v *live.View, request chroma.RestoreRequest, isRecent bool,
) error {
	if o.Dry() || !replace.Serves(v) { // Without a server, a backup only retries.
		return nil
	}
	waited, err := backups.AwaitRunning(ctx, &o.Options, v)
	if err != nil || isRecent && !waited {
		return err
	}
	all, err := o.list(ctx, v, request, jobFindsChosen)
	if err != nil || withID(all, request.Snapshot) != nil {
		return err
	}
	return errors.Join(exit.Errorf(exit.Refused, "the backup %.8s was deleted meanwhile, so the volume stays. "+
		"Choose another one from: kubectl chroma backup list %s", request.Snapshot, change.Arguments(v.Object)),
		replace.Intent{}.Store(ctx, &o.Options, v.Object))
}

// What a Job that lists the backups is for. One restore runs several of them, and a user should see that it goes on.
const (
	jobFindsTime      = "the Job that looks for a backup of that time"
	jobFindsChosen    = "the Job that checks that the backup still exists"
	jobFindsAbandoned = "the Job that looks for a backup of the abandoned writes"
)
