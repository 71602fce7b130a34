package gateway

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applyappsv1 "k8s.io/client-go/applyconfigurations/apps/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
)

const (
	hibernatedPortName = "hibernated"
	// lastAnswerTime is how long the server may take to answer the last held request of a stopping gateway.
	lastAnswerTime = 15 * time.Second
)

// Labels returns the labels of the gateway's Deployment, Pods and PodDisruptionBudget.
func Labels(name string) map[string]string {
	return workload.ComponentLabels(name, chroma.ComponentGateway)
}

// Selector selects the Pods of the gateway.
func Selector(name string) map[string]string { return workload.Selector(name, chroma.ComponentGateway) }

func podSelector(name string) *applymetav1.LabelSelectorApplyConfiguration {
	return applymetav1.LabelSelector().WithMatchLabels(Selector(name))
}

// A Deployment describes the Pods that hold the requests of clients.
type Deployment struct {
	Name, Namespace string
	Spec            chroma.Gateway
	// Server says where the Pods run, with which ServiceAccount and pull Secrets, and which origins are allowed.
	Server chroma.ChromaSpec
	// Access of the server. Nil: it is open to everyone.
	Access   *chroma.Access
	Agent    settings.Agent
	Security settings.Security
	// Distributed says that the server is the frontend of a distributed Chroma.
	Distributed bool
	// keptVariables are those of an earlier agent.
	keptVariables []corev1.EnvVar
	// ignoresZones leaves out the rule that spreads the Pods over zones.
	ignoresZones bool
}

// Manifest returns the Deployment. A Pod stops only after its successor is ready, so a change that does not work costs
// no Pod.
func (d Deployment) Manifest() *applyappsv1.DeploymentApplyConfiguration {
	rolling := applyappsv1.RollingUpdateDeployment().WithMaxUnavailable(intstr.FromInt32(0)).
		WithMaxSurge(intstr.FromInt32(1))
	return applyappsv1.Deployment(chroma.GatewayName(d.Name), d.Namespace).
		WithLabels(Labels(d.Name)).
		WithSpec(
			applyappsv1.DeploymentSpec().
				WithReplicas(d.Spec.ReplicasOrDefault()).
				WithRevisionHistoryLimit(1). // The function would undo a rollback.
				WithSelector(podSelector(d.Name)).
				WithStrategy(
					applyappsv1.DeploymentStrategy().WithType(appsv1.RollingUpdateDeploymentStrategyType).WithRollingUpdate(rolling),
				).
				WithTemplate(d.Template()),
		)
}

// Template returns the template of the gateway's Pods.
func (d Deployment) Template() *applycorev1.PodTemplateSpecApplyConfiguration {
	hold := d.Spec.HoldTimeoutOrDefault()
	pod := applycorev1.PodSpec().
		WithTerminationGracePeriodSeconds(int64((chroma.GatewayDrainTime + hold + lastAnswerTime) / time.Second)).
		WithEnableServiceLinks(false).
		WithAutomountServiceAccountToken(false).
		WithSecurityContext(workload.PodSecurity(d.Security))
	workload.OnNodesOf(pod, d.Server)
	workload.SpreadOverNodes(pod, Selector(d.Name))
	if !d.ignoresZones {
		workload.SpreadOverZones(pod, Selector(d.Name))
	}
	if d.Server.PriorityClassName != "" {
		pod.WithPriorityClassName(d.Server.PriorityClassName)
	}
	if d.Server.ServiceAccountName != "" {
		pod.WithServiceAccountName(string(d.Server.ServiceAccountName))
	}
	for _, secret := range d.Server.ImagePullSecrets {
		workload.AddPullSecret(pod, secret.Name)
	}
	for _, name := range d.Agent.PullSecrets {
		workload.AddPullSecret(pod, name)
	}
	container, scheme, folders := d.container(), "http", access.Folders{}
	if d.Access != nil {
		folders = access.Mount(pod, container, d.Name, *d.Access)
	}
	if folders.Certificate != "" {
		scheme = "https"
	}
	server := fmt.Sprintf("%s://%s.%s.svc:%d", scheme, chroma.ServerServiceName(d.Name), d.Namespace, workload.Port)
	container.WithArgs(arguments.Write(&arguments.Gateway{
		Server: server, HoldTimeout: &hold, Distributed: d.Distributed,
		Tokens: folders.Tokens, LimitedTokens: folders.LimitedTokens, IssuedTokens: folders.IssuedTokens, Certificate: folders.Certificate,
	})...)
	for _, variable := range d.keptVariables {
		container.WithEnv(applycorev1.EnvVar().WithName(variable.Name).WithValue(variable.Value))
	}
	if config := d.Server.Config; config != nil && len(config.CORSAllowOrigins) > 0 {
		container.WithEnv(originsVariable(config.CORSAllowOrigins))
	}
	metadata := d.Spec.PodMetadata.OrEmpty()
	return applycorev1.PodTemplateSpec().
		WithLabels(metadata.LabelSet()).
		WithAnnotations(metadata.Annotations).
		WithLabels(Labels(d.Name)).
		WithSpec(pod.WithContainers(container))
}

