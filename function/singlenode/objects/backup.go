package objects

import (
	"maps"
	"strconv"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applybatchv1 "k8s.io/client-go/applyconfigurations/batch/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/settings"
)

const (
	// volumePassword has the password of the repository, with which the agent and a backup recognize each other.
	volumePassword = "backup"
	passwordKey    = "RESTIC_PASSWORD"
	passwordPath   = "/backup"

	// volumeRepository has the repository's Secret as files: Google's credentials and certificates are files.
	volumeRepository = "repository"
	repositoryPath   = "/repository"

	// missedBackup still begins if the cluster was down at its time. With a shorter time, a cluster that is stopped each night would never have
	// a backup, and no backup would be overdue.
	missedBackup = 24 * 3600
	// longestBackup after which Kubernetes stops a backup that hangs.
	longestBackup = 24 * 3600
)

// BackupLabels of the Pods that make backups. The Service of the server must not select them.
func BackupLabels(name string) map[string]string {
	labels := Labels(name)
	labels[labelComponent] = chroma.ComponentBackup
	return labels
}

// WithBackup lets backups read the data from the agent in a Pod. The kubelet updates the volume when a user creates or changes the Secret.
func WithBackup(pod *applycorev1.PodApplyConfiguration, secret chroma.SecretReference) *applycorev1.PodApplyConfiguration {
	pod.Spec.WithVolumes(applycorev1.Volume().WithName(volumePassword).WithSecret(applycorev1.SecretVolumeSource().
		WithSecretName(secret.Name).WithOptional(true).
		WithItems(applycorev1.KeyToPath().WithKey(passwordKey).WithPath(passwordKey))))
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; *container.Name == Watch {
			container.WithVolumeMounts(applycorev1.VolumeMount().WithName(volumePassword).WithMountPath(passwordPath).WithReadOnly(true))
		}
	}
	return pod
}

// BackupService through which a backup reaches the agent in the Pod of the server.
func BackupService(name, namespace string) *applycorev1.ServiceApplyConfiguration {
	return applycorev1.Service(chroma.BackupName(name), namespace).WithLabels(Labels(name)).WithSpec(applycorev1.ServiceSpec().
		WithType(corev1.ServiceTypeClusterIP).
		WithClusterIP(corev1.ClusterIPNone).
		WithSelector(Selector(name)).
		WithPublishNotReadyAddresses(true).
		WithPorts(applycorev1.ServicePort().WithName(chroma.ComponentBackup).WithProtocol(corev1.ProtocolTCP).WithPort(report.PortBackups)))
}

// Backups make up the CronJob of a Chroma.
type Backups struct {
	Of *chroma.Chroma
	// UID of the composite.
	UID string
	// Server is its Pod. The backups use the same agent.
	Server *corev1.Pod
	// Product of the server's image.
	Product  chroma.Product
	Security settings.Security
	// Lingering says that a backup has ended, but its Pod has not.
	Lingering bool
}

// CronJob that makes the backups. Its Pods mount no volume of the server, so they never keep the server from moving.
func (b Backups) CronJob() *applybatchv1.CronJobApplyConfiguration {
	name, spec := b.Of.GetName(), b.Of.Spec.Backup
	pod := applycorev1.PodSpec().
		WithRestartPolicy(corev1.RestartPolicyNever).
		WithEnableServiceLinks(false).
		WithAutomountServiceAccountToken(false).
		WithSecurityContext(podSecurity(b.Security)).
		WithContainers(b.container()).
		WithVolumes(
			applycorev1.Volume().WithName(volumeTmp).WithEmptyDir(applycorev1.EmptyDirVolumeSource()),
			repositoryVolume(spec.RepositorySecret.Name),
		)
	onNodesOf(pod, b.Of.Spec)
	for _, secret := range b.Server.Spec.ImagePullSecrets {
		addPullSecret(pod, secret.Name)
	}
	if spec.ServiceAccountName != "" {
		pod.WithServiceAccountName(string(spec.ServiceAccountName))
	}
	template := applycorev1.PodTemplateSpec().
		WithLabels(spec.PodMetadata.OrEmpty().LabelSet()).WithAnnotations(spec.PodMetadata.OrEmpty().Annotations).WithLabels(BackupLabels(name)).WithSpec(pod)
	concurrency := batchv1.ForbidConcurrent
	if b.Lingering { // Its Job would hold back the next backups for a day.
		concurrency = batchv1.ReplaceConcurrent
	}
	out := applybatchv1.CronJobSpec().
		WithSchedule(spec.Schedule).
		WithConcurrencyPolicy(concurrency).
		WithStartingDeadlineSeconds(missedBackup).
		WithJobTemplate(applybatchv1.JobTemplateSpec().WithLabels(BackupLabels(name)).WithSpec(applybatchv1.JobSpec().
			// A drained node uses up one of three attempts. A failure policy could ignore it, but would wait forever for a lost node.
			WithBackoffLimit(2).
			WithActiveDeadlineSeconds(longestBackup).
			WithTemplate(template)))
	if spec.TimeZone != "" {
		out.WithTimeZone(spec.TimeZone)
	}
	if b.Of.Spec.Hibernate {
		out.WithSuspend(true) // Otherwise the field belongs to the user.
	}
	return applybatchv1.CronJob(chroma.BackupName(name), b.Of.GetNamespace()).WithLabels(Labels(name)).WithSpec(out)
}

