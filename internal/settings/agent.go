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
	usual := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("64Mi")}
	// A query takes 0.14 ms of CPU time in the proxy. The memory is enough for all connections that the proxy accepts.
	proxy := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("256Mi")}
	report := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("32Mi")}
	*out = Agent{
		FunctionRevision: environment.FunctionRevision,
		Resources:        corev1.ResourceRequirements{Requests: usual, Limits: usual},
		ProxyResources:   corev1.ResourceRequirements{Requests: usual, Limits: proxy},
		ReportResources:  corev1.ResourceRequirements{Requests: report, Limits: report},
	}
	// A backup lasts as long as the limit of CPU throttles the agent.
	for _, cpu := range []string{"1", "500m", "200m"} {
		limits := usual.DeepCopy()
		limits[corev1.ResourceCPU] = resource.MustParse(cpu)
		out.BackupResources = append(out.BackupResources, corev1.ResourceRequirements{Requests: usual, Limits: limits})
	}
	if in == nil {
		return nil
	}
	out.Disabled, out.Image, out.PullSecrets = in.Mode == input.AgentModeDisabled, in.Image, in.PullSecrets
	if in.Resources != nil {
		out.Resources = corev1.ResourceRequirements{Requests: in.Resources.Requests, Limits: in.Resources.Limits}
		out.ProxyResources, out.BackupResources = out.Resources, nil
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
