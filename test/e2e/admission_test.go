//go:build e2e && linux

package e2e

import (
	"strings"
	"testing"
	"time"
)

// TestRefusedReplacement asks for Pods that the API server refuses because of a LimitRange, a quota and an admission policy.
// The server and its data stay each time.
func TestRefusedReplacement(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	with := func(memory string) map[string]any {
		return manifest("demo", "1.5.9", func(spec map[string]any) {
			spec["resources"] = map[string]any{"requests": map[string]any{"cpu": "20m", "memory": "64Mi"}, "limits": map[string]any{"memory": memory}}
		})
	}
	s.apply(map[string]any{
		"apiVersion": "v1", "kind": "LimitRange", "metadata": map[string]any{"name": "small"},
		"spec": map[string]any{"limits": []any{map[string]any{"type": "Container", "max": map[string]any{"memory": "1Gi"}}}},
	})
	s.apply(with("2Gi"))
	s.says(s.waitCondition("demo", "ServerReady", "False", "PodRefused"), "maximum memory usage per Container is 1Gi, but limit is 2Gi")
	s.apply(with("512Mi"))
	s.waitReady("demo", "1.5.9")
	s.write("demo")

	before := s.pod("demo").UID
	refused := func(rule, memory, says string) {
		t.Helper()
		s.apply(with(memory))
		s.wait(memory+" refused by a "+rule, patience, func() (string, bool) {
			message := s.waitCondition("demo", "UpgradeBlocked", "True", "PodRefused")
			return message, strings.Contains(message, says)
		})
		if pod := s.pod("demo"); pod == nil || pod.UID != before || pod.DeletionTimestamp != nil {
			t.Fatalf("%s: the running server was stopped", rule)
		}
	}
	refused("LimitRange", "2Gi", "maximum memory usage per Container is 1Gi, but limit is 2Gi")
	s.apply(map[string]any{
		"apiVersion": "v1", "kind": "ResourceQuota", "metadata": map[string]any{"name": "full"},
		"spec": map[string]any{"hard": map[string]any{"limits.memory": "600Mi"}},
	})
	s.wait("quota counted", 30*time.Second, func() (string, bool) {
		seen := s.kubectl("get", "resourcequota", "full", "-o", "jsonpath={.status.used.limits\\.memory}")
		return seen, seen == "800Mi" // 256Mi are for the proxy, and 32Mi for report.
	})
	refused("quota", "1Gi", "exceeded quota: full, requested: limits.memory=1Gi, used: limits.memory=0, limited: limits.memory=600Mi")

	// The quota has no room for two Pods, but the old one is gone before the new one is created. The agent does not fit.
	s.apply(with("600Mi"))
	s.logf("TestRefusedReplacement: replaced in a full quota after %.1f s", s.waitMemory("600Mi").Seconds())
	s.verify("demo")

	s.kubectl("delete", "resourcequota", "full")
	s.refuseMemoryAbove("700Mi")
	s.apply(with("1Gi"))
	s.wait("the old Pod stops", patience, func() (string, bool) { return "", s.pod("demo") == nil })
	s.wait("the last Pod that was ready", patience, func() (string, bool) {
		message := s.waitCondition("demo", "UpgradeBlocked", "True", "PodRefused")
		return message, strings.Contains(message, "The server runs with the last spec that was ready")
	})
	s.logf("TestRefusedReplacement: back after the policy's refusal in %.1f s", s.waitMemory("600Mi").Seconds())
	s.verify("demo")

	s.kubectl("delete", "validatingadmissionpolicybinding", s.namespace)
	time.Sleep(2 * time.Second) // Admission reads policies from a cache.
	s.kubectl("delete", "pod", "demo-1", "--wait=false")
	s.waitMemory("1Gi")
	s.verify("demo")
}

// waitMemory until the Chroma is ready with a memory limit.
func (s *scene) waitMemory(limit string) time.Duration {
	s.Helper()
	return s.wait("Ready with "+limit, patience, func() (string, bool) {
		seen, ready := s.settled("demo", image("1.5.9"))
		pod := s.pod("demo")
		return seen, ready && pod != nil && pod.Spec.Containers[0].Resources.Limits.Memory().String() == limit
	})
}

// refuseMemoryAbove a limit with an admission policy for the Pods of the namespace.
func (s *scene) refuseMemoryAbove(limit string) {
	s.Helper()
	s.applyGlobal(map[string]any{
		"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicy", "metadata": map[string]any{"name": s.namespace},
		"spec": map[string]any{
			"failurePolicy": "Fail",
			"matchConstraints": map[string]any{
				"namespaceSelector": map[string]any{"matchLabels": map[string]any{"kubernetes.io/metadata.name": s.namespace}},
				"resourceRules":     []any{map[string]any{"apiGroups": []any{""}, "apiVersions": []any{"v1"}, "resources": []any{"pods"}, "operations": []any{"CREATE"}}},
			},
			"validations": []any{map[string]any{
				"expression": `object.spec.containers.all(c, !quantity(c.resources.limits['memory']).isGreaterThan(quantity('` + limit + `')))`,
				"message":    "too much memory",
			}},
		},
	})
	s.applyGlobal(map[string]any{
		"apiVersion": "admissionregistration.k8s.io/v1", "kind": "ValidatingAdmissionPolicyBinding", "metadata": map[string]any{"name": s.namespace},
		"spec": map[string]any{"policyName": s.namespace, "validationActions": []any{"Deny"}},
	})
	name := s.namespace
	s.Cleanup(func() {
		if _, err := s.run(contextOf(s.T), nil, "kubectl", "delete", "--ignore-not-found",
			"validatingadmissionpolicy,validatingadmissionpolicybinding", name); err != nil {
			s.Error(err)
		}
	})
	time.Sleep(2 * time.Second) // Admission reads policies from a cache.
}
