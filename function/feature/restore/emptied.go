package restore

import (
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// followEmptied begins a restore when the volume has lost its data. Without restoreOnCreate, that restore has no backup
// to take. It keeps clients and backups away until a user names one, or cancels it.
func (r Restore) followEmptied(v Volume) Restore {
	if !v.Emptied || r.IsEmptied(v.UID) {
		return r
	}
	switch {
	case r.AwaitsPVCDeletion(v.UID):
	case r.isUnsaved(): // The user's choice counts again, because latest would undo it.
		r.status.Replacement = chroma.ReplacementRestoring
		r = r.enter(chroma.RestoreFilling, "")
	default:
		r.status = chroma.RestoreStatus{ID: chroma.RestoreEmptied, OnCreate: beganOnCreate(r.status)}
		r = r.enter(chroma.RestoreFilling, "")
	}
	r.status.EmptiedPVC, r.status.Data = string(v.UID), chroma.DataNew
	return r
}

// endEmptied lets the next loss of the data begin another restore.
func (r Restore) endEmptied(v Volume) Restore {
	if v.Ready && r.status.Phase != chroma.RestoreFilling {
		r.status.EmptiedPVC = ""
	}
	return r
}

// IsEmptied says whether a PVC has lost its data, and no server has been ready since.
func (r Restore) IsEmptied(pvc types.UID) bool {
	return pvc != "" && r.status.EmptiedPVC == string(pvc)
}

// awaitsUser says whether nothing names the backup for an emptied volume.
func (r Restore) awaitsUser() bool {
	return r.status.ID == chroma.RestoreEmptied && !r.status.AwaitsServer() && !r.restoresOnCreate()
}

// AllowsEmpty says whether a Pod may begin on an empty volume: it fills the volume, records follow through the API, or
// a user has given up the data.
func (r Restore) AllowsEmpty(v Volume) bool {
	if r.status.Phase == chroma.RestoreFilling {
		return r.Fill(v) != nil
	}
	return r.Memory().Status.LacksData() || r.IsEmptied(v.UID)
}
