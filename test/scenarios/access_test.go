package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/structpb"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const tokensSecret = "demo-tokens"

func withAccess(c *chroma.Chroma) {
	c.Spec.Access = &chroma.Access{TokensSecret: chroma.SecretReference{Name: tokensSecret}}
}

// addSecret that withAccess names.
func (w *world) addSecret(name string) {
	w.apply(&unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name, "namespace": namespace},
	}})
}

// protected says whether the server in a Pod listens on localhost only, and no proxy lets in clients without a token.
func protected(pod *corev1.Pod) bool {
	isOpenProxy := func(c corev1.Container) bool {
		return c.Name == "watch" && !slices.Contains(c.Args, "--tokens=/tokens") && !slices.Contains(c.Args, "--issued-tokens=/issued-tokens")
	}
	return slices.Contains(pod.Spec.Containers[0].Env, corev1.EnvVar{Name: "CHROMA_LISTEN_ADDRESS", Value: "127.0.0.1"}) &&
		!slices.ContainsFunc(pod.Spec.Containers, isOpenProxy)
}

func TestAccessReplacesPodOnce(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	policy := func() *networkingv1.NetworkPolicy {
		return decode[networkingv1.NetworkPolicy](t, w.Get(networkingv1.SchemeGroupVersion.WithKind("NetworkPolicy"), namespace, "demo-access"))
	}
	w.addSecret("demo-tokens")
	w.addSecret("demo-tls")
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.apply(chromaOf("demo", image159, withAccess))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	before := w.pod("demo").GetUID()
	if !protected(w.pod("demo")) || !w.hasAgent() {
		t.Error("the server is open to everyone")
	}
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) {
		withAccess(c)
		c.Spec.Access.AllowFrom = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}
	}))
	w.settle()
	if found := policy(); found == nil || len(found.Spec.Ingress[0].From) != 1 || w.pod("demo").GetUID() != before {
		t.Errorf("want a NetworkPolicy and the same Pod, got %v", found)
	}
	w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) {
		withAccess(c)
		c.Spec.Access.TLSSecret = &chroma.SecretReference{Name: "demo-tls"}
	}))
	w.settle()
	if got, want := w.chroma("demo").Status.Endpoint, "https://demo-rw.default.svc:8000"; got != want {
		t.Errorf("status.endpoint: want %s, got %s", want, got)
	}
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	if !access.IsDefault(policy()) || protected(w.pod("demo")) {
		t.Error("without spec.access, want the default policy and no tokens")
	}
}

// TestPodWithoutLimitedTokensStays: an earlier release created it. Only the next Pod gets the volume, and a gateway restarts no server.
func TestPodWithoutLimitedTokensStays(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.addSecret(tokensSecret)
	w.alter = func(rsp *fnv1.RunFunctionResponse) {
		spec := fieldAt(rsp.GetDesired().GetResources()[chroma.RolePod].GetResource(), "spec").GetFields()
		lists := []*structpb.Value{spec["volumes"]}
		for _, container := range spec["containers"].GetListValue().GetValues() {
			lists = append(lists, container.GetStructValue().GetFields()["volumeMounts"], container.GetStructValue().GetFields()["args"])
		}
		for _, value := range lists {
			if list := value.GetListValue(); list != nil {
				list.Values = slices.DeleteFunc(list.Values, func(item *structpb.Value) bool { return strings.Contains(item.String(), access.VolumeLimitedTokens) })
			}
		}
	}
	w.settleWith(image159, withAccess)
	first := w.pod("demo").GetUID()
	w.alter = nil
	type pod struct {
		Stayed bool
		Secret *chroma.SecretReference
	}
	var got []pod
	named := func(c *chroma.Chroma) { c.Spec.Access.LimitedTokensSecret = &chroma.SecretReference{Name: "teams"} }
	for _, changes := range [][]func(*chroma.Chroma){{withAccess}, {withAccess, withGateway}, {withAccess, named}} {
		w.settleWith(image159, changes...)
		got = append(got, pod{w.pod("demo").GetUID() == first, access.Of(w.pod("demo")).LimitedTokensSecret})
	}
	if diff := cmp.Diff([]pod{{Stayed: true}, {Stayed: true}, {Secret: &chroma.SecretReference{Name: "teams"}}}, got); diff != "" {
		t.Errorf("with this release, with a gateway, and with another Secret: -want, +got:\n%s", diff)
	}
}

