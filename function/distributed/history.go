package distributed

import (
	"cmp"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// history of the versions that migrated the wanted database, oldest first. The Job of a downgrade completes last, but changes nothing
// in the database. Only if the age of a version is unknown, the order is that of the Jobs.
func (s system) history() []string {
	history := slices.Concat(s.recorded(), s.unrecorded())
	if !slices.ContainsFunc(history, func(commit string) bool { return age(commit) < 0 }) {
		slices.SortFunc(history, func(a, b string) int { return cmp.Compare(age(a), age(b)) })
	}
	return history
}

// recorded history of the wanted database, in the status.
func (s system) recorded() []string {
	if !s.sameDatabase() {
		return nil
	}
	return s.chroma.Status.VersionHistory
}

// unrecorded versions whose Jobs have migrated the wanted database, oldest first. There can be several: the spec can go back
// to an earlier version while the Job of a later one runs.
func (s system) unrecorded() []string {
	recorded := s.recorded()
	var commits []string
	for commit, job := range s.jobs {
		if s.done(job) && !slices.Contains(recorded, commit) {
			commits = append(commits, commit)
		}
	}
	completed := func(commit string) time.Time {
		if at := s.jobs[commit].Status.CompletionTime; at != nil {
			return at.Time
		}
		return time.Time{}
	}
	slices.SortFunc(commits, func(a, b string) int {
		return cmp.Or(completed(a).Compare(completed(b)), cmp.Compare(age(a), age(b)), cmp.Compare(a, b))
	})
	return commits
}

// historyFinding says whether the wanted version may run on what the database has. None and DowngradeAllowed: it may.
func (s system) historyFinding() finding.Finding {
	history, wanted := s.history(), s.version.Commit
	if len(history) == 0 {
		if s.version.Migration.MayHaveLater {
			return finding.Finding{} // The wanted version itself may have migrated the database.
		}
		return s.revisionFinding()
	}
	last := history[len(history)-1]
	switch {
	case last == wanted:
		return finding.Finding{}
	case slices.Contains(history, wanted): // It goes back.
	case age(last) < 0 && s.checks.Revision != "":
		// An earlier or a later release of this function knows the last version. The database shows which version is newer.
		return s.revisionFinding()
	case age(last) >= 0 && age(wanted) > age(last):
		return finding.Finding{}
	}
	return s.unlessAllowed(finding.New(finding.Downgrade, finding.Facts{"version": "Chroma " + wanted, "data": "Chroma " + last}))
}

// revisionFinding asks the database itself, when no history says what has migrated it. A Job of ours has settled that. Revisions are
// times of 14 digits.
func (s system) revisionFinding() finding.Finding {
	revision, latest := s.checks.Revision, s.version.Migration.Latest
	if s.migrates(s.job()) || revision <= latest {
		return finding.Finding{}
	}
	return s.unlessAllowed(finding.New(finding.PostgresNewer, finding.Facts{
		"version": "Chroma " + s.version.Commit, "data": "revision " + revision, "latest": latest,
	}))
}

func (s system) unlessAllowed(downgrade finding.Finding) finding.Finding {
	if s.chroma.GetAnnotations()[v1alpha1.AnnotationAllowDowngrade] == v1alpha1.AnnotationTrue {
		downgrade.Reason = finding.DowngradeAllowed
	}
	return downgrade
}

// record the versions that were migrated since, and where the data is.
func (s system) record(status *v1alpha1.ChromaStatus) {
	before := s.chroma.Status
	status.VersionHistory, status.MigratedDatabase = before.VersionHistory, before.MigratedDatabase
	status.DatabaseIdentity, status.Bucket = before.DatabaseIdentity, before.Bucket
	data := s.dataFinding()
	if data.Reason == finding.DataChange {
		status.RefusedDataChange = v1alpha1.DataChange(data.Facts["from"], data.Facts["to"])
	}
	held := finding.First(s.refused, data, s.checkFinding())
	if !held.None() || (!s.migrated() && len(s.unrecorded()) == 0) {
		return
	}
	status.VersionHistory = s.history()
	if s.migrated() && !slices.Contains(status.VersionHistory, s.version.Commit) {
		status.VersionHistory = append(status.VersionHistory, s.version.Commit)
	}
	s.recordData(status)
}
