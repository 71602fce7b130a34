package singlenode

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// restores says whether the next Pod fills the volume from a backup. Once a server was ready, the volume has its data.
// If the Chroma is deleted and created again, only the retained PVC says so. A version that a user declared is no
// proof: the agent then looks at the volume.
func (w world) restores() bool {
	retained := ledger.Record{}
	if w.pvc != nil {
		retained = ledger.FromAnnotations(string(w.pvc.GetUID()), w.pvc.GetAnnotations())
	}
	hasData := retained.HasData() && len(retained.Settled) == 0
	return w.chroma.Spec.Storage.Source != nil && !w.memory.wasReady() && !hasData
}

// restoreIdentity is what a Pod needs to reach the repository. Without a ServiceAccount: it needs nothing else than the
// server. The identity ends with the restore, so that the server cannot reach the backups.
func (w world) restoreIdentity() objects.Identity {
	if !w.restores() || w.restoreResult() != "" {
		return objects.Identity{}
	}
	spec, source := w.chroma.Spec, w.chroma.Spec.Storage.Source.Backup
	account, metadata := source.ServiceAccountName, source.PodMetadata.OrEmpty()
	if account == "" && metadata.IsEmpty() && spec.Backup != nil {
		account, metadata = spec.Backup.ServiceAccountName, spec.Backup.PodMetadata.OrEmpty()
	}
	if account == "" && metadata.IsEmpty() {
		return objects.Identity{}
	}
	return objects.Identity{ServiceAccount: cmp.Or(account, spec.ServiceAccountName, "default"), Metadata: metadata}
}

// restoreState of the Pod. None: the Pod has no restore, or the restore has succeeded. After a reboot of the node, the
// container runs again on the data.
func (w world) restoreState() finding.Finding {
	i := slices.IndexFunc(
		w.pod.Status.InitContainerStatuses,
		func(s corev1.ContainerStatus) bool { return s.Name == objects.Restore },
	)
	if i < 0 || !w.restores() || protocol.Ended(w.pod) {
		return finding.Finding{}
	}
	restore := w.pod.Status.InitContainerStatuses[i]
	ended := protocol.Terminated(restore)
	switch {
	case ended != nil && ended.ExitCode == 0:
		return finding.Finding{}
	case ended != nil:
		return finding.Finding{Reason: finding.RestoreFailed, Detail: ended.Message}
	case restore.State.Running != nil:
		return finding.New(finding.Restoring, nil)
	}
	return finding.Finding{}
}

// restoreMessage for the status. It is about the volume, so it ends with the volume.
func (a assessment) restoreMessage() string {
	if a.volume.renewed {
		return ""
	}
	return a.restoreResult()
}

// restoreResult is what the agent has restored. The first message stays: when the container runs again, it only finds
// the data.
func (w world) restoreResult() string {
	if w.memory.restored != "" || w.pod == nil {
		return w.memory.restored
	}
	for _, status := range w.pod.Status.InitContainerStatuses {
		if end := protocol.Terminated(status); status.Name == objects.Restore && end != nil && end.ExitCode == 0 {
			return end.Message
		}
	}
	return ""
}

// restoreEvents tell a new message. With an older definition, the status cannot keep it, so they end when the server is
// ready.
func (a assessment) restoreEvents(message string) []reconcile.Event {
	if message == "" || a.memory.restored != "" || a.memory.wasReady() {
		return nil
	}
	return []reconcile.Event{
		{Reason: finding.Restored, Message: finding.Finding{Reason: finding.Restored, Detail: message}.Message()},
	}
}
