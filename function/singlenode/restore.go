package singlenode

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A restore fills the volume from a backup. Only findRestore decides whether one is pending, and from which backup.
type restore struct {
	// source is nil unless the next Pod has to fill the volume.
	source *chroma.StorageSource
	// identity lets the Pod reach the repository. It ends with the restore, so that the server cannot reach the backups.
	identity objects.Identity
	// result is the agent's first message of success. When the container runs again, it only finds the data.
	result string
	// progress says that the Pod is still restoring, or has failed to.
	progress finding.Finding
}

func (r restore) pending() bool { return r.source != nil }

// findRestore continues from the result in the status. Once a server was ready, the volume has its data.
func findRestore(
	spec chroma.ChromaSpec, pvc *corev1.PersistentVolumeClaim, pod *serverPod, result string, wasReady bool,
) restore {
	progress, message := pod.restoreProgress()
	r := restore{result: cmp.Or(result, message)}
	if spec.Storage == nil || spec.Storage.Source == nil || wasReady || pvc != nil && retainsData(pvc) {
		return r
	}
	r.source, r.progress = spec.Storage.Source, progress
	account, metadata := r.source.Backup.ServiceAccountName, r.source.Backup.PodMetadata.OrEmpty()
	if account == "" && metadata.IsEmpty() && spec.Backup != nil {
		account, metadata = spec.Backup.ServiceAccountName, spec.Backup.PodMetadata.OrEmpty()
	}
	if r.result == "" && (account != "" || !metadata.IsEmpty()) {
		r.identity = objects.Identity{ServiceAccount: cmp.Or(account, spec.ServiceAccountName, "default"), Metadata: metadata}
	}
	return r
}

// retainsData says whether the PVC has data, perhaps of a deleted Chroma. A version that a user declared is no proof,
// so the agent then looks at the volume.
func retainsData(pvc *corev1.PersistentVolumeClaim) bool {
	retained := ledger.FromAnnotations(string(pvc.GetUID()), pvc.GetAnnotations())
	return retained.HasData() && len(retained.Settled) == 0
}

// restoreProgress returns a finding about an unfinished restore, or the message of a finished one. The Pod can be nil.
func (p *serverPod) restoreProgress() (progress finding.Finding, message string) {
	if p == nil {
		return progress, ""
	}
	container := cmp.Or(statusOf(p.Status.InitContainerStatuses, objects.Restore), &corev1.ContainerStatus{})
	switch ended := protocol.Terminated(*container); {
	case ended != nil && ended.ExitCode == 0:
		message = ended.Message
	case protocol.Ended(p.Pod): // The end of the Pod explains more.
	case ended != nil:
		progress = finding.Finding{Reason: finding.RestoreFailed, Detail: ended.Message}
	case container.State.Running != nil:
		progress = finding.New(finding.Restoring, nil)
	}
	return progress, message
}

// restoreEvents tell a new message. With an older definition, the status cannot keep it, so they end when the server is
// ready.
func (m memory) restoreEvents(message string) []reconcile.Event {
	if message == "" || m.restored != "" || m.wasReady() {
		return nil
	}
	return []reconcile.Event{
		{Reason: finding.Restored, Message: finding.Finding{Reason: finding.Restored, Detail: message}.Message()},
	}
}
