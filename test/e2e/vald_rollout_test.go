//go:build e2e && linux

package e2e

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

var kindSecret = kindOf("", "v1", "secrets", "Secret")

// waitServing waits until the Pods have the ValdRelease, and Ready says so.
func (s *valdScene) waitServing() {
	s.Helper()
	s.poll("all Pods current and ready", s.rolledOut)
	s.reconcile()
	s.waitFor("ServerReady", "True", "ValdServing")
	s.waitFor("Ready", "True", "Available")
}

func (s *valdScene) rolledOut() (seen string, done bool) {
	releases := s.releases()
	if len(releases) != 1 || !s.isDeployed(releases[0]) {
		return "Helm has not deployed the only ValdRelease", false
	}
	set := read[appsv1.StatefulSet](s.scene, kindStatefulSet, "vald-agent")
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
		missing--
	}
	return fmt.Sprint(missing, " Pods are missing"), missing == 0
}

// isDeployed reads Helm's own record, because the status of a ValdRelease does not say which generation it describes.
func (s *valdScene) isDeployed(release valdRelease) bool {
	s.Helper()
	generation := fmt.Sprint(release.Metadata.UID, release.Metadata.Generation)
	if s.deployed == generation {
		return true
	}
	if hasRealVald() {
		time.Sleep(3 * time.Second) // The record includes the chart, which has several megabytes.
	}
	for _, secret := range listed[corev1.Secret](s.scene, kindSecret, "owner=helm,status=deployed,name="+release.Metadata.Name) {
		var record struct{ Config map[string]any }
		content, err := gzip.NewReader(base64.NewDecoder(base64.StdEncoding, bytes.NewReader(secret.Data["release"])))
		if err == nil {
			err = json.NewDecoder(content).Decode(&record)
		}
		if err != nil {
			s.Fatalf("cannot read Secret %s: %v", secret.Name, err)
		}
		delete(record.Config, "image") // Only the stand-in has this value.
		got, _ := json.Marshal(record.Config)
		if want, _ := json.Marshal(release.Spec); bytes.Equal(got, want) {
			s.deployed = generation
		}
	}
	return s.deployed == generation
}
