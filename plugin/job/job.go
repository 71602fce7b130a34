// Package job creates the Jobs that move records in the cluster, and follows Jobs to their end.
package job

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	applybatchv1 "k8s.io/client-go/applyconfigurations/batch/v1"

	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

const (
	// Each retry resumes, after an error or on another node.
	retries = 3
	// The timeout ends a Job that hangs. It is long, because a healthy copy can take days.
	timeout = 7 * 24 * time.Hour
	// lifetime of a Job after its end, so that a user who has left can still read its log.
	lifetime = 7 * 24 * time.Hour
)

// A Transfer is a Job in which the agent copies or restores records.
type Transfer struct {
	workload.AgentJob

	Namespace string
	// Name gets the time as a suffix. chroma.CronJobName leaves room for it.
	Name string
}

// NewTransfer whose container has a name.
func NewTransfer(container string) *Transfer {
	return &Transfer{AgentJob: workload.NewAgentJob(container)}
}

// Object is the Job that runs a command. It can be called once.
func (t *Transfer) Object(command arguments.Command, now time.Time) *unstructured.Unstructured {
	t.Run(command)
	spec := t.Spec(backup.TransferResources(), retries, timeout).WithTTLSecondsAfterFinished(int32(lifetime.Seconds()))
	spec.WithPodFailurePolicy(failurePolicy(*t.Container.Name))
	job := applybatchv1.Job(fmt.Sprintf("%s-%d", t.Name, now.Unix()), t.Namespace).WithLabels(t.Labels).WithSpec(spec)
	return reconcile.Convert[unstructured.Unstructured](job)
}

// failurePolicy does not count a drained node. It ends the Job after a verdict: a retry could write after a refusal, and
// its report would hide what the first attempt has deleted.
func failurePolicy(container string) *applybatchv1.PodFailurePolicyApplyConfiguration {
	drained := applybatchv1.PodFailurePolicyOnPodConditionsPattern().
		WithType(corev1.DisruptionTarget).WithStatus(corev1.ConditionTrue)
	verdict := applybatchv1.PodFailurePolicyOnExitCodesRequirement().WithContainerName(container).
		WithOperator(batchv1.PodFailurePolicyOnExitCodesOpIn).
		WithValues(int32(exit.Usage), int32(exit.Refused), int32(exit.Unhealthy), arguments.CodeOfParser)
	return applybatchv1.PodFailurePolicy().WithRules(
		applybatchv1.PodFailurePolicyRule().WithAction(batchv1.PodFailurePolicyActionIgnore).WithOnPodConditions(drained),
		applybatchv1.PodFailurePolicyRule().WithAction(batchv1.PodFailurePolicyActionFailJob).WithOnExitCodes(verdict),
	)
}
