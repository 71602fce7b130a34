package lint

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/lint/valdlint"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// unusableValdValues judges the ValdReleases of an object. Its clusters share most values, so each problem appears once.
func unusableValdValues(of subject) []manifest.Problem {
	overlay := untyped.At[map[string]any](of.Unstructured, "spec", "vectorEngine", "vald", "overlay")
	problems := valdlint.Nulls(overlay)
	for _, release := range of.expected.Releases {
		for _, found := range valdlint.Problems(release, values.Of(overlay)) {
			if !slices.Contains(problems, found) {
				problems = append(problems, found)
			}
		}
	}
	return problems
}

// unsavedVectors returns what the function says against the backups and the volumes of a Vald.
func unsavedVectors(of subject) (problems []manifest.Problem) {
	if backups := render.ConditionIn(of.expected.Conditions, finding.BackupReady); backups.Reason == finding.BackupNeedsLocalVald ||
		backups.Reason == finding.BackupCannotReachVald {
		problems = append(problems, manifest.Problem{Reason: backups.Reason, Message: render.MessageOf(backups)})
	}
	if saved := render.ConditionIn(of.expected.Conditions, finding.VectorsSaved); saved.Status == metav1.ConditionFalse {
		problems = append(problems, manifest.Problem{Reason: saved.Reason, Message: render.MessageOf(saved), Warning: true})
	}
	return problems
}

func wrongNodes(of subject) []manifest.Problem {
	if settings, wrong := of.cluster.WrongNodes(of.Object); wrong && of.GetKind() == valdv1.Kind {
		return warn(finding.Finding{Reason: finding.NodesNotVisible, Detail: "Set require_match to false in " + settings})
	}
	return nil
}

// riskyChange reports what the function holds after the earlier manifest, or else what the change loses.
func riskyChange(of subject) (problems []manifest.Problem) {
	if of.cluster.Previous == nil || of.GetKind() != valdv1.Kind {
		return nil
	}
	change := of.cluster.ChangeTo(of.Object)
	if change.Previous() == nil {
		return []manifest.Problem{{Message: render.NoPrevious, Warning: true}}
	}
	effect, err := change.Simulate(true)
	if err != nil { // The new manifest can be the correction of the earlier one.
		return []manifest.Problem{{Message: err.Error(), Warning: true}}
	}
	if held := render.ConditionIn(effect.Conditions, finding.UpgradeBlocked); held.Status == metav1.ConditionTrue {
		// kubectl chroma allow change works only after the change is applied.
		found := manifest.Problem{Reason: held.Reason, Message: held.Finding.Text() +
			" Only the cluster knows the annotation that allows the change. See: kubectl chroma upgrade plan --help"}
		if ids := of.GetAnnotations()[valdv1.AnnotationAllowChange]; ids != "" && ids != change.Previous().GetAnnotations()[valdv1.AnnotationAllowChange] {
			found.Warning, found.Message = true, "The file has a new permission, which only a cluster can verify. "+found.Message
		}
		return []manifest.Problem{found}
	}
	for _, name := range activeClusters(change.Previous()) {
		if !slices.Contains(activeClusters(change.Unstructured), name) {
			message := "cluster " + name + " is no longer active, so the function will delete its ValdRelease. It does not copy the vectors"
			problems = append(problems, manifest.Problem{Reason: finding.ClusterRemoved, Message: message, Warning: true})
		}
	}
	for _, warning := range effect.Warnings {
		problems = append(problems, manifest.Problem{Reason: finding.ReplicasNotAdded, Message: warning, Warning: true})
	}
	return problems
}

func activeClusters(object *unstructured.Unstructured) (names []string) {
	for entry := range untyped.Items(object, "spec", "infrastructure") {
		for one := range untyped.Items(&unstructured.Unstructured{Object: entry}, "clusters") {
			if name, named := one["name"].(string); named && entry["active"] == true {
				names = append(names, name)
			}
		}
	}
	return names
}
