package state

import (
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// IsDamaged says whether the database has failed SQLite's check, and has not passed one since.
func (s State) IsDamaged() bool {
	return s.Prepared != nil && s.Prepared.State == v1alpha1.VolumeDatabaseDamaged
}

// NoteDamage of the database. The agent then writes nothing to it, and the next start of any release checks it again.
func NoteDamage(folder string, cause error) error {
	return Update(folder, func(s *State) {
		status := ptr.Deref(s.Prepared, v1alpha1.VolumeStatus{})
		status.WasEmpty = status.HadNoData()
		status.State, status.Message, status.Collections = v1alpha1.VolumeDatabaseDamaged, cause.Error(), nil
		s.Prepared, s.Changed, s.CheckAll = &status, true, true
		s.KeepLog, s.OnlyInLog = false, true
	})
}
