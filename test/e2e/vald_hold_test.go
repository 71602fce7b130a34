//go:build e2e && linux

package e2e

import (
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
)

// TestValdKeepsVectors kills all agents, and tries the changes that would lose their vectors. A permission works once.
func TestValdKeepsVectors(t *testing.T) {
	overlap(t)
	s := newValdScene(t)
	s.change(s.spec)
	s.waitNarrowDiscoverer()
	s.says(s.waitFor("VectorsSaved", "True", "SavedRegularly"), "save indexed vectors every 2s")
	s.fill()
	s.waitSaved()
	s.waitRecords("3")

	s.hold(s.spec.With(atClass, "local"), "StatefulSetChange")
	s.says(s.hold(s.spec.With(atDimension, 4), "IndexSettingsChange"), "dimension from 3 to 4")
	s.kill(s.valdAgents()...) // Only a new process would read the dimension.
	s.hasAllVectors()

	two, one := s.spec, s.spec.With(atAgents, 1)
	s.allow(one, "FewerAgents")
	s.waitServing()
	if lost := s.lost(); len(lost) != 10 {
		t.Errorf("want to miss the 10 vectors of the second agent, but miss %v", lost)
	}
	s.change(two)
	s.hold(one, "FewerAgents")
	s.hasAllVectors()
}

// waitRecords waits until both PVCs have a dimension, and the Objects that wrote it are deleted.
func (s *valdScene) waitRecords(dimension string) {
	s.Helper()
	s.pollState("records on the PVCs", func() (string, bool) {
		seen := fmt.Sprint(len(listed[struct{}](s.scene, kindObject, "")), " Objects")
		for _, pvc := range listed[corev1.PersistentVolumeClaim](s.scene, kindPVC, "") {
			seen += ", " + pvc.Annotations[valdv1.AnnotationDimension]
		}
		return seen, seen == "0 Objects, "+dimension+", "+dimension
	})
}

// deleteVald leaves only the PVCs.
func (s *valdScene) deleteVald() {
	s.Helper()
	s.kubectl("delete", "vor", "small")
	s.pollState("Vald deleted", func() (string, bool) {
		left := len(s.releases()) + len(listed[corev1.Pod](s.scene, kindPod, ""))
		return fmt.Sprint(left, " ValdReleases and Pods"), left == 0
	})
}

// TestValdIndexSettings protects saved vectors from other settings, also in a new ValdOperatorRelease. At last, it allows the loss.
func TestValdIndexSettings(t *testing.T) {
	overlap(t)
	s := newValdScene(t)
	s.change(s.spec)
	s.fill()
	s.hold(s.spec.With("vald.agent.ngt.distanceType", "cos"), "IndexSettingsChange")
	s.hold(s.spec.With("vald.agent.ngt.objectType", "uint8"), "IndexSettingsChange")
	s.hold(s.spec.With(atOverlay+".agent.ngt.dimension", 5), "IndexSettingsChange")
	s.says(s.shown(fine, "explain", "vor/small"), "dimension from 3 to 5", "kubectl chroma allow change vor/small")
	s.hasAllVectors()

	t.Log("A new ValdOperatorRelease on the PVCs")
	s.waitRecords("3")
	s.deleteVald()
	s.says(s.hold(s.spec.With(atDimension, 4), "PVCHasOtherIndex"), "vald-agent-pvc-vald-agent-0")

	t.Log("PVCs without a record")
	s.deleteVald()
	s.kubectl("annotate", "pvc", "--all", valdv1.AnnotationDimension+"-")
	s.change(s.spec)
	s.says(s.kubectl("get", "events", "--field-selector=reason=IndexNotRecorded"), "Warning", "vald-agent-pvc-vald-agent-0")
	s.waitRecords("3")
	s.hasAllVectors()
	s.matches(s.shown(fine, "status", "vor/small", "--verbose"), `vald-agent-0 .* 10 stored`, `vald-agent-1 .* 10 stored`)
	s.shown(fine, "check", "vor/small")

	t.Log("An allowed dimension")
	s.allow(s.spec.With(atDimension, 4), "IndexSettingsChange")
	s.waitServing()
	s.hasAllVectors()
	s.restart(s.valdAgents()[1])
	if lost := s.lost(); len(lost) != 10 {
		t.Errorf("want to miss the 10 vectors of the restarted agent, but miss %v", lost)
	}
	s.matches(s.shown(unhealthy, "check", "vor/small"), `(?s)differs from the ValdRelease.*vald-agent-0.*vald-agent-1.*kubectl edit valdoperatorrelease small`)
	s.kubectl("delete", "pvc,pod", "-l", "app=vald-agent", "--timeout="+patience.String())
	s.waitServing()
	s.waitRecords("4")
	s.chromaCommand(fine, "check", "vor/small", "--write=false")
}

