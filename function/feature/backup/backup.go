// Package backup decides about the CronJob that backs up a Chroma or a Vald, and reports the last attempts. The Pods of
// the CronJob give their result as a termination message.
package backup

import (
	"errors"
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// Names of the questions of the backups.
const (
	askPods = "backups"
	// AskJobs asks for the Jobs. The status of the CronJob does not list manual ones.
	AskJobs = "backup-jobs"
	// AskAccount asks whether the ServiceAccount of the backups exists.
	AskAccount = "backup-account"
)

// KindCronJob is the kind of the resource that creates the backups.
const KindCronJob = "CronJob"

// Backups are what a user wants, and after Observe also what exists.
type Backups struct {
	Kind            Kind
	Name, Namespace string
	// UID and Created are those of the composite. They tell its backups from those of a deleted one with the same name.
	UID     types.UID
	Created metav1.Time
	// Spec is nil if the user wants no backups.
	Spec     *chroma.Backup
	Security settings.Security
	// AfterReplacement says that the stored status waits for a backup of restored data.
	AfterReplacement bool

	// cronJob and replacementJob are nil if none exists.
	cronJob        *batchv1.CronJob
	replacementJob *batchv1.Job
	jobs           []batchv1.Job
	pods           []corev1.Pod
}

// A Server is all that the backups know about what they back up.
type Server struct {
	// Spec has the nodes and the resources that the Pods of the backups follow, and says whether the server hibernates.
	Spec chroma.ChromaSpec
	// Image and Product are stored with each backup.
	Image   string
	Product chroma.Product
	// AgentImage is that of the running agent, which the backups use too. Empty: no agent runs.
	AgentImage  string
	PullSecrets []corev1.LocalObjectReference
	// API is that of a distributed Chroma or a Vald. Nil: it is unknown, so the CronJob is unchanged.
	API *API
	// Delay is a sentence that says when a missing CronJob will be created.
	Delay string
	// Refusal says why this server can have no backups, whatever else is wrong.
	Refusal finding.Finding
	// Obstacle says why the server cannot deliver its data.
	Obstacle finding.Finding
	// LacksVectors says that the next backup would be incomplete.
	LacksVectors bool
	// Restoring says that a restore holds the backups.
	Restoring bool
	// Restore is the last one, or nil.
	Restore *chroma.RestoreStatus
	// Alarm is a backup that this restore has just brought back, and that reports a loss. It can be nil.
	Alarm *chroma.BackupStatus
	// Source is that of the spec, or nil.
	Source *chroma.BackupSource
}

// Observe returns the backups with the objects that exist.
func (b Backups) Observe(state protocol.State) (Backups, error) {
	cronJobErr := reconcile.DecodeOptional(state.Observed[chroma.RoleBackup], &b.cronJob)
	replacementErr := reconcile.DecodeOptional(state.Observed[chroma.RoleReplacementBackup], &b.replacementJob)
	pods, podsErr := reconcile.DecodeAll[corev1.Pod](state.Names[askPods].Objects)
	b.pods = slices.DeleteFunc(pods, func(pod corev1.Pod) bool {
		return holds(pod.Spec) || pod.Labels[chroma.LabelContinuous] != "" // They are no attempts.
	})
	jobs, jobsErr := reconcile.DecodeAll[batchv1.Job](state.Names[AskJobs].Objects)
	b.jobs = slices.DeleteFunc(jobs, func(job batchv1.Job) bool { return holds(job.Spec.Template.Spec) })
	return b, errors.Join(cronJobErr, replacementErr, podsErr, jobsErr)
}

// Table declares the composed resources of the backups.
func (b Backups) Table() feature.Table {
	table := feature.Table{{
		Role: chroma.RoleBackup, APIVersion: "batch/v1", Kind: KindCronJob, Name: b.name(),
		Wanted: b.Spec != nil, Refusal: finding.BackupRefused,
	}}
	if b.Kind != SingleNode {
		return table
	}
	return append(table, feature.Row{
		Role: chroma.RoleBackupService, APIVersion: "v1", Kind: "Service", Name: b.name(),
		Wanted: b.Spec != nil, Refusal: finding.BackupRefused,
	}, b.replacementRow())
}

// Contents identifies what the API server can refuse of each wanted resource, by role. After a refusal, other content
// is tried at once.
func (b Backups) Contents() map[string]string {
	if b.Spec == nil {
		return nil
	}
	schedule := b.Spec.Schedule + " " + b.Spec.TimeZone
	contents := map[string]string{}
	for _, row := range b.Table() {
		if row.Wanted {
			contents[row.Role] = schedule
		}
	}
	if b.Spec.Resources != nil || !b.Spec.PodMetadata.OrEmpty().IsEmpty() {
		contents[chroma.RoleBackup] += " " + protocol.Hash([]any{b.Spec.Resources, b.Spec.PodMetadata})
	}
	return contents
}

// Questions returns what Crossplane must answer before each decision. Crossplane does not watch the Pods, but the
// status of the CronJob starts a reconciliation when one ends.
func (b Backups) Questions(state protocol.State) map[string]reconcile.Requirement {
	if b.Spec == nil {
		return nil
	}
	questions := b.Table().NameQuestions(state, b.Namespace)
	questions[askPods] = reconcile.Requirement{
		APIVersion: "v1", Kind: "Pod", Namespace: b.Namespace, Labels: b.podSelector(),
	}
	questions[AskJobs] = reconcile.Requirement{
		APIVersion: "batch/v1", Kind: "Job", Namespace: b.Namespace, Labels: b.podSelector(),
	}
	questions[reconcile.AskRepository] = reconcile.Requirement{
		APIVersion: "v1", Kind: "Secret", Namespace: b.Namespace, Name: b.Spec.RepositorySecret.Name,
	}
	if account := string(b.Spec.ServiceAccountName); account != "" {
		questions[AskAccount] = reconcile.Requirement{
			APIVersion: "v1",
			Kind:       "ServiceAccount",
			Namespace:  b.Namespace,
			Name:       account,
		}
	}
	return questions
}

// Decide what becomes of the backups. It also returns the attempts that the status must remember.
func (b Backups) Decide(in feature.Input, server Server, remembered Attempts) (feature.Result, Attempts) {
	resources := b.Table().Deletions()
	if b.Spec != nil {
		resources = append(resources, b.planCronJob(in, server))
	}
	if b.Table().Wants(chroma.RoleBackupService) {
		resources = append(resources, protocol.Applied(chroma.RoleBackupService, Service(b.Name, b.Namespace)))
	}
	if b.Table().Wants(chroma.RoleReplacementBackup) {
		resources = append(resources, b.planReplacementJob(server))
	}
	result, attempts := feature.Result{Resources: in.Writable(resources...)}, b.attempts(remembered.With(in.Now, server.Alarm), in.Now)
	attempts.Complete = b.restored(server).EndLoss(attempts.Complete)
	result.Questions = nodes.Questions(b.pods...)
	if len(b.jobsWithoutPod()) > 0 {
		maps.Copy(result.Questions, admission.Questions(b.Namespace))
		result.TTL = feature.TTLWaiting
	}
	if slices.ContainsFunc(b.pods, works) { // No event tells of its lost Node.
		result.TTL = feature.TTLWaiting
	}
	found := finding.First(b.Table().WriteFinding(in.State, result.Resources), b.finding(in, server, attempts))
	if found.None() {
		return result, attempts
	}
	status := metav1.ConditionFalse
	switch found.Reason {
	case finding.BackupSucceeded:
		status = metav1.ConditionTrue
	case finding.BackupPending, finding.BackupDisabled, finding.BackupHeld:
		status = metav1.ConditionUnknown
	case finding.BackupNeedsSecret, finding.BackupNeedsAccount:
		result.TTL = feature.TTLWaiting
	}
	facts := finding.Facts{"cronjob": b.name()}
	facts.Set(finding.RestartCompletesLog, b.Kind == SingleNode)
	result.Conditions = in.Report(finding.BackupReady, status, found.With(facts))
	return result, attempts
}

func (s Server) hasValidResources() bool {
	resources := ptr.Deref(s.Spec.Resources, chroma.Resources{})
	return len(admission.ValidateResources(resources, field.NewPath("spec", "resources"))) == 0
}

// planCronJob follows the running agent. While there is none, or the resources would be invalid, the CronJob is
// unchanged.
func (b Backups) planCronJob(in feature.Input, server Server) protocol.Resource {
	observed := in.Observed[chroma.RoleBackup]
	// The default resources of a backup are those of the server, so a refused change of these must not reach it.
	canInherit := observed == nil || server.hasValidResources()
	known := server.AgentImage != "" && (b.Kind == SingleNode || server.API != nil)
	if known && len(b.invalid()) == 0 && canInherit {
		applied := protocol.Applied(chroma.RoleBackup, b.CronJob(server))
		if server.Restoring {
			applied.Manifest = paused(*reconcile.Convert[map[string]any](applied.Manifest), server)
		}
		return applied
	}
	kept := protocol.Resource{Role: chroma.RoleBackup, Ready: true}
	// A server can stop before it hibernates, and a lost volume has no server.
	if observed != nil && observed.GetDeletionTimestamp() == nil {
		if intent, err := previous.Intent(observed); err == nil {
			kept.Kept = paused(runtime.DeepCopyJSON(intent), server)
		}
	}
	return kept
}

// invalid says what is wrong with the resources of the backups. The admission policy that refuses them can be missing.
func (b Backups) invalid() field.ErrorList {
	return admission.ValidateResources(
		ptr.Deref(b.Spec.Resources, chroma.Resources{}),
		field.NewPath("spec", "backup", "resources"),
	)
}

// Obstacle says why the spec, which must exist, can have no backups.
func (b Backups) Obstacle(in feature.Input, server Server) finding.Finding {
	switch invalid := b.invalid(); {
	case !server.Refusal.None():
		return server.Refusal
	case len(invalid) > 0:
		return finding.Finding{Reason: finding.BackupInvalid, Detail: invalid.ToAggregate().Error()}
	case in.Names[reconcile.AskRepository].Absent():
		return finding.New(finding.BackupNeedsSecret, finding.Facts{"repository-secret": b.Spec.RepositorySecret.Name})
	case b.Spec.ServiceAccountName != "" && in.Names[AskAccount].Absent():
		return finding.New(finding.BackupNeedsAccount, finding.Facts{AskAccount: string(b.Spec.ServiceAccountName)})
	}
	return server.Obstacle
}

// finding says whether the last backup succeeded, and whether the next one is possible. None: there never were
// backups.
func (b Backups) finding(in feature.Input, server Server, last Attempts) finding.Finding {
	if b.Spec == nil {
		if !in.Previous.Exists() {
			return finding.Finding{}
		}
		return finding.New(finding.BackupDisabled, nil)
	}
	switch obstacle := b.Obstacle(in, server); {
	case !obstacle.None():
		return obstacle
	case (server.Restoring || b.isHeld()) && !server.Spec.Hibernate:
		return finding.New(finding.BackupHeld, nil)
	case b.cronJob != nil && ptr.Deref(b.cronJob.Spec.Suspend, false) && !server.Spec.Hibernate &&
		(!isSuspendedByFunction(in.Observed[chroma.RoleBackup]) || !server.hasValidResources()):
		return finding.New(finding.BackupSuspended, nil)
	}
	found := finding.First(nodes.Finding(in.Names, b.pods...), b.attemptFinding(in, last))
	if found.Reason == finding.BackupPending && b.cronJob == nil {
		found.Detail = server.Delay
	}
	if found.Reason == finding.BackupIncomplete && !server.LacksVectors {
		found.Facts.Set(finding.RestartCompletesLog, false) // The log is complete again, so a restart is no fix.
	}
	if server.LacksVectors && found.Level() != finding.Problem {
		return finding.New(finding.BackupNeedsLog, nil)
	}
	return found
}

// attemptFinding describes the last attempt, and one that cannot start. That hides no other problem, like a loss.
func (b Backups) attemptFinding(in feature.Input, last Attempts) finding.Finding {
	ended, waiting := last.finding(b.Kind, in.Now), b.startFinding(in, last.Complete)
	if ended.Level() == finding.Problem && !waiting.None() {
		return finding.Join([]finding.Finding{ended, waiting})
	}
	return finding.First(waiting, ended)
}

func (b Backups) restored(server Server) Restored { return LastRestored(server.Restore, b.cronJob) }
