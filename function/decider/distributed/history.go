package distributed

import (
	"cmp"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// history lists the versions that migrated the desired database, oldest first. The Job of a downgrade completes last,
// but changes nothing in the database. Only if the age of a version is unknown, the order is that of the Jobs.
func (d dataStores) history() []string {
	history := slices.Concat(d.recorded(), d.unrecorded())
	if !slices.ContainsFunc(history, func(commit string) bool { return age(commit) < 0 }) {
		slices.SortFunc(history, func(a, b string) int { return cmp.Compare(age(a), age(b)) })
	}
	return history
}

// recorded history of the desired database, in the status.
func (d dataStores) recorded() []string {
	if !d.sameDatabase() {
		return nil
	}
	return d.status.VersionHistory
}

// unrecorded versions whose Jobs have migrated the desired database, oldest first. There can be several: the spec can
// go back to an earlier version while the Job of a later one runs.
func (d dataStores) unrecorded() []string {
	recorded := d.recorded()
	var commits []string
	for commit, job := range d.jobs {
		if d.done(job) && !slices.Contains(recorded, commit) {
			commits = append(commits, commit)
		}
	}
	completed := func(commit string) time.Time {
		if at := d.jobs[commit].Status.CompletionTime; at != nil {
			return at.Time
		}
		return time.Time{}
	}
	slices.SortFunc(commits, func(a, b string) int {
		return cmp.Or(completed(a).Compare(completed(b)), cmp.Compare(age(a), age(b)), cmp.Compare(a, b))
	})
	return commits
}

// historyFinding says whether the desired version may run on what the database has. None and DowngradeAllowed: it may.
func (d dataStores) historyFinding() finding.Finding {
	history, desired := d.history(), d.version.Commit
	if len(history) == 0 {
		if d.version.Migration.MayHaveLater {
			return finding.Finding{} // The desired version itself may have migrated the database.
		}
		return d.revisionFinding()
	}
	last := history[len(history)-1]
	switch {
	case last == desired:
		return finding.Finding{}
	case slices.Contains(history, desired): // It goes back.
	case age(last) < 0 && d.checks.Revision != "":
		// An earlier or a later release of this function knows the last version. The database shows which version is newer.
		return d.revisionFinding()
	case age(last) >= 0 && age(desired) > age(last):
		return finding.Finding{}
	}
	facts := finding.Facts{"version": "Chroma " + desired, "data": "Chroma " + last}
	return d.unlessAllowed(finding.New(finding.Downgrade, facts))
}

// revisionFinding asks the database itself, when no history says what has migrated it. A Job of ours has settled that. Revisions are
// times of 14 digits.
func (d dataStores) revisionFinding() finding.Finding {
	revision, latest := d.checks.Revision, d.version.Migration.Latest
	if d.migrates(d.job()) || revision <= latest {
		return finding.Finding{}
	}
	return d.unlessAllowed(finding.New(finding.PostgresNewer, finding.Facts{
		"version": "Chroma " + d.version.Commit, "data": "revision " + revision, "latest": latest,
	}))
}

func (d dataStores) unlessAllowed(downgrade finding.Finding) finding.Finding {
	if d.allowances[v1alpha1.AnnotationAllowDowngrade] == v1alpha1.AnnotationTrue {
		downgrade.Reason = finding.DowngradeAllowed
	}
	return downgrade
}

// record the versions that were migrated since, and where the data is.
func (s system) record(status *v1alpha1.ChromaStatus) {
	before := s.chroma.Status
	status.VersionHistory, status.MigratedDatabase = before.VersionHistory, before.MigratedDatabase
	status.DatabaseIdentity, status.Bucket = before.DatabaseIdentity, before.Bucket
	data := s.data.dataFinding(s.failedCheck())
	if data.Reason == finding.DataChange {
		status.RefusedDataChange = v1alpha1.DataChange(data.Facts["from"], data.Facts["to"])
	}
	held := finding.First(s.refused, data, s.checkFinding())
	if !held.None() || (!s.data.migrated() && len(s.data.unrecorded()) == 0) {
		return
	}
	status.VersionHistory = s.data.history()
	if s.data.migrated() && !slices.Contains(status.VersionHistory, s.version.Commit) {
		status.VersionHistory = append(status.VersionHistory, s.version.Commit)
	}
	s.data.recordData(status)
}
