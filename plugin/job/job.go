// Package job creates the Jobs that move records in the cluster, and follows Jobs to their end.
package job

import (
	"fmt"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	applybatchv1 "k8s.io/client-go/applyconfigurations/batch/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/backup"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// Folder for temporary files in the container.
const Folder = "/tmp"

const (
	// retries after a kill or an error. Each one resumes.
	retries = 3
	// lifetime of a Job after its end, so that a user who has left can still read its log.
	lifetime = 7 * 24 * time.Hour
)

// A Transfer is a Job in which the agent copies or restores records. It has no token of the API server.
type Transfer struct {
	Namespace string
	// Name gets the time as a suffix. chroma.CronJobName leaves room for it.
	Name   string
	Labels map[string]string
	Agent  Agent
	// Nodes has the rules that say where the Pod may run.
	Nodes chroma.ChromaSpec
	// Settings have the identity and the resources of the Pod.
	Settings chroma.Backup

	// Pod and Container take the mounts of the command.
	Pod       *applycorev1.PodSpecApplyConfiguration
	Container *applycorev1.ContainerApplyConfiguration
}

// NewTransfer whose container has a name.
func NewTransfer(container string) *Transfer {
	return &Transfer{Pod: applycorev1.PodSpec(), Container: applycorev1.Container().WithName(container)}
}

// Object is the Job that runs a command. It can be called once.
func (t *Transfer) Object(command arguments.Command, now time.Time) (*unstructured.Unstructured, error) {
	args := arguments.Write(command)
	for i := range args { // The kubelet would replace $(NAME) and $$ in the names of a user.
		args[i] = strings.ReplaceAll(args[i], "$", "$$")
	}
	t.Pod.WithRestartPolicy(corev1.RestartPolicyNever).
		WithEnableServiceLinks(false).
		WithAutomountServiceAccountToken(false).
		WithSecurityContext(workload.PodSecurity(t.Agent.Security)).
		WithVolumes(applycorev1.Volume().WithName(workload.VolumeTmp).WithEmptyDir(applycorev1.EmptyDirVolumeSource())).
		WithContainers(t.Container.
			WithImage(t.Agent.Image).
			WithCommand(workload.AgentProgram).
			WithArgs(args...).
			WithSecurityContext(workload.ContainerSecurity()).
			WithResources(workload.WithOwnResources(backup.TransferResources(), t.Settings.Resources)).
			WithVolumeMounts(applycorev1.VolumeMount().WithName(workload.VolumeTmp).WithMountPath(Folder)))
	workload.OnNodesOf(t.Pod, t.Nodes)
	for _, secret := range t.Agent.PullSecrets {
		workload.AddPullSecret(t.Pod, secret)
	}
	if account := t.Settings.ServiceAccountName; account != "" {
		t.Pod.WithServiceAccountName(string(account))
	}
	metadata := t.Settings.PodMetadata.OrEmpty()
	job := applybatchv1.Job(fmt.Sprintf("%s-%d", t.Name, now.Unix()), t.Namespace).WithLabels(t.Labels).WithSpec(applybatchv1.JobSpec().
		WithBackoffLimit(retries).
		WithTTLSecondsAfterFinished(int32(lifetime.Seconds())).
		WithPodFailurePolicy(failurePolicy(*t.Container.Name)).
		WithTemplate(applycorev1.PodTemplateSpec().WithLabels(metadata.LabelSet()).WithAnnotations(metadata.Annotations).WithLabels(t.Labels).WithSpec(t.Pod)))
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(job)
	if err != nil {
		return nil, fmt.Errorf("cannot create a Job: %w", err)
	}
	return &unstructured.Unstructured{Object: content}, nil
}

// failurePolicy does not count a drained node, and ends the Job with an answer that a retry would only repeat.
func failurePolicy(container string) *applybatchv1.PodFailurePolicyApplyConfiguration {
	return applybatchv1.PodFailurePolicy().WithRules(
		applybatchv1.PodFailurePolicyRule().WithAction(batchv1.PodFailurePolicyActionIgnore).WithOnPodConditions(
			applybatchv1.PodFailurePolicyOnPodConditionsPattern().WithType(corev1.DisruptionTarget).WithStatus(corev1.ConditionTrue)),
		applybatchv1.PodFailurePolicyRule().WithAction(batchv1.PodFailurePolicyActionFailJob).WithOnExitCodes(
			applybatchv1.PodFailurePolicyOnExitCodesRequirement().WithContainerName(container).WithOperator(batchv1.PodFailurePolicyOnExitCodesOpIn).
				WithValues(int32(exit.Usage), int32(exit.Refused), int32(exit.Unhealthy), codeOfParser)),
	)
}
