package status

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
)

// isStatusOf a component. The first release stored the name of the spec instead of that of the workload.
func isStatusOf(status chroma.ComponentStatus, component chart.Component) bool {
	return status.Name == component.Workload || status.Name == component.Name
}

// delivers says whether a ProviderConfig is that of a delivery. The first release stored none, and only a switch needs it to tell two Objects apart.
func delivers(providerConfig string, of valdv1.Delivery, switching bool) bool {
	return providerConfig == of.ProviderConfig || of.ProviderConfig == "" && !switching
}
