package live

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The messages follow the formats of Kubernetes. They are not recordings.
func TestMountReport(t *testing.T) {
	var (
		gone      = MountReport{"FailedAttachVolume", `AttachVolume.Attach failed for volume "pvc-1" : rpc error: code = NotFound`, false}
		noPath    = MountReport{"FailedMount", `MountVolume.NewMounter initialization failed for volume "pvc-1" : path "/a" does not exist`, false}
		timeout   = MountReport{"FailedMount", "Unable to attach or mount volumes: unmounted volumes=[data]: timed out waiting for the condition", false}
		elsewhere = MountReport{"FailedAttachVolume", `Multi-Attach error for volume "pvc-1" Volume is already exclusively attached to one node`, true}
		config    = MountReport{"FailedMount", `MountVolume.SetUp failed for volume "config" : configmap "demo" not found`, true}
		attached  = MountReport{"SuccessfulAttachVolume", `AttachVolume.Attach succeeded for volume "pvc-1"`, true}
		network   = MountReport{"FailedCreatePodSandBox", "Failed to create pod sandbox", true}
		pulling   = MountReport{"Pulling", `Pulling image "agent"`, true}
		started   = MountReport{Reason: "Started"}
	)
	pod := &corev1.Pod{UID: "pod", Spec: corev1.PodSpec{Volumes: []corev1.Volume{{Name: "config"}}}}
	at := func(second int64, report MountReport) *corev1.Event {
		return &corev1.Event{
			InvolvedObject: corev1.ObjectReference{UID: pod.UID}, Reason: report.Reason, Message: report.Message, LastTimestamp: metav1.Unix(second, 0),
		}
	}
	ofEarlierPod := at(1, gone)
	ofEarlierPod.InvolvedObject.UID = "earlier"
	for name, tc := range map[string]struct {
		events []*corev1.Event
		want   MountReport
	}{
		"DeletedDisk":         {[]*corev1.Event{at(1, gone), at(2, MountReport{Reason: "Scheduled"})}, gone},
		"EarlierPod":          {[]*corev1.Event{ofEarlierPod}, MountReport{}},
		"OnlyTimeout":         {[]*corev1.Event{at(1, timeout)}, timeout},
		"AttachedToOtherNode": {[]*corev1.Event{at(1, elsewhere), at(2, timeout)}, elsewhere},
		"OtherVolume":         {[]*corev1.Event{at(1, config)}, config},
		"AttachedAtLast":      {[]*corev1.Event{at(2, attached), at(1, gone)}, attached},
		"Network":             {[]*corev1.Event{at(1, noPath), at(2, network)}, network},
		"PullInSameSecond":    {[]*corev1.Event{at(1, pulling), at(1, noPath)}, pulling},
		"Rebooted":            {[]*corev1.Event{at(1, pulling), at(2, started)}, MountReport{}},
		"LostInReboot":        {[]*corev1.Event{at(1, pulling), at(2, started), at(3, noPath)}, noPath},
	} {
		if diff := cmp.Diff(tc.want, mountReportOf(pod, tc.events)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
