package objects

import (
	"maps"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applyappsv1 "k8s.io/client-go/applyconfigurations/apps/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"
	applypolicyv1 "k8s.io/client-go/applyconfigurations/policy/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
)

const (
	hibernatedPortName = "hibernated"
	// lastAnswerTime is how long the server may take to answer the last held request of a stopping gateway.
	lastAnswerTime = 15 * time.Second
)

// GatewayLabels of the gateway's Deployment, Pods and PodDisruptionBudget.
func GatewayLabels(name string) map[string]string {
	labels := Labels(name)
	labels[labelComponent] = chroma.ComponentGateway
	return labels
}

// GatewaySelector of the gateway's Pods.
func GatewaySelector(name string) map[string]string {
	return map[string]string{chroma.LabelChroma: name, labelComponent: chroma.ComponentGateway}
}

func gatewayPods(name string) *applymetav1.LabelSelectorApplyConfiguration {
	return applymetav1.LabelSelector().WithMatchLabels(GatewaySelector(name))
}

// A Gateway makes up the Deployment that holds the requests of clients.
type Gateway struct {
	Name, Namespace string
	Spec            chroma.Gateway
	// Server says where the Pods run, and with which ServiceAccount and pull Secrets.
	Server chroma.ChromaSpec
	// Access of the server. Nil: it is open to everyone.
	Access   *chroma.Access
	Agent    settings.Agent
	Security settings.Security
}

// Deployment of the gateway. A Pod stops only after its successor is ready, so a change that does not work costs no Pod.
func (g Gateway) Deployment() *applyappsv1.DeploymentApplyConfiguration {
	rolling := applyappsv1.RollingUpdateDeployment().WithMaxUnavailable(intstr.FromInt32(0)).WithMaxSurge(intstr.FromInt32(1))
	return applyappsv1.Deployment(chroma.GatewayName(g.Name), g.Namespace).WithLabels(GatewayLabels(g.Name)).WithSpec(applyappsv1.DeploymentSpec().
		WithReplicas(g.Spec.ReplicasOrDefault()).
		WithRevisionHistoryLimit(1). // The function would undo a rollback.
		WithSelector(gatewayPods(g.Name)).
		WithStrategy(applyappsv1.DeploymentStrategy().WithType(appsv1.RollingUpdateDeploymentStrategyType).WithRollingUpdate(rolling)).
		WithTemplate(g.Template()))
}

// Template of the gateway's Pods.
func (g Gateway) Template() *applycorev1.PodTemplateSpecApplyConfiguration {
	hold := g.Spec.HoldTimeoutOrDefault()
	pod := applycorev1.PodSpec().
		WithTerminationGracePeriodSeconds(int64((chroma.GatewayDrainTime + hold + lastAnswerTime) / time.Second)).
		WithEnableServiceLinks(false).
		WithAutomountServiceAccountToken(false).
		WithSecurityContext(podSecurity(g.Security)).
		// A cluster can have fewer nodes than replicas. The Pods that a rollout replaces do not count.
		WithTopologySpreadConstraints(applycorev1.TopologySpreadConstraint().
			WithMaxSkew(1).WithTopologyKey(corev1.LabelHostname).WithWhenUnsatisfiable(corev1.ScheduleAnyway).
			WithLabelSelector(gatewayPods(g.Name)).WithMatchLabelKeys(appsv1.DefaultDeploymentUniqueLabelKey))
	onNodesOf(pod, g.Server)
	if g.Server.PriorityClassName != "" {
		pod.WithPriorityClassName(g.Server.PriorityClassName)
	}
	if g.Server.ServiceAccountName != "" {
		pod.WithServiceAccountName(string(g.Server.ServiceAccountName))
	}
	for _, secret := range g.Server.ImagePullSecrets {
		addPullSecret(pod, secret.Name)
	}
	for _, name := range g.Agent.PullSecrets {
		addPullSecret(pod, name)
	}
	container, scheme, folders := g.container(), "http", accessFolders{}
	if g.Access != nil {
		folders = mountAccess(pod, container, g.Name, *g.Access)
	}
	if folders.certificate != "" {
		scheme = "https"
	}
	container.WithArgs(arguments.Write(&arguments.Gateway{
		Server: scheme + "://" + chroma.ServerServiceName(g.Name) + "." + g.Namespace + ".svc:" + strconv.Itoa(Port), HoldTimeout: &hold,
		Tokens: folders.tokens, LimitedTokens: folders.limitedTokens, Certificate: folders.certificate,
	})...)
	metadata := g.Spec.PodMetadata.OrEmpty()
	return applycorev1.PodTemplateSpec().
		WithLabels(metadata.LabelSet()).WithAnnotations(metadata.Annotations).WithLabels(GatewayLabels(g.Name)).WithSpec(pod.WithContainers(container))
}

func (g Gateway) container() *applycorev1.ContainerApplyConfiguration {
	port := func(name string, number int32) *applycorev1.ContainerPortApplyConfiguration {
		return applycorev1.ContainerPort().WithName(name).WithProtocol(corev1.ProtocolTCP).WithContainerPort(number)
	}
	agent := intstr.FromString(agentPortName)
	return applycorev1.Container().
		WithName(chroma.ComponentGateway).
		WithImage(g.Agent.Image).
		WithCommand(agentProgram).
		WithPorts(port(PortName, Port), port(agentPortName, agentPort), port(hibernatedPortName, chroma.GatewayPortHibernated)).
		WithSecurityContext(containerSecurity()).
		WithResources(withOwnResources(defaultGatewayResources(g.Server.Resources), g.Spec.Resources)).
		WithReadinessProbe(timed(2, 5).WithHTTPGet(applycorev1.HTTPGetAction().WithPath(chroma.GatewayReadyPath).WithPort(agent))).
		WithLivenessProbe(timed(10, 6).WithTCPSocket(applycorev1.TCPSocketAction().WithPort(agent)))
}

