package singlenode

import (
	"cmp"
	"encoding/json"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/compaction"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	agentreport "github.com/function-chroma/function-chroma/internal/report"
)

// firstReport returns the agent's report from before the start of the server. It is nil without a Pod or a report.
func (p *serverPod) firstReport() *chroma.VolumeStatus {
	if p == nil {
		return nil
	}
	return p.prepared
}

// reportIn the termination message of a container, and when the container ended. An unreadable message changes nothing:
// with an unknown value the API server would refuse the whole status.
func reportIn(statuses []corev1.ContainerStatus, container string) (*chroma.VolumeStatus, metav1.Time) {
	status := statusOf(statuses, container)
	if status == nil {
		return nil, metav1.Time{}
	}
	ended, report := protocol.Terminated(*status), &chroma.VolumeStatus{}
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
func (p *serverPod) refusedByAgent() bool {
	report := p.firstReport()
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
	if a.pod != nil && a.pod.report != nil {
		return a.pod.reportAfter(a.edit)
	}
	if a.pod != nil && !a.pod.hasAgent() || a.volume.Renewed {
		return nil
	}
	return withoutFault(a.memory.volume)
}

// readReports decodes the agent's reports. While the server runs, a container of the agent ends to report a change.
func (p *serverPod) readReports() {
	prepared, since := reportIn(p.Status.InitContainerStatuses, objects.Prepare)
	p.prepared, p.report = prepared, prepared
	if prepared != nil && p.hasAgent() {
		p.report = unlessUnprotected(new(*prepared), p.versionOf(p.sentImage()), p.agentArguments().KeepLog)
		// No server has run in this Pod yet, so the request and the fault would be those of an earlier Pod.
		p.report.Restart, p.report.Fault = false, ""
	}
	for _, container := range []string{objects.Watch, objects.Report} {
		if changed, at := reportIn(p.Status.ContainerStatuses, container); changed != nil && !at.Before(&since) {
			p.report, since = changed, at
		}
	}
	if prepared != nil { // A later report is about the same start.
		p.report.Receipt, p.report.Unwritable = prepared.Receipt, cmp.Or(p.report.Unwritable, prepared.Unwritable)
	}
}

// recallLostReport from the status. The kubelet's garbage collection can remove an ended container together with its
// message, and the report of the start would then count again.
func (p *serverPod) recallLostReport(remembered memory) {
	status := protocol.ContainerStatus(*p.Pod, objects.Report)
	isLost := status.RestartCount > 0 && protocol.Terminated(status) == nil
	// After a reboot, the same Pod has a new report of its start, with another receipt.
	last := remembered.volume
	isOfThisStart := last != nil && p.prepared != nil && last.Receipt != "" && last.Receipt == p.prepared.Receipt && remembered.pod.uid == p.UID
	// The container watch reports the loss of the database, and nothing can end that loss in the same start.
	if isOfThisStart && (isLost || last.Emptied) {
		p.report = last.DeepCopy()
	}
}

// reportAfter withdraws the promise of a report if the Pod runs another product or a version of an unknown data format,
// and the agent expected another version.
func (p *serverPod) reportAfter(e edit) *chroma.VolumeStatus {
	if !e.Manual && e.rewritten.None() {
		return p.report
	}
	runs, prepared := p.version(), p.versionOf(p.sentImage())
	if runs.Known() && runs.Product == prepared.Product || !runs.IsZero() && runs.Equal(prepared) {
		return p.report
	}
	return new(
		agentreport.UnlessAtRisk(*p.report, agentreport.Unprotected("The Pod has another image than the agent expected.")),
	)
}

// dataFinding says whether the data is intact. None: that is not known yet.
func (w world) dataFinding(volume *chroma.VolumeStatus, without chroma.Retry) finding.Finding {
	prepared := w.pod.firstReport()
	switch bare := w.pod != nil && !w.pod.hasAgent(); {
	case w.settings.Agent.Unavailable():
		return finding.Finding{}
	case w.settings.Agent.Disabled && (bare || volume == nil):
		return finding.New(finding.AgentDisabled, nil)
	case without.Attempts > 0:
		facts := finding.Facts{"agent-image": without.Refused}
		facts.Set(finding.NoAgentImage, without.Refused == "")
		return finding.Finding{Reason: finding.NotChecked, Detail: without.Message, Facts: facts}
	case bare:
		return finding.New(finding.NotChecked, nil)
	case volume == nil:
		return finding.Finding{}
	case volume.Emptied && w.filling.pending():
		return finding.Finding{Reason: finding.DataMissing, Detail: "The function restores it from a backup."}
	case volume.Emptied && w.restoreNeedsAgent():
		return finding.OfEmptiedVolume(w.chroma.GetName())
	case volume.Emptied,
		prepared != nil && prepared.HadNoData() && w.pod.GetAnnotations()[chroma.AnnotationHasData] != "":
		return finding.New(finding.DataMissing, nil).In(finding.ServesEmpty)
	}
	if volume.State == chroma.VolumeDatabaseDamaged {
		return w.reportFinding(*volume)
	}
	return finding.First(w.unwritable(), w.reportFinding(*volume))
}

// reportFinding is what a report of the agent means for the user.
func (w world) reportFinding(volume chroma.VolumeStatus) finding.Finding {
	collections := cmp.Or(strings.Join(volume.Collections, ", "), "some collections")
	found := finding.Finding{
		Reason: volumeReason(volume.State),
		Detail: volume.Message,
		Facts:  finding.Facts{"collections": collections},
	}
	switch protected := intact(found.Reason) == metav1.ConditionTrue; {
	case volume.State == chroma.VolumeDatabaseDamaged:
		return DamageFinding(w.chroma, w.memory.backups.Complete, volume.Message)
	case volume.State == chroma.VolumeServerStalled:
		found.Detail = finding.Append("It no longer applies Chroma's write-ahead log of "+collections+
			", or may have damaged their indexes.", volume.Message)
	case volume.Needs != nil && volume.Needs.IndexLacksRoom &&
		(found.Reason == finding.IndexNotBuilt || found.Reason == finding.IndexDamaged): // With room, the vectors may return.
		found.Reason, found.Facts["more-space"] = finding.IndexLacksRoom, w.storage().Enough()
	case protected && w.pod.gaveDamagedCopy(w.memory.backups.Failure):
		found.Reason, found.Detail = finding.NotChecked, "The last backup found damage in its copy of the database."
		found.Facts.Set(finding.DamagedCopy, true)
	case protected && volume.WithoutWAL:
		if found.Reason == finding.IndexRebuilt {
			found.Detail = found.Text()
		}
		found.Reason = finding.WithoutWAL
	case protected && w.pod != nil && objects.ReportsOnlyAtStart(w.pod.Pod):
		found = found.Adding("This Pod reports a later change only after its next start.")
	case volume.State == chroma.VolumeNotChecked && w.pod != nil:
		if version := w.pod.versionOf(w.pod.sentImage()); compatibility.FormatOf(version) == compatibility.FormatUnknown {
			found.Facts["new-version"] = version.Title()
		}
	}
	return found
}

// unlessOutdated returns what was found about the data, unless the volume has gone back in time. Only data that is gone
// or unreadable is worse.
func (w world) unlessOutdated(
	found finding.Finding, volume *chroma.VolumeStatus, last backup.Attempts,
) finding.Finding {
	if volume == nil || w.chroma.Spec.Backup == nil || found.Reason == finding.DataMissing ||
		found.Reason == finding.DatabaseDamaged {
		return found
	}
	if ahead, isBehind := last.Ahead(volume.Receipt, w.continuous.Ahead()); isBehind {
		return finding.OfOutdatedVolume(ahead)
	}
	return found
}