// originsVariable omits an origin with a space, which no browser sends. Kubernetes would expand a single dollar sign.
func originsVariable(origins []string) *applycorev1.EnvVarApplyConfiguration {
	origins = slices.DeleteFunc(slices.Clone(origins), func(origin string) bool {
		return strings.ContainsFunc(origin, unicode.IsSpace)
	})
	text := strings.ReplaceAll(strings.Join(origins, " "), "$", "$$")
	return applycorev1.EnvVar().WithName(arguments.VariableOrigins).WithValue(text)
}

func (d Deployment) container() *applycorev1.ContainerApplyConfiguration {
	port := func(name string, number int32) *applycorev1.ContainerPortApplyConfiguration {
		return applycorev1.ContainerPort().WithName(name).WithProtocol(corev1.ProtocolTCP).WithContainerPort(number)
	}
	agent := intstr.FromString(workload.AgentPortName)
	return applycorev1.Container().
		WithName(chroma.ComponentGateway).
		WithImage(d.Agent.Image).
		WithCommand(workload.AgentProgram).
		WithPorts(
			port(workload.PortName, workload.Port),
			port(workload.AgentPortName, workload.AgentPort),
			port(hibernatedPortName, chroma.GatewayPortHibernated),
		).
		WithSecurityContext(workload.ContainerSecurity()).
		WithResources(workload.WithOwnResources(defaultResources(d.Server.Resources), d.Spec.Resources)).
		WithReadinessProbe(
			workload.Probe(2, 5).WithHTTPGet(applycorev1.HTTPGetAction().WithPath(chroma.GatewayReadyPath).WithPort(agent)),
		).
		WithLivenessProbe(workload.Probe(10, 6).WithTCPSocket(applycorev1.TCPSocketAction().WithPort(agent)))
}

// Memory is enough for all requests that a Pod of the gateway holds.
const Memory = "256Mi"

// defaultResources limit the CPU only if that of the server is limited: a quota may demand it.
func defaultResources(server *chroma.Resources) chroma.Resources {
	out := chroma.Resources{
		Requests: corev1.ResourceList{
			corev1.ResourceCPU:    resource.MustParse("50m"),
			corev1.ResourceMemory: resource.MustParse("64Mi"),
		},
		Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(Memory)},
	}
	if limit, limited := ptr.Deref(server, chroma.Resources{}).Limits[corev1.ResourceCPU]; limited {
		out.Limits[corev1.ResourceCPU] = smaller(limit, resource.MustParse("1"))
		out.Requests[corev1.ResourceCPU] = smaller(limit, out.Requests[corev1.ResourceCPU])
	}
	return out
}

