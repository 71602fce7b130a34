package distributed

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func observeRestore(w world) (restore.Restore, error) {
	status := w.chroma.Status
	observed, err := restore.Restore{
		Kind: backup.Distributed, Object: w.chroma.ObjectMeta, Backup: w.chroma.Spec.Backup,
		ServerSelector: map[string]string{chart.LabelApp: chart.FrontendWorkload},
		Agent:          w.Settings.Agent, Security: w.Settings.Security, Now: w.Now,
		Remembered: restore.Memory{Status: status.Restore, NextID: status.NextRestoreID},
	}.Observe(w.Observed)
	return observed.Begin(restore.Subject{Origin: w.origin()}), err
}

// origin is known before the frontends are created, because their name must be free. The agent then looks for data.
func (w world) origin() restore.Origin {
	role := chart.RoleOf(chart.Deployment, chart.FrontendWorkload)
	switch named := w.Required[askName(role)]; {
	case w.Observed[role] != nil, len(w.chroma.Status.VersionHistory) > 0, !named.Answered:
		return restore.Established
	case !named.Absent() && protocol.OwnerOf(w.Request, v1alpha1.LabelChroma, w.Name).ObstacleIn(named) == protocol.None:
		return restore.Adopted
	}
	return restore.Created
}

func (s system) decideRestore(server finding.Finding) (feature.Result, restore.Memory) {
	status := s.chroma.Status
	in := feature.Input{
		State: s.writes, Facts: s.facts(), Previous: feature.Conditions(status.Conditions)[finding.DataRestored],
	}
	return s.restore.Decide(in, restore.Target{
		Server: s.serverForBackups(), Ready: server.Reason == finding.ComponentsReady,
		Storage: status.DatabaseIdentity + " " + status.Bucket, BackupsStopped: s.backups.Stopped(s.Now),
	})
}
