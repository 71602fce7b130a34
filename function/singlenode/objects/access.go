package objects

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"
	applynetworkingv1 "k8s.io/client-go/applyconfigurations/networking/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
)

const (
	// hiddenPort of a server behind the agent. It listens on localhost only.
	hiddenPort = "8002"

	tokensPath, limitedTokensPath, certificatePath = "/tokens", "/limited-tokens", "/certificate"
)

// The volumes of the agent with the Secrets in spec.access.
const (
	VolumeTokens        = "tokens"
	VolumeLimitedTokens = "limited-tokens"
	VolumeCertificate   = "certificate"
)

// hide a server from everything but the agent in its Pod. The variables precede the configuration file.
func hide(server *applycorev1.ContainerApplyConfiguration) {
	server.WithEnv(
		applycorev1.EnvVar().WithName("CHROMA_LISTEN_ADDRESS").WithValue("127.0.0.1"),
		applycorev1.EnvVar().WithName("CHROMA_PORT").WithValue(hiddenPort),
	)
}

// WithAccess makes the agent in a Pod the proxy in front of the server. It has the server's usual port, so the Service and the probes reach it.
func WithAccess(pod *applycorev1.PodApplyConfiguration, access chroma.Access) *applycorev1.PodApplyConfiguration {
	for i := range pod.Spec.Containers {
		if container := &pod.Spec.Containers[i]; *container.Name == Watch {
			folders := mountAccess(pod.Spec, container, pod.Labels[chroma.LabelChroma], access)
			container.Args = arguments.Write(&arguments.Watch{
				Folder: DataPath, Server: "http://127.0.0.1:" + hiddenPort,
				Tokens: folders.tokens, LimitedTokens: folders.limitedTokens, Certificate: folders.certificate,
			})
		}
	}
	if access.TLSSecret != nil {
		server := &pod.Spec.Containers[0]
		for _, probe := range []*applycorev1.ProbeApplyConfiguration{server.StartupProbe, server.ReadinessProbe, server.LivenessProbe} {
			probe.HTTPGet.WithScheme(corev1.URISchemeHTTPS)
		}
	}
	return pod
}

// accessFolders are where a container finds the Secrets of spec.access. Empty: it has no such Secret.
type accessFolders struct{ tokens, limitedTokens, certificate string }

// mountAccess gives a container of a Chroma the Secrets of spec.access.
func mountAccess(pod *applycorev1.PodSpecApplyConfiguration, container *applycorev1.ContainerApplyConfiguration, name string, access chroma.Access) accessFolders {
	mount := func(volume *applycorev1.VolumeApplyConfiguration, path string) string {
		pod.WithVolumes(volume)
		container.WithVolumeMounts(applycorev1.VolumeMount().WithName(*volume.Name).WithMountPath(path).WithReadOnly(true))
		return path
	}
	folders := accessFolders{tokens: mount(secretVolume(VolumeTokens, access.TokensSecret), tokensPath)}
	if limited := access.LimitedTokensSecretName(name); limited != "" {
		volume := secretVolume(VolumeLimitedTokens, chroma.SecretReference{Name: limited})
		volume.Secret.WithOptional(true) // The first limited token then needs no restart.
		folders.limitedTokens = mount(volume, limitedTokensPath)
	}
	if access.TLSSecret != nil {
		folders.certificate = mount(secretVolume(VolumeCertificate, *access.TLSSecret), certificatePath)
	}
	return folders
}

// AccessOf a Pod has the Secrets that it mounts. Nil: its server is open to everyone.
func AccessOf(pod *corev1.Pod) *chroma.Access {
	secrets := map[string]*chroma.SecretReference{}
	for _, volume := range pod.Spec.Volumes {
		if volume.Secret != nil {
			secrets[volume.Name] = &chroma.SecretReference{Name: volume.Secret.SecretName}
		}
	}
	if secrets[VolumeTokens] == nil {
		return nil
	}
	return &chroma.Access{TokensSecret: *secrets[VolumeTokens], LimitedTokensSecret: secrets[VolumeLimitedTokens], TLSSecret: secrets[VolumeCertificate]}
}

// ReportsOnlyAtStart says whether a Pod has the proxy, but no container that reports a changed status of the volume.
func ReportsOnlyAtStart(pod *corev1.Pod) bool {
	return slices.ContainsFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == VolumeTokens }) &&
		!slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == Report })
}

// secretVolume is not optional: without the Secret, the Pod does not start.
func secretVolume(name string, secret chroma.SecretReference) *applycorev1.VolumeApplyConfiguration {
	return applycorev1.Volume().WithName(name).WithSecret(applycorev1.SecretVolumeSource().WithSecretName(secret.Name))
}

// NetworkPolicy that lets only some peers reach the port for clients. The ports of the agent stay open for backups, Prometheus, and the plugin,
// which comes from the API server: no NetworkPolicy can name its address.
func NetworkPolicy(name, namespace string, allowFrom []networkingv1.NetworkPolicyPeer) *applynetworkingv1.NetworkPolicyApplyConfiguration {
	clients := applynetworkingv1.NetworkPolicyIngressRule().WithPorts(policyPort(Port))
	for _, peer := range allowFrom {
		clients.WithFrom(reconcile.Convert[applynetworkingv1.NetworkPolicyPeerApplyConfiguration](peer))
	}
	return applynetworkingv1.NetworkPolicy(chroma.NetworkPolicyName(name), namespace).WithLabels(Labels(name)).WithSpec(
		applynetworkingv1.NetworkPolicySpec().
			WithPodSelector(applymetav1.LabelSelector().WithMatchLabels(Selector(name))).
			WithPolicyTypes(networkingv1.PolicyTypeIngress).
			WithIngress(clients, applynetworkingv1.NetworkPolicyIngressRule().WithPorts(policyPort(agentPort), policyPort(report.PortBackups))))
}

func policyPort(number int) *applynetworkingv1.NetworkPolicyPortApplyConfiguration {
	return applynetworkingv1.NetworkPolicyPort().WithProtocol(corev1.ProtocolTCP).WithPort(intstr.FromInt(number))
}
