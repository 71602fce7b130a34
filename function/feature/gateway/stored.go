package gateway

import (
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

// staysWithoutZones says whether an earlier release has created a Deployment without the rule for zones, and its image stays. The
// rule comes with the next image, which replaces the Pods anyway.
func staysWithoutZones(live *appsv1.Deployment, image string) bool {
	return ptr.Deref(live.Spec.Template.Spec.Affinity, corev1.Affinity{}).PodAntiAffinity == nil && imageOf(live) == image
}

// keepGuardOf a running Deployment. An earlier agent checks the writes to distributed Chroma in the gateway, and a new one only in the frontends.
func (d *Deployment) keepGuardOf(live *appsv1.Deployment) {
	d.Agent.Image = imageOf(live)
	for _, container := range live.Spec.Template.Spec.Containers {
		for _, variable := range container.Env {
			if variable.Name == "COMPACTOR_BACKLOG" {
				d.keptVariables = append(d.keptVariables, variable)
			}
		}
	}
}
