package admission

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// Stored returns the limits as the API server stores them. For containers, the default limit falls back to the maximum, and
// the default request to the default limit and then to the minimum. Rules need this form, which a LimitRange in a file lacks.
func Stored(limits corev1.LimitRangeSpec) corev1.LimitRangeSpec {
	out := *limits.DeepCopy()
	for i := range out.Limits {
		if item := &out.Limits[i]; item.Type == corev1.LimitTypeContainer {
			item.Default = filled(item.Default, item.Max)
			item.DefaultRequest = filled(filled(item.DefaultRequest, item.Default), item.Min)
		}
	}
	return out
}

// checkLimits of a LimitRange on each container, and on the Pod as a whole.
func checkLimits(limits corev1.LimitRangeSpec, pod corev1.Pod) error {
	for _, item := range limits.Limits {
		switch item.Type {
		case corev1.LimitTypeContainer:
			if err := checkDefaults(item.Default, pod); err != nil {
				return err
			}
			for _, container := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
				if err := checkItem(item, container.Resources.Requests, container.Resources.Limits); err != nil {
					return err
				}
			}
		case corev1.LimitTypePod:
			requests, total := requestsAndLimits(pod)
			if err := checkItem(item, requests, total); err != nil {
				return err
			}
		case corev1.LimitTypePersistentVolumeClaim:
		}
	}
	return nil
}

// checkDefaults finds containers whose request is above the default limit, which makes the Pod invalid.
func checkDefaults(defaults corev1.ResourceList, pod corev1.Pod) error {
	for i, container := range slices.Concat(pod.Spec.Containers, pod.Spec.InitContainers) {
		field := "containers"
		if i >= len(pod.Spec.Containers) {
			field, i = "initContainers", i-len(pod.Spec.Containers)
		}
		for _, name := range slices.Sorted(maps.Keys(defaults)) {
			request, limit := container.Resources.Requests[name], container.Resources.Limits[name]
			if request.Cmp(limit) > 0 {
				return fmt.Errorf("spec.%s[%d].resources.requests: Invalid value: %q: must be less than or equal to %s limit of %s",
					field, i, request.String(), name, limit.String())
			}
		}
	}
	return nil
}

// checkItem returns the first problem. The resources are sorted: a message that changes starts another reconciliation.
func checkItem(item corev1.LimitRangeItem, requests, limits corev1.ResourceList) error {
	for _, name := range slices.Sorted(maps.Keys(item.Min)) {
		if problem := belowMin(item.Min, name, requests, limits); problem != "" {
			least := item.Min[name]
			return fmt.Errorf("minimum %s usage per %s is %s%s", name, item.Type, least.String(), problem)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(item.Max)) {
		if problem := aboveMax(item.Max, name, requests, limits); problem != "" {
			most := item.Max[name]
			return fmt.Errorf("maximum %s usage per %s is %s%s", name, item.Type, most.String(), problem)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(item.MaxLimitRequestRatio)) {
		most, request, limit := item.MaxLimitRequestRatio[name], requests[name], limits[name]
		var problem error
		switch ratio := limit.AsApproximateFloat64() / request.AsApproximateFloat64(); {
		case request.IsZero():
			problem = errors.New("no request is specified or request is 0")
		case limit.IsZero():
			problem = errors.New("no limit is specified or limit is 0")
		case ratio > most.AsApproximateFloat64():
			problem = fmt.Errorf("provided ratio is %f", ratio)
		}
		if problem != nil {
			return fmt.Errorf("%s max limit to request ratio per %s is %s, but %w", name, item.Type, most.String(), problem)
		}
	}
	return nil
}

func belowMin(least corev1.ResourceList, name corev1.ResourceName, requests, limits corev1.ResourceList) string {
	request, requested := requests[name]
	limit, limited := limits[name]
	switch {
	case !requested:
		return ".  No request is specified"
	case request.Cmp(least[name]) < 0:
		return ", but request is " + request.String()
	case limited && limit.Cmp(least[name]) < 0:
		return ", but limit is " + limit.String()
	}
	return ""
}

func aboveMax(most corev1.ResourceList, name corev1.ResourceName, requests, limits corev1.ResourceList) string {
	request := requests[name]
	limit, limited := limits[name]
	switch {
	case !limited:
		return ".  No limit is specified"
	case limit.Cmp(most[name]) > 0:
		return ", but limit is " + limit.String()
	case request.Cmp(most[name]) > 0:
		return ", but request is " + request.String()
	}
	return ""
}

// AtLeastMinimum raises the requests and limits that are below the minimum of a LimitRange for containers.
func (r Rules) AtLeastMinimum(resources corev1.ResourceRequirements) corev1.ResourceRequirements {
	out := *resources.DeepCopy()
	for _, limits := range r.Limits {
		for _, item := range limits.Spec.Limits {
			if item.Type == corev1.LimitTypeContainer {
				raise(out.Requests, item.Min)
				raise(out.Limits, item.Min)
			}
		}
	}
	return out
}

func raise(list, least corev1.ResourceList) {
	for name, quantity := range list {
		if quantity.Cmp(least[name]) < 0 {
			list[name] = least[name]
		}
	}
}
