package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/crossplane"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

var (
	kindDeployment = appsv1.SchemeGroupVersion.WithKind("Deployment")
	kindBudget     = policyv1.SchemeGroupVersion.WithKind("PodDisruptionBudget")
	kindPolicy     = networkingv1.SchemeGroupVersion.WithKind("NetworkPolicy")
	kindService    = corev1.SchemeGroupVersion.WithKind("Service")
)

func withGateway(c *chroma.Chroma) { c.Spec.Gateway = &chroma.Gateway{} }

func withAllowFrom(c *chroma.Chroma) {
	withAccess(c)
	c.Spec.Access.AllowFrom = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "api"}}}}
}

// settleWith a Chroma demo that has some changes.
func (w *world) settleWith(image string, changes ...func(*chroma.Chroma)) {
	w.t.Helper()
	w.apply(chromaOf("demo", image, func(c *chroma.Chroma) {
		for _, change := range changes {
			change(c)
		}
	}))
	w.settle()
}

func (w *world) gateway() *appsv1.Deployment {
	return decode[appsv1.Deployment](w.t, w.Get(kindDeployment, namespace, "demo-gateway"))
}

// componentOf the Pods that a Service selects.
func componentOf(service *unstructured.Unstructured) string {
	return untyped.Text(service, "spec", "selector", "app.kubernetes.io/component")
}

// wantClientsAt a component, of a Chroma whose server is ready.
func (w *world) wantClientsAt(component string) {
	w.t.Helper()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	service := w.Get(kindService, namespace, "demo-rw")
	if got := componentOf(service); got != component || !w.reachable() {
		w.t.Errorf("want clients to reach the %s, got the %s (reachable: %t)", component, got, w.reachable())
	}
	if unready := untyped.At[bool](service, "spec", "publishNotReadyAddresses"); unready != (component == "server") {
		w.t.Errorf("the Service to the %s has publishNotReadyAddresses %t", component, unready)
	}
	if ready, _, _ := simulator.Condition(w.Get(kindChroma, namespace, "demo"), "Ready"); ready != "True" {
		w.t.Errorf("want a Ready Chroma, got %s", ready)
	}
}

// wantGatewayMessage with a reason that is a problem.
func (w *world) wantGatewayMessage(because finding.Reason, text string) {
	w.t.Helper()
	w.want("demo", finding.GatewayReady, metav1.ConditionFalse, because)
	if _, _, message := simulator.Condition(w.Get(kindChroma, namespace, "demo"), string(finding.GatewayReady)); !strings.Contains(message, text) {
		w.t.Errorf("want %q in the message, got %q", text, message)
	}
}

// composedBy Crossplane in each reconciliation that changed something else than the Chroma, while a function runs.
func (w *world) composedBy(change func()) []string {
	w.reconciliations = nil
	change()
	var steps []string
	for _, p := range w.reconciliations {
		var writes []string
		for _, write := range p.Writes {
			switch role := write.Role(); {
			case role == "", write.Err != nil:
			case write.Outcome == store.OutcomeCreated:
				writes = append(writes, "+"+role)
			case write.Verb == store.VerbDelete:
				writes = append(writes, "-"+role)
			case write.Verb == store.VerbApply && len(write.Differences()) > 0:
				writes = append(writes, role)
			}
		}
		if slices.Sort(writes); len(writes) > 0 {
			steps = append(steps, strings.Join(writes, " "))
		}
	}
	return steps
}

// addGatewayPod plays the ReplicaSet. Its container has the faults of its image.
func (w *world) addGatewayPod(image string) {
	pod := store.Key{GVK: kindPod, Namespace: namespace, Name: "demo-gateway-a"}.Object(map[string]any{
		"spec": map[string]any{"containers": []any{map[string]any{"name": "gateway", "image": image}}},
	})
	pod.SetLabels(gateway.Labels("demo"))
	w.apply(pod)
}

