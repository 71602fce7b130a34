package render

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render/valdlint"
	"github.com/function-chroma/function-chroma/plugin/simulator/store"
)

// valuesOf returns the values of a composed ValdRelease, also inside an Object. It returns nil for other resources.
func valuesOf(composed *unstructured.Unstructured) values.Values {
	if composed.GetKind() == protocol.ObjectKind {
		composed = protocol.Manifest(composed)
	}
	if composed.GetKind() != valdv1.KindValdRelease {
		return nil
	}
	return values.Of(composed.Object)
}

// valdFindings judges the ValdReleases of an object. Its clusters share most values, so each problem appears once.
func valdFindings(object manifest.Object, expected prediction) (findings []v1.Finding) {
	overlay := store.At[map[string]any](object.Unstructured, "spec", "vectorEngine", "vald", "overlay")
	findings = findingsOf(object, valdlint.Nulls(overlay))
	for _, release := range expected.releases {
		for _, found := range findingsOf(object, valdlint.Problems(release, values.Of(overlay))) {
			if !slices.Contains(findings, found) {
				findings = append(findings, found)
			}
		}
	}
	if backups := conditionIn(expected.conditions, finding.BackupReady); backups.Reason == finding.BackupNeedsLocalVald ||
		backups.Reason == finding.BackupCannotReachVald {
		findings = append(findings, findingIn(object, v1.LevelError, backups))
	}
	if saved := conditionIn(expected.conditions, finding.VectorsSaved); saved.Status == metav1.ConditionFalse {
		found := findingIn(object, v1.LevelWarning, saved)
		if saved.Reason == finding.VolumeTooSmall {
			found.Message = "Raise spec.agent.persistentVolume.size in the overlay before you create this Vald. " + found.Message
		}
		findings = append(findings, found)
	}
	return findings
}

func conditionIn(conditions []reconcile.Condition, kind finding.ConditionType) reconcile.Condition {
	if at := slices.IndexFunc(conditions, func(c reconcile.Condition) bool { return c.Type == kind }); at >= 0 {
		return conditions[at]
	}
	return reconcile.Condition{}
}

// superseded adds findings, and drops the earlier ones about the same fields. A wrong schedule is only a warning until a CronJob uses it.
func superseded(earlier, by []v1.Finding) []v1.Finding {
	for _, found := range by {
		earlier = slices.DeleteFunc(earlier, func(old v1.Finding) bool {
			return old.Level == v1.LevelWarning && old.Field != "" &&
				old.Source == found.Source && old.Object == found.Object && old.Field == found.Field
		})
	}
	return append(earlier, by...)
}
