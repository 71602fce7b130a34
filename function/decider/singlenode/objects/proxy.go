package objects

import (
	"math"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// The container Watch is the proxy in front of the server. It has the server's usual port, so the Service and the
// server's probes reach it.

const (
	// hiddenAddress and hiddenPort of a server behind the proxy. The address also exists in a cluster with only IPv6.
	hiddenAddress, hiddenPort = "127.0.0.1", "8002"
	// never is a failureThreshold that no probe reaches, so the kubelet kills no container because of it.
	never = math.MaxInt32
)

// hide a server from everything but the agent in its Pod. The variables precede the configuration file.
func hide(server *applycorev1.ContainerApplyConfiguration) {
	server.Env = []applycorev1.EnvVarApplyConfiguration{
		*applycorev1.EnvVar().WithName("CHROMA_LISTEN_ADDRESS").WithValue(hiddenAddress),
		*applycorev1.EnvVar().WithName("CHROMA_PORT").WithValue(hiddenPort),
	}
}

// putBehindProxy hides a server. Its probes then also fail while the proxy is down, so none of them may kill it: the
// agent notices a server that hangs. The startup probes remain, because they make the Pod ready within a second, and
// tell the function how far the Pod got. That of Watch passes when the proxy listens, and that of the server when the
// proxy has passed a request on.
func putBehindProxy(server, watch *applycorev1.ContainerApplyConfiguration) {
	hide(server)
	server.LivenessProbe = nil
	server.StartupProbe.WithFailureThreshold(never)
	listens := applycorev1.TCPSocketAction().WithPort(intstr.FromInt32(workload.Port))
	watch.WithStartupProbe(workload.Probe(1, never).WithTCPSocket(listens))
}

// WithoutExactSearch lets the proxy in a Pod only correct the answers to filters.
func WithoutExactSearch(pod *applycorev1.PodApplyConfiguration) *applycorev1.PodApplyConfiguration {
	return withWatch(pod, func(watch *arguments.Watch) { watch.OnlyCorrections = true })
}

// HasProxy says whether clients reach the server of a Pod only through the container Watch.
func HasProxy(pod *corev1.Pod) bool {
	watch, _ := arguments.Parse[arguments.Watch](containerOf(pod, Watch).Args) // This package wrote them.
	return watch.Server != ""
}

// ReportsOnlyAtStart says whether a Pod has the proxy, but no container that reports a changed status of the volume.
func ReportsOnlyAtStart(pod *corev1.Pod) bool {
	return HasProxy(pod) && containerOf(pod, Report).Name == ""
}

// containerOf returns an empty container if the Pod has none with this name.
func containerOf(pod *corev1.Pod, name string) corev1.Container {
	return protocol.Container(pod.Spec, name)
}
