//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
)

// TestValdTakeover adopts a running Vald that the Vald Operator has left: it never saves, and its volumes are too small.
func TestValdTakeover(t *testing.T) {
	overlap(t)
	s := newValdScene(t)
	s.makeClass(s.namespace+"-small", "1Gi", 2)
	s.spec = s.spec.With(atClass, s.namespace+"-small")
	name := s.namespace + "-kind"
	orphan, err := json.Marshal(map[string]any{
		"apiVersion": valdv1.GroupVersion().String(), "kind": valdv1.KindValdRelease,
		"metadata": map[string]any{"name": name, "labels": map[string]any{valdv1.LabelManagedResource: valdv1.KindValdRelease}},
		"spec": values.Values(s.rendered(s.manifestOf(s.spec))[name].(map[string]any)).
			With(values.SaveIntervalPath, "-1h").With("agent.persistentVolume.size", "1Gi").
			With("agent.ngt.creation_edge_size", 20).With("agent.ngt.search_edge_size", 10).With("defaults.image.tag", "nightly"),
	})
	if err == nil {
		_, err = s.run(t.Context(), orphan, "kubectl", "-n", s.namespace, "create", "--field-manager=vald-operator", "-f", "-")
	}
	if err != nil {
		t.Fatal(err)
	}
	s.poll("the Vald of the Vald Operator", s.rolledOut)
	s.fill()
	time.Sleep(10 * time.Second) // That is five times saveDuration.
	if saved := s.savedCount("vald-agent-0"); saved > 0 {
		t.Errorf("the ValdRelease of the Vald Operator has saved %d vectors, so ours need not differ", saved)
	}

	before := s.agentProcesses()
	s.change(s.spec)
	s.waitSaved()
	s.waitRecords("3")
	s.waitFor("VectorsSaved", "False", "VolumeTooSmall")
	if ignored := s.condition("FieldsIgnored"); ignored.Status == "True" {
		t.Errorf("the unchanged manifest has a warning: %s", ignored.Message)
	}
	s.waitServing()
	if diff := cmp.Diff(before, s.agentProcesses()); diff != "" {
		t.Errorf("the takeover has restarted agents: -before, +after:\n%s", diff)
	}
	s.hasAllVectors()
}

// TestValdSwitch renames the cluster four times. Each new Vald needs the ClusterRole of the old one, and finds the vectors on its PVCs.
func TestValdSwitch(t *testing.T) {
	overlap(t)
	s := newValdScene(t)
	s.change(s.spec)
	for round := range 4 {
		s.fill()
		name := fmt.Sprint("round", round)
		s.propose(s.spec.With("entry.clusters", []valdv1.Cluster{{Name: name, ID: "kind"}}))
		if round == 0 {
			s.waitFor("Completed", "False", "Failed", "cannot be imported")
			s.waitFor("SwitchPending", "True", "SuccessorNotDeployed")
			time.Sleep(time.Minute) // The Helm operator waits longer after each failure.
			s.hasAllVectors()
			s.runPrinted(s.chromaCommand(unhealthy, "status", "vor/small"), "kubectl annotate")
		}
		s.waitVald("small", valdv1.PhaseCompleted, s.namespace+"-"+name)
		s.waitServing()
		s.hasAllVectors()
	}
}
