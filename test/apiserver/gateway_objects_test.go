//go:build tools

package apiserver

import (
	"strings"
	"testing"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// TestGatewayObjectsAreValid for the longest name, in the order in which a gateway is added, hibernates and is removed.
func TestGatewayObjectsAreValid(t *testing.T) {
	t.Parallel()
	s, name := startWith(t, nil), strings.Repeat("a", 60)
	peers := []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}
	deployment := gateway.Deployment{
		Name: name, Namespace: namespace, Agent: settings.Agent{Image: "example.org/agent:v1.0.0"},
		Access: &v1alpha1.Access{TokensSecret: v1alpha1.SecretReference{Name: "tokens"}, TLSSecret: &v1alpha1.SecretReference{Name: "tls"}},
	}
	for _, manifest := range []any{
		objects.Service(name, namespace, nil, nil), access.NetworkPolicy(name, namespace, peers),
		gateway.ServerService(name, namespace, false), gateway.CoverGateway(access.NetworkPolicy(name, namespace, peers)),
		deployment.Manifest(), gateway.ToGateway(objects.Service(name, namespace, nil, nil)), gateway.Budget(name, namespace),
		gateway.ServerService(name, namespace, true),
		objects.Service(name, namespace, nil, nil), access.NetworkPolicy(name, namespace, peers),
	} {
		object := &unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](manifest)}
		if _, err := s.of(object).Apply(t.Context(), object.GetName(), object, metav1.ApplyOptions{FieldManager: "function"}); err != nil {
			t.Errorf("%s: %v", object.GetKind(), err)
		}
	}
}