func TestGatewayIsAddedAndRemovedInOrder(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, line := range crossplane.Lines() {
		t.Run(string(line), func(t *testing.T) {
			w := newWorld(t, func(config *simulator.Config) { config.Crossplane = crossplane.New(line) })
			w.addSecret(tokensSecret)
			w.settleWith(image159, withAllowFrom)
			policy := w.Get(kindPolicy, namespace, "demo-access").Object["spec"]

			got := w.composedBy(func() { w.settleWith(image159, withAllowFrom, withGateway) })
			if diff := cmp.Diff([]string{"+server-service network-policy", "+gateway", "service", "+gateway-budget"}, got); diff != "" {
				t.Errorf("adding: -want, +got:\n%s", diff)
			}
			w.want("demo", finding.GatewayReady, metav1.ConditionTrue, finding.GatewayAvailable)
			w.wantClientsAt("gateway")

			w.addGatewayPod(agentImage)
			got = w.composedBy(func() { w.settleWith(image159, withAllowFrom) })
			if diff := cmp.Diff([]string{"service", "-gateway -gateway-budget"}, got); diff != "" {
				t.Errorf("removing, while a Pod is left: -want, +got:\n%s", diff)
			}
			w.want("demo", finding.GatewayReady, metav1.ConditionUnknown, finding.GatewayStopping)
			w.wantClientsAt("server")

			got = w.composedBy(func() {
				w.must(w.Delete(kindPod, namespace, "demo-gateway-a", metav1.DeletePropagationBackground))
				w.settle()
			})
			if diff := cmp.Diff([]string{"-server-service network-policy"}, got); diff != "" {
				t.Errorf("after the last Pod: -want, +got:\n%s", diff)
			}
			w.want("demo", finding.GatewayReady, metav1.ConditionUnknown, finding.GatewayDisabled)
			if diff := cmp.Diff(policy, w.Get(kindPolicy, namespace, "demo-access").Object["spec"]); diff != "" {
				t.Errorf("NetworkPolicy: -before, +after:\n%s", diff)
			}
		})
	}
}

// asked says whether a reconciliation asked Crossplane for a kind.
func asked(p *simulator.Reconciliation, kind string) bool {
	return slices.ContainsFunc(p.Calls, func(call simulator.Call) bool {
		for _, selector := range call.Response.GetRequirements().GetResources() {
			if selector.GetKind() == kind {
				return true
			}
		}
		return false
	})
}

func TestChromaWithoutGatewayAsksNothingForIt(t *testing.T) {
	w := newWorld(t, nil)
	w.addSecret(tokensSecret)
	w.settleWith(image159, withAllowFrom)
	w.reconciliations = nil
	w.settle()
	for _, kind := range []string{"Deployment", "PodDisruptionBudget", "Service", "Pod", "Secret"} {
		if len(w.reconciliations) == 0 || slices.ContainsFunc(w.reconciliations, func(p *simulator.Reconciliation) bool { return asked(p, kind) }) {
			t.Errorf("want reconciliations that ask for no %s", kind)
		}
	}
	if got := w.condition("demo", finding.GatewayReady); got != " " {
		t.Errorf("want no condition GatewayReady, got %s", got)
	}
}

func TestNewChromaWaitsForItsGateway(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, define := range map[string]func(*simulator.Config){"Namespaced": nil, "Claim": claimBacked} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, define)
			w.SetStuck(kindDeployment, namespace, "demo-gateway", true)
			w.settleWith(image159, withGateway)
			w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
			w.want("demo", finding.GatewayReady, metav1.ConditionUnknown, finding.GatewayStarting)
			if ready, _, _ := simulator.Condition(w.xr("demo"), "Ready"); ready != "False" || w.chroma("demo").Status.Phase != chroma.PhaseCreating {
				t.Errorf("without a gateway: want no Ready Chroma, got %s and the phase %s", ready, w.chroma("demo").Status.Phase)
			}
			w.SetStuck(kindDeployment, namespace, "demo-gateway", false)
			w.settle()
			w.want("demo", finding.GatewayReady, metav1.ConditionTrue, finding.GatewayAvailable)
			w.wantClientsAt("gateway")
			if slices.ContainsFunc(w.changes, func(c store.Change) bool { return c.Key.Name == "demo-rw" && componentOf(c.After) != "gateway" }) {
				t.Error("the first clients could reach the server directly")
			}
			if generation := w.gateway().Generation; generation != 1 {
				t.Errorf("want one rollout, got %d", generation)
			}
		})
	}
}

