package logs

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// A source is the log of one container. Its name tells it from the others.
type source struct {
	cluster.Log
	name string
}

// sourcesOf some Pods, in the order in which their containers start. The server is the first container after the init containers.
func sourcesOf(pods []*unstructured.Unstructured, wanted cluster.Log, allContainers bool) ([]source, error) {
	var existing, all []source
	var names []string
	for _, object := range pods {
		pod := &corev1.Pod{}
		if err := reconcile.Decode(object, pod); err != nil {
			return nil, fmt.Errorf("cannot read Pod %s: %w", object.GetName(), err)
		}
		containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
		if !allContainers && wanted.Container == "" {
			containers = pod.Spec.Containers[:min(1, len(pod.Spec.Containers))]
		}
		for _, container := range containers {
			names = append(names, container.Name)
			if wanted.Container != "" && wanted.Container != container.Name {
				continue
			}
			one := source{Log: wanted, name: pod.Name + "/" + container.Name}
			one.Pod, one.Container = object, container.Name
			switch {
			case len(pods) == 1:
				one.name = container.Name
			case len(containers) == 1:
				one.name = pod.Name
			}
			if all = append(all, one); hasLog(pod, container.Name, wanted.Previous) {
				existing = append(existing, one)
			}
		}
	}
	switch {
	case len(all) == 0:
		slices.Sort(names)
		return nil, exit.Errorf(exit.Usage, "unknown container %q. The containers are: %s", wanted.Container, strings.Join(slices.Compact(names), ", "))
	case len(existing) == 0:
		return all, nil // The API server says why there is no log.
	}
	return existing, nil
}

// hasLog tells whether a container has run, or has run before its restart.
func hasLog(pod *corev1.Pod, container string, previous bool) bool {
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if status.Name == container {
			return status.LastTerminationState.Terminated != nil || !previous && status.State.Waiting == nil
		}
	}
	return false
}
