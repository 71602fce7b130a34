package restore

import (
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
)

// spec.storage.source often stays in Git long after its restore. So with restoreOnCreate, the first Pod looks at the
// Chroma's own backups. The source needs a second Pod, because its repository and its identity can differ.

// beginsWithSource says whether a new object restores its source without a look at its own backups.
func (r Restore) beginsWithSource(v Volume) bool {
	isRestored := v.StoredResult != "" || v.PodID == "" && v.Result != "" // The status was lost since.
	return r.Source != nil && (!r.restoresOnCreate() || isRestored || r.sourceIsOwnLatest())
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

// followSource turns to the source when the agent has proven that it is new, or a user has removed restoreOnCreate.
func (r Restore) followSource(v Volume) Restore {
	isNew := v.PodID == chroma.RestoreOnCreate && report.ReadRestore(v.Failure).Found == report.FoundNewSource
	isChosen := !r.restoresOnCreate() && !r.status.AwaitsServer() && v.Result == ""
	if !r.defersSource() || !isNew && !isChosen {
		return r
	}
	r.status.ID = chroma.RestoreFromSource
	return r.enter(chroma.RestoreFilling, "")
}

// WithChoices adds both ways out to the failure of a Pod that chooses between the own backups and the source.
func (r Restore) WithChoices(progress finding.Finding) finding.Finding {
	if r.defersSource() && progress.Reason == finding.RestoreFailed {
		progress.Detail = strings.TrimRight(progress.Detail, ".\n") + ".\nTo restore the Chroma's own backup: " +
			r.replaceCommand(latest, "--of", r.request().Of) + "\nTo restore spec.storage.source instead: " + r.sourceCommand()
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
		}}.Line() + "\nSet restoreOnCreate again when the Chroma is ready."
	}
	words := []string{from.Snapshot, "--of", from.Of, "--secret", from.RepositorySecret.Name}
	if from.At != nil {
		words = append(words, "--at", coverage.Text(from.At.Time))
	}
	if from.ServiceAccountName != "" {
		words = append(words, "--service-account", string(from.ServiceAccountName))
	}
	return r.replaceCommand(words...)
}

// replaceCommand ends with a backup, so the next disaster has no doubt.
func (r Restore) replaceCommand(choice ...string) string {
	into := []string{"--into", r.Object.Name, "--replace", "-n", r.Object.Namespace}
	return finding.Fix{Command: slices.Concat([]string{"kubectl", "chroma", "restore"}, choice, into)}.Line()
}
