//go:build e2e && linux

package e2e

import (
	"fmt"
	"hash/crc32"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// waitServing waits until the Pods have the ValdRelease, and Ready says so.
func (s *valdScene) waitServing() {
	s.Helper()
	s.pollState("all Pods current and ready", s.rolledOut)
	s.reconcile()
	s.waitFor("ServerReady", "True", "ValdServing")
	s.waitFor("Ready", "True", "Available")
}

func (s *valdScene) rolledOut() (seen string, done bool) {
	set := s.deployedAgents()
	if set == nil || set.Status.ObservedGeneration != set.Generation || set.Status.CurrentRevision != set.Status.UpdateRevision {
		return "the StatefulSet is not current", false
	}
	missing := *set.Spec.Replicas
	for _, deployment := range listed[appsv1.Deployment](s.scene, kindDeployment, "") {
		if deployment.Status.ObservedGeneration != deployment.Generation || deployment.Status.UpdatedReplicas != *deployment.Spec.Replicas {
			return deployment.Name + " is not current", false
		}
		missing += *deployment.Spec.Replicas
	}
	for _, pod := range listed[corev1.Pod](s.scene, kindPod, "!job-name") {
		if !podReady(&pod) || pod.DeletionTimestamp != nil {
			return pod.Name + " is not ready", false
		}
		if pod.OwnerReferences[0].Kind != "DaemonSet" {
			missing--
		}
	}
	return fmt.Sprint(missing, " Pods are missing"), missing == 0
}

// replaceStatefulSet runs the command in some advice, and again if a rollback of the Helm operator brings the old StatefulSet back.
func (s *valdScene) replaceStatefulSet(advice string) {
	s.Helper()
	for range 3 {
		s.runPrinted(advice, "kubectl delete statefulset")
		s.pollState("a new StatefulSet", func() (string, bool) {
			return "none", read[appsv1.StatefulSet](s.scene, kindStatefulSet, "vald-agent") != nil
		})
		if s.deployedAgents() != nil {
			return
		}
	}
	s.Fatal("the old StatefulSet has returned after each deletion")
}

// atMark is an annotation of the agents' StatefulSet, in a ValdRelease. It restarts no Pod.
const atMark = "agent.annotations.spec"

// marked adds a checksum to a spec, because the status of a ValdRelease does not say which generation it describes.
func marked(spec valdSpec) valdSpec {
	return spec.With(atOverlay+"."+atMark, fmt.Sprintf("crc-%x", crc32.ChecksumIEEE(fmt.Append(nil, spec))))
}

// deployedAgents returns the StatefulSet if it has the only ValdRelease, or else nil. Helm writes it after the Deployments.
func (s *valdScene) deployedAgents() *appsv1.StatefulSet {
	s.Helper()
	releases, set := s.releases(), read[appsv1.StatefulSet](s.scene, kindStatefulSet, "vald-agent")
	if len(releases) != 1 || set == nil || set.Annotations["spec"] != releases[0].Spec.Text(atMark, "") {
		return nil
	}
	return set
}
