//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// TestManualEdits changes the objects of a running server. The same server keeps running on the same address.
func TestManualEdits(t *testing.T) {
	s := newScene(t, 1)
	s.apply(manifest("unbound", "1.5.9", func(spec map[string]any) {
		spec["storage"] = map[string]any{"size": "1Gi", "storageClass": "no-such-class"}
	}))
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")
	pod, service := s.pod("demo").UID, s.service("demo")

	t.Log("Labels, configuration and port")
	s.kubectl("label", "pod/"+chroma.PodName("demo"), "service/"+service.Name, chroma.LabelChroma+"-", "app.kubernetes.io/instance-", "app.kubernetes.io/name-")
	s.kubectl("patch", "configmap", chroma.ConfigName("demo"), "--type=merge", "-p", `{"data":{"config.yaml":"persist_path: /tmp"}}`)
	s.kubectl("patch", "service", service.Name, "--type=json", "-p", `[{"op": "replace", "path": "/spec/ports/0/port", "value": 9000}]`)
	s.wait("edits undone", patience, func() (string, bool) {
		config := read[corev1.ConfigMap](s, kindOf("", "v1", "configmaps", "ConfigMap"), chroma.ConfigName("demo")).Data["config.yaml"]
		labels := []string{s.pod("demo").Labels[chroma.LabelChroma], s.service("demo").Labels[chroma.LabelChroma]}
		ports := s.service("demo").Spec.Ports
		return config, strings.Contains(config, "persist_path: /data") && labels[0] == "demo" && labels[1] == "demo" && len(ports) == 2 && ports[0].Port == 8000
	})
	s.verify("demo")
	if now := s.service("demo"); s.pod("demo").UID != pod || now.UID != service.UID || now.Spec.ClusterIP != service.Spec.ClusterIP {
		t.Errorf("an object was replaced")
	}

	t.Log("An object that Crossplane does not recognize")
	forget := []string{"patch", "service", service.Name, "-p",
		`{"metadata":{"annotations":{"crossplane.io/composition-resource-name":null},"labels":{"crossplane.io/composite":null}}}`}
	if said, err := s.tryKubectl(forget...); err == nil || !strings.Contains(said, "Chroma demo composes Service "+service.Name) {
		t.Errorf("want a refusal by the admission policy, got %v: %s", err, said)
	}
	s.enforce("Audit")
	t.Cleanup(func() { s.enforce("Deny") })
	// Repeat the edit: the policy changes with a delay, and a running reconciliation writes the annotation again.
	s.wait("demo Synced=False ReconcileError", patience, func() (string, bool) {
		if said, err := s.tryKubectl(forget...); err != nil {
			return said, false
		}
		object, err := s.get(t.Context(), kindChroma, s.namespace, "demo")
		if err != nil || object == nil {
			return "no Chroma", false
		}
		_, reason, message := conditionOf(object, "Synced")
		return reason + ": " + message, reason == "ReconcileError"
	})
	s.kubectl("delete", "pod", chroma.PodName("demo"))
	s.waitCondition("demo", "Synced", "False", "ReconcileError")
	s.says(s.chromaCommand(unhealthy, "check", "demo"), "Service "+service.Name)
	status := v1.Status{}
	if err := json.Unmarshal([]byte(s.chromaCommand(unhealthy, "status", "demo", "-o", "json")), &status); err != nil || len(status.NextSteps) == 0 {
		t.Fatalf("cannot read the next steps: %v", err)
	}
	s.kubectl(strings.Fields(status.NextSteps[0].Command)[1:]...)
	s.waitReady("demo", "1.5.9")
	s.verify("demo")

	message := s.waitCondition("unbound", "ServerReady", "False", "Unschedulable")
	s.says(message, "StorageClass no-such-class does not exist", "pvc/"+chroma.PVCName("unbound"))
}

// TestUnschedulable creates a Chroma that no node can run. Its condition has the scheduler's message.
func TestUnschedulable(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["nodeSelector"] = map[string]any{"disk": "ssd"} }))
	s.wait("message of the scheduler", patience, func() (string, bool) {
		object, err := s.get(t.Context(), kindChroma, s.namespace, "demo")
		if err != nil || object == nil {
			return "no Chroma", false
		}
		_, reason, message := conditionOf(object, "ServerReady")
		return reason + ": " + message, reason == "PodStarting" && strings.Contains(message, "0/1 nodes are available")
	})
	if phase := s.chroma("demo").Status.Phase; phase != chroma.PhaseCreating {
		t.Errorf("want phase Creating, got %s", phase)
	}
}

func (s *scene) service(name string) *corev1.Service {
	s.Helper()
	return read[corev1.Service](s, kindOf("", "v1", "services", "Service"), chroma.ServiceName(name))
}

// enforce the policy chroma-objects with another action.
func (s *scene) enforce(action string) {
	s.Helper()
	if _, err := s.run(contextOf(s.T), nil, "kubectl", "patch", "validatingadmissionpolicybinding", "chroma-objects", "--type=merge",
		"-p", `{"spec":{"validationActions":["`+action+`"]}}`); err != nil {
		s.Error(err)
	}
}
