//go:build e2e && linux

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// TestValdBlueGreen follows the guide into another namespace, on workers and under default-deny policies.
func TestValdBlueGreen(t *testing.T) {
	newScene(t, 0).addWorkers()
	blue, green, delivered := newValdScene(t), newValdScene(t), newValdScene(t)
	blue.kubectl("label", "nodes", "--all", "namespace=vald", "type=general")
	blue.kubectl("label", "node", cluster.NodeName, "type-")
	for _, s := range []*valdScene{blue, green, delivered} {
		s.denyByDefault()
		// Vald itself neither indexes nor saves during the test.
		s.spec = s.spec.With(atDimension, backupDimension).With("vald.gateway.indexReplica", 2).
			With(atSaves, "1h").With("vald.indexer.indexDuration", "1h")
	}
	green.propose(green.spec)
	blue.change(blue.spec.With("vald.gateway.indexReplica", 1))
	green.waitServing()
	guide := strings.NewReplacer("vald/vor", blue.namespace+"/vor", "green/vor", green.namespace+"/vor",
		"-n vald", "-n "+blue.namespace, "namespace vald", "namespace "+blue.namespace, "1h", "4m")
	follow := func(section string) { blue.must(blue.shell(guide.Replace(blue.documented("vald.md", section)[0]))) }

	t.Log("A client of the forwarded port writes before and after a first copy")
	blue.says(blue.shown(fine, "logs", "vor/small", "--tail=2"), "vald-agent-0  ", "vald-agent-1  ", "vald-lb-gateway-")
	blue.forwardGateway()
	saved := blue.insertForwarded("early", 1000)
	follow("Switch to a new Vald")
	maps.Copy(saved, blue.insertForwarded("late", 100))
	delete(saved, "early-1")
	saved["early-2"] = randomVector("early-2")
	update := saved["early-2"]
	if os.Getenv("E2E_VALD_IMAGES") == "" { // With a timestamp, Vald hides the update, but the stand-in drops it.
		update.Timestamp = 0
	}
	blue.mustCall(forwardedGateway(), func(ctx context.Context, gateway *valdclient.Client) error {
		_, err := gateway.Upsert(ctx, update)
		return errors.Join(err, gateway.Remove(ctx, "early-1"))
	})
	source := blue.namespace + "/vor/small"
	green.says(green.shown(fine, "copy", source, "vor/small", "--delete", "--yes"), "Wrote 101 records and deleted 1.")

	t.Log("A Job, which the policies must admit")
	maps.Copy(saved, blue.insertForwarded("last", 10))
	blue.admit("job", "ingress: [{from: [{namespaceSelector: {}, podSelector: "+transferPods+"}]}]")
	green.admit("job", "egress: [{ports: [{port: 8081}]}]")
	green.works("copy "+source+" vor/small --job", "Wrote 10 records", "The copy is verified.")

	t.Log("The confirmation")
	follow("Delete a Vald")
	ofBlue := "--selector=app.kubernetes.io/instance=" + blue.namespace + "-kind"
	if left := blue.kubectl("get", "clusterroles,clusterrolebindings", ofBlue, "-o", "name"); left != "" {
		t.Errorf("the old Vald has left %s", left)
	}
	green.admitTest()
	delivered.admitTest()
	delivered.deliver()
	green.kill(green.valdAgents()...)
	green.hasExactly(saved, "early-2")
	green.findsNearest(saved["late-7"])

	t.Log("A target with delivery: Objects")
	delivered.pollState("all Pods current and ready", delivered.rolledOut)
	delivered.works("copy "+green.namespace+"/vor/small vor/small", "Wrote 1,109 records", "The copy is verified.")
	delivered.hasExactly(saved, "early-2")
	delivered.kubectl("delete", "vor/small", "--cascade=foreground", "--timeout=4m")

	t.Log("The deletion of a namespace with a running Vald")
	green.kubectl("delete", "namespace", green.namespace, "--wait=false")
	green.pollState("the namespace gone", func() (string, bool) {
		output, _ := green.tryKubectl("get", "namespace", green.namespace, "-o", "jsonpath={.status}")
		return output, strings.Contains(output, "NotFound")
	})
}

const transferPods = "{matchLabels: {app.kubernetes.io/component: transfer}}"

// admit adds a NetworkPolicy for all Pods.
func (s *scene) admit(name, rules string) {
	s.Helper()
	s.must(s.applyText(s.Context(), fmt.Appendf(nil, `apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: %s, namespace: %s}
spec: {podSelector: {}, %s}`, name, s.namespace, rules)))
}

// deliver applies the spec with delivery: Objects, into the same cluster.
func (s *valdScene) deliver() {
	s.Helper()
	s.kubectl("create", "role", "vald", "--verb=*", "--resource=valdreleases.vald.vdaas.org,statefulsets,deployments")
	s.kubectl("create", "rolebinding", "vald", "--role=vald", "--serviceaccount=crossplane-system:provider-kubernetes")
	s.connect("kind", false)
	input := map[string]any{"vald": map[string]any{"delivery": "Objects"}}
	composition := s.copyComposition("valdoperatorreleases."+valdv1.Group, "delivery", input)
	s.apply(valdSpec(s.manifestOf(s.spec)).With("spec.crossplane.compositionRef.name", composition))
}

// forwardedGateway has the address of kubectl chroma port-forward, in the network of the first Node.
func forwardedGateway() corev1.Pod { return corev1.Pod{Status: corev1.PodStatus{PodIP: "127.0.0.1"}} }

func (s *valdScene) forwardGateway() {
	s.Helper()
	program, err := s.pluginProgram(s.Context())
	s.must(err)
	command := s.command(s.Context(), program, "port-forward", "vor/small", "-n", s.namespace)
	s.must(command.Start())
	s.Cleanup(func() { _ = command.Wait() }) // The end of the test kills it.
	s.poll("the forwarded port", func() (string, bool) {
		var layout valdclient.Layout
		err := s.call(forwardedGateway(), func(ctx context.Context, gateway *valdclient.Client) (err error) {
			layout, err = gateway.Layout(ctx)
			return err
		})
		return fmt.Sprint(layout, err), len(layout.Answering) == 2
	})
}

func (s *valdScene) insertForwarded(name string, count int) map[string]valdclient.Vector {
	s.Helper()
	const perCall = 50
	all := map[string]valdclient.Vector{}
	for len(all) < count {
		s.mustCall(forwardedGateway(), func(ctx context.Context, gateway *valdclient.Client) (err error) {
			for end := min(count, len(all)+perCall); err == nil && len(all) < end; {
				vector := randomVector(fmt.Sprint(name, "-", len(all)))
				all[vector.ID] = vector
				_, err = gateway.Insert(ctx, vector)
			}
			return err
		})
	}
	return all
}
