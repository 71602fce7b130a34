package restore

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A rewind is a restore to a time.
type rewind struct {
	*change.Options

	at time.Time
	// snapshot is an ID, or latest.
	snapshot string
	// namespace and name of the Chroma of the backups.
	namespace, name string
	// object is the new Chroma.
	object *unstructured.Unstructured
}

func (r *rewind) action() change.Action {
	action := change.Action{
		Chroma:      r.object,
		Explanation: fmt.Sprintf("The new Chroma gets the records of %s as they were at %s.", r.name, coverage.Text(r.at)),
		Write: func(ctx context.Context) error {
			if err := r.validate(ctx); err != nil {
				return err
			}
			if err := r.cover(ctx); err != nil {
				return err
			}
			return r.Create(ctx, r.object)
		},
	}
	if !r.Follow && !r.Dry() {
		action.Notes = []string{fmt.Sprintf("deleted collections come back only if the backup has their history. "+
			"To see whether any are missing afterwards: kubectl logs -n %s %s -c %s",
			r.object.GetNamespace(), chroma.PodName(r.object.GetName()), objects.Restore)}
	}
	return action
}

// validate the new Chroma before a backup starts.
func (r *rewind) validate(ctx context.Context) error {
	if r.DryRun == "client" {
		return nil
	}
	return r.Cluster.Create(ctx, r.object, true)
}

// cover the time with a new backup if it needs one. It returns an error if no backup can cover the time.
func (r *rewind) cover(ctx context.Context) error {
	v, err := r.source(ctx)
	if err != nil || v == nil {
		return err
	}
	// Secrets with the same name in two namespaces can name two repositories.
	near := r.namespace == r.object.GetNamespace()
	if near && v.Chroma.Spec.Backup.RepositorySecret.Name != live.Text(r.object, "spec", "storage", "source", "backup", "repositorySecret", "name") {
		r.notef("no backup is started, because %s has another Secret for its backups", change.Name(v.Object))
		return nil
	}
	last, advice := v.Chroma.Status.Backup, ""
	switch {
	case r.snapshot != latest, reaches(last, r.at), backups.ThroughAPI(last):
	case !runs(v):
		advice = fmt.Sprintf(" For a new backup, the server of %s must run.", change.Name(v.Object))
	case r.stepsCover(ctx, v):
		return nil
	default:
		if last, err = r.backUp(ctx, v); err != nil {
			return fmt.Errorf("%s was not created: %w", change.Name(r.object), err)
		}
	}
	if r.Dry() || !near || r.snapshot == latest && covers(last, r.at) {
		return nil
	}
	all, err := backups.List(ctx, r.Options, v, job.Limits{End: r.Timeout}, jobFindsTime)
	if err != nil {
		r.notef("only the agent can check the time, because the backups cannot be listed: %v", err)
		return ctx.Err()
	}
	if err := refusal(all, r.namespace+"/"+r.name, r.snapshot, r.at); err != nil {
		return fmt.Errorf("%s was not created: %w%s", change.Name(r.object), err, advice)
	}
	return nil
}

// stepsCover says whether the continuous backup has the time. It asks the repository, because the server can be dead.
func (r *rewind) stepsCover(ctx context.Context, v *live.View) bool {
	if !live.BackupsOf(v.Object).IsContinuous() {
		return false
	}
	if r.Dry() {
		r.notef("a dry run does not look for steps. If they cover the time, no new backup is needed")
		return false
	}
	// A step is much quicker than a full backup, so the next one is worth a short wait.
	const saving = 5 * time.Second
	if interval := v.Chroma.Spec.Backup.Continuous.IntervalOrDefault(); interval <= time.Minute {
		_ = r.waitFor(ctx, r.at.Add(interval+saving)) // The listing reports an interruption.
	}
	all, err := backups.List(ctx, r.Options, v, job.Limits{End: r.Timeout}, backups.ListingJob)
	if err != nil {
		r.notef("the steps of the continuous backup cannot be listed: %v", err)
	}
	return slices.ContainsFunc(all, func(b chroma.BackupStatus) bool {
		return b.OwnerUID == ownerUID(v) && matches(&b, latest) && covers(&b, r.at)
	})
}

// source is the Chroma of the backups. Nil: it is gone, cannot be read, or has no backups any more.
func (r *rewind) source(ctx context.Context) (*live.View, error) {
	object, err := r.Cluster.Find(ctx, cluster.Chroma(), r.namespace, r.name)
	if apierrors.IsForbidden(err) {
		r.notef("no backup is started: %v", err)
		return nil, nil
	}
	if err != nil || object == nil {
		return nil, err
	}
	v, err := live.Basis(ctx, r.Cluster, object, r.Now())
	if err != nil {
		return nil, err
	}
	if v.Distributed() {
		return nil, exit.Errorf(exit.Refused, "%s is distributed, and %s. Name a backup instead of --at", change.Name(object), noHistory)
	}
	if v.Chroma.Spec.Backup == nil {
		r.notef("no backup is started, because %s has no spec.backup", change.Name(object))
		return nil, nil
	}
	return v, nil
}

// runs says whether the agent of a Chroma may answer a backup.
func runs(v *live.View) bool {
	return !v.Chroma.Spec.Hibernate && (v.PodError != nil || live.Text(v.Pod, "status", "phase") == string(corev1.PodRunning))
}

// backUp the source after the time has passed. The backup deletes no earlier one, which can be the only one with a deleted collection.
func (r *rewind) backUp(ctx context.Context, v *live.View) (*chroma.BackupStatus, error) {
	job, err := backups.JobOf(ctx, r.Options, v, backups.WithoutRetention)
	if err != nil {
		return nil, err
	}
	r.notef("no backup has this time yet, so %s is backed up first", change.Name(v.Object))
	begin := r.at.Add(2 * time.Second) // One is for the clock of the node.
	if last := v.Chroma.Status.Backup; last != nil && !backups.HasTimes(last) {
		begin = begin.Add(coverage.Margin) // A backup without times covers only what was written well before it.
	}
	if !r.Dry() {
		if err := r.waitFor(ctx, begin); err != nil {
			return nil, err
		}
	}
	return backups.RunBeforeRestore(ctx, r.Options, v, job)
}

func (r *rewind) waitFor(ctx context.Context, moment time.Time) error {
	passed := time.Now().Add(moment.Sub(r.Now()))
	what := "the start of that backup at " + coverage.Text(moment)
	return r.Wait(ctx, r.Timeout, what, func(context.Context) (bool, error) { return time.Now().After(passed), nil })
}

func (r *rewind) notef(format string, arguments ...any) {
	fmt.Fprintf(r.Streams.ErrOut, "note: "+format+"\n", arguments...)
}
