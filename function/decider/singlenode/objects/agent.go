package objects

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// The agent's containers in the Pod of the server.
const (
	// Prepare is the init container that checks and repairs the volume before the server starts.
	Prepare = "prepare"
	// Watch is the proxy, and keeps Chroma's log while the server runs. It is no sidecar, because the kubelet starts the
	// server up to a second after a sidecar.
	Watch = "watch"
	// Report ends to report a changed status of the volume, because the proxy must not end for that.
	Report = "report"
)

// WithAgent adds the agent to a Pod. The arguments tell prepare what the function knows about the data.
func WithAgent(
	pod *applycorev1.PodApplyConfiguration,
	agent settings.Agent,
	args arguments.Prepare,
) *applycorev1.PodApplyConfiguration {
	server := &pod.Spec.Containers[0]
	container := func(name string, command arguments.Command) *applycorev1.ContainerApplyConfiguration {
		return applycorev1.Container().
			WithName(name).
			WithImage(agent.Image).
			WithCommand(workload.AgentProgram).
			WithArgs(arguments.Write(command)...).
			WithSecurityContext(server.SecurityContext).
			WithVolumeMounts(
				applycorev1.VolumeMount().WithName(volumeData).WithMountPath(DataPath),
				applycorev1.VolumeMount().WithName(workload.VolumeTmp).WithMountPath("/tmp"),
			)
	}
	// For a container without such a limit, Kubernetes gives what the Node can allocate.
	limitOf := func(container string, of corev1.ResourceName) *applycorev1.EnvVarSourceApplyConfiguration {
		return applycorev1.EnvVarSource().WithResourceFieldRef(
			applycorev1.ResourceFieldSelector().WithContainerName(container).WithResource("limits." + string(of)).WithDivisor(resource.MustParse("1")))
	}
	environment := []*applycorev1.EnvVarApplyConfiguration{
		applycorev1.EnvVar().WithName(arguments.VariableVolume).WithValue(*pod.Namespace + "/" + *pod.Name),
		applycorev1.EnvVar().WithName(arguments.VariableMemoryLimit).WithValueFrom(limitOf(Container, corev1.ResourceMemory)),
		applycorev1.EnvVar().WithName(arguments.VariableNodeStorage).WithValueFrom(limitOf(Watch, corev1.ResourceEphemeralStorage)),
	}
	prepare := container(Prepare, &args).WithEnv(environment...)
	prepare.Resources = server.Resources // It ends before the server starts, so the Pod needs no more than without it.
	watch := container(Watch, &arguments.Watch{Folder: DataPath, Server: "http://" + hiddenAddress + ":" + hiddenPort}).
		WithEnv(environment...).
		WithPorts(
			applycorev1.ContainerPort().WithName(workload.AgentPortName).
				WithProtocol(corev1.ProtocolTCP).
				WithContainerPort(workload.AgentPort),
		).
		WithResources(workload.Resources(agent.Resources.Requests, agent.Resources.Limits))
	putBehindProxy(server, watch)
	// Watch must see the process of the server to raise its limit of open files.
	pod.Spec.WithInitContainers(prepare).WithContainers(watch).WithShareProcessNamespace(true)
	pod.WithAnnotations(map[string]string{chroma.AnnotationWantedAgent: agent.Image})
	for _, name := range agent.PullSecrets {
		workload.AddPullSecret(pod.Spec, name)
	}
	return pod
}

// WithHistory tells the container Watch how long the log keeps old states. The default is not written.
func WithHistory(pod *applycorev1.PodApplyConfiguration, history time.Duration) *applycorev1.PodApplyConfiguration {
	if history == chroma.DefaultHistory {
		return pod
	}
	return withWatch(pod, func(watch *arguments.Watch) { watch.History = &history })
}

// withWatch changes the arguments of the agent beside the server.
func withWatch(
	pod *applycorev1.PodApplyConfiguration, change func(*arguments.Watch),
) *applycorev1.PodApplyConfiguration {
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; *container.Name == Watch {
			watch, _ := arguments.Parse[arguments.Watch](container.Args) // This package wrote them.
			change(&watch)
			container.Args = arguments.Write(&watch)
		}
	}
	return pod
}

// WithReport adds the container Report to a Pod with the agent. It gets the status from Watch.
func WithReport(
	pod *applycorev1.PodApplyConfiguration,
	needs corev1.ResourceRequirements,
) *applycorev1.PodApplyConfiguration {
	prepare := pod.Spec.InitContainers[0]
	pod.Spec.WithContainers(applycorev1.Container().
		WithName(Report).
		WithImage(*prepare.Image).
		WithCommand(workload.AgentProgram).
		WithArgs(arguments.Write(&arguments.Report{})...).
		WithSecurityContext(prepare.SecurityContext).
		WithResources(workload.Resources(needs.Requests, needs.Limits)).
		WithVolumeMounts(applycorev1.VolumeMount().WithName(workload.VolumeTmp).WithMountPath("/tmp")))
	return pod
}

// AgentOf a Pod is its container prepare, nil without the agent. Webhooks can put other init containers before it.
func AgentOf(pod *corev1.Pod) *corev1.Container {
	i := slices.IndexFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == Prepare })
	if i < 0 {
		return nil
	}
	return &pod.Spec.InitContainers[i]
}
