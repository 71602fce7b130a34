// Package objects builds the objects of a single-node Chroma as apply configurations: only the fields that are set.
package objects

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const (
	labelComponent  = "app.kubernetes.io/component"
	componentServer = "server"
)

// Labels of every object of a Chroma.
func Labels(name string) map[string]string {
	return map[string]string{
		chroma.LabelChroma:             name,
		"app.kubernetes.io/name":       "chroma",
		"app.kubernetes.io/instance":   name,
		labelComponent:                 componentServer,
		"app.kubernetes.io/managed-by": "function-chroma",
	}
}

// PVCLabels also say who manages the PVC: the original operator finds its PVCs by this label, and users set it to hand
// over a PVC.
func PVCLabels(name string) map[string]string {
	labels := Labels(name)
	labels[chroma.LabelManagedBy] = chroma.ManagedByOperator
	return labels
}

// Selector of the Pods behind the Service.
func Selector(name string) map[string]string {
	return map[string]string{chroma.LabelChroma: name, labelComponent: componentServer}
}
