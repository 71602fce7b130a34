package live

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

const eventFailedAttach, eventFailedMount, eventStarted = "FailedAttachVolume", "FailedMount", "Started"

// A MountReport is what the events say about a Pod whose containers cannot start yet. It is empty without such events.
type MountReport struct {
	// Reason and Message are those of the kubelet or of the attach controller.
	Reason, Message string
	// OtherCause says that the Pod waits for something that a new disk would not change.
	OtherCause bool
}

// MountReport of the server's Pod.
func (v *View) MountReport() MountReport {
	if v.Pod == nil {
		return MountReport{}
	}
	return mountReportOf(podOf(v.Pod), v.rawEvents)
}

func mountReportOf(pod *corev1.Pod, all []*corev1.Event) MountReport {
	// Events have whole seconds, so the order of a start decides between those of one second.
	steps := []string{
		"NetworkNotReady", "FailedCreatePodContainer", eventFailedAttach, "SuccessfulAttachVolume", eventFailedMount,
		"VolumePermissionChangeInProgress", "FailedCreatePodSandBox", "Pulling", "Pulled", eventStarted,
	}
	events := slices.DeleteFunc(slices.Clone(all), func(event *corev1.Event) bool {
		return event.InvolvedObject.UID != pod.UID || !slices.Contains(steps, event.Reason)
	})
	slices.SortStableFunc(events, func(a, b *corev1.Event) int {
		return cmp.Or(lastSeen(a).Compare(lastSeen(b)), slices.Index(steps, a.Reason)-slices.Index(steps, b.Reason))
	})
	var last MountReport
	for _, event := range events {
		isTimeout := strings.HasPrefix(event.Message, "Unable to attach or mount volumes") &&
			strings.HasSuffix(event.Message, "timed out waiting for the condition")
		switch {
		case event.Reason == eventStarted: // That start has succeeded. The Pod waits again after a reboot of its Node.
			last = MountReport{}
		case !isTimeout || last.Reason == "": // A timeout names no cause.
			message := strings.Join(strings.Fields(event.Message), " ")
			last = MountReport{Reason: event.Reason, Message: message, OtherCause: !mayBeLostDisk(pod, event)}
		}
	}
	return last
}

// mayBeLostDisk says whether a lost disk could cause an event. Each driver has its own words for a loss, so this knows
// only the words of Kubernetes for other causes.
func mayBeLostDisk(pod *corev1.Pod, event *corev1.Event) bool {
	if event.Reason != eventFailedAttach && event.Reason != eventFailedMount {
		return false
	}
	otherCauses := []string{
		"Multi-Attach error", "Waiting for detach", "not found in the list of registered CSI drivers",
		"does not contain driver", "already in use by another pod",
	}
	for _, volume := range pod.Spec.Volumes {
		if volume.PersistentVolumeClaim == nil {
			otherCauses = append(otherCauses, "for volume "+strconv.Quote(volume.Name))
		}
	}
	return !slices.ContainsFunc(otherCauses, func(words string) bool { return strings.Contains(event.Message, words) })
}
