package gateway

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
)

func TestUnreadyPodsGetClientsLast(t *testing.T) {
	pod := func(containers, ready corev1.ConditionStatus) corev1.Pod {
		return corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{
			{Type: corev1.ContainersReady, Status: containers}, {Type: corev1.PodReady, Status: ready},
		}}}
	}
	working, waiting, lost := pod("True", "True"), pod("False", "False"), pod("True", "False")
	for name, tc := range map[string]struct {
		pods      []corev1.Pod
		available int32
		server    ServerState
		published bool
		want      bool
	}{
		"NotCreatedYet": {want: true},
		"AllNew":        {pods: []corev1.Pod{waiting, waiting}, want: true},
		"BesideWorking": {pods: []corev1.Pod{working, waiting}, available: 1, published: true},
		"ServerRuns":    {pods: []corev1.Pod{waiting}, server: ServerReady},
		"ServerIsBack":  {pods: []corev1.Pod{waiting}, server: ServerReady, published: true, want: true},
		"AllLost":       {pods: []corev1.Pod{lost, lost}},
		"LostOrPending": {pods: []corev1.Pod{lost, {}}},
		"BesideLost":    {pods: []corev1.Pod{lost, waiting}, want: true},
	} {
		service := corev1.ServiceSpec{Selector: Selector("demo"), PublishNotReadyAddresses: tc.published}
		d := decision{server: Server{WasReady: true, State: tc.server}, gateway: Gateway{observed: observed{
			deployment: &appsv1.Deployment{Status: appsv1.DeploymentStatus{AvailableReplicas: tc.available}},
			pods:       tc.pods, hasServerService: true, liveService: &corev1.Service{Spec: service},
		}}}
		if got := d.needsUnreadyPods(); got != tc.want {
			t.Errorf("%s: want %t, got %t", name, tc.want, got)
		}
	}
}

func TestZonesComeWithNextImage(t *testing.T) {
	earlier := Deployment{Name: "demo", Agent: settings.Agent{Image: "agent:1"}, ignoresZones: true}
	for image, want := range map[string]bool{"agent:1": false, "agent:2": true} {
		d := decision{gateway: Gateway{
			Name: "demo", Spec: &chroma.Gateway{}, Agent: settings.Agent{Image: image},
			observed: observed{liveDeployment: reconcile.Convert[appsv1.Deployment](earlier.Manifest())},
		}}
		if got := d.planDeployment().deployment.Template().Spec.Affinity != nil; got != want {
			t.Errorf("%s: want a rule for zones: %t, got %t", image, want, got)
		}
	}
}
