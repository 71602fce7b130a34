package scenarios

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const issuedSecret = "demo-issued-tokens"

func withClients(clients ...chroma.Client) func(*chroma.Chroma) {
	return func(c *chroma.Chroma) { c.Spec.Access = &chroma.Access{Clients: append([]chroma.Client{}, clients...)} }
}

func dataOfSecret(t *testing.T, secret *unstructured.Unstructured) map[string][]byte {
	t.Helper()
	if secret == nil {
		return nil
	}
	return decode[corev1.Secret](t, secret).Data
}

// secretOf a client, as text. It is empty if the client has none.
func (w *world) secretOf(client string) map[string]string {
	texts := map[string]string{}
	for key, value := range dataOfSecret(w.t, w.Get(kindSecret, namespace, chroma.ClientSecretName("demo", client))) {
		texts[key] = string(value)
	}
	return texts
}

// accepted returns the client that the server takes a token for. It is empty if the server refuses the token.
func (w *world) accepted(text string) token.Client {
	for _, client := range token.IssuedClients(dataOfSecret(w.t, w.Get(kindSecret, namespace, issuedSecret))) {
		if client.Token == text {
			return client
		}
	}
	return token.Client{}
}

func secretWith(name string, labels map[string]any, data map[string]any) *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name, "namespace": namespace, "labels": labels}, "data": data,
	}}
}

func TestClientsChangeWithoutRestart(t *testing.T) {
	w, app := newWorld(t, nil), chroma.Client{Name: "app"}
	w.settleWith(image159, withClients(app))
	w.want("demo", finding.ClientsReady, metav1.ConditionTrue, finding.ClientSecretsWritten)
	pod, first := w.pod("demo").GetUID(), w.secretOf("app")[token.KeyToken]
	want := map[string]string{
		"CHROMA_HOST": "demo-rw.default.svc", "CHROMA_PORT": "8000", "CHROMA_SSL": "false",
		"CHROMA_TENANT": "default_tenant", "CHROMA_DATABASE": "default_database", "CHROMA_TOKEN": first,
	}
	if diff := cmp.Diff(want, w.secretOf("app")); diff != "" || w.accepted(first).Name != "app" || len(first) != 64 {
		t.Fatalf("the server takes the token for %q. -want, +got:\n%s", w.accepted(first).Name, diff)
	}
	w.settleWith(image159, withClients(chroma.Client{Name: "app", Database: "shop", ReadOnly: true}))
	limited := token.Client{Name: "app", Token: first, Tenant: "default_tenant", Database: "shop", ReadOnly: true, Issued: true}
	if diff := cmp.Diff(limited, w.accepted(w.secretOf("app")[token.KeyToken])); diff != "" {
		t.Errorf("other permissions keep the token: -want, +got:\n%s", diff)
	}
	revoked := []string{first}
	for i, change := range []func(*chroma.Chroma){
		withClients(chroma.Client{Name: "app", Rotation: 1}), withClients(app), withClients(), withClients(app), func(*chroma.Chroma) {},
		withClients(app),
	} {
		w.settleWith(image159, change)
		if slices.ContainsFunc(revoked, func(text string) bool { return w.accepted(text).Name != "" }) || w.pod("demo").GetUID() != pod {
			t.Fatalf("step %d: the server accepts an earlier token, or has restarted", i)
		}
		current, isListed := w.secretOf("app")[token.KeyToken], w.chroma("demo").Spec.Access != nil && len(w.chroma("demo").Spec.Access.Clients) > 0
		if (current != "") != isListed || (w.accepted(current).Name == "app") != isListed {
			t.Fatalf("step %d: only a listed client has a Secret and a valid token", i)
		}
		revoked = append(revoked, current)
	}
}

func TestOnlyAllowAnonymousOpensServer(t *testing.T) {
	w := newWorld(t, nil)
	w.settleWith(image159, withClients(chroma.Client{Name: "app"}))
	w.settleWith(image159)
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.want("demo", finding.ClientsReady, metav1.ConditionTrue, finding.NoClients)
	if !protected(w.pod("demo")) {
		t.Fatal("the removal of the list has opened the server")
	}
	w.settleWith(image159, func(c *chroma.Chroma) { c.Spec.Access = &chroma.Access{AllowAnonymous: true} })
	pod := w.pod("demo")
	w.settleWith(image159)
	w.want("demo", finding.ClientsReady, metav1.ConditionTrue, finding.ClientsDisabled)
	if protected(pod) || w.pod("demo").GetUID() != pod.GetUID() || w.Get(kindSecret, namespace, issuedSecret) != nil {
		t.Error("want an open server that needs the field no longer, and no tokens")
	}
}

