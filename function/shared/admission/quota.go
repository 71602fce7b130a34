package admission

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/selection"
	quota "k8s.io/apiserver/pkg/quota/v1"
)

// checkQuota says whether a quota has room for a Pod, once the replaced one is gone. The status of the quota has what
// Kubernetes has counted. Limits that it has not counted yet do not apply.
func checkQuota(of corev1.ResourceQuota, pod corev1.Pod, replaced *corev1.Pod) error {
	if !counts(of, pod) {
		return nil
	}
	hard, used := of.Status.Hard, usedWithout(of, replaced)
	if missing := unspecified(pod, hard); missing != "" {
		return fmt.Errorf("failed quota: %s: must specify %s", of.Name, missing)
	}
	requested := quota.Mask(quota.RemoveZeros(usage(pod)), quota.ResourceNames(hard))
	total := quota.Mask(quota.Add(used, requested), quota.ResourceNames(requested))
	if fits, exceeded := quota.LessThanOrEqual(total, hard); !fits {
		return fmt.Errorf("exceeded quota: %s, requested: %s, used: %s, limited: %s", of.Name,
			text(quota.Mask(requested, exceeded)), text(quota.Mask(used, exceeded)), text(quota.Mask(hard, exceeded)))
	}
	return nil
}

// usedWithout is what a quota has counted, less the replaced Pod.
func usedWithout(of corev1.ResourceQuota, replaced *corev1.Pod) corev1.ResourceList {
	used := of.Status.Used
	if replaced == nil || !counts(of, *replaced) {
		return used
	}
	return quota.Subtract(used, quota.Mask(usage(*replaced), quota.ResourceNames(used)))
}

// counts says whether the quota counts the Pod: all of its scopes have to match.
func counts(of corev1.ResourceQuota, pod corev1.Pod) bool {
	for _, scope := range of.Spec.Scopes {
		if !inScope(pod, corev1.ScopedResourceSelectorRequirement{ScopeName: scope, Operator: corev1.ScopeSelectorOpExists}) {
			return false
		}
	}
	return of.Spec.ScopeSelector == nil || !slices.ContainsFunc(of.Spec.ScopeSelector.MatchExpressions, func(scope corev1.ScopedResourceSelectorRequirement) bool {
		return !inScope(pod, scope)
	})
}

func inScope(pod corev1.Pod, scope corev1.ScopedResourceSelectorRequirement) bool {
	switch scope.ScopeName {
	case corev1.ResourceQuotaScopeTerminating:
		return pod.Spec.ActiveDeadlineSeconds != nil
	case corev1.ResourceQuotaScopeNotTerminating:
		return pod.Spec.ActiveDeadlineSeconds == nil
	case corev1.ResourceQuotaScopeBestEffort:
		return bestEffort(pod)
	case corev1.ResourceQuotaScopeNotBestEffort:
		return !bestEffort(pod)
	case corev1.ResourceQuotaScopePriorityClass:
		return ofClass(pod.Spec.PriorityClassName, scope)
	case corev1.ResourceQuotaScopeCrossNamespacePodAffinity, corev1.ResourceQuotaScopeVolumeAttributesClass:
	}
	return false
}

// bestEffort Pods request and limit neither CPU nor memory.
func bestEffort(pod corev1.Pod) bool {
	requests, limits := requestsAndLimits(pod)
	return requests.Cpu().IsZero() && requests.Memory().IsZero() && limits.Cpu().IsZero() && limits.Memory().IsZero()
}

func ofClass(class string, scope corev1.ScopedResourceSelectorRequirement) bool {
	operators := map[corev1.ScopeSelectorOperator]selection.Operator{
		corev1.ScopeSelectorOpIn: selection.In, corev1.ScopeSelectorOpNotIn: selection.NotIn,
		corev1.ScopeSelectorOpExists: selection.Exists, corev1.ScopeSelectorOpDoesNotExist: selection.DoesNotExist,
	}
	const key = "class"
	requirement, err := labels.NewRequirement(key, operators[scope.Operator], scope.Values)
	set := labels.Set{}
	if class != "" {
		set[key] = class
	}
	return err == nil && requirement.Matches(set)
}

// unspecified requests and limits. Where a quota limits CPU or memory, each container has to name its own.
func unspecified(pod corev1.Pod, hard corev1.ResourceList) string {
	var missing []string
	for _, name := range []corev1.ResourceName{
		corev1.ResourceCPU, corev1.ResourceLimitsCPU, corev1.ResourceLimitsMemory, corev1.ResourceMemory, corev1.ResourceRequestsCPU, corev1.ResourceRequestsMemory,
	} {
		if _, limited := hard[name]; !limited {
			continue
		}
		var containers []string
		for _, container := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
			if _, specified := named(container.Resources.Requests, container.Resources.Limits)[name]; !specified {
				containers = append(containers, container.Name)
			}
		}
		if len(containers) > 0 {
			slices.Sort(containers)
			missing = append(missing, string(name)+" for: "+strings.Join(containers, ","))
		}
	}
	return strings.Join(missing, "; ")
}

// named requests and limits the way a quota names them: a request of CPU is cpu and requests.cpu. A device counts only as
// requests.<name>, as in Kubernetes' podComputeUsageHelper.
func named(requests, limits corev1.ResourceList) corev1.ResourceList {
	standard := []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage}
	out := corev1.ResourceList{}
	for name, quantity := range requests {
		out[corev1.DefaultResourceRequestsPrefix+name] = quantity
		if slices.Contains(standard, name) || strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix) {
			out[name] = quantity
		}
	}
	for name, quantity := range quota.Mask(limits, standard) {
		out["limits."+name] = quantity
	}
	return out
}

func one() resource.Quantity { return *resource.NewQuantity(1, resource.DecimalSI) }

// text of resources as the API server writes them.
func text(resources corev1.ResourceList) string {
	parts := make([]string, 0, len(resources))
	for _, name := range slices.Sorted(maps.Keys(resources)) {
		quantity := resources[name]
		parts = append(parts, string(name)+"="+quantity.String())
	}
	return strings.Join(parts, ",")
}
