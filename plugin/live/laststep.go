package live

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// LastStepSaved says whether a hibernated Chroma has the confirmation that its continuous backup has all writes.
func (v *View) LastStepSaved() bool {
	found := ConditionOf(v.Object, string(finding.ContinuousBackupReady))
	return v.SingleNode() && v.Chroma.Spec.Hibernate &&
		found.Reason == string(finding.ContinuousPaused) && found.Status == string(metav1.ConditionTrue)
}