// TestEndpointFollowsServingPod while a refused downgrade holds the new Pod back.
func TestEndpointFollowsServingPod(t *testing.T) {
	skip.Below(t, level.Merge)
	const plain, secure = "http://demo-rw.default.svc:8000", "https://demo-rw.default.svc:8000"
	withTLS := func(c *chroma.Chroma) {
		withAccess(c)
		c.Spec.Access.TLSSecret = &chroma.SecretReference{Name: "demo-tls"}
	}
	for name, tc := range map[string]struct {
		from, to func(*chroma.Chroma)
		want     []string
	}{
		"TLSAdded":   {from: withAccess, to: withTLS, want: []string{plain, secure}},
		"TLSRemoved": {from: withTLS, want: []string{secure, plain}},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.addSecret("demo-tokens")
			w.addSecret("demo-tls")
			w.apply(chromaOf("demo", image159, tc.from))
			w.settle()
			var got []string
			for _, image := range []string{image158, image159} {
				w.apply(chromaOf("demo", image, tc.to))
				w.settle()
				got = append(got, w.chroma("demo").Status.Endpoint)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("status.endpoint with the old and the new Pod: -want, +got:\n%s", diff)
			}
		})
	}
}

// TestNoServerIsOpen although the agent cannot run, or the API server refuses the new Pod.
func TestNoServerIsOpen(t *testing.T) {
	skip.Below(t, level.All)
	cases := map[string]struct {
		reason string
		fault  func(*world)
		want   finding.Reason
	}{
		"Disabled": {reason: "An administrator disabled the agent.", fault: func(w *world) { w.setAgent("Disabled") }, want: finding.AccessNeedsAgent},
		"NoImage": {
			reason: "The image of the agent cannot be pulled.", want: finding.AccessNeedsAgent,
			fault: func(w *world) { w.SetImageFault(agentImage, simulator.ImageFault{Pull: true}) },
		},
		"Crashes": {
			reason: "The agent exits.", want: finding.AccessNeedsAgent,
			fault: func(w *world) { w.SetImageFault(agentImage, simulator.ImageFault{Exits: true, ExitCode: 2}) },
		},
		"Refused": {
			reason: "The last spec that was ready has no access control.", want: finding.PodRefused,
			fault: func(w *world) {
				w.Admit(func(request *store.Request) error {
					for volume := range untyped.Items(request.Object, "spec", "volumes") {
						if volume["name"] == access.VolumeTokens && request.Before == nil {
							return store.NewForbidden(request.Key, "denied request: no Secrets in volumes")
						}
					}
					return nil
				})
			},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.apply(chromaOf("demo", image158, nil))
			w.settle()
			w.apply(chromaOf("demo", image158, func(c *chroma.Chroma) { withAccess(c); c.Spec.Hibernate = true }))
			w.settle()
			tc.fault(w)
			w.apply(chromaOf("demo", image158, withAccess))
			w.Advance(20 * time.Minute)
			w.want("demo", finding.ServerReady, metav1.ConditionFalse, tc.want)
			if pod := w.pod("demo"); pod != nil && !protected(pod) {
				t.Errorf("%s The server is open to everyone.", tc.reason)
			}
		})
	}
}

// TestAccessWithoutAgentKeepsServer as it was.
func TestAccessWithoutAgentKeepsServer(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.addSecret("demo-tokens")
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	before := w.pod("demo").GetUID()
	w.setAgent("Disabled")
	w.apply(chromaOf("demo", image159, withAccess))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.AccessNeedsAgent)
	if w.pod("demo").GetUID() != before {
		t.Error("the Pod was replaced")
	}
	w.setAgent("Enabled")
	w.settle()
	if !protected(w.pod("demo")) {
		t.Error("with the agent, the server must not stay open to everyone")
	}
}

// TestAccessWithBrokenAgentKeepsServer that already runs without the agent, because its image cannot be pulled.
func TestAccessWithBrokenAgentKeepsServer(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	w.addSecret("demo-tokens")
	w.SetImageFault(agentImage, simulator.ImageFault{Pull: true})
	w.restart()
	w.settle()
	before := w.pod("demo").GetUID()
	w.apply(chromaOf("demo", image159, withAccess))
	w.Advance(30 * time.Minute)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.AccessNeedsAgent)
	w.says(finding.UpgradeBlocked, "The next restart of the server tries it again.")
	if w.pod("demo").GetUID() != before {
		t.Error("the Pod was replaced")
	}
	w.SetImageFault(agentImage, simulator.ImageFault{})
	w.restart()
	w.settle()
	if !protected(w.pod("demo")) || !w.hasAgent() {
		t.Error("after a restart, the server must not stay open to everyone")
	}
}

func TestAccessWithoutSecretKeepsServer(t *testing.T) {
	skip.Below(t, level.All)
	w := ready(t, image159)
	before := w.pod("demo").GetUID()
	for _, secret := range []string{"demo-tokens", "demo-tls"} {
		w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) {
			withAccess(c)
			c.Spec.Access.TLSSecret = &chroma.SecretReference{Name: "demo-tls"}
		}))
		w.Advance(10 * time.Minute)
		w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
		w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.InvalidSpec)
		w.says(finding.UpgradeBlocked, fmt.Sprintf("no Secret %q exists", secret))
		if w.pod("demo").GetUID() != before {
			t.Fatalf("without Secret %s, the running server was stopped", secret)
		}
		w.addSecret(secret)
	}
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	if !protected(w.pod("demo")) {
		t.Error("with both Secrets, the server must not stay open to everyone")
	}
}
