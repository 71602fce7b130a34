package restore

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
)

// This file has the rules for a volume that a user gives up. The function never deletes a PVC: the plugin does, after
// it has retained the PersistentVolume.

// validateReplacement checks the fields of a request that concern the volume.
func (r Restore) validateReplacement(request chroma.RestoreRequest, volume Volume) error {
	isUnfilled := volume.UID == "" || r.status.Phase == chroma.RestoreFilling && r.status.Data == chroma.DataNew
	switch {
	case request.LostPVC != "" && request.LostPVC != string(volume.UID):
		return errors.New("lostPVC must equal status.pvcUID")
	case !request.Replace && request.LostPVC != "" && volume.Ready:
		return errors.New("lostPVC names a volume whose server is ready")
	case !request.Replace && request.At != nil:
		return errors.New("at needs replace")
	case !request.Replace:
		return nil
	case r.Kind != backup.SingleNode:
		return errors.New("replace is only for a Chroma in mode single-node")
	case request.Repairs():
		return errors.New("replace needs a whole backup, so remove existing and choice")
	case request.LostPVC == "" && !isUnfilled:
		return errors.New("replace needs lostPVC")
	}
	return nil
}

// A Loss is a PVC that the status gives up. The zero value gives up none.
type Loss struct {
	PVC types.UID
	// Declared says that its server must stop. Otherwise a running server proves that the PVC is not lost.
	Declared bool
}

// Loss returns the PVC that the stored status gives up.
func (r Restore) Loss() Loss {
	stored := r.Remembered.Status
	if stored == nil || stored.Phase != chroma.RestoreFilling {
		return Loss{}
	}
	request, _ := parseRequest(stored.Request)
	return Loss{PVC: types.UID(request.LostPVC), Declared: request.Replace && request.LostPVC != ""}
}

// AwaitsPVCDeletion says whether the Chroma still has the PVC that the restore gives up.
func (r Restore) AwaitsPVCDeletion(pvc types.UID) bool {
	return r.status.Phase == chroma.RestoreFilling && pvc != "" && r.request().LostPVC == string(pvc)
}

// awaitPVCDeletion ends a request whose PVC stays, because it would hold the backups of a server in use.
func (r Restore) awaitPVCDeletion(v Volume) Restore {
	if !r.request().Replace {
		if v.Ready {
			return r.enter(chroma.RestoreRefused, "The volume is not lost: its server is ready.")
		}
		return r
	}
	if v.Usable && !r.status.LacksData() && r.Now.Sub(r.status.Time.Time) >= startTimeout {
		return r.enter(chroma.RestoreRefused,
			fmt.Sprintf("The PVC was not deleted within %.0f minutes, so it stays in use.", startTimeout.Minutes()))
	}
	return r
}

// NeedsServer says whether the server of a hibernated Chroma must run on a PVC.
func (r Restore) NeedsServer(pvc types.UID) bool {
	return r.Memory().isReplacing() && !r.AwaitsPVCDeletion(pvc)
}

// ReplacesHibernated says whether a server would run only for the restore. For its clients, it still hibernates.
func (m Memory) ReplacesHibernated() bool { return m.Hibernated && m.isReplacing() }

func (m Memory) isReplacing() bool {
	return m.Status.AwaitsBackup() || m.Status.Runs() && m.Status.Replacement != ""
}

// replacementIn a status whose phase has just changed. While data is lacking, the next request continues it.
func replacementIn(s chroma.RestoreStatus) chroma.ReplacementState {
	switch {
	case s.Replacement != chroma.ReplacementRestoring, s.Runs(), s.LacksData():
		return s.Replacement
	case s.Phase == chroma.RestoreSucceeded:
		return chroma.ReplacementBackingUp
	}
	return ""
}

// followBackup takes the result of the backup that ends a replacement. After a failure, any backup of the new volume
// counts.
func (r Restore) followBackup(result chroma.ReplacementState) Restore {
	if r.status.AwaitsBackup() || r.isUnsaved() && result == chroma.ReplacementBackedUp {
		r.status.Replacement = result
	}
	return r
}

// isUnsaved says whether latest still means the data that a user has abandoned.
func (r Restore) isUnsaved() bool {
	return r.status.Replacement != "" && r.status.Replacement != chroma.ReplacementBackedUp
}