func TestGatewayStaysWhileServerRestarts(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.addSecret(tokensSecret)
	w.settleWith(image158, withAccess, withGateway)
	hibernate := func(c *chroma.Chroma) { c.Spec.Hibernate = true }
	w.changes = nil
	w.settleWith(image159, withAccess, withGateway)
	w.did(w.running("demo") == image159)

	w.settleWith(image159, withAccess, withGateway, hibernate)
	w.want("demo", finding.GatewayReady, metav1.ConditionTrue, finding.GatewayAvailable)
	service := decode[corev1.Service](t, w.Get(kindService, namespace, "demo-server"))
	if !gateway.LeadsToGateway(service) || service.Spec.Ports[0].TargetPort.StrVal != "hibernated" {
		t.Errorf("hibernated: want the Service to the server to lead back to the gateway, got %+v", service.Spec)
	}

	w.settleWith(image159, withAccess, withGateway)
	w.wantClientsAt("gateway")
	for _, c := range w.changes {
		if c.Key.Name == "demo-gateway" || c.Key.Name == "demo-rw" || c.Key.GVK == kindChroma && conditionChanged(c, finding.GatewayReady) != "" {
			t.Errorf("%s changed %s", c.Actor, c.Key)
		}
	}
}

// TestGatewayFollowsServingPod while a refused downgrade holds the new Pod back.
func TestGatewayFollowsServingPod(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.addSecret(tokensSecret)
	w.addSecret("demo-tls")
	w.settleWith(image159, withGateway)
	var got []string
	for _, image := range []string{image158, image159} {
		w.settleWith(image, withGateway, withAccess, func(c *chroma.Chroma) {
			c.Spec.Access.TLSSecret = &chroma.SecretReference{Name: "demo-tls"}
			c.Spec.ImagePullSecrets = []chroma.SecretReference{{Name: "registry"}}
		})
		pod := w.gateway().Spec.Template.Spec
		for _, secret := range pod.ImagePullSecrets {
			got = append(got, secret.Name)
		}
		got = append(got, strings.Join(pod.Containers[0].Args, " "))
	}
	want := []string{
		"gateway --server=http://demo-server.default.svc:8000 --hold-timeout=1m0s",
		"registry",
		"gateway --server=https://demo-server.default.svc:8000 --hold-timeout=1m0s --tokens=/tokens --limited-tokens=/limited-tokens --certificate=/certificate",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("the gateway with the old and the new Pod: -want, +got:\n%s", diff)
	}
	w.must(w.Delete(kindSecret, namespace, "demo-tls", metav1.DeletePropagationBackground))
	w.settle()
	w.wantGatewayMessage(finding.GatewayNeedsSecret, "Secret demo-tls")
	w.wantClientsAt("gateway")
}

