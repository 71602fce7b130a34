package chart

import (
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"
	applypolicyv1 "k8s.io/client-go/applyconfigurations/policy/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
)

// ComponentsPolicy is the NetworkPolicy that closes the ports of all components but the frontend.
const ComponentsPolicy = "chroma-components"

// protections returns the objects that the chart lacks.
func (v Version) protections(values Values) (objects []Object) {
	labels := map[string]string{v1alpha1.LabelChroma: values.Name}
	add := func(apiVersion, kind, name string, manifest any) {
		objects = append(objects, Object{
			Role: RoleOf(kind, name), Tier: TierFoundation, APIVersion: apiVersion, Kind: kind, Name: name, Manifest: manifest,
		})
	}
	// The ports of the components have no authentication, so they would also lead around the tokens.
	if values.isProtected() {
		policy := applynetworkingv1.NetworkPolicy(ComponentsPolicy, values.Namespace).WithLabels(labels)
		add("networking.k8s.io/v1", "NetworkPolicy", ComponentsPolicy, policy.WithSpec(v.onlyComponents()))
	}
	for _, component := range v.Components {
		if values.Production == nil || values.Components[component.Name].Replicas < 2 {
			continue
		}
		budget := applypolicyv1.PodDisruptionBudgetSpec().
			WithSelector(applymetav1.LabelSelector().WithMatchLabels(map[string]string{LabelApp: component.Workload})).
			WithMaxUnavailable(intstr.FromInt32(1)).
			WithUnhealthyPodEvictionPolicy(policyv1.AlwaysAllow)
		add("policy/v1", "PodDisruptionBudget", component.Workload,
			applypolicyv1.PodDisruptionBudget(component.Workload, values.Namespace).WithLabels(labels).WithSpec(budget))
	}
	return objects
}

// onlyComponents selects Pods by the chart's own label, so that it also fits Pods that have not restarted yet.
func (v Version) onlyComponents() *applynetworkingv1.NetworkPolicySpecApplyConfiguration {
	var all, closed []string
	for _, component := range v.Components {
		all = append(all, component.Workload)
		if component.Name != Frontend {
			closed = append(closed, component.Workload)
		}
	}
	oneOf := func(workloads []string) *applymetav1.LabelSelectorApplyConfiguration {
		return applymetav1.LabelSelector().WithMatchExpressions(applymetav1.LabelSelectorRequirement().
			WithKey(LabelApp).WithOperator(metav1.LabelSelectorOpIn).WithValues(workloads...))
	}
	return applynetworkingv1.NetworkPolicySpec().
		WithPodSelector(oneOf(closed)).
		WithPolicyTypes(networkingv1.PolicyTypeIngress).
		WithIngress(applynetworkingv1.NetworkPolicyIngressRule().
			WithFrom(applynetworkingv1.NetworkPolicyPeer().WithPodSelector(oneOf(all))))
}

// awaitWorkQueue for up to 30 seconds. A compactor and the fn-consumer exit if their first connection to it fails, and
// a network needs a moment to admit a new Pod to ComponentsPolicy. In an image without these programs, it waits for nothing.
func awaitWorkQueue(pod *applycorev1.PodSpecApplyConfiguration, namespace string) {
	own := pod.Containers[0]
	script := "timeout 30 bash -c 'until true >/dev/tcp/work-queue-service." + namespace + "/50051; do sleep 1; done'; exit 0"
	pod.WithInitContainers(applycorev1.Container().WithName("await-work-queue").
		WithImage(*own.Image).WithImagePullPolicy(*own.ImagePullPolicy).WithCommand("sh", "-c", script).
		WithResources(own.Resources).WithSecurityContext(own.SecurityContext))
}

// Roles returns the roles of all objects that the version can have.
func (v Version) Roles() (roles []string) {
	values := Values{Production: &profile.Production{}, Components: map[string]ComponentValues{}}
	for _, component := range v.Components {
		values.Components[component.Name] = ComponentValues{Replicas: 2}
	}
	for _, object := range v.Objects(values) {
		roles = append(roles, object.Role)
	}
	for _, template := range v.templates {
		if BindsDefault(template.Role) {
			roles = append(roles, template.Role)
		}
	}
	return roles
}
