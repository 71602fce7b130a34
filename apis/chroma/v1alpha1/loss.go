package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// BackupLoss names an earlier backup with records that the server seems to have lost.
type BackupLoss struct {
	// Snapshot is the ID of the earlier backup.
	Snapshot string `json:"snapshot"`
	// Time of the earlier backup.
	Time metav1.Time `json:"time"`
	// Records of the earlier backup.
	Records int64 `json:"records"`
	// Size of the earlier backup in bytes, before compression.
	Size int64 `json:"size"`
	// WarnUntil is a week after the last loss. Until then, the condition BackupReady is False.
	WarnUntil metav1.Time `json:"warnUntil"`
	// At is the second to restore, if the steps of that backup also have the deletion. Not set: restore the whole backup.
	// +optional
	At *metav1.Time `json:"at,omitempty"`
	// Agent of Vald that has lost its index, if that is a cause. Commas separate several.
	// +optional
	Agent string `json:"agent,omitempty"`
}

// A NewerBackup has writes that the volume has lost.
type NewerBackup struct {
	// Snapshot is the ID of that backup.
	Snapshot string `json:"snapshot"`
	// Time of that backup.
	// +optional
	Time metav1.Time `json:"time,omitzero"`
	// Receipt of that backup.
	// +optional
	Receipt string `json:"receipt,omitempty"`
}
