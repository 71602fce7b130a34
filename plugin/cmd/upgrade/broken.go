package upgrade

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/simulator"
)

// broken is an image that does not become ready in the real cluster. The simulated kubelet would start it, and the function
// would record that its server has opened the data.
type broken struct {
	simulator.Faults
	image string
	fault simulator.ImageFault
}

// Container of the broken image fails as in the real cluster.
func (b broken) Container(pod, image string) simulator.ImageFault {
	if image == b.image {
		return b.fault
	}
	return b.Faults.Container(pod, image)
}

// faultsOf a simulated cluster with the trouble of a real Pod, if any.
func faultsOf(simulated simulator.Faults, observed *unstructured.Unstructured) (simulator.Faults, error) {
	if observed == nil {
		return simulated, nil
	}
	pod := corev1.Pod{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(observed.Object, &pod); err != nil {
		return nil, fmt.Errorf("cannot read Pod %s: %w", observed.GetName(), err)
	}
	i := slices.IndexFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == objects.Container && !s.Ready })
	server := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == objects.Container })
	if i < 0 || server < 0 {
		return simulated, nil
	}
	state, out := pod.Status.ContainerStatuses[i], broken{Faults: simulated, image: pod.Spec.Containers[server].Image}
	switch ended, waiting := state.LastTerminationState.Terminated, state.State.Waiting; {
	case ended != nil:
		out.fault = simulator.ImageFault{Exits: true, ExitCode: int64(ended.ExitCode)}
	case waiting != nil && (waiting.Reason == "ErrImagePull" || waiting.Reason == "ImagePullBackOff"):
		out.fault = simulator.ImageFault{Pull: true}
	default:
		return simulated, nil // It is starting.
	}
	return out, nil
}
