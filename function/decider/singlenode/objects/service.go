package objects

import (
	"cmp"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
)

// Service through which clients reach the server. The live one is nil when it does not exist.
func Service(
	name, namespace string,
	spec *chroma.Service,
	live *corev1.Service,
) *applycorev1.ServiceApplyConfiguration {
	kind := corev1.ServiceTypeClusterIP
	service := applycorev1.Service(chroma.ServiceName(name), namespace).WithLabels(workload.Labels(name))
	if spec != nil {
		kind = cmp.Or(spec.Type, kind)
		service.WithAnnotations(spec.Annotations)
	}
	service.WithSpec(applycorev1.ServiceSpec().
		WithType(kind).
		WithSelector(workload.ServerSelector(name)).
		// A failing agent makes the Pod unready, while the server works.
		WithPublishNotReadyAddresses(true).
		WithPorts(workload.ServicePort(workload.PortName, corev1.ProtocolTCP, workload.Port)))
	if live == nil {
		return service
	}
	// If a user changes the number of the port, the Service has another port with the same name, which the API server
	// refuses. Server-side apply cannot remove the port of another manager, only rename it. A new Service could get
	// another address.
	for _, port := range live.Spec.Ports {
		name := fmt.Sprintf("%s-%d", strings.ToLower(string(port.Protocol)), port.Port)
		ours := port.Port == workload.Port && port.Protocol == corev1.ProtocolTCP
		if !ours && (port.Name == workload.PortName || port.Name == "" || port.Name == name) {
			service.Spec.WithPorts(workload.ServicePort(name, port.Protocol, port.Port))
		}
	}
	return service
}