// GatewayMemory is enough for all requests that a Pod of the gateway holds.
const GatewayMemory = "256Mi"

// defaultGatewayResources limit the CPU only if that of the server is limited: a quota may demand it.
func defaultGatewayResources(server *chroma.Resources) chroma.Resources {
	out := chroma.Resources{
		Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("64Mi")},
		Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(GatewayMemory)},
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

// NeedsMoreThan says whether the Pods request or limit more of some resource than those of a Deployment.
func (g Gateway) NeedsMoreThan(deployment *appsv1.Deployment) bool {
	wanted, had := *reconcile.Convert[corev1.ResourceRequirements](g.container().Resources), gatewayContainer(deployment).Resources
	exceeds := func(a, b corev1.ResourceList) bool {
		return slices.ContainsFunc(slices.Collect(maps.Keys(a)), func(name corev1.ResourceName) bool { return b.Name(name, "").Cmp(a[name]) < 0 })
	}
	return exceeds(wanted.Requests, had.Requests) || exceeds(wanted.Limits, had.Limits)
}

// GatewayImage in a Deployment. Empty: it has no container of the gateway.
func GatewayImage(deployment *appsv1.Deployment) string { return gatewayContainer(deployment).Image }

func gatewayContainer(deployment *appsv1.Deployment) corev1.Container {
	containers := deployment.Spec.Template.Spec.Containers
	if i := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == chroma.ComponentGateway }); i >= 0 {
		return containers[i]
	}
	return corev1.Container{}
}

// GatewayBudget lets a drain evict one Pod of the gateway at a time. A Pod that is not ready holds up no drain.
func GatewayBudget(name, namespace string) *applypolicyv1.PodDisruptionBudgetApplyConfiguration {
	return applypolicyv1.PodDisruptionBudget(chroma.GatewayName(name), namespace).WithLabels(GatewayLabels(name)).WithSpec(applypolicyv1.PodDisruptionBudgetSpec().
		WithSelector(gatewayPods(name)).
		WithMaxUnavailable(intstr.FromInt32(1)).
		WithUnhealthyPodEvictionPolicy(policyv1.AlwaysAllow))
}

// ServerService through which the gateway reaches the server. For a hibernated Chroma, it leads to a port of the gateway itself: so the
// gateway knows at once that no server will come, and needs no new Pods.
func ServerService(name, namespace string, hibernated bool) *applycorev1.ServiceApplyConfiguration {
	selector, port := Selector(name), servicePort(PortName, corev1.ProtocolTCP, Port)
	if hibernated {
		selector, port = GatewaySelector(name), port.WithTargetPort(intstr.FromString(hibernatedPortName))
	}
	return applycorev1.Service(chroma.ServerServiceName(name), namespace).WithLabels(Labels(name)).WithSpec(applycorev1.ServiceSpec().
		WithType(corev1.ServiceTypeClusterIP).
		WithSelector(selector).
		WithPublishNotReadyAddresses(true).
		WithPorts(port))
}

// ToGateway lets the Service for clients lead to the ready Pods of the gateway.
func ToGateway(service *applycorev1.ServiceApplyConfiguration) *applycorev1.ServiceApplyConfiguration {
	service.Spec.Selector, service.Spec.PublishNotReadyAddresses = GatewaySelector(service.Labels[chroma.LabelChroma]), nil
	return service
}

// LeadsToGateway says whether a Service selects the Pods of a gateway. A nil Service does not.
func LeadsToGateway(service *corev1.Service) bool {
	return service != nil && service.Spec.Selector[labelComponent] == chroma.ComponentGateway
}

// CoverGateway extends the NetworkPolicy of the server to the gateway. So the write that lets the gateway reach the server also restricts
// who can reach the gateway.
func CoverGateway(policy *applynetworkingv1.NetworkPolicyApplyConfiguration) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	name := policy.Labels[chroma.LabelChroma]
	policy.Spec.
		WithPodSelector(reconcile.Convert[applymetav1.LabelSelectorApplyConfiguration](metav1.LabelSelector{
			MatchLabels: map[string]string{chroma.LabelChroma: name},
			MatchExpressions: []metav1.LabelSelectorRequirement{
				{Key: labelComponent, Operator: metav1.LabelSelectorOpIn, Values: []string{componentServer, chroma.ComponentGateway}},
			},
		})).
		WithIngress(applynetworkingv1.NetworkPolicyIngressRule().
			WithFrom(applynetworkingv1.NetworkPolicyPeer().WithPodSelector(gatewayPods(name))).
			WithPorts(policyPort(Port), policyPort(chroma.GatewayPortHibernated)))
	return policy
}

// CoversGateway says whether a NetworkPolicy has what CoverGateway adds. A nil policy does not.
func CoversGateway(policy *networkingv1.NetworkPolicy) bool {
	return policy != nil && slices.ContainsFunc(policy.Spec.PodSelector.MatchExpressions, func(r metav1.LabelSelectorRequirement) bool {
		return r.Key == labelComponent && r.Operator == metav1.LabelSelectorOpIn && slices.Contains(r.Values, chroma.ComponentGateway)
	})
}