func smaller(a, b resource.Quantity) resource.Quantity {
	if a.Cmp(b) < 0 {
		return a
	}
	return b
}

// needsMoreThan says whether the Pods request or limit more of some resource than those of a Deployment.
func (d Deployment) needsMoreThan(deployment *appsv1.Deployment) bool {
	wanted := *reconcile.Convert[corev1.ResourceRequirements](d.container().Resources)
	had := containerOf(deployment).Resources
	exceeds := func(a, b corev1.ResourceList) bool {
		return slices.ContainsFunc(
			slices.Collect(maps.Keys(a)),
			func(name corev1.ResourceName) bool { return b.Name(name, "").Cmp(a[name]) < 0 },
		)
	}
	return exceeds(wanted.Requests, had.Requests) || exceeds(wanted.Limits, had.Limits)
}

// imageOf returns the image in a Deployment. Empty: it has no container of the gateway.
func imageOf(deployment *appsv1.Deployment) string { return containerOf(deployment).Image }

func containerOf(deployment *appsv1.Deployment) corev1.Container {
	return protocol.Container(deployment.Spec.Template.Spec, chroma.ComponentGateway)
}

// ServerService lets the gateway reach the server. For a hibernated Chroma, it leads to a port of the gateway itself:
// so the gateway knows at once that no server will come, and needs no new Pods.
func ServerService(name, namespace string, hibernated bool) *applycorev1.ServiceApplyConfiguration {
	selector := workload.ServerSelector(name)
	port := workload.ServicePort(workload.PortName, corev1.ProtocolTCP, workload.Port)
	if hibernated {
		selector, port = Selector(name), port.WithTargetPort(intstr.FromString(hibernatedPortName))
	}
	return applycorev1.Service(chroma.ServerServiceName(name), namespace).
		WithLabels(workload.Labels(name)).
		WithSpec(
			applycorev1.ServiceSpec().
				WithType(corev1.ServiceTypeClusterIP).
				WithSelector(selector).
				WithPublishNotReadyAddresses(true).
				WithPorts(port),
		)
}

// ToGateway lets the Service for clients lead to the ready Pods of the gateway.
func ToGateway(service *applycorev1.ServiceApplyConfiguration) *applycorev1.ServiceApplyConfiguration {
	service.Spec.Selector, service.Spec.PublishNotReadyAddresses = Selector(service.Labels[chroma.LabelChroma]), nil
	return service
}

// LeadsToGateway says whether a Service selects the Pods of a gateway. A nil Service does not.
func LeadsToGateway(service *corev1.Service) bool {
	return service != nil && service.Spec.Selector[workload.LabelComponent] == chroma.ComponentGateway
}

// CoverGateway extends the NetworkPolicy of the server to the gateway. So the write that lets the gateway reach the
// server also restricts who can reach the gateway.
func CoverGateway(
	policy *applynetworkingv1.NetworkPolicyApplyConfiguration,
) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	name := policy.Labels[chroma.LabelChroma]
	policy.Spec.
		WithPodSelector(access.PodsOf(name, workload.ComponentServer, chroma.ComponentGateway)).
		WithIngress(applynetworkingv1.NetworkPolicyIngressRule().
			WithFrom(applynetworkingv1.NetworkPolicyPeer().WithPodSelector(podSelector(name))).
			WithPorts(access.PolicyPort(workload.Port), access.PolicyPort(chroma.GatewayPortHibernated)))
	return policy
}

// CoversGateway says whether the NetworkPolicy of a Chroma selects the Pods of its gateway. A nil policy does not.
func CoversGateway(policy *networkingv1.NetworkPolicy) bool {
	return policy != nil &&
		slices.ContainsFunc(policy.Spec.PodSelector.MatchExpressions, func(r metav1.LabelSelectorRequirement) bool {
			return r.Key == workload.LabelComponent && r.Operator == metav1.LabelSelectorOpIn &&
				slices.Contains(r.Values, chroma.ComponentGateway)
		})
}
