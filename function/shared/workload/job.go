package workload

import (
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	applybatchv1 "k8s.io/client-go/applyconfigurations/batch/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// JobFolder is for the temporary files of an AgentJob.
const JobFolder = "/tmp"

// An Agent is what a Pod needs to run the agent in this cluster.
type Agent struct {
	Image       string
	PullSecrets []string
	Security    settings.Security
}

// An AgentJob runs one command of the agent. It has no token of the API server.
type AgentJob struct {
	Labels map[string]string
	Agent  Agent
	// Nodes has the rules that say where the Pod may run.
	Nodes chroma.ChromaSpec
	// Settings have the identity and the resources of the Pod.
	Settings chroma.Backup

	// Pod and Container take the command and its mounts.
	Pod       *applycorev1.PodSpecApplyConfiguration
	Container *applycorev1.ContainerApplyConfiguration
}

// NodesOf returns where the Jobs of a Chroma may run: like its server, or like its frontends.
func NodesOf(spec chroma.ChromaSpec) chroma.ChromaSpec {
	if of := spec.Distributed; of != nil && of.Frontend != nil {
		return chroma.ChromaSpec{
			NodeSelector: of.Frontend.NodeSelector, Tolerations: of.Frontend.Tolerations, Affinity: of.Frontend.Affinity,
		}
	}
	return chroma.ChromaSpec{NodeSelector: spec.NodeSelector, Tolerations: spec.Tolerations, Affinity: spec.Affinity}
}

// NewAgentJob returns a Job whose container has a name.
func NewAgentJob(container string) AgentJob {
	return AgentJob{
		Pod: applycorev1.PodSpec().
			WithVolumes(applycorev1.Volume().WithName(VolumeTmp).WithEmptyDir(applycorev1.EmptyDirVolumeSource())),
		Container: applycorev1.Container().WithName(container).
			WithVolumeMounts(applycorev1.VolumeMount().WithName(VolumeTmp).WithMountPath(JobFolder)),
	}
}

// Run sets the command. The kubelet would replace $(NAME) and $$ in a user's names.
func (j AgentJob) Run(command arguments.Command) {
	for _, argument := range arguments.Write(command) {
		j.Container.WithArgs(strings.ReplaceAll(argument, "$", "$$"))
	}
}

// Spec calls Template. A drained node uses up a retry. A podFailurePolicy can ignore the drain, but Kubernetes then
// waits for the Pod of a lost node. So only a Job that a user follows may get one.
func (j AgentJob) Spec(
	defaults chroma.Resources, retries int32, timeout time.Duration,
) *applybatchv1.JobSpecApplyConfiguration {
	return applybatchv1.JobSpec().
		WithBackoffLimit(retries).
		WithActiveDeadlineSeconds(int64(timeout.Seconds())).
		WithTemplate(j.Template(defaults))
}

// Template completes the Pod, so it can be called once.
func (j AgentJob) Template(defaults chroma.Resources) *applycorev1.PodTemplateSpecApplyConfiguration {
	j.Pod.WithRestartPolicy(corev1.RestartPolicyNever).
		WithEnableServiceLinks(false).
		WithAutomountServiceAccountToken(false).
		WithSecurityContext(PodSecurity(j.Agent.Security)).
		WithContainers(j.Container.
			WithImage(j.Agent.Image).
			WithCommand(AgentProgram).
			WithSecurityContext(ContainerSecurity()).
			WithResources(WithOwnResources(defaults, j.Settings.Resources)))
	OnNodesOf(j.Pod, j.Nodes)
	for _, secret := range j.Agent.PullSecrets {
		AddPullSecret(j.Pod, secret)
	}
	if account := j.Settings.ServiceAccountName; account != "" {
		j.Pod.WithServiceAccountName(string(account))
	}
	metadata := j.Settings.PodMetadata.OrEmpty()
	return applycorev1.PodTemplateSpec().
		WithLabels(metadata.LabelSet()).
		WithAnnotations(metadata.Annotations).
		WithLabels(j.Labels).
		WithSpec(j.Pod)
}
