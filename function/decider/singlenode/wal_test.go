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

func TestOnlyOrderlyStopEndsWAL(t *testing.T) {
	const ends, stays = chroma.WALEnds, chroma.WALStays
	exits := func(code int32) func(*assessment) {
		return func(a *assessment) {
			a.pod.Status.ContainerStatuses[0].Started = new(false)
			a.pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}
		}
	}
	killedIn := func(left time.Duration) func(*assessment) {
		return func(a *assessment) { a.pod.DeletionTimestamp = new(metav1.NewTime(a.Now.Add(left))) }
	}
	cases := map[string]struct {
		known  chroma.WALAtStop
		change func(*assessment)
		server finding.Reason
		want   chroma.WALAtStop
	}{
		"Running":           {known: stays, want: ends},
		"Stopping":          {known: ends, change: killedIn(20 * time.Second), want: ends},
		"Stopped":           {known: ends, change: exits(0), want: ends},
		"EndOfGracePeriod":  {known: ends, change: killedIn(time.Second), want: stays},
		"Killed":            {known: ends, change: exits(137), want: stays},
		"OlderAgentStopped": {known: stays, change: exits(0), want: stays},
		"NodeLost":          {known: ends, server: finding.NodeLost, want: stays},
		"PodOfEarlierRelease": {
			known: ends, change: func(a *assessment) { a.pod.Spec.Containers[0].StartupProbe = nil }, want: stays,
		},
		"Starting": {known: ends, change: func(a *assessment) { a.pod.Status.ContainerStatuses = nil }, want: ends},
		"StoppedAfterPrepare": {known: ends, want: stays, change: func(a *assessment) {
			a.pod.Status.ContainerStatuses, a.pod.DeletionTimestamp = nil, new(metav1.NewTime(a.Now.Add(time.Minute)))
		}},
		"NothingRan": {known: ends, change: func(a *assessment) { a.pod.Status = corev1.PodStatus{} }, want: ends},
		"Hibernated": {known: ends, change: func(a *assessment) { a.pod = nil }, want: ends},
		// An earlier release has stored only its agent's report.
		"HibernatedByEarlierRelease": {change: func(a *assessment) { a.pod = nil }, want: stays},
		"NewVolume":                  {known: stays, change: func(a *assessment) { a.pod, a.volume.Renewed = nil, true }},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			status := chroma.ChromaStatus{WALAtStop: tc.known, Volume: &chroma.VolumeStatus{State: chroma.VolumeIntact}}
			a := assessment{world: worldOf(nil, status)}
			proxy := proxyContainer()
			proxy.StartupProbe = &corev1.Probe{}
			running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
			a.pod = observedPod(&corev1.Pod{
				Spec: corev1.PodSpec{
					InitContainers: []corev1.Container{{Name: objects.Prepare}},
					Containers:     []corev1.Container{proxy},
				},
				Status: corev1.PodStatus{
					InitContainerStatuses: []corev1.ContainerStatus{endedWith(objects.Prepare, 1, `{"state":"Intact"}`)},
					ContainerStatuses:     []corev1.ContainerStatus{{Name: objects.Watch, State: running, Started: new(true)}},
				},
			})
			if tc.change != nil {
				tc.change(&a)
			}
			if got := a.walAtStop(finding.New(tc.server, nil)); got != tc.want {
				t.Errorf("want %q, got %q", tc.want, got)
			}
		})
	}
}
