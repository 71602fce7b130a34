// Package backups runs Jobs from the CronJob of an object's backups, and describes their results.
package backups

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Create a backup of a Chroma, and wait for it. The caller changes the Chroma only if the backup is complete.
func Create(ctx context.Context, o *change.Options, v *live.View) error {
	job, err := JobOf(ctx, o, v)
	if err != nil {
		return err
	}
	_, err = Run(ctx, o, v, job)
	return err
}

// JobOf a backup, as kubectl create job --from creates it, with changes.
func JobOf(
	ctx context.Context, o *change.Options, v *live.View, edits ...func(*batchv1.Job),
) (*unstructured.Unstructured, error) {
	ready := live.ConditionOf(v.Object, string(finding.BackupReady))
	switch {
	case v.SingleNode() && v.Chroma.Spec.Hibernate:
		return nil, exit.Errorf(exit.Refused, "the server of %s is stopped, and a backup reads the data from it. "+
			"To start the server: kubectl chroma wake %s", change.Name(v.Object), change.Arguments(v.Object))
	case v.Restore().Runs(), v.Restore().LacksData():
		return nil, exit.Errorf(exit.Refused, "%s has an unfinished restore, and a backup of half the data would become "+
			"the latest one. To see the restore: kubectl chroma status %s", change.Name(v.Object), OwnerOf(v.Object).Arguments())
	case ready.Reason == string(finding.BackupNeedsAgent), ready.Reason == string(finding.BackupNeedsDisk):
		return nil, exit.Errorf(exit.Refused, "%s To see how to fix this: kubectl chroma explain %s",
			ready.Message, OwnerOf(v.Object).Arguments())
	}
	from, err := CronJobOf(ctx, o, v)
	if err != nil {
		return nil, err
	}
	return NewJob(o, from, func(job *batchv1.Job) {
		job.Labels = from.Spec.JobTemplate.Labels
		job.Annotations = map[string]string{"cronjob.kubernetes.io/instantiate": "manual"}
		job.OwnerReferences = []metav1.OwnerReference{{
			APIVersion: batchv1.SchemeGroupVersion.String(), Kind: "CronJob",
			Name: from.Name, UID: from.UID, Controller: new(true),
		}}
		for _, edit := range edits {
			edit(job)
		}
	}), nil
}

// WithoutRetention is a change for JobOf. The backup then deletes no earlier one.
func WithoutRetention(job *batchv1.Job) {
	agent := &job.Spec.Template.Spec.Containers[0]
	agent.Args = slices.DeleteFunc(agent.Args, func(argument string) bool {
		return strings.HasPrefix(argument, "--keep=")
	})
}

// CronJobOf the backups of a Chroma or a ValdOperatorRelease.
func CronJobOf(ctx context.Context, o *change.Options, v *live.View) (*batchv1.CronJob, error) {
	if live.BackupsOf(v.Object).Spec == nil {
		return nil, exit.Errorf(exit.Refused, "%s has no spec.backup, which names the repository for backups",
			change.Name(v.Object))
	}
	of := OwnerOf(v.Object)
	object, err := o.Cluster.Find(ctx, cluster.CronJob(), v.Namespace(), of.CronJob())
	if err == nil && object == nil {
		advice := "The function has not created it yet. Wait with this command, and try again: kubectl chroma status --watch"
		if why := live.ConditionOf(v.Object, string(finding.BackupReady)).Message; why != "" {
			advice = finding.Append(why, "To see how to fix this: kubectl chroma explain")
		}
		err = exit.Errorf(exit.Refused, "%s has no CronJob %s. %s %s",
			change.Name(v.Object), of.CronJob(), advice, of.Arguments())
	}
	if err != nil {
		return nil, err
	}
	return reconcile.Convert[batchv1.CronJob](object.Object), nil
}

// NewJob copies the CronJob, so that a backup works before an upgrade of the function too.
func NewJob(o *change.Options, from *batchv1.CronJob, edit func(*batchv1.Job)) *unstructured.Unstructured {
	job := &batchv1.Job{
		APIVersion: batchv1.SchemeGroupVersion.String(), Kind: "Job",
		// The name of a CronJob leaves room for this number.
		Namespace: from.Namespace, Name: fmt.Sprintf("%s-%d", from.Name, o.Now().Unix()),
		Spec: from.Spec.JobTemplate.Spec,
	}
	edit(job)
	object := reconcile.Convert[unstructured.Unstructured](job)
	delete(object.Object, "status")
	return object
}

// Run a backup to its end, and print its contents. The Job of an incomplete backup fails, but has a result.
// A dry run returns nil.
func Run(
	ctx context.Context, o *change.Options, of *live.View, job *unstructured.Unstructured,
) (*chroma.BackupStatus, error) {
	return run(ctx, o, of, job, func(backup *chroma.BackupStatus) {
		if !WarnOfLoss(o.Streams.ErrOut, OwnerOf(of.Object), backup, o.Now()) {
			warn(o, backup)
		}
	})
}

// RunBeforeRestore is like Run, but advises no command for lost records, because the user is restoring already.
func RunBeforeRestore(
	ctx context.Context, o *change.Options, of *live.View, job *unstructured.Unstructured,
) (*chroma.BackupStatus, error) {
	return run(ctx, o, of, job, func(backup *chroma.BackupStatus) { warn(o, backup) })
}

func warn(o *change.Options, backup *chroma.BackupStatus) {
	if warnings := backup.Warnings(); warnings != "" {
		fmt.Fprintln(o.Streams.ErrOut, "Warning:", terminal.Escape(warnings))
	}
}

func run(
	ctx context.Context, o *change.Options, of *live.View, object *unstructured.Unstructured,
	printWarnings func(*chroma.BackupStatus),
) (*chroma.BackupStatus, error) {
	if err := o.Create(ctx, object); err != nil || o.Dry() {
		return nil, err
	}
	_, result, failure := Await(ctx, o, object, job.Limits{End: o.Timeout}, "the backup")
	backup := chroma.BackupStatus{}
	err := json.Unmarshal([]byte(result), &backup)
	if failure != nil && len(backup.IncompleteCollections()) == 0 {
		return nil, failure
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the result of the backup: %w", err)
	}
	printWarnings(&backup)
	if len(backup.IncompleteCollections()) > 0 {
		return nil, exit.Errorf(exit.Unhealthy, "the backup %.8s was saved, but it is incomplete: it %s. "+
			"To see how to fix this: kubectl chroma explain %s",
			backup.Snapshot, Lacks(&backup), OwnerOf(of.Object).Arguments())
	}
	proof := "It is not proven: " + live.BackupsOf(of.Object).WhyUnproven(&backup)
	if backup.ProvenAt != nil {
		proof = "It is proven: it was read back from the store at " + live.Timestamp(backup.ProvenAt.Time)
	}
	_, err = fmt.Fprintf(o.Streams.Out, "The backup %.8s has %s.\n%s.\n",
		backup.Snapshot, Contents(OwnerOf(of.Object), backup), proof)
	return &backup, err
}

// Await the end of a Job, and return its last Pod with what the Pod reported.
func Await(
	ctx context.Context, o *change.Options, object *unstructured.Unstructured, limits job.Limits, what string,
) (pod *unstructured.Unstructured, result string, err error) {
	end, err := job.Await(ctx, o, object, chroma.ComponentBackup, limits, what)
	if err != nil {
		return nil, "", err
	}
	if !end.Succeeded || end.Pod == nil {
		err = exit.Errorf(exit.Unhealthy, "%s failed: %s", what, end.Message)
	}
	return end.Pod, end.Message, err
}
