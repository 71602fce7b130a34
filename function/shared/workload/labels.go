// Package workload has the parts that all Pods and Services of a Chroma share: labels, security, resources and the
// agent's image.
package workload

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// LabelComponent tells the server from its gateway and its backups.
const LabelComponent = "app.kubernetes.io/component"

// ComponentServer is the value of LabelComponent for the server.
const ComponentServer = "server"

const manager = "function-chroma"

// Labels returns the labels of a Chroma's objects.
func Labels(name string) map[string]string {
	return map[string]string{
		chroma.LabelChroma:             name,
		"app.kubernetes.io/name":       "chroma",
		"app.kubernetes.io/instance":   name,
		LabelComponent:                 ComponentServer,
		"app.kubernetes.io/managed-by": manager,
	}
}

// ComponentLabels returns the labels of a component other than the server. The Services to the server do not select its
// Pods.
func ComponentLabels(name, component string) map[string]string {
	labels := Labels(name)
	labels[LabelComponent] = component
	return labels
}

// Selector selects the Pods of one component.
func Selector(name, component string) map[string]string {
	return map[string]string{chroma.LabelChroma: name, LabelComponent: component}
}

// ServerSelector selects the Pod of the server.
func ServerSelector(name string) map[string]string { return Selector(name, ComponentServer) }

// TransferSelector selects the Pods of all copies and restores. It names no Chroma, because a copy has two.
func TransferSelector() map[string]string {
	return map[string]string{chroma.LabelManagedBy: manager, LabelComponent: chroma.ComponentTransfer}
}

// ValdLabels returns the labels of the Pods that back up a ValdOperatorRelease (chroma.ComponentBackup) or restore it
// (chroma.ComponentTransfer). They have none of the labels by which Vald's chart selects its own Pods.
func ValdLabels(name, component string) map[string]string {
	labels := ValdSelector(name, component)
	labels["app.kubernetes.io/managed-by"] = manager
	return labels
}

// ValdSelector selects the Pods with ValdLabels.
func ValdSelector(name, component string) map[string]string {
	return map[string]string{valdv1.LabelOperatorRelease: name, LabelComponent: component}
}
