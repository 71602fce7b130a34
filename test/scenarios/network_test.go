package scenarios

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// noPolicy stands for the number of rules if the Chroma has no NetworkPolicy.
const noPolicy = -1

func (w *world) wantNetwork(when string, audience chroma.Audience, rules int) {
	w.t.Helper()
	got := []any{w.chroma("demo").Status.Network.Audience, noPolicy}
	if policy := decode[networkingv1.NetworkPolicy](w.t, w.Get(kindPolicy, namespace, "demo-access")); policy != nil {
		got[1] = len(policy.Spec.Ingress)
	}
	if diff := cmp.Diff([]any{audience, rules}, got); diff != "" {
		w.t.Errorf("%s: the audience and the number of rules: -want, +got:\n%s", when, diff)
	}
}

// refusePolicies until the returned function is called.
func (w *world) refusePolicies() (allow func()) {
	refused := true
	w.Admit(func(r *store.Request) error {
		if refused && r.Key.GVK == kindPolicy && r.Object != nil {
			return store.NewForbidden(r.Key, "a policy forbids it")
		}
		return nil
	})
	return func() {
		refused = false
		w.Advance(2 * time.Minute)
		w.settle()
	}
}

func withOwnNamespace(c *chroma.Chroma) {
	c.Spec.Access = &chroma.Access{AllowFrom: []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}}
}

func TestNewChromaIsClosed(t *testing.T) {
	w := ready(t, image159)
	w.wantNetwork("new", chroma.AudienceNamespace, 3)
	w.settleWith(image159, func(c *chroma.Chroma) { c.Spec.Service = &chroma.Service{Type: corev1.ServiceTypeNodePort} })
	w.wantNetwork("with a NodePort", chroma.AudienceExposed, noPolicy)
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.settleWith(image159)
	w.wantNetwork("created again on its PVC", chroma.AudienceNamespace, 3)
}

func TestAdoptedChromaStaysOpenUntilAllowFrom(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.apply(foreign(nil, map[string]any{chroma.AnnotationDataVersion: "1.5.9"}))
	w.settleWith(image159) // The PVC is handed over only after the Chroma has seen it.
	w.apply(foreign(handedOver(), map[string]any{chroma.AnnotationDataVersion: "1.5.9"}))
	w.Advance(time.Minute)
	w.settle()
	w.wantNetwork("adopted", chroma.AudienceUnknownClients, noPolicy)
	w.addSecret(tokensSecret)
	w.settleWith(image159, withAccess)
	w.settleWith(image159)
	w.wantNetwork("after tokens were tried", chroma.AudienceUnknownClients, noPolicy)
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.settleWith(image159)
	w.wantNetwork("created again", chroma.AudienceUnknownClients, noPolicy)

	pod := w.pod("demo").GetUID()
	w.settleWith(image159, withOwnNamespace)
	w.wantNetwork("with allowFrom", chroma.AudienceAllowFrom, 4)
	if w.pod("demo").GetUID() != pod {
		t.Error("allowFrom has restarted the server")
	}
	w.deleteChroma("demo", metav1.DeletePropagationBackground)
	w.settleWith(image159)
	w.wantNetwork("created again without allowFrom", chroma.AudienceNamespace, 3)
}

func TestDefaultYieldsToOtherPolicy(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.settleWith(image159, withGateway)
	w.apply(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": map[string]any{"name": "deny", "namespace": namespace},
		"spec": map[string]any{"podSelector": map[string]any{}, "policyTypes": []any{"Ingress"}},
	}})
	w.Advance(61 * time.Second)
	w.wantNetwork("beside another policy", chroma.AudienceOtherPolicies, 0)
	w.changes = nil
	w.losePod()
	for _, change := range w.changes {
		if change.Key.GVK == kindPolicy {
			t.Errorf("a restart has changed the policy: %s", change.Outcome)
		}
	}
	w.wantClientsAt("gateway")
	w.must(w.Delete(kindPolicy, namespace, "deny", metav1.DeletePropagationBackground))
	w.Advance(61 * time.Second)
	w.wantNetwork("without it", chroma.AudienceNamespace, 3)
}

func TestRefusedPolicyHoldsOnlyFirstServer(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	allow := w.refusePolicies()
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(2 * time.Minute)
	w.want("demo", finding.ServerReady, metav1.ConditionFalse, finding.NetworkPolicyRefused)
	if w.pod("demo") != nil {
		t.Fatal("the first server runs without its policy")
	}
	allow()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)

	w.must(w.Delete(kindPolicy, namespace, "demo-access", metav1.DeletePropagationBackground))
	w.refusePolicies()
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.Advance(2 * time.Minute)
	w.wantNetwork("refused", chroma.AudiencePending, noPolicy)
	if w.running("demo") != image159 {
		t.Error("the refused policy keeps a server with clients down")
	}
}

func TestTokensAndPolicyOverlap(t *testing.T) {
	skip.Below(t, level.Merge)
	w := ready(t, image159)
	w.settleWith(image159, withAccess)
	w.wantNetwork("while the Secret is missing", chroma.AudienceNamespace, 3)
	w.addSecret(tokensSecret)
	w.Advance(time.Minute)
	w.settle()
	w.wantNetwork("with tokens", chroma.AudienceTokens, noPolicy)

	allow := w.refusePolicies()
	w.apply(chromaOf("demo", image159, nil))
	w.Advance(2 * time.Minute)
	if !protected(w.pod("demo")) {
		t.Error("the server has lost its tokens before it got its policy")
	}
	allow()
	w.wantNetwork("without tokens", chroma.AudienceNamespace, 3)
	if protected(w.pod("demo")) {
		t.Error("the server keeps its tokens")
	}
}
