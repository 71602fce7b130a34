// Package admission predicts whether the API server refuses a Pod because of the LimitRanges and ResourceQuotas of its namespace.
//
// It follows the admission plugins LimitRanger and ResourceQuota of Kubernetes 1.35, with the same messages. The plugins
// themselves cannot be imported without the API server. It ignores rules that it does not know, like the
// scope CrossNamespacePodAffinity.
package admission

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	quota "k8s.io/apiserver/pkg/quota/v1"
	"k8s.io/component-helpers/resource"
)

// Rules of one namespace.
type Rules struct {
	Limits []corev1.LimitRange
	Quotas []corev1.ResourceQuota
}

// A Refusal of a Pod. The zero Refusal says that the rules allow the Pod.
type Refusal struct {
	// Kind and Name of the LimitRange or ResourceQuota that refuses it.
	Kind, Name string
	// Message of the API server.
	Message string
}

// Judge a Pod with this template. Its quota includes that of the replaced Pod, which is deleted first. Nil: it replaces none.
func (r Rules) Judge(template corev1.PodTemplateSpec, replaced *corev1.Pod) Refusal {
	pod := r.WithDefaults(corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec})
	for i := range r.Limits {
		if err := checkLimits(r.Limits[i].Spec, pod); err != nil {
			return Refusal{Kind: "LimitRange", Name: r.Limits[i].Name, Message: err.Error()}
		}
	}
	for i := range r.Quotas {
		if err := checkQuota(r.Quotas[i], pod, replaced); err != nil {
			return Refusal{Kind: "ResourceQuota", Name: r.Quotas[i].Name, Message: err.Error()}
		}
	}
	return Refusal{}
}

// WithPods returns the rules as they are once Pods with these templates exist.
func (r Rules) WithPods(awaited ...corev1.PodTemplateSpec) Rules {
	pods := make([]corev1.Pod, 0, len(awaited))
	for _, template := range awaited {
		pods = append(pods, r.WithDefaults(corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}))
	}
	r.Quotas = slices.Clone(r.Quotas)
	for i := range r.Quotas {
		r.Quotas[i].Status.Used = quota.Add(r.Quotas[i].Status.Used, Used(r.Quotas[i], pods))
	}
	return r
}

// Affords says whether the rules allow a Pod that is larger than needed. The surplus may take a quarter of what a quota has left beside the
// needed Pod and the awaited ones. So the quota keeps room for other Pods that are being replaced.
func (r Rules) Affords(larger, needed corev1.PodTemplateSpec, replaced *corev1.Pod, awaited ...corev1.PodTemplateSpec) bool {
	return r.hasRoom(4, larger, needed, replaced, awaited)
}

// Fits is like Affords, but the surplus may take all that a quota has left.
func (r Rules) Fits(larger, needed corev1.PodTemplateSpec, replaced *corev1.Pod, awaited ...corev1.PodTemplateSpec) bool {
	return r.hasRoom(1, larger, needed, replaced, awaited)
}

// hasRoom says whether the rules allow the larger Pod, and the quotas have room for a multiple of its surplus.
func (r Rules) hasRoom(
	times int, larger, needed corev1.PodTemplateSpec, replaced *corev1.Pod, awaited []corev1.PodTemplateSpec,
) bool {
	if r.Judge(larger, replaced).Message != "" {
		return false
	}
	for _, of := range r.Quotas {
		counted := func(template corev1.PodTemplateSpec) corev1.ResourceList {
			if pod := r.WithDefaults(corev1.Pod{ObjectMeta: template.ObjectMeta, Spec: template.Spec}); counts(of, pod) {
				return usage(pod)
			}
			return nil
		}
		total := quota.Add(usedWithout(of, replaced), counted(needed))
		for _, template := range awaited {
			total = quota.Add(total, counted(template))
		}
		surplus := quota.RemoveZeros(quota.SubtractWithNonNegativeResult(counted(larger), counted(needed)))
		for range times {
			total = quota.Add(total, surplus)
		}
		if fits, _ := quota.LessThanOrEqual(quota.Mask(total, quota.ResourceNames(surplus)), of.Status.Hard); !fits {
			return false
		}
	}
	return true
}

// WithDefaults returns the Pod with the requests and limits that the API server sets before it checks a new Pod: requests
// equal the limits, and the LimitRanges set what is still missing.
func (r Rules) WithDefaults(pod corev1.Pod) corev1.Pod {
	out := *pod.DeepCopy()
	for _, containers := range [][]corev1.Container{out.Spec.InitContainers, out.Spec.Containers} {
		for i := range containers {
			resources := &containers[i].Resources
			resources.Requests = filled(resources.Requests, resources.Limits)
			for _, limits := range r.Limits {
				for _, item := range limits.Spec.Limits {
					if item.Type == corev1.LimitTypeContainer {
						resources.Requests = filled(resources.Requests, item.DefaultRequest)
						resources.Limits = filled(resources.Limits, item.Default)
					}
				}
			}
		}
	}
	return out
}

// filled returns the list, with defaults for the resources that it lacks.
func filled(list, defaults corev1.ResourceList) corev1.ResourceList {
	out := maps.Clone(defaults)
	if out == nil {
		return list
	}
	maps.Copy(out, list)
	return out
}

// requestsAndLimits of all containers together.
func requestsAndLimits(pod corev1.Pod) (requests, limits corev1.ResourceList) {
	var options resource.PodResourcesOptions
	// The library leaves out a limit that only some containers have, but API servers up to 1.37 count it like a request.
	limited := pod.DeepCopy()
	for _, containers := range [][]corev1.Container{limited.Spec.InitContainers, limited.Spec.Containers} {
		for i := range containers {
			containers[i].Resources.Requests = containers[i].Resources.Limits
		}
	}
	return resource.PodRequests(&pod, options), filled(resource.PodLimits(&pod, options), resource.AggregateContainerRequests(limited, options))
}

// Used is the part of a quota that Pods use. Kubernetes writes it to the status of the quota.
func Used(of corev1.ResourceQuota, pods []corev1.Pod) corev1.ResourceList {
	used := quota.Subtract(of.Spec.Hard, of.Spec.Hard) // Unused resources are 0.
	for _, pod := range pods {
		if counts(of, pod) {
			used = quota.Add(used, usage(pod))
		}
	}
	return quota.Mask(used, quota.ResourceNames(of.Spec.Hard))
}

// usage of a quota by one Pod.
func usage(pod corev1.Pod) corev1.ResourceList {
	out := corev1.ResourceList{"count/pods": one()}
	if pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		return out
	}
	requests, limits := requestsAndLimits(pod)
	out[corev1.ResourcePods] = one()
	return quota.Add(out, named(requests, limits))
}