// TestValdVolumes holds each restart of agents without volumes. It then adds volumes and changes their class, with the printed commands.
func TestValdVolumes(t *testing.T) {
	overlap(t)
	s := newValdScene(t)
	s.change(s.spec.With(atVolumes, false))
	s.waitFor("VectorsSaved", "False", "OnlyInMemory")
	s.fill()
	s.says(s.shown(fine, "status", "vor/small"), "only in memory")
	s.hold(s.spec.With(atMemory, "3Gi"), "RestartLosesVectors")
	s.hold(s.spec.With(atTag, otherValdTag), "RestartLosesVectors")
	s.change(s.spec.With("vald.agent.logLevel", "error"))
	s.hasAllVectors()

	t.Log("Volumes")
	s.allow(s.spec.With(atVolumes, true), "StatefulSetChange")
	s.replaceStatefulSet(s.waitFor("Completed", "False", "Failed", "volumes from none"))
	s.waitServing()
	clear(s.vectors)
	s.fill()
	s.waitSaved()

	t.Log("Another StorageClass")
	other := s.namespace + "-other"
	s.makeClass(other, "2Gi", 2)
	s.allow(s.spec.With(atClass, other), "StatefulSetChange")
	s.waitFor("Completed", "False", "Failed", other)
	advice := s.shown(fine, "explain", "vor/small")
	s.says(advice, "rolls back each failed attempt")
	s.replaceStatefulSet(advice)
	s.waitServing()
	s.hasAllVectors()
	s.waitFor("Completed", "True", "Succeeded")
	s.runPrinted(advice, "kubectl delete pvc")
	s.waitServing()
	s.says(s.kubectl("get", "pvc", "-o", "jsonpath={..storageClassName}"), other+" "+other)
}

// TestValdFewerAgents removes a machine whose two agents have both replicas of some vectors, in the way of docs/guides/vald.md.
func TestValdFewerAgents(t *testing.T) {
	overlap(t)
	s := newValdScene(t)
	s.change(s.spec.With(atMachines, 2).With("vald.gateway.indexReplica", 2).
		With(atOverlay+".manager.index.corrector", map[string]any{"enabled": true, "suspend": true}))
	s.insert(s.valdAgents()[2:]...)
	s.insert(s.gateway())
	s.fill() // These vectors lack their second replica.
	oneMachine := s.spec.With(atMachines, 1)
	s.says(s.hold(oneMachine, "FewerAgents"), "agents from 4 to 2")
	s.hasAllVectors()

	s.correct()
	for _, agents := range []int{3, 2} {
		s.allow(s.spec.With(atAgents, agents), "FewerAgents")
		s.waitServing()
		s.hasAllVectors()
		s.correct()
	}
	s.change(oneMachine)
	for _, pod := range s.valdAgents() {
		if got := len(s.stored(pod)); got != len(s.vectors) {
			t.Errorf("%s has %d of %d vectors", pod.Name, got, len(s.vectors))
		}
	}
}

// correct runs Vald's index correction, after the agents have indexed all vectors.
func (s *valdScene) correct() {
	s.Helper()
	s.waitSaved()
	s.kubectl("create", "job", "correction", "--from=cronjob/vald-index-correction")
	s.kubectl("wait", "job/correction", "--for=condition=Complete", "--timeout="+valdPatience.String())
	s.kubectl("delete", "job", "correction")
}
