package backup

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// An API is how a backup reads a distributed Chroma or a Vald.
type API struct {
	// Chroma is the URL for clients of the Chroma with this Name, and Access what the server checks. It can be nil.
	Name, Chroma string
	Access       *chroma.Access
	// Postgres is the URL of the database with the tenants. PostgresSecret has the keys username and password.
	Postgres, PostgresSecret string
	// PostgresCA is the Secret with a private authority. Empty: none.
	PostgresCA string
	// Backlog is how many bytes of large records a restore lets wait for the compactor. Zero: no limit.
	Backlog int
	// CompactorMemory is their limit in bytes. Zero: there are none.
	CompactorMemory int64

	Vald arguments.Vald
	// ValdRestarts are by the name of the agent.
	ValdRestarts map[string]arguments.ValdRestart
}

// WithAgent returns the server with the function's own agent, for a system that runs none beside its data.
func (s Server) WithAgent(agent settings.Agent, answers map[string]reconcile.Found) Server {
	for _, name := range agent.PullSecrets {
		s.PullSecrets = append(s.PullSecrets, corev1.LocalObjectReference{Name: name})
	}
	switch image := workload.AgentImage(agent, answers); {
	case agent.Disabled:
		s.Obstacle = finding.First(s.Obstacle, finding.New(finding.BackupNeedsAgent, nil).In(finding.AgentOff))
	case image != "":
		s.AgentImage = image
	// The plugin has no FunctionRevision.
	case !agent.Unavailable() && reconcile.Answered(workload.AgentQuestions(agent), answers):
		s.Obstacle = finding.First(s.Obstacle, finding.Finding{
			Reason: finding.BackupNeedsAgent, Detail: "The function does not know its own image.",
		}.In(finding.NoAgentImage))
	}
	return s
}

// export gives a container the command that reads through an API, and what the command needs.
func (b Backups) export(job workload.AgentJob, server Server) {
	api := server.API
	command := arguments.Export{
		Chroma: ReachChroma(job.Pod, job.Container, "", api.Name, api.Chroma, api.Access), Vald: api.Vald,
		Postgres: api.ReachPostgres(job),
		Folder:   workload.JobFolder, UID: string(b.UID), Namespace: b.Namespace, Name: b.Name,
		Product: string(server.Product), Image: server.Image, Keep: b.keep(),
		Restored: b.restored(server).argument(), SkipReadBack: b.Spec.SkipReadBack, ValdRestarts: api.ValdRestarts,
	}
	if b.Kind == Vald {
		command.Name = arguments.ValdBackupName(b.Name)
	}
	job.Container.WithArgs(arguments.Write(&command)...)
}

// ReachPostgres gives a container the credentials of the database with the tenants, and returns its URL.
func (api API) ReachPostgres(job workload.AgentJob) string {
	TrustPostgres(job, api.PostgresCA)
	if secret := api.PostgresSecret; secret != "" {
		job.Container.WithEnv(
			optionalKey(arguments.VariablePostgresUser, secret, "username"),
			optionalKey(arguments.VariablePostgresPassword, secret, "password"),
		)
	}
	return api.Postgres
}

// TrustPostgres mounts the authority in a Secret, if there is one, but not its private key. A variable would be too
// small for the bundle of a cloud.
func TrustPostgres(job workload.AgentJob, secret string) {
	if secret == "" {
		return
	}
	const volume = "postgres-ca"
	job.Pod.WithVolumes(applycorev1.Volume().WithName(volume).WithSecret(
		applycorev1.SecretVolumeSource().WithSecretName(secret).WithOptional(true).
			WithItems(applycorev1.KeyToPath().WithKey(chroma.KeyCA).WithPath(chroma.KeyCA))))
	job.Container.
		WithVolumeMounts(applycorev1.VolumeMount().WithName(volume).WithMountPath("/" + volume).WithReadOnly(true)).
		WithEnv(applycorev1.EnvVar().WithName(arguments.VariablePostgresCA).WithValue("/" + volume + "/" + chroma.KeyCA))
}

// optionalKey lets the Pod start without the Secret. Its backup is then incomplete, which is better than none.
func optionalKey(variable, secret, key string) *applycorev1.EnvVarApplyConfiguration {
	return applycorev1.EnvVar().WithName(variable).WithValueFrom(applycorev1.EnvVarSource().
		WithSecretKeyRef(applycorev1.SecretKeySelector().WithName(secret).WithKey(key).WithOptional(true)))
}

// TransferResources are the defaults of a container that moves records through an API. The agent needs about 300 MiB,
// and restic about as much. A quota can ask for both limits.
func TransferResources() chroma.Resources {
	list := func(cpu, memory string) corev1.ResourceList {
		return corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory),
		}
	}
	return chroma.Resources{Requests: list("100m", "512Mi"), Limits: list("1", "1Gi")}
}
