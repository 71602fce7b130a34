//go:build e2e && linux

package e2e

import (
	"strings"
	"sync"
	"testing"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
)

// TestValdReady meets one obstacle after the other. Ready is False with each cause, and then stays True during a rolling update.
func TestValdReady(t *testing.T) {
	overlap(t)
	s := newValdSceneWithoutOperator(t)
	s.startLimitedOperator()
	s.Cleanup(s.removeVald)
	class := s.namespace + "-late"
	good := s.spec.With(atClass, class).With(atOverlay+".agent.nodeSelector."+s.namespace, "yes")
	s.propose(good.With(atDimension, 5_000_000_000))
	s.runPrinted(s.waitFor("Completed", "False", "Failed", "lacks a permission"), "kubectl patch clusterrole")
	s.waitFor("Completed", "True", "Succeeded")

	s.isDown("NoNodeWithLabels", s.namespace+"=yes")
	s.kubectl("label", "node", cluster.NodeName, s.namespace+"=yes")
	s.isDown("NoSuchStorageClass", class)
	s.makeClass(class, "2Gi", 2)
	s.agentsCrash = true
	s.isDown("ValdPodFailing", "kubectl logs vald-agent-")
	s.allow(good, "IndexSettingsChange")
	s.poll("the new dimension", func() (string, bool) { return "not deployed", s.deployedAgents() != nil })
	s.restart(s.valdAgents()...)
	s.agentsCrash = false

	t.Log("A rolling update")
	s.fill()
	before, updating := s.agentProcesses(), false
	// An agent can be replaced between two reconciliations, so the update waits here until the status has shown it.
	s.kubectl("patch", "pod", "vald-agent-1", "--type=merge", "-p", `{"metadata":{"finalizers":["example.org/test"]}}`)
	release := sync.OnceFunc(func() {
		s.kubectl("patch", "pod", "vald-agent-1", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`)
	})
	defer release()
	s.propose(good.With(atTag, otherValdTag))
	var last string
	s.poll("the end of the rolling update", func() (string, bool) {
		// Crossplane cannot write the status of an object that changes during each reconciliation.
		if now := s.kubectl("get", "statefulsets,deployments", "-o", "jsonpath={.items[*].status}"); now != last {
			last = now
			s.reconcile()
		}
		server := s.condition("ServerReady")
		if now := s.condition("Ready"); now.Status != "True" {
			t.Fatalf("Ready is %s during a rolling update: %s", now.Status, server.Message)
		}
		if server.Reason == "ValdUpdating" {
			updating = true
			release()
		}
		return s.rolledOut()
	})
	if !updating || before["vald-agent-0"] == s.agentProcesses()["vald-agent-0"] {
		t.Error("the function has seen no rolling update")
	}
	s.hasAllVectors()
}

// isDown waits for a cause, which the plugin must name too.
func (s *valdScene) isDown(reason, text string) {
	s.Helper()
	s.waitFor("ServerReady", "False", reason, text)
	if ready := s.condition("Ready"); ready.Status != "False" {
		s.Errorf("Ready is %s with the cause %s", ready.Status, reason)
	}
	s.says(s.shown(fine, "explain", "vor/small"), text)
	s.says(s.shown(unhealthy, "status", "vor/small"), text)
}

// startLimitedOperator runs the Helm operator without the permission that it needs on OpenShift.
func (s *valdScene) startLimitedOperator() {
	s.Helper()
	s.prepareForVald(s.config.Host)
	file := s.manifestFile("vald-operator.yaml")
	s.kubectl("create", "-f", file)
	s.Cleanup(func() {
		if _, err := s.run(contextOf(s.T), nil, "kubectl", "delete", "-f", file); err != nil {
			s.Error(err)
		}
	})
	const user = "\n  user:\n"
	s.startValdOperator(strings.Replace(s.kubeconfig(s.config.Host), user, user+"    as: vald-helm-operator\n", 1), s.chosenChart())
}

// TestValdWithoutMetrics removes the metrics API. All Pods stay ready, so only the plugin can tell.
func TestValdWithoutMetrics(t *testing.T) {
	s := newValdScene(t)
	s.change(s.spec)
	s.chromaCommand(fine, "check", "vor/small")
	s.kubectl("delete", "apiservice", "v1beta1.metrics.k8s.io")
	s.poll("no metrics API", func() (string, bool) {
		return "it is served", !strings.Contains(s.kubectl("api-versions"), "metrics.k8s.io")
	})
	s.says(s.shown(unhealthy, "check", "vor/small"), "metrics-server")
	s.says(s.shown(fine, "status", "vor/small"), "metrics-server")
}
