package backup

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestConditionSaysWhyBackupCannotStart(t *testing.T) {
	const (
		noNode   = `{status: {phase: Pending, conditions: [{type: PodScheduled, status: "False", message: 0/1 nodes are available}]}}`
		noImage  = `{status: {phase: Pending, initContainerStatuses: [{image: mesh, state: {waiting: {reason: ErrImagePull}}}]}}`
		creating = `{status: {phase: Pending, containerStatuses: [{name: backup, state: {waiting: {reason: ContainerCreating}}}]}}`
		full     = `{spec: {hard: {pods: "1"}}, status: {hard: {pods: "1"}, used: {pods: "1"}}}`
		cannot   = "A backup cannot start. "
		waits    = cannot + "No node can run Pod one: 0/1 nodes are available."
	)
	for name, tc := range map[string]struct {
		// objects has at most one of each kind.
		objects         map[string]string
		age             time.Duration
		scheduled, loss bool
		want            string
	}{
		"Unschedulable": {objects: map[string]string{"Pod": noNode, "Job": "{}"}, age: time.Minute, want: waits},
		"Image":         {objects: map[string]string{"Pod": noImage}, want: cannot + "The node cannot pull the image mesh."},
		"Starting":      {objects: map[string]string{"Pod": creating}, age: time.Minute},
		"Volume": {
			objects: map[string]string{"Pod": creating}, age: slowStart,
			want: cannot + "The container backup of Pod one stays in ContainerCreating. The events of the Pod have the cause.",
		},
		"NewJob":   {objects: map[string]string{"Job": "{}", "ResourceQuota": full}},
		"EndedJob": {objects: map[string]string{"Job": `{status: {conditions: [{type: Failed, status: "True"}]}}`}, age: time.Minute},
		"Webhook":  {objects: map[string]string{"Job": "{}"}, age: time.Minute, want: cannot + "Job one gets no Pod: its events have the cause."},
		"Quota": {
			objects: map[string]string{"Job": "{}", "ResourceQuota": full}, age: time.Minute,
			want: cannot + "Job one gets no Pod: exceeded quota: one, requested: pods=1, used: pods=1, limited: pods=1.",
		},
		"ManualBeforeLastBackup":    {objects: map[string]string{"Pod": noNode}, age: 2 * time.Hour},
		"ScheduledBeforeLastBackup": {objects: map[string]string{"Pod": noNode}, age: 2 * time.Hour, scheduled: true, want: waits},
		"AfterLoss": {
			objects: map[string]string{"Pod": noNode}, loss: true,
			want: "The last backup succeeded, but records seem to be lost. Also: " + waits,
		},
	} {
		t.Run(name, func(t *testing.T) {
			var in feature.Input
			in.Now, in.Names = ago(0).Time, map[string]reconcile.Found{}
			last := &chroma.BackupStatus{Time: ago(time.Hour)}
			if tc.loss {
				last.Loss = &chroma.BackupLoss{WarnUntil: ago(-time.Hour)}
			}
			wanted := Backups{Name: "demo", Spec: &chroma.Backup{}}
			result := feature.Result{Questions: wanted.Questions(in.State)}
			for range 2 {
				for question, requirement := range result.Questions {
					in.Names[question] = answerWith(t, tc.objects[requirement.Kind], tc.age)
				}
				b, err := wanted.Observe(in.State)
				if err != nil {
					t.Fatal(err)
				}
				if tc.scheduled {
					b.cronJob = &batchv1.CronJob{Status: batchv1.CronJobStatus{Active: []corev1.ObjectReference{{Name: "one"}}}}
				}
				result, _ = b.Decide(in, Server{}, Attempts{Complete: last})
			}
			got := ""
			if result.Conditions[0].Reason != finding.BackupSucceeded {
				got = result.Conditions[0].Finding.Text()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// answerWith an object in YAML. Without one, the question stays unanswered.
func answerWith(t *testing.T, text string, age time.Duration) reconcile.Found {
	t.Helper()
	if text == "" {
		return reconcile.Found{}
	}
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil {
		t.Fatal(err)
	}
	object.SetName("one")
	object.SetLabels(map[string]string{batchv1.JobNameLabel: "one"})
	object.SetCreationTimestamp(ago(age))
	return reconcile.Found{Answered: true, Objects: []*unstructured.Unstructured{object}}
}
