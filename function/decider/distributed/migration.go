package distributed

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// job that migrates the desired version. Nil: there is none.
func (d dataStores) job() *batchv1.Job { return d.jobs[d.version.Commit] }

// migrated says whether the desired database has the desired version: its Job is complete, or the history has it.
// Others may delete a complete Job. The history does not count for a database that is empty now.
func (d dataStores) migrated() bool {
	job := d.job()
	if job != nil && job.DeletionTimestamp == nil && d.done(job) {
		return true
	}
	emptied := d.checked && d.checks.Revision == ""
	return slices.Contains(d.history(), d.version.Commit) && !emptied
}

// done says whether a Job has migrated the desired database.
func (d dataStores) done(job *batchv1.Job) bool {
	return jobHas(job, batchv1.JobComplete) && d.migrates(job)
}

// migrates says whether a Job migrates the desired database. The Job's own arguments name it.
func (d dataStores) migrates(job *batchv1.Job) bool {
	if job == nil {
		return false
	}
	for _, container := range job.Spec.Template.Spec.Containers {
		for _, argument := range container.Args {
			if target, err := url.Parse(argument); err == nil && target.Scheme == "postgres" {
				return d.wants(job.Annotations[chart.AnnotationDatabase], target.Host+target.Path)
			}
		}
	}
	return false
}

// outdated says whether a Job has to be replaced: Kubernetes does not let its template change.
func (s system) outdated(job *batchv1.Job) bool {
	wanted := s.wanted[chart.MigrationRole(s.version.Commit)].UserHash
	return !s.data.done(job) &&
		(job.Annotations[v1alpha1.AnnotationUserHash] != wanted || jobHas(job, batchv1.JobComplete))
}

// migrationPolicy for the Job of the wanted version.
func (s system) migrationPolicy() protocol.Policy {
	job := s.data.job()
	switch {
	case job != nil && s.outdated(job):
		return protocol.Delete
	case job != nil, s.data.migrated():
		return protocol.Keep
	}
	// A Job with our controller that is not observed was deleted in the last reconciliation, and is about to disappear.
	if deleted := s.orphanedJob(); deleted != nil && metav1.GetControllerOf(deleted) != nil {
		return protocol.Keep
	}
	return protocol.Apply
}

// migrationFinding says how the migration goes. None: the wanted version is migrated.
func (s system) migrationFinding() finding.Finding {
	if s.data.migrated() {
		return finding.Finding{}
	}
	job := s.data.job()
	found := finding.New(finding.MigrationRunning, finding.Facts{"version": s.version.Commit}).On(chart.KindJob, chart.MigrationPrefix+s.version.Commit)
	if job == nil {
		return found
	}
	if job.DeletionTimestamp != nil || s.outdated(job) {
		found.Detail = "The function replaces the Job, because the settings of Postgres or the registry changed."
		return found
	}
	if jobHas(job, batchv1.JobFailed) {
		found.Reason = finding.MigrationFailed
	}
	if pods, answered := s.pods[askMigrationPods]; len(pods) > 0 {
		latest := slices.MaxFunc(pods, func(a, b corev1.Pod) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
		found.Detail = s.podFinding(latest, "").Text()
	} else if answered {
		found.Detail = noPod
	}
	return found
}

// migratedFinding says whether the wanted version has migrated the database, whatever the tiers wait for.
func (s system) migratedFinding() finding.Finding {
	facts := finding.Facts{"version": s.version.Commit}
	switch {
	case s.data.migrated():
		return finding.New(finding.MigrationComplete, facts)
	case s.data.job() == nil:
		return finding.New(finding.MigrationPending, facts)
	}
	return s.migrationFinding()
}

// readyFinding of a system whose components all run. The Job of another version may still run: the function does not stop
// a migration halfway. A user can, if it cannot begin.
func (d dataStores) readyFinding() finding.Finding {
	ready := finding.New(finding.ComponentsReady, nil)
	for _, commit := range slices.Sorted(maps.Keys(d.jobs)) {
		if job := d.jobs[commit]; commit != d.version.Commit && !ended(job) && job.DeletionTimestamp == nil {
			ready.Facts = finding.Facts{"job": job.Name}
			ready.Detail = "Job " + job.Name + " still migrates Postgres to another version."
			break
		}
	}
	return ready
}

// ended says whether a Job is complete or has failed.
func ended(job *batchv1.Job) bool {
	return jobHas(job, batchv1.JobComplete) || jobHas(job, batchv1.JobFailed)
}

func jobHas(job *batchv1.Job, kind batchv1.JobConditionType) bool {
	return slices.ContainsFunc(job.Status.Conditions, func(condition batchv1.JobCondition) bool {
		return condition.Type == kind && condition.Status == corev1.ConditionTrue
	})
}

// isMigration says whether a role is that of a migration Job, of whatever version.
func isMigration(role string) bool { return strings.HasPrefix(role, chart.MigrationRole("")) }
