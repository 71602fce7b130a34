package gateway

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
)

// variableBacklog is no flag, which an older agent would refuse.
const variableBacklog = "GATEWAY_BACKLOG"

// RunningBacklog returns the Backlog of the observed Deployment.
func (g Gateway) RunningBacklog() string {
	for _, container := range cmp.Or(g.observed.liveDeployment, &appsv1.Deployment{}).Spec.Template.Spec.Containers {
		for _, variable := range container.Env {
			if variable.Name == variableBacklog {
				return variable.Value
			}
		}
	}
	return ""
}