func TestClientSecretFollowsTLS(t *testing.T) {
	const authority = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
	w, withTLS := newWorld(t, claimBacked), func(c *chroma.Chroma) {
		withClients(chroma.Client{Name: "app"})(c)
		c.Spec.Access.TLSSecret = &chroma.SecretReference{Name: "demo-tls"}
	}
	w.settleWith(image159, withTLS)
	if w.Get(kindSecret, namespace, "demo-client-app") != nil {
		t.Error("an application could start without the CA")
	}
	w.apply(secretWith("demo-tls", nil, map[string]any{"ca.crt": encode64(authority + strings.ReplaceAll(authority, "CERTIFICATE", "PRIVATE KEY"))}))
	w.settle()
	secure := w.secretOf("app")
	w.settleWith(image159, withClients(chroma.Client{Name: "app"}))
	plain := w.secretOf("app")
	got := []string{secure[token.KeySSL], secure[token.KeyCA], plain[token.KeySSL], plain[token.KeyCA], plain[token.KeyToken]}
	if diff := cmp.Diff([]string{"true", authority, "false", "", secure[token.KeyToken]}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestNewClientSecretWaitsUntilServerUsesTLS(t *testing.T) {
	w := newWorld(t, claimBacked)
	w.settleWith(image159, withClients())
	w.settleWith(image159, withClients(chroma.Client{Name: "app"}), func(c *chroma.Chroma) {
		c.Spec.Access.TLSSecret = &chroma.SecretReference{Name: "demo-tls"}
	})
	if w.Get(kindSecret, namespace, "demo-client-app") != nil {
		t.Error("an application could start without TLS")
	}
	w.apply(secretWith("demo-tls", nil, nil))
	w.settle()
	if got := w.secretOf("app")[token.KeySSL]; got != "true" {
		t.Errorf("want TLS in the Secret, got %q", got)
	}
}

func TestAccessWithoutTokens(t *testing.T) {
	w := newWorld(t, nil)
	w.addSecret("demo-tls")
	w.settleWith(image159)
	first := w.pod("demo").GetUID()
	w.settleWith(image159, func(c *chroma.Chroma) {
		c.Spec.Access = &chroma.Access{AllowFrom: []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}}
	})
	if w.pod("demo").GetUID() != first {
		t.Error("allowFrom has restarted the server")
	}
	onlyTLS := &chroma.Access{TLSSecret: &chroma.SecretReference{Name: "demo-tls"}}
	w.settleWith(image159, func(c *chroma.Chroma) { c.Spec.Access = onlyTLS })
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if diff := cmp.Diff(onlyTLS, access.Of(w.pod("demo"))); diff != "" {
		t.Errorf("the Secrets of the Pod: -want, +got:\n%s", diff)
	}
}

func TestForeignSecretIsNotAdopted(t *testing.T) {
	for name, server := range map[string]string{"demo-client-app": "True PodReady", issuedSecret: "False ClientSecretTaken"} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(secretWith(name, map[string]any{chroma.LabelChroma: "demo"}, map[string]any{token.KeyAdministrator: encode64("theirs")}))
			before := w.Get(kindSecret, namespace, name)
			w.settleWith(image159, withClients(chroma.Client{Name: "app"}))
			w.want("demo", finding.ClientsReady, metav1.ConditionFalse, finding.ClientSecretTaken)
			if diff := cmp.Diff(before, w.Get(kindSecret, namespace, name)); diff != "" || w.condition("demo", finding.ServerReady) != server {
				t.Errorf("ServerReady is %s. -before, +after:\n%s", w.condition("demo", finding.ServerReady), diff)
			}
			w.must(w.Delete(kindSecret, namespace, name, metav1.DeletePropagationBackground))
			w.settle()
			w.want("demo", finding.ClientsReady, metav1.ConditionTrue, finding.ClientSecretsWritten)
		})
	}
}

// TestOrphanedTokensStay: the new Chroma has neither the status nor the references of the old one.
func TestOrphanedTokensStay(t *testing.T) {
	skip.Below(t, level.Merge)
	w, clients := newWorld(t, nil), withClients(chroma.Client{Name: "app"})
	w.settleWith(image159, clients)
	before := w.secretOf("app")
	w.must(w.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationOrphan))
	w.settle()
	w.settleWith(image159, clients)
	w.want("demo", finding.ClientsReady, metav1.ConditionTrue, finding.ClientSecretsWritten)
	if diff := cmp.Diff(before, w.secretOf("app")); diff != "" || w.accepted(before[token.KeyToken]).Name != "app" {
		t.Errorf("the token has changed: -before, +after:\n%s", diff)
	}
}

// TestSimulationOfClients plays the disturbances that concern tokens, which are rare among all of TestSimulation.
func TestSimulationOfClients(t *testing.T) {
	sequences := 2
	if level.Includes(level.Merge) {
		sequences = 6
	}
	first := number(t, "SIM_SEED", 1)
	for n := range number(t, "SIM_SEQUENCES", sequences) {
		seed := uint64(first + n)
		t.Run(fmt.Sprintf("SIM_SEED=%d", seed), func(t *testing.T) {
			c, line := &choice{rand.New(rand.NewPCG(seed, 2))}, crossplane.Lines()[seed%uint64(len(crossplane.Lines()))]
			define := pick(c, []func(*simulator.Config){withRivals, withRivals, claimBacked})
			r := newRunOf(t, seed, func(config *simulator.Config) { define(config); config.Crossplane = crossplane.New(line) }, realFunction)
			r.random, r.spec.Spec.Access = true, &chroma.Access{Clients: []chroma.Client{{Name: "app"}}}
			r.did(r.createSecret() && r.createXR(c))
			for range disturbancesPerSequence * 2 {
				if next := pick(c, disturbancesOfClients()); next.do(r, c) {
					r.disturbed("fault: " + next.name)
				}
				for range c.between(0, 25) {
					r.step()
				}
				r.check(t)
			}
			r.end(c)
			r.getReady(t, c, r.agree)
			r.Advance(2 * time.Minute)
			r.checkClients()
			r.check(t)
			if !access.Of(r.pod("demo")).IssuesTokens() {
				t.Error("the server does not use the issued tokens")
			}
		})
	}
}