func (b Backups) container() *applycorev1.ContainerApplyConfiguration {
	name, namespace := b.Of.GetName(), b.Of.GetNamespace()
	command := arguments.Backup{
		Agent: "https://" + chroma.BackupName(name) + "." + namespace + ".svc:" + strconv.Itoa(report.PortBackups), Folder: "/tmp",
		UID: b.UID, Namespace: namespace, Name: name, Product: string(b.Product),
	}
	for i := range b.Server.Spec.Containers {
		if b.Server.Spec.Containers[i].Name == Container {
			command.Image = b.Server.Spec.Containers[i].Image
		}
	}
	if keep := b.Of.Spec.Backup.Keep; keep != nil {
		command.Keep = map[string]int{"last": int(keep.Last), "daily": int(keep.Daily), "weekly": int(keep.Weekly), "monthly": int(keep.Monthly)}
	}
	return withRepository(applycorev1.Container().
		WithName(chroma.ComponentBackup).
		WithImage(AgentOf(b.Server).Image).
		WithCommand(agentProgram).
		WithArgs(arguments.Write(&command)...).
		WithSecurityContext(containerSecurity()).
		WithResources(backupResources(b.Of.Spec.Resources, b.Of.Spec.Backup.Resources)).
		WithVolumeMounts(applycorev1.VolumeMount().WithName(volumeTmp).WithMountPath("/tmp")), b.Of.Spec.Backup.RepositorySecret.Name)
}

func backupResources(server, own *chroma.Resources) *applycorev1.ResourceRequirementsApplyConfiguration {
	requests, limits := defaultBackupResources(ptr.Deref(server, chroma.Resources{}))
	return withOwnResources(chroma.Resources{Requests: requests, Limits: limits}, own)
}

// withOwnResources are the defaults, except for each resource that the user names. A default limit could be below the user's request.
func withOwnResources(defaults chroma.Resources, own *chroma.Resources) *applycorev1.ResourceRequirementsApplyConfiguration {
	requests, limits := defaults.Requests, defaults.Limits
	if own != nil {
		for _, named := range []corev1.ResourceList{own.Requests, own.Limits} {
			for name := range named {
				delete(requests, name)
				delete(limits, name)
			}
		}
		maps.Copy(requests, own.Requests)
		maps.Copy(limits, own.Limits)
	}
	return resources(requests, limits)
}

// defaultBackupResources request little, so that a backup fits beside the server. It may use as much as the server, which reads the same data. A
// quota asks for the same kinds of both.
func defaultBackupResources(of chroma.Resources) (requests, limits corev1.ResourceList) {
	requests, limits = corev1.ResourceList{}, corev1.ResourceList{}
	for name, most := range map[corev1.ResourceName]resource.Quantity{
		corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi"),
	} {
		server, requested := of.Requests[name]
		if limit, limited := of.Limits[name]; !requested && limited {
			server, requested = limit, true
		}
		if requested && server.Cmp(most) > 0 {
			server = most
		}
		if requested {
			requests[name] = server
		}
	}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory} {
		if limit, limited := of.Limits[name]; limited {
			limits[name] = limit
		}
	}
	return requests, limits
}

// withRepository gives a container the Secret of a repository, as environment variables and as files. It is optional: after a restore, users
// may delete it.
func withRepository(container *applycorev1.ContainerApplyConfiguration, secret string) *applycorev1.ContainerApplyConfiguration {
	return container.
		WithEnvFrom(applycorev1.EnvFromSource().WithSecretRef(applycorev1.SecretEnvSource().WithName(secret).WithOptional(true))).
		WithVolumeMounts(applycorev1.VolumeMount().WithName(volumeRepository).WithMountPath(repositoryPath).WithReadOnly(true))
}

func repositoryVolume(secret string) *applycorev1.VolumeApplyConfiguration {
	return applycorev1.Volume().WithName(volumeRepository).WithSecret(applycorev1.SecretVolumeSource().WithSecretName(secret).WithOptional(true))
}
