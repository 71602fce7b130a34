package continuous

import (
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
)

// reportTimeout ends the wait for an agent that knows no last step. The kubelet can delay a report by five minutes.
const reportTimeout = 6 * time.Minute

// A lastStep is what the function knows about the last writes of a Chroma that hibernates.
type lastStep struct {
	found finding.Finding
	// saved needs a report about the server's last Pod.
	saved bool
	// needsPod says that the Pod of the continuous backup has something to save or to report.
	needsPod bool
}

// lastStep takes the result from the condition once the Pod that has reported it is gone.
func (b Backup) lastStep(in feature.Input, server Server) lastStep {
	pod := ptr.Deref(b.activePod(), corev1.Pod{})
	events, _ := eventsOf(pod)
	isReported := server.LastPod != "" && events.LastStep.PodUID == string(server.LastPod)
	wasSaved := in.Previous.Reason == finding.ContinuousPaused && in.Previous.Status == metav1.ConditionTrue
	canReport := b.isScaledUp() && protocol.ContainerStatus(pod, chroma.ContainerContinuous).State.Running != nil
	paused := func(text string) finding.Finding {
		return because(finding.ContinuousPaused, "The Chroma hibernates. "+text)
	}
	awaited := lastStep{found: paused("The result of the last step is not known yet."), needsPod: true}
	switch {
	case server.HasPod:
		return awaited
	case isReported && !events.LastStep.Saved:
		return lastStep{found: unsaved(events.LastStep), needsPod: true}
	case isReported, wasSaved:
		return lastStep{found: paused("The last step has saved all writes."), saved: true}
	case in.Previous.Reason == finding.ContinuousUnsaved:
		return lastStep{found: unsaved(report.LastStep{})}
	case canReport && in.Now.Sub(server.Since) < reportTimeout:
		return awaited
	}
	return lastStep{found: paused("No last step is confirmed, so the last writes may be only on the volume.")}
}

func unsaved(last report.LastStep) finding.Finding {
	text := "The last writes may be only on the volume."
	if !last.Until.IsZero() {
		text = "Writes after " + coverage.Text(last.Until) + " may be only on the volume."
	}
	if last.Cause != "" {
		text += " Cause: " + last.Cause
	}
	return because(finding.ContinuousUnsaved, text)
}
