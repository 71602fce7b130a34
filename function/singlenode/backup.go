package singlenode

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

// A CronJob makes the backups. Its Pods report the result as their termination message.

// askBackups for the Pods of the backups.
const askBackups = "backups"

// backupNames of the resources of backups. Without a backup in the spec there are none, and Crossplane deletes them.
func backupNames(of *chroma.Chroma) []resourceName {
	if of.Spec.Backup == nil {
		return nil
	}
	name := chroma.BackupName(of.GetName())
	return []resourceName{
		{chroma.RoleBackup, "batch/v1", "CronJob", name},
		{chroma.RoleBackupService, "v1", "Service", name},
	}
}

// askForBackups asks for their Pods, which Crossplane does not compose. The status of the CronJob starts a reconciliation when one ends.
func askForBackups(of *chroma.Chroma) reconcile.Requirement {
	labels := objects.BackupLabels(of.GetName())
	return reconcile.Requirement{APIVersion: "v1", Kind: "Pod", Namespace: of.GetNamespace(), Labels: map[string]string{
		chroma.LabelChroma: labels[chroma.LabelChroma], labelComponent: labels[labelComponent],
	}}
}

const labelComponent = "app.kubernetes.io/component"

// backupResources follow the agent in the running Pod. While there is none, they are unchanged.
func (k known) backupResources() []protocol.Resource {
	if k.chroma.Spec.Backup == nil || k.record.Newer() {
		return nil
	}
	service := protocol.Resource{
		Role: chroma.RoleBackupService, Policy: protocol.Apply, Ready: true, Manifest: objects.BackupService(k.chroma.GetName(), k.chroma.GetNamespace()),
	}
	job := protocol.Resource{Role: chroma.RoleBackup, Ready: true}
	observed := k.Observed[chroma.RoleBackup]
	switch {
	case k.pod != nil && hasAgent(k.pod):
		job.Policy = protocol.Apply
		job.Manifest = objects.Backups{
			Of: k.chroma, UID: string(k.Owner.UID), Server: k.pod, Product: k.record.Last, Security: k.settings.Security,
		}.CronJob()
	case k.chroma.Spec.Hibernate && observed != nil: // The server stopped before it could hibernate.
		if intent, err := previous.Intent(observed); err == nil {
			job.Kept = runtime.DeepCopyJSON(intent)
			_ = unstructured.SetNestedField(job.Kept, true, "spec", "suspend") // The spec is a map.
		}
	}
	return []protocol.Resource{service, job}
}

// backupFinding says whether the last backup succeeded, and whether the next one is possible. None: there are no backups.
func (k known) backupFinding(volume *chroma.VolumeStatus, last attempts) finding.Finding {
	if k.chroma.Spec.Backup == nil {
		if k.Condition(finding.BackupReady).Type == "" {
			return finding.Finding{}
		}
		return finding.New(finding.BackupDisabled, nil)
	}
	for _, role := range []string{chroma.RoleBackup, chroma.RoleBackupService} {
		if refusal, refused := k.Refusal(role); refused {
			return refusal.Finding(finding.BackupRefused, k.Owner)
		}
		if k.Obstacle(role) == protocol.HeldByAnother {
			return about(finding.New(finding.NameConflict, nil), k.answers[role].Object())
		}
	}
	switch {
	case k.answers[AskRepository].Absent():
		return finding.New(finding.BackupNeedsSecret, finding.Facts{AskRepository: k.chroma.Spec.Backup.RepositorySecret.Name})
	case k.settings.Agent.Disabled:
		return finding.New(finding.BackupNeedsAgent, finding.Facts{"agent-mode": "Enabled"})
	case k.pod != nil && !hasAgent(k.pod):
		return finding.New(finding.BackupNeedsAgent, nil)
	case volume != nil && volume.WithoutWAL:
		return finding.New(finding.BackupNeedsDisk, nil)
	case k.backupJob != nil && ptr.Deref(k.backupJob.Spec.Suspend, false) && !k.chroma.Spec.Hibernate:
		return finding.New(finding.BackupSuspended, nil)
	}
	found := last.finding()
	lacksVectors := volume != nil && (volume.State == chroma.VolumeLogIncomplete || volume.State == chroma.VolumeIndexDamaged)
	if lacksVectors && found.Level() != finding.Problem {
		return finding.New(finding.BackupNeedsLog, nil)
	}
	return found
}

// finding about the last attempt.
func (a attempts) finding() finding.Finding {
	text := func(at metav1.Time) string { return at.UTC().Format(time.RFC3339) }
	complete := "none"
	if a.complete != nil {
		complete = text(a.complete.Time)
	}
	switch {
	case a.failure != nil && a.failure.Type == chroma.BackupOverdue:
		return finding.New(finding.BackupOverdue, finding.Facts{"scheduled": text(a.failure.Time), "last": complete})
	case a.failure != nil:
		return finding.Finding{Reason: finding.BackupFailed, Detail: a.failure.Message}
	case a.incomplete != nil:
		found := finding.New(finding.BackupIncomplete, finding.Facts{
			"snapshot": fmt.Sprintf("%.8s", a.incomplete.Snapshot), "time": text(a.incomplete.Time),
			"incomplete": strings.Join(a.incomplete.IncompleteCollections(), ", "), "last": complete,
		})
		found.Detail = a.incomplete.Warnings()
		return found
	case a.complete == nil:
		return finding.New(finding.BackupPending, nil)
	case a.complete.RepositoryDamage != "":
		return finding.Finding{Reason: finding.BackupRepositoryDamaged, Detail: a.complete.RepositoryDamage, Facts: finding.Facts{"time": complete}}
	}
	return finding.Finding{Reason: finding.BackupSucceeded, Detail: a.complete.Message, Facts: finding.Facts{
		"time": complete, "size": strconv.FormatInt(max(1, a.complete.Size/1e6), 10) + " MB",
		"records": strconv.FormatInt(a.complete.Records, 10), "collections": strconv.FormatInt(a.complete.Collections, 10),
	}}
}

// backupCondition for what was found about the backups.
func (k known) backupCondition(found finding.Finding) reconcile.Condition {
	status := metav1.ConditionFalse
	switch found.Reason {
	case finding.BackupSucceeded:
		status = metav1.ConditionTrue
	case finding.BackupPending, finding.BackupDisabled:
		status = metav1.ConditionUnknown
	}
	found = found.With(finding.Facts{"cronjob": chroma.BackupName(k.chroma.GetName())})
	return protocol.Condition(finding.BackupReady, status, found.With(Facts(k.chroma)))
}
