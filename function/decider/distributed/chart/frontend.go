package chart

import (
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// FrontendWorkload is the name of the frontend's Deployment, and of the Service for clients.
const FrontendWorkload = "rust-frontend-service"

// ProxyContainer is the name of the agent in a Pod of the frontend.
const ProxyContainer = "proxy"

const (
	// privatePort is where a frontend behind a proxy listens, on localhost only.
	privatePort = 8002
	// stopDelay is how many seconds a stopping frontend still answers. The proxy has left its clients by then.
	stopDelay = "10"
)

// keyBacklog of the frontend's ConfigMap has Values.Backlog. It is no part of the checksum, because the proxy reads it for each write.
const keyBacklog = "backlog"

// A Proxy is the agent in each Pod of the frontend.
type Proxy struct {
	Access   v1alpha1.Access
	Agent    settings.Agent
	Security settings.Security
}

// asServer gives the frontend's Pods the labels and the port of a single-node server. The gateway, the NetworkPolicy,
// the plugin and Prometheus then find them in the same way.
func asServer(template *applycorev1.PodTemplateSpecApplyConfiguration, values Values) {
	template.WithLabels(workload.Labels(values.Name))
	frontend := &template.Spec.Containers[0]
	frontend.Ports[0].WithName(workload.PortName)
	// The nodes need some time to remove a stopping Pod from its Service.
	frontend.WithLifecycle(applycorev1.Lifecycle().WithPreStop(applycorev1.LifecycleHandler().
		WithExec(applycorev1.ExecAction().WithCommand("sleep", stopDelay))))
	if values.Proxy != nil {
		values.Proxy.addTo(template.Spec, values.Name)
	}
}

func (p Proxy) addTo(pod *applycorev1.PodSpecApplyConfiguration, name string) {
	frontend := &pod.Containers[0]
	security := workload.ContainerSecurity().WithRunAsNonRoot(true)
	security.RunAsUser, security.RunAsGroup = p.Security.RunAsUser, p.Security.RunAsGroup
	// Chroma's own check of readiness would need a token, so the agent passes it on.
	ready := applycorev1.HTTPGetAction().WithPath(v1alpha1.GatewayReadyPath).WithPort(intstr.FromInt32(workload.AgentPort))
	proxy := applycorev1.Container().
		WithName(ProxyContainer).
		WithImage(p.Agent.Image).
		WithCommand(workload.AgentProgram).
		WithPorts(&frontend.Ports[0], applycorev1.ContainerPort().
			WithName(workload.AgentPortName).WithProtocol(corev1.ProtocolTCP).WithContainerPort(workload.AgentPort)).
		WithSecurityContext(security).
		WithResources(workload.Resources(p.Agent.ProxyResources.Requests, p.Agent.ProxyResources.Limits)).
		WithReadinessProbe(workload.Probe(1, 30).WithHTTPGet(ready))
	config := frontend.VolumeMounts[0]
	proxy.WithVolumeMounts(&config).WithEnv(applycorev1.EnvVar().WithName(arguments.VariableBacklogFile).WithValue(*config.MountPath + keyBacklog))
	folders := access.Mount(pod, proxy, name, p.Access)
	proxy.WithArgs(arguments.Write(&arguments.Proxy{
		Server: "http://127.0.0.1:" + strconv.Itoa(privatePort),
		Tokens: folders.Tokens, LimitedTokens: folders.LimitedTokens, IssuedTokens: folders.IssuedTokens, Certificate: folders.Certificate,
	})...)

	frontend.Ports, frontend.ReadinessProbe = nil, nil
	frontend.WithEnv(
		applycorev1.EnvVar().WithName("CHROMA_LISTEN_ADDRESS").WithValue("127.0.0.1"),
		applycorev1.EnvVar().WithName("CHROMA_PORT").WithValue(strconv.Itoa(privatePort)),
	)
	for _, secret := range p.Agent.PullSecrets {
		workload.AddPullSecret(pod, secret)
	}
	pod.WithContainers(proxy)
}

// secrets returns the part of spec.access that changes the Pods. Nil: there are neither tokens nor TLS.
func (p *Proxy) secrets() *v1alpha1.Access {
	if p == nil {
		return nil
	}
	return p.Access.OfProxy()
}
