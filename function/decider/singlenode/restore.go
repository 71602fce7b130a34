package singlenode

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	agentreport "github.com/function-chroma/function-chroma/internal/report"
)

// A filling is the part of a restore that the server's Pod does. Package restore decides whether one is pending.
type filling struct {
	// work is nil unless the next Pod has to fill the volume.
	work *restore.Fill
	// identity lets the Pod reach the repository. It ends with the restore, so that the server cannot reach the backups.
	identity objects.Identity
	// progress says that the Pod is still restoring, or has failed to.
	progress finding.Finding
	// replacesPod says that the Pod is that of another restore.
	replacesPod bool
	// allowsEmpty says that the Pod may begin on an empty volume, even if it has had data.
	allowsEmpty bool
}

func (f filling) pending() bool { return f.work != nil }

// withRestore tells the restore about the volume and the Pod. The spec must be valid.
func (w world) withRestore() world {
	v := w.currentVolume()
	hasData := v.HasData()
	seen := restore.Volume{
		UID: v.UID, Renewed: v.Renewed, Inherited: hasData && !v.CreatedForOwner(), StoredResult: w.memory.restored,
		Usable: v.State == pvc.Usable, Emptied: v.State == pvc.Usable && !v.Renewed && w.pod.isStoppedByLoss(),
	}
	progress, result := w.pod.restoreProgress(w.Now)
	if w.pod != nil {
		seen.PodID, seen.Result = w.pod.GetAnnotations()[chroma.AnnotationRestoreID], result
		seen.Failure = progress.Detail
		seen.Ready = w.pod.isReady() && w.pod.GetDeletionTimestamp() == nil && !seen.Emptied
	}
	subject := restore.Subject{
		Origin: w.origin(hasData, seen), Volume: seen,
		Backup: w.backups.Replacement(w.State, w.memory.restore.Status, w.memory.backups.Complete),
	}
	if v.State == pvc.Usable {
		subject.Stores = restore.OnVolumes(w.pvc)
	}
	w.restore = w.restore.Begin(subject)
	w.filling.allowsEmpty = w.restore.AllowsEmpty(seen)
	if w.filling.work = w.restore.Fill(seen); !w.filling.pending() {
		status := w.restore.Memory().Status
		isGivenUp := status != nil && status.Phase == chroma.RestoreCancelled || w.restore.IsEmptied(v.UID)
		w.filling.replacesPod = isGivenUp && !progress.None()
		if w.pod != nil {
			w.filling.progress = w.missingAgent()
		}
		return w
	}
	if w.filling.replacesPod = seen.PodID != w.filling.work.PodID; !w.filling.replacesPod {
		if progress.Reason == finding.Restoring {
			progress.Detail = w.restore.Activity()
		}
		w.filling.progress = w.restore.WithChoices(w.unlessRestoreCannotWrite(w.unlessVolumeGrows(progress)))
	}
	w.filling.identity = identityFor(*w.filling.work, w.chroma.Spec)
	return w
}

// origin also knows a Chroma that has lost its status, by its Pod and its PVC.
func (w world) origin(hasData bool, seen restore.Volume) restore.Origin {
	hasSource, composesPod := w.restore.Source != nil, w.Observed[chroma.RolePod] != nil
	switch runs := !hasSource && w.pod != nil && w.pod.runs(); {
	case hasSource && w.memory.conditions[finding.DataRestored].Status == metav1.ConditionFalse:
		// A definition without status.restore keeps only the condition.
	case w.memory.wasReady(), hasData && !seen.Inherited, runs && composesPod:
		return restore.Established
	case runs:
		return restore.Adopted
	}
	if composesPod && seen.PodID != chroma.RestoreOnCreate || hasData && w.Observed[chroma.RoleLedger] != nil {
		return restore.Starting
	}
	return restore.Created
}

// unlessVolumeGrows returns the failure of a restore whose backup does not fit. While the volume grows, that is a wait.
func (w world) unlessVolumeGrows(progress finding.Finding) finding.Finding {
	result, size := agentreport.ReadRestore(progress.Detail), w.storage()
	if result.Found != agentreport.FoundSmallVolume || result.Needs == nil {
		return progress
	}
	if size.Ceiling > 0 && !w.cannotGrow() && (size.Grows() || size.HasOutgrown(*result.Needs)) {
		return finding.New(finding.Restoring, nil).Adding("The volume grows first.")
	}
	progress.Detail = result.Message
	return progress
}

func identityFor(work restore.Fill, spec chroma.ChromaSpec) objects.Identity {
	account, metadata := work.Source.ServiceAccountName, work.Source.PodMetadata.OrEmpty()
	if work.Result != "" || account == "" && metadata.IsEmpty() {
		return objects.Identity{}
	}
	return objects.Identity{ServiceAccount: cmp.Or(account, spec.ServiceAccountName, "default"), Metadata: metadata}
}

// restoreProgress returns a finding about an unfinished restore, or the message of a finished one. The Pod can be nil.
func (p *serverPod) restoreProgress(now time.Time) (progress finding.Finding, message string) {
	if p == nil {
		return progress, ""
	}
	container := cmp.Or(statusOf(p.Status.InitContainerStatuses, objects.Restore), &corev1.ContainerStatus{})
	running := container.State.Running
	switch ended := protocol.Terminated(*container); {
	case ended != nil && ended.ExitCode == 0:
		message = ended.Message
	case protocol.Ended(p.Pod): // The end of the Pod explains more.
	case ended != nil && (running == nil || now.Sub(running.StartedAt.Time) <= restore.SettlingTime):
		progress = finding.Finding{Reason: finding.RestoreFailed, Detail: ended.Message}
	case running != nil:
		progress = finding.New(finding.Restoring, nil)
	}
	return progress, message
}

// restoredMessage returns status.restored: the agent's first message about the files of the current volume.
func (d decision) restoredMessage() string {
	switch _, message := d.pod.restoreProgress(d.Now); {
	case d.volume.Renewed, d.pod.isStoppedByLoss():
		return ""
	case !restore.HasRestoredFiles(message):
		return d.memory.restored
	default:
		return cmp.Or(d.memory.restored, agentreport.ReadRestore(message).Message)
	}
}
