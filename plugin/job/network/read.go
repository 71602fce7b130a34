package network

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
)

// A service is what an address names in the cluster.
type service struct {
	namespace, name string
	port            int32
	// ambiguous is a host like example.org, which can also be outside the cluster.
	ambiguous bool
}

// serviceAt a URL or HOST:PORT, for a Pod in a namespace.
func serviceAt(address, namespace string) (_ service, found bool) {
	if !strings.Contains(address, "://") {
		address = "//" + address
	}
	parsed, err := url.Parse(address)
	if err != nil || parsed.Hostname() == "" || net.ParseIP(parsed.Hostname()) != nil {
		return service{}, false
	}
	port := intstr.Parse(cmp.Or(parsed.Port(), map[string]string{"http": "80", "https": "443"}[parsed.Scheme])).IntVal
	names := strings.Split(strings.ToLower(parsed.Hostname()), ".")
	switch at := slices.Index(names, "svc"); {
	case at >= 2:
		return service{namespace: names[at-1], name: names[at-2], port: port}, true
	case len(names) == 2:
		return service{namespace: names[1], name: names[0], port: port, ambiguous: true}, true
	case len(names) == 1:
		return service{namespace: namespace, name: names[0], port: port}, true
	}
	return service{}, false
}

// readConnection from a Job to a Pod of a Service. Nil: there is no such Pod.
func readConnection(ctx context.Context, client *cluster.Client, from Job, to service) (*connection, error) {
	object, err := client.Find(ctx, corev1.SchemeGroupVersion.WithKind("Service"), to.namespace, to.name)
	if object == nil {
		return nil, err
	}
	spec := reconcile.Convert[corev1.Service](object.Object).Spec
	if len(spec.Selector) == 0 {
		return nil, nil
	}
	pods, err := client.List(ctx, cluster.Pod(), to.namespace, labels.FormatLabels(spec.Selector))
	if err != nil || len(pods) == 0 {
		return nil, err
	}
	server := reconcile.Convert[corev1.Pod](pods[0].Object)
	out := &connection{from: pod{labels: from.Labels}, to: pod{labels: server.Labels}}
	out.port = targetPort(spec, server.Spec, to.port)
	out.to.namespace, err = readNamespace(ctx, client, to.namespace, server.Labels[chroma.LabelChroma])
	if out.from.namespace = out.to.namespace; err == nil && from.Namespace != to.namespace {
		out.from.namespace, err = readNamespace(ctx, client, from.Namespace, "")
	}
	return out, err
}

// targetPort is the port of the Pod, which is the one that NetworkPolicies name.
func targetPort(service corev1.ServiceSpec, pod corev1.PodSpec, port int32) corev1.ContainerPort {
	target := intstr.FromInt32(port)
	for _, one := range service.Ports {
		if one.Port == port && service.ClusterIP != corev1.ClusterIPNone {
			target = cmp.Or(one.TargetPort, target)
		}
	}
	for _, container := range slices.Concat(pod.Containers, pod.InitContainers) {
		for _, one := range container.Ports {
			if target == intstr.FromInt32(one.ContainerPort) || target == intstr.FromString(one.Name) {
				return one
			}
		}
	}
	return corev1.ContainerPort{ContainerPort: target.IntVal}
}

// readNamespace reads only the policy of one Chroma if the user cannot list the policies.
func readNamespace(ctx context.Context, client *cluster.Client, name, ofChroma string) (namespace, error) {
	kind := networkingv1.SchemeGroupVersion.WithKind("NetworkPolicy")
	policies, err := client.List(ctx, kind, name, "")
	if apierrors.IsForbidden(err) {
		var own *unstructured.Unstructured
		if err = nil; ofChroma != "" {
			own, err = client.Find(ctx, kind, name, chroma.NetworkPolicyName(ofChroma))
		}
		if own != nil {
			policies = append(policies, own)
		}
	}
	out := namespace{name: name, labels: labels.Set{corev1.LabelMetadataName: name}}
	for _, policy := range policies {
		out.policies = append(out.policies, *reconcile.Convert[networkingv1.NetworkPolicy](policy.Object))
	}
	// Many users cannot read a namespace, and most policies select it by its name.
	if object, _ := client.Find(ctx, corev1.SchemeGroupVersion.WithKind("Namespace"), "", name); object != nil {
		out.labels = labels.Merge(out.labels, object.GetLabels())
	}
	return out, err
}
