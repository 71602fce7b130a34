package v1

// KindBackupList is the kind of a BackupList.
const KindBackupList = "BackupList"

// BackupList is the output of backup list.
type BackupList struct {
	Header
	// The backups.
	Items []Backup `json:"items"`
}

// BackupOfFiles is the method of a backup that has the files of a volume.
const BackupOfFiles = "Files"

// Backup of a Chroma or a Vald.
type Backup struct {
	// The kind of the object: Chroma or ValdOperatorRelease.
	Of string `json:"of"`
	// The namespace of the object.
	Namespace string `json:"namespace"`
	// The name of the object.
	Name string `json:"name"`
	// The ID of the backup in the repository.
	Snapshot string `json:"snapshot"`
	// The ID of a full backup, if this backup adds steps to it. The time is that of the last step.
	Continues string `json:"continues,omitempty"`
	// Files for a backup of a volume, or API for records that were read from the server.
	Method string `json:"method"`
	// The time of the backup.
	Time string `json:"time"`
	// The size in bytes, before compression.
	Size int64 `json:"size"`
	// The image of the server. Missing if a user made the backup with restic: the numbers of collections and records are then unknown.
	Image string `json:"image,omitempty"`
	// The number of collections.
	Collections int64 `json:"collections"`
	// The number of records.
	Records int64 `json:"records"`
	// What an incomplete backup lacks: vectors of collections, agents of Vald, or the list of tenants.
	Incomplete []string `json:"incomplete,omitempty"`
	// The first second that the backup can restore. Missing with the method API, or if only a restore can find it out.
	CoversFrom string `json:"coversFrom,omitempty"`
	// The last second that the backup can restore.
	CoversTo string `json:"coversTo,omitempty"`
	// An earlier backup with records that seem to be lost. Only the last complete backup has it.
	Loss *BackupLoss `json:"loss,omitempty"`
	// Whether the backup was read back from the store. Missing if that is unknown: only the last result is kept.
	Proven *bool `json:"proven,omitempty"`
	// When the backup was read back, and had the saved bytes.
	ProvenAt string `json:"provenAt,omitempty"`
}

// BackupLoss is the last backup before a loss of records.
type BackupLoss struct {
	// The ID of the backup in the repository.
	Snapshot string `json:"snapshot"`
	// The time of the backup.
	Time string `json:"time"`
	// The size in bytes, before compression.
	Size int64 `json:"size"`
	// The number of records.
	Records int64 `json:"records"`
	// The second to restore, if the steps of the backup also have the deletion.
	At string `json:"at,omitempty"`
}

// Backups of an object in its Status.
type Backups struct {
	// The schedule in spec.backup.
	Schedule string `json:"schedule,omitempty"`
	// Missing without spec.backup.continuous.
	Continuous *ContinuousBackup `json:"continuous,omitempty"`
	// The last complete backup, without steps.
	Last *Backup `json:"last,omitempty"`
	// The last backup, if it is incomplete.
	Incomplete *Backup `json:"incomplete,omitempty"`
	// Why the last complete backup is not proven.
	Unproven string `json:"unproven,omitempty"`
	// What else the last complete backup has reported, for example that old backups were not deleted.
	Note string `json:"note,omitempty"`
}

// ContinuousBackup is the progress of a continuous backup.
type ContinuousBackup struct {
	// The time between two steps, from the spec.
	IntervalSeconds float64 `json:"intervalSeconds"`
	// The repository has all writes until this time. Missing if it is unknown.
	Until string `json:"until,omitempty"`
	// The time since then, by the clock of the server. Missing if it is unknown.
	DelaySeconds *float64 `json:"delaySeconds,omitempty"`
	// The delay as text, or why it is unknown.
	Message string `json:"message"`
}
