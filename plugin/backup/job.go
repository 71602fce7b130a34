package backup

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// jobOf a backup, as kubectl create job --from creates it, with changes.
func jobOf(ctx context.Context, o *change.Options, v *live.View, edits ...func(*batchv1.Job)) (*unstructured.Unstructured, error) {
	ready := live.ConditionOf(v.Object, string(finding.BackupReady))
	switch {
	case v.SingleNode() && v.Chroma.Spec.Hibernate:
		return nil, exit.Errorf(exit.Refused, "the server of %s is stopped, and a backup reads the data from it. To start the server: kubectl chroma wake %s", change.Name(v.Object), change.Arguments(v.Object))
	case ready.Reason == string(finding.BackupNeedsAgent), ready.Reason == string(finding.BackupNeedsDisk):
		return nil, exit.Errorf(exit.Refused, "%s To see how to fix this: kubectl chroma explain %s", ready.Message, change.Arguments(v.Object))
	}
	from, err := cronJobOf(ctx, o, v)
	if err != nil {
		return nil, err
	}
	return newJob(o, from, func(job *batchv1.Job) {
		job.Labels = from.Spec.JobTemplate.Labels
		job.Annotations = map[string]string{"cronjob.kubernetes.io/instantiate": "manual"}
		job.OwnerReferences = []metav1.OwnerReference{{
			APIVersion: batchv1.SchemeGroupVersion.String(), Kind: "CronJob", Name: from.Name, UID: from.UID, Controller: new(true),
		}}
		for _, edit := range edits {
			edit(job)
		}
	})
}

// cronJobOf the backups of a Chroma.
func cronJobOf(ctx context.Context, o *change.Options, v *live.View) (*batchv1.CronJob, error) {
	switch {
	case !v.SingleNode():
		return nil, exit.Errorf(exit.Usage, "%s is distributed, and has no backups. A dump of Postgres is none: after a minute, the bucket lacks files that it needs", change.Name(v.Object))
	case v.Chroma.Spec.Backup == nil:
		return nil, exit.Errorf(exit.Refused, "%s has no spec.backup, which names the repository for backups", change.Name(v.Object))
	}
	object, err := o.Cluster.Get(ctx, cluster.CronJob(), v.Namespace(), chroma.BackupName(v.Name()))
	if err != nil {
		return nil, err
	}
	from := &batchv1.CronJob{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, from); err != nil {
		return nil, fmt.Errorf("cannot read CronJob %s: %w", object.GetName(), err)
	}
	return from, nil
}

// newJob from a CronJob, with changes.
func newJob(o *change.Options, from *batchv1.CronJob, edit func(*batchv1.Job)) (*unstructured.Unstructured, error) {
	job := &batchv1.Job{
		TypeMeta: metav1.TypeMeta{APIVersion: batchv1.SchemeGroupVersion.String(), Kind: "Job"},
		// The name of a CronJob leaves room for this number.
		ObjectMeta: metav1.ObjectMeta{Namespace: from.Namespace, Name: fmt.Sprintf("%s-%d", from.Name, o.Now().Unix())},
		Spec:       from.Spec.JobTemplate.Spec,
	}
	edit(job)
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(job)
	if err != nil {
		return nil, fmt.Errorf("cannot create a Job: %w", err)
	}
	delete(content, "status")
	return &unstructured.Unstructured{Object: content}, nil
}

// run a backup to its end, and print its contents. The Job of an incomplete backup fails, but has a result. A dry run returns nil.
func run(ctx context.Context, o *change.Options, of *live.View, job *unstructured.Unstructured, timeout time.Duration) (*chroma.BackupStatus, error) {
	if err := o.Create(ctx, job); err != nil || o.Dry() {
		return nil, err
	}
	_, result, failure := await(ctx, o, job, timeout, "the backup")
	backup := chroma.BackupStatus{}
	err := json.Unmarshal([]byte(result), &backup)
	if failure != nil && len(backup.IncompleteCollections()) == 0 {
		return nil, failure
	}
	if err != nil {
		return nil, fmt.Errorf("cannot read the result of the backup: %w", err)
	}
	if warnings := backup.Warnings(); warnings != "" {
		fmt.Fprintln(o.Streams.ErrOut, "Warning:", warnings)
	}
	if len(backup.IncompleteCollections()) > 0 {
		return nil, exit.Errorf(exit.Unhealthy, "the backup %.8s was saved, but it is incomplete: it lacks vectors of %s. To see how to fix this: kubectl chroma explain %s",
			backup.Snapshot, strings.Join(backup.IncompleteCollections(), ", "), change.Arguments(of.Object))
	}
	_, err = fmt.Fprintf(o.Streams.Out, "The backup %.8s has %s.\n", backup.Snapshot, contents(backup))
	return &backup, err
}

// await the end of a Job, and return its last Pod with what the Pod reported.
func await(ctx context.Context, o *change.Options, job *unstructured.Unstructured, timeout time.Duration, what string) (pod *unstructured.Unstructured, result string, err error) {
	succeeded, last := false, reportingPod{}
	err = o.Wait(ctx, timeout, what, func(ctx context.Context) (bool, error) {
		now, err := o.Cluster.Get(ctx, job.GroupVersionKind(), job.GetNamespace(), job.GetName())
		if err != nil {
			return false, err
		}
		succeeded = live.ConditionOf(now, string(batchv1.JobComplete)).Status == "True"
		if last, err = lastPod(ctx, o, job); err != nil {
			return false, err
		}
		if last.lingers {
			succeeded = last.succeeded
		}
		return succeeded || last.lingers || live.ConditionOf(now, string(batchv1.JobFailed)).Status == "True", nil
	})
	if err != nil {
		return nil, "", err
	}
	if !succeeded || last.object == nil {
		err = exit.Errorf(exit.Unhealthy, "%s failed: %s", what, last.result)
	}
	return last.object, last.result, err
}

// A reportingPod of a Job.
type reportingPod struct {
	// object is nil if no Pod has reported anything.
	object *unstructured.Unstructured
	result string
	// lingers says that a sidecar keeps the Pod running, so that its Job does not end. Then succeeded is the outcome.
	lingers, succeeded bool
}

// lastPod of a Job that reported something.
func lastPod(ctx context.Context, o *change.Options, job *unstructured.Unstructured) (reportingPod, error) {
	pods, err := o.Cluster.List(ctx, cluster.Pod(), job.GetNamespace(), batchv1.JobNameLabel+"="+job.GetName())
	if err != nil {
		return reportingPod{}, err
	}
	last := reportingPod{result: "its Pods have reported nothing"}
	for _, object := range pods {
		pod := corev1.Pod{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &pod); err != nil {
			return reportingPod{}, fmt.Errorf("cannot read Pod %s: %w", object.GetName(), err)
		}
		words := protocol.TerminationMessage(pod, chroma.ComponentBackup)
		if words != "" && (last.object == nil || !pod.CreationTimestamp.Time.Before(last.object.GetCreationTimestamp().Time)) {
			last = reportingPod{
				object: object, result: words, lingers: protocol.Lingers(pod, chroma.ComponentBackup),
				succeeded: protocol.PhaseWithoutSidecars(pod, chroma.ComponentBackup) == corev1.PodSucceeded,
			}
		}
	}
	return last, nil
}
