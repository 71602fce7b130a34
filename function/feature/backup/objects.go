package backup

import (
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applybatchv1 "k8s.io/client-go/applyconfigurations/batch/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/settings"
)

const (
	// volumeRepository has the repository's Secret as files: Google's credentials and certificates are files.
	volumeRepository = "repository"
	repositoryPath   = "/repository"

	// missedBackup still begins if the cluster was down at its time. With a shorter time, a cluster that is stopped each
	// night would never have a backup, and no backup would be overdue.
	missedBackup = 24 * 3600
	// Kubernetes stops a backup that hangs after the timeout.
	timeout = 24 * time.Hour
	retries = 2
)

// Labels returns the labels of the Pods that create backups.
func Labels(name string) map[string]string {
	return workload.ComponentLabels(name, chroma.ComponentBackup)
}

// Service lets a backup reach the agent in the Pod of the server.
func Service(name, namespace string) *applycorev1.ServiceApplyConfiguration {
	return applycorev1.Service(chroma.BackupName(name), namespace).
		WithLabels(workload.Labels(name)).
		WithSpec(
			applycorev1.ServiceSpec().
				WithType(corev1.ServiceTypeClusterIP).
				WithClusterIP(corev1.ClusterIPNone).
				WithSelector(workload.ServerSelector(name)).
				WithPublishNotReadyAddresses(true).
				WithPorts(
					applycorev1.ServicePort().WithName(chroma.ComponentBackup).
						WithProtocol(corev1.ProtocolTCP).
						WithPort(report.PortBackups),
				),
		)
}

// CronJob returns the CronJob of the backups. Its Pods mount no volume of the server, so they never keep the server
// from moving.
func (b Backups) CronJob(server Server) *applybatchv1.CronJobApplyConfiguration {
	spec := b.Spec
	concurrency := batchv1.ForbidConcurrent
	if b.lingers() { // Its Job would hold back the next backups for a day.
		concurrency = batchv1.ReplaceConcurrent
	}
	out := applybatchv1.CronJobSpec().
		WithSchedule(spec.Schedule).
		WithConcurrencyPolicy(concurrency).
		WithStartingDeadlineSeconds(missedBackup).
		WithJobTemplate(applybatchv1.JobTemplateSpec().WithLabels(b.podLabels()).WithSpec(b.job(server)))
	if spec.TimeZone != "" {
		out.WithTimeZone(spec.TimeZone)
	}
	if server.Spec.Hibernate {
		out.WithSuspend(true) // Otherwise the field belongs to the user.
	}
	return applybatchv1.CronJob(b.name(), b.Namespace).WithLabels(b.objectLabels()).WithSpec(out)
}

// AgentJob returns a Job that reaches a repository from the nodes of the server. It lacks its labels and its command.
func (s Server) AgentJob(container string, security settings.Security, spec chroma.Backup) workload.AgentJob {
	job := workload.NewAgentJob(container)
	job.Nodes, job.Settings = s.Spec, spec
	job.Agent = workload.Agent{Image: s.AgentImage, Security: security}
	for _, secret := range s.PullSecrets {
		job.Agent.PullSecrets = append(job.Agent.PullSecrets, secret.Name)
	}
	job.Pod.WithVolumes(RepositoryVolume(spec.RepositorySecret.Name))
	WithRepository(job.Container, spec.RepositorySecret.Name)
	return job
}

func (b Backups) job(server Server) *applybatchv1.JobSpecApplyConfiguration {
	job := server.AgentJob(chroma.ComponentBackup, b.Security, *b.Spec)
	job.Labels = b.podLabels()
	if server.API != nil {
		b.export(job, server)
		return job.Spec(TransferResources(), retries, timeout)
	}
	command := b.Command(server)
	command.Keep = b.keep()
	job.Container.WithArgs(arguments.Write(&command)...).WithEnv(server.originVariables()...)
	return job.Spec(defaultResources(ptr.Deref(server.Spec.Resources, chroma.Resources{})), retries, timeout)
}

// Command backs up a single node, without the retention policy.
func (b Backups) Command(server Server) arguments.Backup {
	return arguments.Backup{
		Agent:  fmt.Sprintf("https://%s.%s.svc:%d", b.name(), b.Namespace, report.PortBackups),
		Folder: workload.JobFolder, UID: string(b.UID), Namespace: b.Namespace, Name: b.Name,
		Product: string(server.Product), Image: server.Image,
		Restored: b.restored(server).argument(), SkipReadBack: b.Spec.SkipReadBack,
		Replacement: replacementID(server.Restore),
	}
}

// Template returns the Pod of a scheduled backup.
func (b Backups) Template(server Server) corev1.PodTemplateSpec {
	return *reconcile.Convert[corev1.PodTemplateSpec](b.job(server).Template)
}

func (b Backups) keep() map[string]int {
	keep := b.Spec.Keep
	if keep == nil {
		return nil
	}
	return map[string]int{
		"last": int(keep.Last), "daily": int(keep.Daily), "weekly": int(keep.Weekly), "monthly": int(keep.Monthly),
	}
}

// defaultResources request little, so that a backup fits beside the server. It may use as much as the server, which
// reads the same data. A quota asks for the same kinds of both.
func defaultResources(of chroma.Resources) chroma.Resources {
	requests, limits := corev1.ResourceList{}, corev1.ResourceList{}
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
	return chroma.Resources{Requests: requests, Limits: limits}
}

// WithRepository gives a container the Secret of a repository, as environment variables and as files. It is optional:
// after a restore, users may delete it.
func WithRepository(
	container *applycorev1.ContainerApplyConfiguration,
	secret string,
) *applycorev1.ContainerApplyConfiguration {
	return container.
		WithEnvFrom(
			applycorev1.EnvFromSource().WithSecretRef(applycorev1.SecretEnvSource().WithName(secret).WithOptional(true)),
		).
		WithVolumeMounts(
			applycorev1.VolumeMount().WithName(volumeRepository).WithMountPath(repositoryPath).WithReadOnly(true),
		)
}

// RepositoryVolume is the volume that WithRepository mounts.
func RepositoryVolume(secret string) *applycorev1.VolumeApplyConfiguration {
	return applycorev1.Volume().WithName(volumeRepository).
		WithSecret(applycorev1.SecretVolumeSource().WithSecretName(secret).WithOptional(true))
}
