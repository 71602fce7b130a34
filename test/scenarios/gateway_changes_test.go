package scenarios

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestLargerGatewayLeavesServerItsQuota(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.apply(memoryQuota("2200Mi"))
	w.settleWith(image159, withMemory("1Gi"), withGateway)
	for _, step := range []struct {
		wanted, applied string
		reason          finding.Reason
	}{
		{"1500Mi", "256Mi", finding.GatewayPodsRefused},
		{"200Mi", "200Mi", finding.GatewayAvailable},
		{"210Mi", "210Mi", finding.GatewayAvailable},
	} {
		w.settleWith(image159, withMemory("1Gi"), withGateway, func(c *chroma.Chroma) {
			c.Spec.Gateway.Resources = &chroma.Resources{Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(step.wanted)}}
		})
		if diff := cmp.Diff(step.applied, w.gateway().Spec.Template.Spec.Containers[0].Resources.Limits.Memory().String()); diff != "" {
			t.Errorf("the limit after %s: -want, +got:\n%s", step.wanted, diff)
		}
		if step.reason == finding.GatewayAvailable {
			w.want("demo", finding.GatewayReady, metav1.ConditionTrue, step.reason)
		} else {
			w.wantGatewayMessage(step.reason, "exceeded quota")
		}
		w.wantClientsAt("gateway")
	}
}

// TestGatewayWithOtherAccessLosesItsClients if an invalid spec keeps it from following the server.
func TestGatewayWithOtherAccessLosesItsClients(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.addSecret(tokensSecret)
	w.addSecret("demo-tls")
	w.settleWith(image159, withAccess, withGateway)
	withTLS := func(c *chroma.Chroma) { c.Spec.Access.TLSSecret = &chroma.SecretReference{Name: "demo-tls"} }
	holding := func(timeout time.Duration) func(*chroma.Chroma) {
		return func(c *chroma.Chroma) {
			c.Spec.Gateway = &chroma.Gateway{HoldTimeout: &metav1.Duration{Duration: timeout}}
		}
	}
	w.settleWith(image159, withAccess, withTLS, holding(time.Hour))
	w.wantGatewayMessage(finding.GatewayInvalid, "holdTimeout")
	w.wantClientsAt("server")
	// A server-side apply that removes the last field of spec.gateway would remove spec.gateway too.
	w.settleWith(image159, withAccess, withTLS, holding(time.Minute))
	w.wantClientsAt("gateway")
}

func TestServerMustNotAvoidItsGateway(t *testing.T) {
	skip.Below(t, level.Merge)
	for want, selected := range map[string]map[string]string{
		"server":  {"app.kubernetes.io/name": "chroma"},
		"gateway": {"app.kubernetes.io/name": "chroma", "app.kubernetes.io/component": "server"},
	} {
		w := newWorld(t, nil)
		w.settleWith(image159, withGateway, func(c *chroma.Chroma) {
			c.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
				{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: selected}},
			}}}
		})
		if w.wantClientsAt(want); want == "server" {
			w.wantGatewayMessage(finding.GatewayInvalid, "add app.kubernetes.io/component: server")
		}
	}
}