func TestGatewayFollowsImageOfAgent(t *testing.T) {
	skip.Below(t, level.All)
	const next = "registry.example.org/function-chroma:v1.1.0"
	w := newWorld(t, nil)
	w.settleWith(image159, withGateway)
	server, revision := w.pod("demo").GetUID(), store.Key{GVK: store.Kind("pkg.crossplane.io/v1", "FunctionRevision"), Name: functionRevision}
	for _, step := range []struct {
		name   string
		change func()
		image  string
		want   finding.Reason
	}{
		{"Unknown", func() { w.must(w.Delete(revision.GVK, "", revision.Name, metav1.DeletePropagationBackground)) }, agentImage, finding.GatewayNeedsAgent},
		{"NewRelease", func() { w.apply(revision.Object(map[string]any{"status": map[string]any{"resolvedImage": next}})) }, next, finding.GatewayAvailable},
		{"Disabled", func() { w.setAgent("Disabled") }, next, finding.GatewayNeedsAgent},
	} {
		step.change()
		w.settle()
		_, because, _ := simulator.Condition(w.xr("demo"), string(finding.GatewayReady))
		if image := w.gateway().Spec.Template.Spec.Containers[0].Image; image != step.image || because != string(step.want) || w.pod("demo").GetUID() != server {
			t.Errorf("%s: want %s with %s and the same server, got %s with %s", step.name, step.want, step.image, because, image)
		}
		w.wantClientsAt("gateway")
	}
}

// unreadies says whether a write makes a Chroma or its server unready. After a refused write, Crossplane itself sets ServerReady to Unknown.
func unreadies(c store.Change) bool {
	server, _, _ := simulator.Condition(c.After, string(finding.ServerReady))
	ready, _, _ := simulator.Condition(c.After, "Ready")
	return c.Key.GVK == kindChroma && (server == "False" || ready == "False")
}

// TestBlockedGatewayLeavesServerReady for a running Chroma and for a new one.
func TestBlockedGatewayLeavesServerReady(t *testing.T) {
	skip.Below(t, level.All)
	taken := func(kind schema.GroupVersionKind, name string) func(*world) {
		return func(w *world) {
			w.apply(store.Key{GVK: kind, Namespace: namespace, Name: name}.Object(map[string]any{"spec": map[string]any{}}))
		}
	}
	refused := func(kind, name string, code int) func(*world) {
		return func(w *world) {
			w.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: kind, Name: name, Code: code, Message: "a policy forbids it"})
		}
	}
	for name, tc := range map[string]struct {
		block func(*world)
		spec  chroma.Gateway
		want  finding.Reason
		text  string
	}{
		"DeploymentTaken":   {block: taken(kindDeployment, "demo-gateway"), want: finding.NameConflict, text: "Deployment demo-gateway already exists"},
		"ServiceTaken":      {block: taken(kindService, "demo-server"), want: finding.NameConflict, text: "Service demo-server already exists"},
		"DeploymentRefused": {block: refused("Deployment", "", 403), want: finding.GatewayRefused, text: "a policy forbids it"},
		"DeploymentInvalid": {block: refused("Deployment", "", 422), want: finding.GatewayRefused, text: "kubectl events"},
		"ServiceRefused":    {block: refused("Service", "demo-server", 403), want: finding.GatewayRefused, text: "a policy forbids it"},
		"NoAgent":           {block: func(w *world) { w.setAgent("Disabled") }, want: finding.GatewayNeedsAgent, text: "agent.mode"},
		// The server with its agent and the two replicas would fit.
		"Quota":        {block: func(w *world) { w.apply(memoryQuota("1700Mi")) }, want: finding.GatewayPodsRefused, text: "exceeded quota"},
		"NoReplicas":   {spec: chroma.Gateway{Replicas: new(int32)}, want: finding.GatewayInvalid, text: "replicas must be from 1 to 8"},
		"LongHoldTime": {spec: chroma.Gateway{HoldTimeout: &metav1.Duration{Duration: time.Hour}}, want: finding.GatewayInvalid, text: "holdTimeout must be"},
		"UnknownResource": {
			spec: chroma.Gateway{Resources: &chroma.Resources{Limits: corev1.ResourceList{"ram": resource.MustParse("1Gi")}}},
			want: finding.GatewayInvalid, text: "spec.gateway.resources.limits[ram]",
		},
	} {
		for age, existed := range map[string]bool{"Running": true, "New": false} {
			t.Run(name+"/"+age, func(t *testing.T) {
				w := newWorld(t, nil)
				if existed {
					w.settleWith(image159, withMemory("1Gi"))
				}
				if w.changes = nil; tc.block != nil {
					tc.block(w)
					w.Advance(time.Second)
				}
				w.apply(chromaOf("demo", image159, func(c *chroma.Chroma) { withMemory("1Gi")(c); c.Spec.Gateway = &tc.spec }))
				w.Advance(40 * time.Second)
				w.reach(func() bool { return strings.HasPrefix(w.condition("demo", "Synced"), "True") })
				w.wantGatewayMessage(tc.want, tc.text)
				w.wantClientsAt("server")
				for _, c := range w.changes {
					disturbed := c.Key.GVK == kindPod || c.Key.Name == "demo-rw" || unreadies(c)
					if existed && disturbed || c.Key.GVK == kindDeployment && c.Actor == simulator.ActorCrossplane {
						t.Errorf("%s changed %s", c.Actor, c.Key)
					}
				}
			})
		}
	}
}

