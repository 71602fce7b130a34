package distributed

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// askDefaultAccount asks for an owner of the mark of an unfinished restore. No object stands for Postgres and the bucket,
// and this ServiceAccount lasts as long as the namespace.
const askDefaultAccount = "default-service-account"

func observeRestore(w world, data dataStores) (restore.Restore, error) {
	status := w.chroma.Status
	observed, err := restore.Restore{
		Kind: backup.Distributed, Object: w.chroma.ObjectMeta, Backup: w.chroma.Spec.Backup,
		ServerSelector: map[string]string{chart.LabelApp: chart.FrontendWorkload},
		Agent:          w.Settings.Agent, Security: w.Settings.Security, Now: w.Now,
		Remembered: restore.Memory{Status: status.Restore, NextID: status.NextRestoreID},
		Unserved:   w.isUnserved(), Answers: w.Required,
	}.Observe(w.Observed)
	// A spec that names other stores takes effect only when the status has them.
	stores := restore.Stores{Names: []string{cmp.Or(status.MigratedDatabase, data.address), cmp.Or(status.Bucket, data.bucket)}}
	if account := w.Required[askDefaultAccount].Object(); account != nil {
		stores.Owners = []metav1.OwnerReference{{APIVersion: "v1", Kind: chart.KindServiceAccount, Name: account.GetName(), UID: account.GetUID()}}
	}
	return observed.Begin(restore.Subject{Origin: w.origin(), Stores: stores}), err
}

func (w world) isUnserved() bool {
	return w.Observed[chart.RoleOf(chart.Deployment, chart.FrontendWorkload)] == nil
}

// origin is known before the frontends are created, because their name must be free. The agent then looks for data.
func (w world) origin() restore.Origin {
	role := chart.RoleOf(chart.Deployment, chart.FrontendWorkload)
	switch named := w.Required[askName(role)]; {
	case !w.isUnserved(), len(w.chroma.Status.VersionHistory) > 0:
		return restore.Established
	case !named.Answered:
		return restore.Unknown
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
	result, memory := s.restore.Decide(in, restore.Target{
		Server: s.serverForBackups(), Ready: server.Reason == finding.ComponentsReady,
		Storage: status.DatabaseIdentity + " " + status.Bucket, BackupsStopped: s.backups.Stopped(s.Now),
	})
	if s.restore.Remembered.Status.LacksData() {
		result.Questions[askDefaultAccount] = reconcile.Requirement{
			APIVersion: "v1", Kind: chart.KindServiceAccount, Namespace: s.Namespace, Name: "default",
		}
	}
	return result, memory
}
