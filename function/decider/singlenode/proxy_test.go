package singlenode

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func proxyContainer() corev1.Container {
	return corev1.Container{Name: objects.Watch, Args: []string{"watch", "--folder=/data", "--server=http://127.0.0.1:8002"}}
}

func TestProxyThatDoesNotServe(t *testing.T) {
	ago := func(seconds int) metav1.Time {
		return metav1.NewTime(born().Add(-time.Duration(seconds) * time.Second))
	}
	runs := func(seconds int, started bool) corev1.ContainerStatus {
		running := &corev1.ContainerStateRunning{StartedAt: ago(seconds)}
		return corev1.ContainerStatus{State: corev1.ContainerState{Running: running}, Started: &started, Ready: started}
	}
	ended := func(from, until int) corev1.ContainerStatus {
		end := &corev1.ContainerStateTerminated{ExitCode: 2, StartedAt: ago(from), FinishedAt: ago(until)}
		return corev1.ContainerStatus{State: corev1.ContainerState{Terminated: end}}
	}
	waits := func(reason string, last corev1.ContainerStatus) corev1.ContainerStatus {
		waiting := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
		return corev1.ContainerStatus{State: waiting, LastTerminationState: last.State}
	}
	serving, migrating, restarted := runs(600, true), runs(600, false), runs(3, false)
	restarted.RestartCount = 1
	backOff := waits("CrashLoopBackOff", ended(2, 1))
	cases := map[string]struct {
		server, proxy corev1.ContainerStatus
		// unready is for how many seconds the Pod has not been ready. 0: since its start.
		unready  int
		want     proxyState
		givesWay bool
		ready    bool
	}{
		"Serves":               {server: serving, proxy: runs(600, true), ready: true},
		"SlowServer":           {server: migrating, proxy: runs(600, true)},
		"Created":              {server: runs(1, false), proxy: waits("ContainerCreating", corev1.ContainerStatus{})},
		"AboutToListen":        {server: migrating, proxy: runs(29, false)},
		"KubeletRestarted":     {server: migrating, proxy: runs(600, false), unready: 1},
		"OlderAgent":           {server: migrating, proxy: runs(31, false), want: proxyNotListening, givesWay: true},
		"JustCrashed":          {server: serving, proxy: ended(600, 1), want: proxyRestarting},
		"FirstCrashAtStart":    {server: runs(2, false), proxy: ended(2, 1), want: proxyRestarting},
		"BackOff":              {server: serving, proxy: backOff, want: proxyKeptWaiting},
		"UnreportedBackOff":    {server: serving, proxy: ended(7, 6), want: proxyKeptWaiting},
		"BesideNewServer":      {server: restarted, proxy: backOff, want: proxyKeptWaiting},
		"CrashDuringMigration": {server: migrating, proxy: waits("CrashLoopBackOff", ended(100, 1)), want: proxyKeptWaiting},
		"CrashesFromStart":     {server: runs(3, false), proxy: backOff, want: proxyNeverServed, givesWay: true},
		"CannotBeCreated": {
			server: migrating, proxy: waits("CreateContainerError", corev1.ContainerStatus{}), want: proxyNeverServed, givesWay: true,
		},
		"ServerIsDownToo": {server: backOff, proxy: backOff},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.server.Name, tc.proxy.Name = objects.Container, objects.Watch
			unready := corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, Reason: "ContainersNotReady"}
			if tc.unready > 0 {
				unready.LastTransitionTime = ago(tc.unready)
			}
			w := worldOf(nil, chroma.ChromaStatus{})
			w.pod = observedPod(&corev1.Pod{
				Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: objects.Container}, proxyContainer()}},
				Status: corev1.PodStatus{
					Conditions: []corev1.PodCondition{unready}, ContainerStatuses: []corev1.ContainerStatus{tc.server, tc.proxy},
				},
			})
			if got := w.pod.proxyState(w.Now); got != tc.want {
				t.Errorf("proxyState(): want %d, got %d", tc.want, got)
			}
			if got := w.pod.isReady(); got != tc.ready {
				t.Errorf("isReady(): want %t", tc.ready)
			}
			if got := w.agentTrouble(); (got != "") != tc.givesWay {
				t.Errorf("agentTrouble(): want a Pod without the agent: %t, got %q", tc.givesWay, got)
			}
			w.chroma.Spec.Access = &chroma.Access{Clients: []chroma.Client{}}
			if got := w.proxyFinding().Reason; w.agentTrouble() != "" || (got == finding.ProxyFailed) != tc.givesWay {
				t.Errorf("with tokens: want the agent kept, and ProxyFailed: %t, got %q", tc.givesWay, got)
			}
		})
	}
}
