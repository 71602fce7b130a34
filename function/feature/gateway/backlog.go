package gateway

import (
	"cmp"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// RunningBacklog returns the Backlog of the observed Deployment.
func (g Gateway) RunningBacklog() (bytes int) {
	for _, container := range cmp.Or(g.observed.liveDeployment, &appsv1.Deployment{}).Spec.Template.Spec.Containers {
		for _, variable := range container.Env {
			if variable.Name == arguments.VariableBacklog {
				bytes, _ = strconv.Atoi(variable.Value) // The function wrote it.
			}
		}
	}
	return bytes
}
