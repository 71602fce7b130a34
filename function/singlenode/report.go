package singlenode

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compaction"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	agentreport "github.com/function-chroma/function-chroma/internal/report"
)

// reportOf the agent in a Pod about the volume, before the server started. Nil: there is none.
func reportOf(pod *corev1.Pod) *chroma.VolumeStatus {
	if pod == nil {
		return nil
	}
	report, _ := reportIn(pod.Status.InitContainerStatuses, objects.Prepare)
	return report
}

// reportIn the termination message of a container, and when the container ended. An unreadable message changes nothing:
// with an unknown value the API server would refuse the whole status.
func reportIn(statuses []corev1.ContainerStatus, container string) (*chroma.VolumeStatus, metav1.Time) {
	i := slices.IndexFunc(statuses, func(s corev1.ContainerStatus) bool { return s.Name == container })
	if i < 0 {
		return nil, metav1.Time{}
	}
	ended, report := protocol.Terminated(statuses[i]), &chroma.VolumeStatus{}
	if ended == nil || json.Unmarshal([]byte(ended.Message), report) != nil || volumeReason(report.State) == "" {
		return nil, metav1.Time{}
	}
	if _, known := report.Versions[report.LastProduct]; !known {
		report.LastProduct, report.LastVersion = "", ""
	}
	if report.Compact != nil && compaction.Reason(report.Compact.State) == finding.CompactFailed {
		report.Compact.State = chroma.CompactFailed
	}
	return report, ended.FinishedAt
}

// refusedByAgent says whether the agent refused to let the server in a Pod open the data.
func refusedByAgent(pod *corev1.Pod) bool {
	report := reportOf(pod)
	return report != nil && report.State == chroma.VolumeRefused
}

// volumeReason is the reason of DataIntact in a state of the volume. Empty: the state is unknown.
func volumeReason(state chroma.VolumeState) finding.Reason {
	switch state {
	case chroma.VolumeEmpty, chroma.VolumeIntact:
		return finding.Intact
	case chroma.VolumeIndexRebuilt:
		return finding.IndexRebuilt
	case chroma.VolumeIndexNotBuilt:
		return finding.IndexNotBuilt
	case chroma.VolumeIndexDamaged:
		return finding.IndexDamaged
	case chroma.VolumeLogIncomplete:
		return finding.LogIncomplete
	case chroma.VolumeDatabaseDamaged:
		return finding.DatabaseDamaged
	case chroma.VolumeServerStalled:
		return finding.ServerStalled
	case chroma.VolumeNotChecked, chroma.VolumeRefused:
		return finding.NotChecked
	}
	return ""
}

// volumeStatus is the last report about the volume, nil while a server runs without the agent.
func (a assessment) volumeStatus() *chroma.VolumeStatus {
	if a.report != nil {
		return a.afterEdit(a.report)
	}
	if a.pod != nil && !hasAgent(a.pod) || a.volume.renewed {
		return nil
	}
	return a.memory.volume
}

// lastReport returns the last report in a Pod. While the server runs, a container of the agent ends to report a changed
// status. correct changes only the report from before the start of the server.
func lastReport(pod *corev1.Pod, correct func(*chroma.VolumeStatus) *chroma.VolumeStatus) *chroma.VolumeStatus {
	last, since := reportIn(pod.Status.InitContainerStatuses, objects.Prepare)
	if last != nil && hasAgent(pod) {
		last = correct(last)
		last.Restart = false // No server has run in this Pod yet, so the request would be that of an earlier Pod.
	}
	for _, container := range []string{objects.Watch, objects.Report} {
		if changed, at := reportIn(pod.Status.ContainerStatuses, container); changed != nil && !at.Before(&since) {
			last, since = changed, at
		}
	}
	return last
}

// preparedVersion is the version for which the agent in the Pod prepares the volume. A webhook or a user can change
// only the image.
func (w world) preparedVersion() compatibility.Version {
	return w.versionOf(w.pod.GetAnnotations()[chroma.AnnotationWantedImage])
}

// afterEdit withdraws the promise of a report if the Pod runs another product or a version of an unknown data format,
// and the agent expected another version.
func (a assessment) afterEdit(status *chroma.VolumeStatus) *chroma.VolumeStatus {
	if !a.edit.manual && a.edit.rewritten.None() {
		return status
	}
	runs, prepared := a.versionOf(imageOf(a.pod)), a.preparedVersion()
	if runs.Known() && runs.Product == prepared.Product || !runs.IsZero() && runs.Equal(prepared) {
		return status
	}
	return new(
		agentreport.UnlessAtRisk(*status, agentreport.Unprotected("The Pod has another image than the agent expected.")),
	)
}

// dataFinding says whether the data is intact. None: that is not known yet.
func (a assessment) dataFinding(volume *chroma.VolumeStatus, without chroma.Retry) finding.Finding {
	prepared := reportOf(a.pod)
	switch bare := a.pod != nil && !hasAgent(a.pod); {
	case a.settings.Agent.Unavailable():
		return finding.Finding{}
	case a.settings.Agent.Disabled && (bare || volume == nil):
		return finding.New(finding.AgentDisabled, nil)
	case without.Attempts > 0 && without.Refused == "":
		return finding.Finding{
			Reason: finding.NotChecked,
			Detail: without.Message,
			Facts:  finding.Facts{"agent-setting": "agent.image"},
		}
	case without.Attempts > 0:
		return finding.Finding{
			Reason: finding.NotChecked,
			Detail: without.Message,
			Facts:  finding.Facts{"agent-image": without.Refused},
		}
	case bare:
		return finding.New(finding.NotChecked, nil)
	case volume == nil:
		return finding.Finding{}
	case prepared != nil && prepared.HadNoData() && a.pod.GetAnnotations()[chroma.AnnotationHasData] != "":
		return finding.New(finding.DataMissing, nil)
	}
	return a.reportFinding(*volume)
}

// reportFinding is what a report of the agent means for the user.
func (a assessment) reportFinding(volume chroma.VolumeStatus) finding.Finding {
	collections := cmp.Or(strings.Join(volume.Collections, ", "), "some collections")
	found := finding.Finding{
		Reason: volumeReason(volume.State),
		Detail: volume.Message,
		Facts:  finding.Facts{"collections": collections},
	}
	switch protected := intact(found.Reason) == metav1.ConditionTrue; {
	case protected && volume.WithoutWAL:
		if found.Reason == finding.IndexRebuilt {
			found.Detail = found.Text()
		}
		found.Reason = finding.WithoutWAL
	case protected && a.pod != nil && objects.ReportsOnlyAtStart(a.pod):
		found.Detail = strings.TrimSpace(found.Detail + " This Pod reports a later change only after its next start.")
	case volume.State == chroma.VolumeNotChecked && a.pod != nil:
		if version := a.preparedVersion(); compatibility.FormatOf(version) == compatibility.FormatUnknown {
			found.Facts["new-version"] = version.Title()
		}
	}
	if !ptr.Deref(a.chroma.Spec.Storage.KeepLog, true) {
		found.Facts["unkept-log"] = a.chroma.GetName()
	}
	return found
}
