package singlenode

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A CronJob makes the backups. Its Pods report the result as their termination message.

// askBackups for the Pods of the backups.
const askBackups = "backups"

// askForBackups asks for their Pods, which Crossplane does not compose. The status of the CronJob starts a reconciliation when one ends.
func askForBackups(of *chroma.Chroma) reconcile.Requirement {
	labels := objects.BackupLabels(of.GetName())
	return reconcile.Requirement{APIVersion: "v1", Kind: "Pod", Namespace: of.GetNamespace(), Labels: map[string]string{
		chroma.LabelChroma: labels[chroma.LabelChroma], labelComponent: labels[labelComponent],
	}}
}

const labelComponent = "app.kubernetes.io/component"

func (w world) hasBackups() bool { return w.chroma.Spec.Backup != nil }

func (a assessment) backupSchedule() string {
	return a.chroma.Spec.Backup.Schedule + " " + a.chroma.Spec.Backup.TimeZone
}

// backupContent has the fields of the CronJob that the API server can refuse.
func (a assessment) backupContent() string {
	spec := a.chroma.Spec.Backup
	if spec.Resources == nil && spec.PodMetadata.OrEmpty().IsEmpty() {
		return a.backupSchedule()
	}
	return a.backupSchedule() + " " + objects.Hash([]any{spec.Resources, spec.PodMetadata})
}

// backupService lets the backups read the data.
func (a assessment) backupService(decision) protocol.Resource {
	return protocol.Resource{Policy: protocol.Apply, Manifest: objects.BackupService(a.chroma.GetName(), a.chroma.GetNamespace()), Ready: true}
}

// invalidBackup says what is wrong with the resources of the backups. The admission policy that refuses them can be missing.
func (w world) invalidBackup() field.ErrorList {
	resources := ptr.Deref(w.chroma.Spec.Backup, chroma.Backup{}).Resources
	return ValidateResources(ptr.Deref(resources, chroma.Resources{}), field.NewPath("spec", "backup", "resources"))
}

// backupCronJob follows the agent in the running Pod. While there is none, or its resources would be invalid, it is unchanged.
func (a assessment) backupCronJob(decision) protocol.Resource {
	job := protocol.Resource{Ready: true}
	observed := a.Observed[chroma.RoleBackup]
	// The default resources of a backup are those of the server, so a refused change of these must not reach it.
	canInherit := func() bool {
		return observed == nil || len(ValidateResources(ptr.Deref(a.blueprint.spec.Resources, chroma.Resources{}), field.NewPath("spec", "resources"))) == 0
	}
	switch {
	case a.pod != nil && hasAgent(a.pod) && len(a.invalidBackup()) == 0 && canInherit():
		job.Policy = protocol.Apply
		job.Manifest = objects.Backups{
			Of: a.blueprintChroma(), UID: string(a.Owner.UID), Server: a.pod, Product: a.record.Last, Security: a.settings.Security,
			Lingering: a.backupLingers(),
		}.CronJob()
	case a.chroma.Spec.Hibernate && observed != nil: // The server stopped before it could hibernate.
		if intent, err := previous.Intent(observed); err == nil {
			job.Kept = runtime.DeepCopyJSON(intent)
			_ = unstructured.SetNestedField(job.Kept, true, "spec", "suspend") // The spec is a map.
		}
	}
	return job
}

// backupFinding says whether the last backup succeeded, and whether the next one is possible. None: there are no backups.
func (a assessment) backupFinding(volume *chroma.VolumeStatus, last backupResults) finding.Finding {
	if a.chroma.Spec.Backup == nil {
		if a.Condition(finding.BackupReady).Type == "" {
			return finding.Finding{}
		}
		return finding.New(finding.BackupDisabled, nil)
	}
	switch invalid := a.invalidBackup(); {
	case len(invalid) > 0:
		return finding.Finding{Reason: finding.BackupInvalid, Detail: invalid.ToAggregate().Error()}
	case a.answers[AskRepository].Absent():
		return finding.New(finding.BackupNeedsSecret, finding.Facts{AskRepository: a.chroma.Spec.Backup.RepositorySecret.Name})
	case a.chroma.Spec.Backup.ServiceAccountName != "" && a.answers[askBackupAccount].Absent():
		return finding.New(finding.BackupNeedsAccount, finding.Facts{askBackupAccount: string(a.chroma.Spec.Backup.ServiceAccountName)})
	case a.settings.Agent.Disabled:
		return finding.New(finding.BackupNeedsAgent, finding.Facts{"agent-mode": "Enabled"})
	case a.pod != nil && !hasAgent(a.pod):
		return finding.New(finding.BackupNeedsAgent, nil)
	case volume != nil && volume.WithoutWAL:
		return finding.New(finding.BackupNeedsDisk, nil)
	case a.backupJob != nil && ptr.Deref(a.backupJob.Spec.Suspend, false) && !a.chroma.Spec.Hibernate:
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
func (a backupResults) finding() finding.Finding {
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
func (a assessment) backupCondition(found finding.Finding) reconcile.Condition {
	status := metav1.ConditionFalse
	switch found.Reason {
	case finding.BackupSucceeded:
		status = metav1.ConditionTrue
	case finding.BackupPending, finding.BackupDisabled:
		status = metav1.ConditionUnknown
	}
	found = found.With(finding.Facts{"cronjob": chroma.BackupName(a.chroma.GetName())})
	return protocol.Condition(finding.BackupReady, status, found.With(a.facts()))
}
