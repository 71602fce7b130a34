// Package objects builds the objects of a single-node Chroma as apply configurations: only the fields that are set.
package objects

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
)

// PVCLabels also say who manages the PVC: the original operator finds its PVCs by this label, and users set it to hand
// over a PVC.
func PVCLabels(name string) map[string]string {
	labels := workload.Labels(name)
	labels[chroma.LabelManagedBy] = chroma.ManagedByOperator
	return labels
}
