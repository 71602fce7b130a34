package restore

import (
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
)

// spec.storage.source often stays in Git long after its restore. So with restoreOnCreate, the first Pod looks at the
// Chroma's own backups. The source needs a second Pod, because its repository and its identity can differ.

// beginsWithSource says whether a new object with both fields restores its source without a look at its own backups.
func (r Restore) beginsWithSource(v Volume) bool {
	isRestored := v.StoredResult != "" || v.PodID == "" && v.Result != "" // The status was lost since.
	return isRestored || r.sourceIsOwnLatest()
}

func (r Restore) sourceIsOwnLatest() bool {
	from := r.Source
	return strings.TrimPrefix(from.Of, r.Object.Namespace+"/") == r.Object.Name && from.Snapshot == latest &&
		from.Before == nil && from.At == nil && from.RepositorySecret == r.Backup.RepositorySecret
}

// defersSource says whether the Pod fills the volume only from an own backup that descends from the source.
func (r Restore) defersSource() bool {
	return r.Source != nil && r.status.ID == chroma.RestoreOnCreate && r.status.Phase == chroma.RestoreFilling
}

// followSource turns to the source when the agent has proven that it is new, or a user has turned restoreOnCreate off.
func (r Restore) followSource(v Volume) Restore {
	isNew := v.PodID == chroma.RestoreOnCreate && report.ReadRestore(v.Failure).Found == report.FoundNewSource
	isChosen := !r.restoresOnCreate() && !r.status.AwaitsServer() && v.Result == ""
	if !r.defersSource() || !isNew && !isChosen {
		return r
	}
	r.status.ID, r.status.OnCreate = chroma.RestoreFromSource, true
	return r.enter(chroma.RestoreFilling, "")
}

// WithChoices adds both ways out to the failure of a Pod that chooses between the own backups and the source.
func (r Restore) WithChoices(progress finding.Finding) finding.Finding {
	if r.defersSource() && progress.Reason == finding.RestoreFailed {
		progress.Detail = strings.TrimRight(progress.Detail, ".\n") + ".\nTo restore the Chroma's own backup: " +
			r.restoreCommand(chroma.RestoreRequest{Of: r.request().Of, Snapshot: latest}) +
			"\nTo restore spec.storage.source instead: " + r.sourceCommand()
	}
	return progress
}

func (r Restore) sourceCommand() string {
	from := r.Source
	// The plugin has no flags for these fields, and looks for a name alone only in the Chroma's namespace.
	if from.Before != nil || !from.PodMetadata.OrEmpty().IsEmpty() || !strings.Contains(from.Of, "/") {
		return finding.Fix{Command: []string{
			"kubectl", "patch", "chroma", r.Object.Name, "-n", r.Object.Namespace, "--type=merge",
			"-p", `{"spec":{"backup":{"restoreOnCreate":false}}}`,
		}}.Line() + "\nSet restoreOnCreate to true when the Chroma is ready."
	}
	return r.restoreCommand(chroma.RestoreRequest{
		Of: from.Of, Snapshot: from.Snapshot, RepositorySecret: from.RepositorySecret.Name, At: from.At, ServiceAccountName: from.ServiceAccountName,
	})
}
