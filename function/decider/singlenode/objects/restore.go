package objects

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	restores "github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// Restore is the init container that fills a new volume from a backup, before the agent prepares it.
const Restore = chroma.ContainerRestore

// An Identity lets a Pod reach a repository without keys. Some clouds need a label beside the ServiceAccount.
type Identity struct {
	ServiceAccount chroma.ServiceAccountName
	Metadata       chroma.Metadata
}

// WithIdentity gives a Pod the identity for its restore, and marks the Pod. Kubernetes has no ServiceAccount for one
// container.
func WithIdentity(pod *applycorev1.PodApplyConfiguration, identity Identity) *applycorev1.PodApplyConfiguration {
	pod.Spec.WithServiceAccountName(string(identity.ServiceAccount))
	return pod.WithLabels(identity.Metadata.LabelSet()).WithAnnotations(identity.Metadata.Annotations).
		WithAnnotations(map[string]string{chroma.AnnotationRestoresAs: string(identity.ServiceAccount)})
}

// WithRestore fills the volume of a Pod with the agent before anything else.
func WithRestore(pod *applycorev1.PodApplyConfiguration, work restores.Fill) *applycorev1.PodApplyConfiguration {
	prepare, source := pod.Spec.InitContainers[0], work.Source
	command := arguments.Restore{Folder: DataPath, Of: source.Of, Snapshot: source.Snapshot, Origin: work.Origin, OnCreate: work.OnCreate, ID: work.ID}
	if work.PodID != "" {
		pod.WithAnnotations(map[string]string{chroma.AnnotationRestoreID: work.PodID})
	}
	if work.Status != "" {
		pod.WithAnnotations(map[string]string{chroma.AnnotationRestoreStatus: work.Status})
	}
	if source.Before != nil {
		command.Before = &source.Before.Time
	}
	if source.At != nil {
		command.At = &source.At.Time
	}
	restore := applycorev1.Container().
		WithName(Restore).
		WithImage(*prepare.Image).
		WithCommand(prepare.Command...).
		WithArgs(arguments.Write(&command)...).
		WithSecurityContext(prepare.SecurityContext)
	restore.Resources, restore.VolumeMounts = prepare.Resources, slices.Clone(prepare.VolumeMounts)
	pod.Spec.InitContainers = slices.Insert(
		pod.Spec.InitContainers,
		0,
		*backup.WithRepository(restore, source.RepositorySecret.Name),
	)
	pod.Spec.WithVolumes(backup.RepositoryVolume(source.RepositorySecret.Name))
	return pod
}

// WithNeedsData passes the annotation needs-data to the init containers. The kubelet reads it at each of their starts.
func WithNeedsData(pod *applycorev1.PodApplyConfiguration, needs bool) *applycorev1.PodApplyConfiguration {
	annotation := applycorev1.EnvVarSource().WithFieldRef(applycorev1.ObjectFieldSelector().
		WithAPIVersion("v1").WithFieldPath("metadata.annotations['" + chroma.AnnotationNeedsData + "']"))
	for i := range pod.Spec.InitContainers {
		pod.Spec.InitContainers[i].WithEnv(
			applycorev1.EnvVar().WithName(arguments.VariableNeedsData).WithValueFrom(annotation))
	}
	if needs {
		pod.WithAnnotations(map[string]string{chroma.AnnotationNeedsData: chroma.AnnotationTrue})
	}
	return pod
}

// ReadsNeedsData says whether a Pod was created WithNeedsData.
func ReadsNeedsData(pod *corev1.Pod) bool {
	agent := AgentOf(pod)
	return agent != nil &&
		slices.ContainsFunc(agent.Env, func(v corev1.EnvVar) bool { return v.Name == arguments.VariableNeedsData })
}
