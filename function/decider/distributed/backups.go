package distributed

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	parts "github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func observeBackups(w world, state protocol.State) (backup.Backups, error) {
	return backup.Backups{
		Kind: backup.Distributed, Name: w.Name, Namespace: w.Namespace, UID: w.chroma.GetUID(), Created: w.chroma.CreationTimestamp,
		Spec: w.chroma.Spec.Backup, Security: w.Settings.Security,
	}.Observe(state)
}

// decideBackups also works while a change is held back: that is when users want a backup.
func (s system) decideBackups(restored restore.Memory) (feature.Result, backup.Attempts) {
	status := s.chroma.Status
	in := feature.Input{State: s.writes, Facts: s.facts(), Previous: feature.Conditions(status.Conditions)[finding.BackupReady]}
	remembered := backup.Attempts{Complete: status.Backup, Incomplete: status.IncompleteBackup, Failure: status.BackupFailure}
	server := s.serverForBackups()
	server.Restoring, server.Restore, server.Alarm = restored.HoldsBackups(), restored.Status, restored.Alarm
	return s.backups.Decide(in, server, remembered)
}

// serverForBackups describes the frontends that run. The tenants must come from their own database, so the CronJob is unchanged while
// the spec names another one.
func (s system) serverForBackups() backup.Server {
	server := backup.Server{Spec: parts.NodesOf(s.chroma.Spec), Product: v1alpha1.ProductChroma}.
		WithAgent(s.Settings.Agent, s.Required)
	for _, secret := range s.chroma.Spec.ImagePullSecrets {
		server.PullSecrets = append(server.PullSecrets, corev1.LocalObjectReference{Name: secret.Name})
	}
	frontend, exists := s.workloads[chart.Frontend]
	switch {
	case !exists:
		server.Delay = "The function creates the CronJob after the frontend."
	case !s.refused.None() || !s.data.sameDatabase():
		server.Delay = "The function creates the CronJob when it accepts the spec: see the condition UpgradeBlocked."
	default:
		server.Image = frontend.imageOf(chart.FrontendWorkload)
		server.API = &backup.API{
			Name: s.Name, Chroma: s.endpoint(), Access: s.servedAccess(),
			Postgres: s.values.Postgres.URL(), PostgresSecret: s.values.Postgres.Secret,
			PostgresCA: s.values.Postgres.CASecret, Backlog: s.values.Backlog(),
			CompactorMemory: memoryOf(s.values, chart.CompactionService),
		}
	}
	return server
}