func TestUnreadableHoldTimeoutKeepsGateway(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.settleWith(image159, withGateway)
	invalid := chromaOf("demo", image159, withGateway)
	w.must(unstructured.SetNestedField(invalid.Object, "a minute", "spec", "gateway", "holdTimeout"))
	if got := w.composedBy(func() { w.apply(invalid); w.settle() }); len(got) > 0 {
		t.Errorf("want no change, got %v", got)
	}
	w.wantGatewayMessage(finding.GatewayInvalid, "holdTimeout must be")
	w.wantClientsAt("gateway")
	if got := w.gateway().Labels["app.kubernetes.io/component"]; got != "gateway" {
		t.Errorf("the kept Deployment has the component %s", got)
	}
}

// TestRefusedSwitchIsReportedForGateway: the server is as ready as before.
func TestRefusedSwitchIsReportedForGateway(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, switches := range map[string]func(*unstructured.Unstructured) bool{
		"demo-rw":     func(o *unstructured.Unstructured) bool { return componentOf(o) == "gateway" },
		"demo-access": func(o *unstructured.Unstructured) bool { return len(untyped.At[[]any](o, "spec", "ingress")) > 4 },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.addSecret(tokensSecret)
			w.settleWith(image159, withAllowFrom)
			w.Admit(func(r *store.Request) error {
				if r.Key.Name == name && switches(r.Object) {
					return store.NewForbidden(r.Key, "a policy forbids it")
				}
				return nil
			})
			w.changes = nil
			w.settleWith(image159, withAllowFrom, withGateway)
			w.wantGatewayMessage(finding.GatewayRefused, "a policy forbids it")
			w.wantClientsAt("server")
			if slices.ContainsFunc(w.changes, unreadies) {
				t.Error("ServerReady has changed")
			}
		})
	}
}

func TestGatewayReportsItsPods(t *testing.T) {
	skip.Below(t, level.All)
	const broken = "registry.example.org/broken:v1"
	failure := map[string]any{"type": "ReplicaFailure", "status": "True", "message": `pods "demo-gateway-x7k2p" is forbidden: violates PodSecurity`}
	for name, tc := range map[string]struct {
		available int64
		fault     simulator.ImageFault
		condition map[string]any
		want      finding.Reason
		text      string
	}{
		"OneMissing": {
			available: 1, fault: simulator.ImageFault{Pull: true}, want: finding.GatewayDegraded, text: "Pod demo-gateway-a is not ready (ImagePullBackOff)",
		},
		"NoneReady":  {fault: simulator.ImageFault{NeverReady: true}, want: finding.GatewayUnavailable, text: "Pod demo-gateway-a has not reached the server"},
		"Refused":    {condition: failure, want: finding.GatewayPodsRefused, text: "demo-gateway: violates PodSecurity"},
		"NoProgress": {condition: map[string]any{"type": "Progressing", "status": "False"}, want: finding.GatewayUnavailable, text: "no progress"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.settleWith(image159)
			w.SetStuck(kindDeployment, namespace, "demo-gateway", true)
			w.settleWith(image159, withGateway)
			w.want("demo", finding.GatewayReady, metav1.ConditionUnknown, finding.GatewayStarting)
			live, status := w.Get(kindDeployment, namespace, "demo-gateway").DeepCopy(), map[string]any{"availableReplicas": tc.available}
			if tc.condition != nil {
				status["conditions"] = []any{tc.condition}
			}
			live.Object["status"] = status
			_, err := w.Store().Update(live, store.Options{Actor: simulator.ActorWorkloads, Manager: "controller", Subresource: "status"})
			w.must(err)
			w.SetImageFault(broken, tc.fault)
			w.addGatewayPod(broken)
			w.Advance(3 * time.Minute)
			w.wantGatewayMessage(tc.want, tc.text)
			w.wantClientsAt(map[int64]string{0: "server", 1: "gateway"}[tc.available])
		})
	}
}

