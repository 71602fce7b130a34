package settings

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/validation/field"

	input "github.com/function-chroma/function-chroma/apis/input/v1beta1"
	"github.com/function-chroma/function-chroma/internal/image"
)

func parseAgent(in *input.Agent, environment Environment, out *Agent) field.ErrorList {
	// Some LimitRanges and quotas refuse a container whose requests are not its limits.
	usual, report := amounts("100m", "64Mi"), amounts("50m", "32Mi")
	*out = Agent{
		FunctionRevision: environment.FunctionRevision,
		Resources:        corev1.ResourceRequirements{Requests: usual, Limits: usual},
		// A query takes 0.14 ms of CPU time in the proxy. The memory is enough for all connections that the proxy accepts.
		ProxyResources:  corev1.ResourceRequirements{Requests: usual, Limits: amounts("1", "256Mi")},
		ReportResources: corev1.ResourceRequirements{Requests: report, Limits: report},
	}
	half := corev1.ResourceRequirements{Requests: usual, Limits: amounts("500m", "128Mi")}
	out.Sizes = out.sizesWith(out.ProxyResources, half, out.Resources)
	if in == nil {
		return nil
	}
	out.Disabled, out.Image, out.PullSecrets = in.Mode == input.AgentModeDisabled, in.Image, in.PullSecrets
	if in.Resources != nil {
		out.Resources = corev1.ResourceRequirements{Requests: in.Resources.Requests, Limits: in.Resources.Limits}
		out.ProxyResources, out.Sizes = out.Resources, out.sizesWith(out.Resources)
	}
	path := field.NewPath("agent")
	invalid := oneOf(path.Child("mode"), in.Mode, input.AgentModeEnabled, input.AgentModeDisabled)
	if in.Image == "" {
		return invalid
	}
	if _, err := image.Parse(in.Image); err != nil {
		invalid = append(invalid, field.Invalid(path.Child("image"), in.Image, err.Error()))
	}
	return invalid
}

// sizesWith returns a size for each of the resources of watch, and last one that needs no more than Resources.
func (a Agent) sizesWith(watches ...corev1.ResourceRequirements) (sizes []AgentSize) {
	for _, watch := range watches {
		sizes = append(sizes, AgentSize{Watch: watch, Report: a.ReportResources})
	}
	var shared AgentSize
	var requestsSuffice, limitsSuffice bool
	shared.Watch.Requests, shared.Report.Requests, requestsSuffice = split(a.Resources.Requests)
	shared.Watch.Limits, shared.Report.Limits, limitsSuffice = split(a.Resources.Limits)
	if requestsSuffice && limitsSuffice {
		sizes = append(sizes, shared)
	}
	return sizes
}

// split gives report the least with which it runs, and watch the rest. That is too little if watch would get less than
// twice as much as report.
func split(budget corev1.ResourceList) (watch, report corev1.ResourceList, suffices bool) {
	watch, report = budget.DeepCopy(), corev1.ResourceList{}
	for name, least := range amounts("20m", "16Mi") {
		rest, isSet := watch[name]
		if !isSet {
			continue
		}
		rest.Sub(least)
		if rest.MilliValue() < 2*least.MilliValue() {
			return nil, nil, false
		}
		watch[name], report[name] = rest, least
	}
	return watch, report, true
}

func amounts(cpu, memory string) corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse(memory),
	}
}
