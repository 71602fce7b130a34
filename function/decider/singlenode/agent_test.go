package singlenode

import (
	"os"
	"regexp"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func TestServerWaitsBrieflyForAgent(t *testing.T) {
	now := time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)
	ago := func(seconds int) metav1.Time { return metav1.NewTime(now.Add(-time.Duration(seconds) * time.Second)) }
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	exited := func(code int32, seconds int, message string) corev1.ContainerState {
		return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, FinishedAt: ago(seconds), Message: message}}
	}
	running := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: ago(100)}}
	initializing := waiting("PodInitializing")
	crashed := corev1.ContainerStatus{State: waiting("CrashLoopBackOff"), LastTerminationState: exited(2, 16, "")}
	refused := corev1.ContainerStatus{State: waiting("CrashLoopBackOff"), LastTerminationState: exited(1, 100, `{"state":"Refused"}`)}
	cases := map[string]struct {
		reason   string
		ready    int // seconds since the sandbox of the Pod is ready; 0: it is not
		prepare  corev1.ContainerStatus
		server   corev1.ContainerState
		injected *corev1.ContainerStatus // by a webhook
		want     string
	}{
		"Mounting": {reason: "A volume can take minutes to attach.", prepare: corev1.ContainerStatus{State: initializing}},
		"Pulling":  {reason: "The image is small.", ready: 29, prepare: corev1.ContainerStatus{State: initializing}},
		"SlowRegistry": {
			reason: "A registry that does not answer gives no error for minutes.",
			ready:  31, prepare: corev1.ContainerStatus{State: initializing}, want: "The agent did not start (Timeout).",
		},
		"NoImage": {
			reason: "The kubelet tries again forever.",
			ready:  31, prepare: corev1.ContainerStatus{State: waiting("ImagePullBackOff")}, want: "The agent did not start (ImagePullBackOff).",
		},
		"Repairing": {reason: "A large volume takes long.", ready: 600, prepare: corev1.ContainerStatus{State: running}},
		"JustCrashed": {
			reason: "The next attempt can succeed: the volume has the cause of the crash.", ready: 600, prepare: corev1.ContainerStatus{State: exited(137, 1, "")},
		},
		"Crashed":  {reason: "It crashes again and again.", ready: 60, prepare: crashed, want: "The agent did not start (CrashLoopBackOff)."},
		"Refused":  {reason: "The agent refused the version. This is not a failure of the agent.", ready: 600, prepare: refused},
		"Prepared": {reason: "The server starts next.", ready: 600, prepare: corev1.ContainerStatus{State: exited(0, 60, "")}},
		"Running":  {reason: "A server that runs does not need the agent.", ready: 600, prepare: crashed, server: running},
		"Injected": {reason: "A Pod without the agent would wait for it, too.", ready: 60, prepare: corev1.ContainerStatus{State: initializing}, injected: &crashed},
		"BehindMesh": {
			reason: "The sidecar of a service mesh starts before the agent, and runs on.",
			ready:  60, prepare: crashed, want: "The agent did not start (CrashLoopBackOff).",
			injected: &corev1.ContainerStatus{Started: new(true), State: running},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			pod := &corev1.Pod{}
			if tc.ready > 0 {
				pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReadyToStartContainers, Status: corev1.ConditionTrue, LastTransitionTime: ago(tc.ready)}}
			}
			tc.prepare.Name = objects.Prepare
			pod.Status.InitContainerStatuses = []corev1.ContainerStatus{tc.prepare}
			if tc.injected != nil {
				pod.Status.InitContainerStatuses = slices.Insert(pod.Status.InitContainerStatuses, 0, *tc.injected)
			}
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: objects.Container, State: tc.server}}
			w := worldOf(nil, chroma.ChromaStatus{})
			w.pod, w.Now = observedPod(pod), now
			if got := w.agentTrouble(); got != tc.want {
				t.Errorf("\n%s\nagentTrouble(): want %q, got %q", tc.reason, tc.want, got)
			}
		})
	}
}

// TestLogOfRunningServer: watch ends to report a log that became incomplete.
func TestLogOfRunningServer(t *testing.T) {
	const incomplete = `{"state":"LogIncomplete"}`
	cases := map[string]struct {
		reason         string
		prepare, watch corev1.ContainerStatus
		hadData        bool
		want           finding.Reason
	}{
		"Incomplete": {
			reason:  "The volume is almost full.",
			prepare: endedWith(objects.Prepare, 1, `{"state":"Intact"}`), watch: endedWith(objects.Watch, 2, incomplete), want: finding.LogIncomplete,
		},
		"Restarted": {
			reason:  "After a reboot of the node, prepare has completed the log.",
			prepare: endedWith(objects.Prepare, 3, `{"state":"Intact"}`), watch: endedWith(objects.Watch, 2, incomplete), want: finding.Intact,
		},
		"Crashed": {
			reason:  "A crash leaves no message.",
			prepare: endedWith(objects.Prepare, 1, `{"state":"Intact"}`), watch: endedWith(objects.Watch, 2, ""), want: finding.Intact,
		},
		"Missing": {
			reason:  "The lost data matters more.",
			prepare: endedWith(objects.Prepare, 1, `{"state":"Empty"}`), watch: endedWith(objects.Watch, 2, incomplete), hadData: true, want: finding.DataMissing,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			a := assessment{world: worldOf(nil, chroma.ChromaStatus{})}
			a.settings.Agent.Image = "agent"
			a.pod = observedPod(&corev1.Pod{
				Spec:   corev1.PodSpec{InitContainers: []corev1.Container{{Name: objects.Prepare}}},
				Status: corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{tc.prepare}, ContainerStatuses: []corev1.ContainerStatus{tc.watch}},
			})
			if tc.hadData {
				a.pod.Annotations = map[string]string{chroma.AnnotationHasData: "true"}
			}
			a.reread()
			if got := a.dataFinding(a.volumeStatus(), chroma.Retry{}).Reason; got != tc.want {
				t.Errorf("\n%s\nwant %s, got %s", tc.reason, tc.want, got)
			}
		})
	}
}

func TestReleaseImageIsThatOfMakefile(t *testing.T) {
	makefile, err := os.ReadFile("../../../Makefile")
	if err != nil {
		t.Fatal(err)
	}
	value := func(name string) []byte {
		return regexp.MustCompile(`(?m)^` + name + ` \?= (\S+)$`).FindSubmatch(makefile)[1]
	}
	if want := string(value("REGISTRY")) + "/function-chroma:" + string(value("VERSION")); workload.ReleaseImage != want {
		t.Errorf("set ReleaseImage in function/shared/workload/agent.go to %s", want)
	}
}