func TestDeletedGatewayGivesClientsBack(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.settleWith(image159, withGateway)
	w.SetStuck(kindDeployment, namespace, "demo-gateway", true)
	w.must(w.Delete(kindDeployment, namespace, "demo-gateway", metav1.DeletePropagationBackground))
	w.settle()
	w.wantClientsAt("server")
	w.SetStuck(kindDeployment, namespace, "demo-gateway", false)
	w.settle()
	w.wantClientsAt("gateway")
}

// TestServerNeverWaitsForBudgetOfGateway: with an older ClusterRole, a reconciliation that asks for a PodDisruptionBudget times out. A taken
// name makes the function ask again and again.
func TestServerNeverWaitsForBudgetOfGateway(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.apply(store.Key{GVK: kindBudget, Namespace: namespace, Name: "demo-gateway"}.Object(nil))
	w.settleWith(image158, withGateway)
	w.settleWith(image159, withGateway)
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.wantGatewayMessage(finding.NameConflict, "PodDisruptionBudget demo-gateway already exists")
	w.wantClientsAt("gateway")
	for _, p := range w.reconciliations {
		for _, write := range p.Writes {
			needed := write.Key.GVK != kindChroma || conditionChanged(write.Change, finding.ServerReady) != ""
			if needed && asked(p, kindBudget.Kind) {
				t.Errorf("at %s, the write to %s waited for the PodDisruptionBudget", p.At, write.Key)
			}
		}
	}
}

func TestDeletedChromaLeavesNoGateway(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.settleWith(image159, withGateway)
	w.must(w.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationForeground))
	w.settle()
	for _, o := range w.Objects() {
		if o.GetLabels()[chroma.LabelChroma] != "" && o.GroupVersionKind() != kindPVC {
			t.Errorf("%s is left", store.KeyOf(o))
		}
	}
}

func TestNewGatewayPodsGetClientsWithoutServer(t *testing.T) {
	skip.Below(t, level.All)
	w := newWorld(t, nil)
	w.settleWith(image159, withGateway)
	w.SetImageFault(image159, simulator.ImageFault{NeverReady: true})
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	live := w.Get(kindDeployment, namespace, "demo-gateway").DeepCopy()
	unstructured.RemoveNestedField(live.Object, "status", "availableReplicas")
	controller := store.Options{Actor: simulator.ActorWorkloads, Manager: "controller", Subresource: "status"}
	_, err := w.Store().Update(live, controller)
	w.must(err)
	w.settle()
	service := decode[corev1.Service](t, w.Get(kindService, namespace, "demo-rw"))
	if !gateway.LeadsToGateway(service) || !service.Spec.PublishNotReadyAddresses {
		t.Errorf("want the Service to lead to the unready Pods of the gateway, got %+v", service.Spec)
	}

	w.SetImageFault(image159, simulator.ImageFault{})
	w.must(w.Delete(kindPod, namespace, "demo-1", metav1.DeletePropagationBackground))
	w.settle()
	w.wantClientsAt("gateway")
}
