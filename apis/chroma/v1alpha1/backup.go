package v1alpha1

import (
	"fmt"
	"hash/fnv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Backup of a Chroma or a Vald. A CronJob saves the data with restic.
type Backup struct {
	// Schedule in the format of cron, like "0 3 * * *" for each day at 3:00.
	// +kubebuilder:validation:MaxLength=100
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^(@(yearly|annually|monthly|weekly|daily|midnight|hourly)|[-0-9A-Za-z*/,?]+( [-0-9A-Za-z*/,?]+){4})$')`,message="schedule must have the five fields of cron, like \"0 3 * * *\" for each day at 3:00, or be a word like @daily"
	Schedule string `json:"schedule"`
	// TimeZone of the schedule, like Europe/Rome. Empty: the time zone of the cluster, usually UTC.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^([A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*)?$') && self != 'Local'`,message="timeZone must be the name of a time zone, like Europe/Rome"
	TimeZone string `json:"timeZone,omitempty"`
	// RepositorySecret has restic's environment variables, like RESTIC_REPOSITORY, RESTIC_PASSWORD and AWS_ACCESS_KEY_ID. Another name
	// restarts a single-node Chroma, whose agent needs the password.
	RepositorySecret SecretReference `json:"repositorySecret"`
	// Keep says how many backups of this object stay in the repository. Empty: all.
	// +optional
	Keep *BackupKeep `json:"keep,omitempty"`
	// ServiceAccountName of the Pods that make backups. With workload identity, the Secret needs no keys of the store. Empty: the
	// ServiceAccount default.
	// +optional
	ServiceAccountName ServiceAccountName `json:"serviceAccountName,omitempty"`
	// PodMetadata has labels and annotations for the Pods that make backups. They do not get those in spec.podMetadata.
	// +optional
	PodMetadata *PodMetadata `json:"podMetadata,omitempty"`
	// Resources of the container that makes a backup. Its copy of the data needs ephemeral-storage. If cpu or memory is not named, the
	// container of a single-node Chroma requests little of it, and has the limit of the server. Others request 100m and 512Mi, with the
	// limits 1 and 1Gi.
	// +optional
	Resources *Resources `json:"resources,omitempty"`
	// A new object without data restores the latest backup with its namespace and name, unless this field is false. It starts empty only
	// if the repository has none, and waits while that is unknown. It changes no existing data. spec.storage.source comes first,
	// unless that backup descends from it. A single node also restores that backup if its volume is emptied.
	// Empty: true for an object that is created with spec.backup, and false for one that gets spec.backup later.
	// +optional
	RestoreIfNew *bool `json:"restoreOnCreate,omitempty"`
	// RestoreOnCreate is neither sent nor read, because true is the default.
	//
	// Deprecated: Use RestoreIfNew, which can also say false.
	RestoreOnCreate bool `json:"-"`
	// Continuous also saves new writes every few seconds. It is only for a single-node Chroma, which restarts once.
	// +optional
	Continuous *ContinuousBackup `json:"continuous,omitempty"`
	// SkipReadBack saves the download of each full backup, for stores that charge for it. Then nothing proves that a backup
	// restores, and a damaged backup can replace a good one.
	// +optional
	SkipReadBack bool `json:"skipReadBack,omitempty"`
}

// BackupKeep says how many backups stay in the repository. A backup stays if at least one of the fields keeps it.
type BackupKeep struct {
	// Last keeps the last n backups.
	// +optional
	// +kubebuilder:validation:Minimum=1
	Last int32 `json:"last,omitempty"`
	// Daily keeps the last backup of each day, for the last n days with a backup.
	// +optional
	// +kubebuilder:validation:Minimum=1
	Daily int32 `json:"daily,omitempty"`
	// Weekly keeps the last backup of each week, for the last n weeks with a backup.
	// +optional
	// +kubebuilder:validation:Minimum=1
	Weekly int32 `json:"weekly,omitempty"`
	// Monthly keeps the last backup of each month, for the last n months with a backup.
	// +optional
	// +kubebuilder:validation:Minimum=1
	Monthly int32 `json:"monthly,omitempty"`
}

// StorageSource is what a new volume is filled with.
type StorageSource struct {
	// Backup to restore.
	Backup BackupSource `json:"backup"`
}

// BackupSource is a backup of any Chroma.
//
// +kubebuilder:validation:XValidation:rule=`!has(self.at) || !has(self.before)`,message="at and before exclude each other: keep at for the records of that second, or before for the last backup before that time",fieldPath=`.at`,reason=FieldValueForbidden
type BackupSource struct {
	// RepositorySecret has restic's environment variables, like RESTIC_REPOSITORY, RESTIC_PASSWORD and AWS_ACCESS_KEY_ID. You can delete it
	// when the Chroma is ready.
	RepositorySecret SecretReference `json:"repositorySecret"`
	// Of is the Chroma whose data is in the backup: its name, or its namespace and name, like apps/demo.
	// +kubebuilder:validation:MaxLength=127
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^([a-z0-9]([-a-z0-9]*[a-z0-9])?/)?[a-z0-9]([-a-z0-9]*[a-z0-9])?$')`,message="of must be the name of a Chroma, or its namespace and name, like apps/demo"
	Of string `json:"of"`
	// Snapshot is the ID of a backup, or latest.
	// +optional
	// +kubebuilder:default=latest
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^(latest|[0-9a-f]{4,64})$')`,message="snapshot must be latest, or the ID of a backup: at least 4 hexadecimal characters"
	Snapshot string `json:"snapshot,omitempty"`
	// Before restores the latest backup from before this time, like 2026-12-18T09:00:00Z.
	// +optional
	Before *metav1.Time `json:"before,omitempty"`
	// At restores the records as they were at the end of this second, like 2026-12-18T09:41:07Z. The history of a backup must cover it.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=64
	// +kubebuilder:validation:XValidation:rule=`self.matches(r'^[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(Z|[-+][0-9]{2}:[0-9]{2})$') && timestamp(self) > timestamp('1970-01-01T00:00:00Z')`,message="at must be a time in whole seconds with its time zone, like 2026-12-18T09:41:07Z or 2026-12-18T10:41:07+01:00"
	At *metav1.Time `json:"at,omitempty"`
	// ServiceAccountName of the Pod while it restores, for workload identity. Without this field and podMetadata, those of spec.backup count.
	// +optional
	ServiceAccountName ServiceAccountName `json:"serviceAccountName,omitempty"`
	// PodMetadata that the Pod has while it restores, in addition to spec.podMetadata.
	// +optional
	PodMetadata *PodMetadata `json:"podMetadata,omitempty"`
	// Resources of the Pod that writes a backup of records. Without this field, those of spec.backup count.
	// +optional
	Resources *Resources `json:"resources,omitempty"`
}

// BackupStatus describes a backup in the repository. The backup's Pod reports it as its termination message.
type BackupStatus struct {
	// Snapshot is the ID of the backup in the repository.
	Snapshot string `json:"snapshot"`
	// Time of the backup, which has all earlier writes.
	Time metav1.Time `json:"time"`
	// Size of the database in bytes, before compression.
	Size int64 `json:"size"`
	// Image of the server whose data is in the backup.
	// +optional
	Image string `json:"image,omitempty"`
	// Collections is the number of collections.
	// +optional
	Collections int64 `json:"collections,omitempty"`
	// Records of all collections.
	// +optional
	Records int64 `json:"records,omitempty"`
	// Message about a problem that did not stop the backup.
	// +optional
	Message string `json:"message,omitempty"`
	// Incomplete names what this backup lacks, like collections or agents of Vald. Such a backup is restored only by its ID. A long list ends with "…".
	// +optional
	// +listType=atomic
	Incomplete *[]string `json:"incomplete,omitempty"` // A pointer, so that programs can compare statuses with ==.
	// RepositoryDamage is what restic check reported after this backup. Older backups may not restore.
	// +optional
	RepositoryDamage string `json:"repositoryDamage,omitempty"`
	// CoversFrom is the first second that this backup can restore. Not set: only a restore can find it out.
	// +optional
	CoversFrom *metav1.Time `json:"coversFrom,omitempty"`
	// CoversTo is the last second that this backup can restore.
	// +optional
	CoversTo *metav1.Time `json:"coversTo,omitempty"`
	// Method is API if the backup has records that were read through the API. Not set: it has the files of a volume.
	// +optional
	Method BackupMethod `json:"method,omitempty"`
	// Loss is set after a backup had less than half the records of the one before, or an agent of Vald lost its index.
	// The message describes it.
	// +optional
	Loss *BackupLoss `json:"loss,omitempty"`
	// ConfirmedLoss is the ID of the earlier backup whose loss a user has confirmed with this backup. In a list, it
	// marks the first backup of a replaced volume, and each backup that is empty on purpose.
	// +optional
	ConfirmedLoss string `json:"confirmedLoss,omitempty"`
	// Replacement is the ID of the last restore that had replaced the volume when this backup began.
	// +optional
	Replacement string `json:"replacement,omitempty"`
	// Receipt names the state of the volume that is in the backup. Only the function and the agent read it.
	// +optional
	Receipt string `json:"receipt,omitempty"`
	// Behind is set if the volume had gone back in time. This backup is then incomplete.
	// +optional
	Behind *NewerBackup `json:"behind,omitempty"`
	// Agents of Vald with the numbers of their vectors, by the name of the Pod. Of very many agents, some are left out.
	// +optional
	// +mapType=atomic
	Agents *map[string]int64 `json:"agents,omitempty"`
	// Continues is the ID of a full backup. This backup is that one with the later steps of a continuous backup.
	// +optional
	Continues string `json:"continues,omitempty"`
	// NotLatest: a restore of latest would stop and ask for an ID, instead of choosing this backup.
	// +optional
	NotLatest bool `json:"notLatest,omitempty"`
	// OwnerUID is the UID of the object that was backed up. Only a list of the repository has it.
	// +optional
	OwnerUID string `json:"ownerUID,omitempty"`
	// ProvenAt is when the backup was read back from the store, and had the saved bytes. Not set: it was not proven.
	// +optional
	ProvenAt *metav1.Time `json:"provenAt,omitempty"`
}

// A BackupMethod says how the data got into a backup.
type BackupMethod string

// BackupThroughAPI is restored through the API of a running server, and never to a second.
const BackupThroughAPI BackupMethod = "API"

// IncompleteCollections of the backup. None: it restores all records.
func (s *BackupStatus) IncompleteCollections() []string {
	if s.Incomplete == nil {
		return nil
	}
	return *s.Incomplete
}

// Warnings about the repository, as sentences. Empty: there are none.
func (s *BackupStatus) Warnings() string {
	if s.RepositoryDamage == "" {
		return s.Message
	}
	return strings.TrimSpace(fmt.Sprintf("Older backups may not restore (%s). %s", s.RepositoryDamage, s.Message))
}

// A BackupFailureType says how an attempt to back up failed.
// +kubebuilder:validation:Enum=Failed;Overdue
type BackupFailureType string

// The types.
const (
	// BackupFailed: the attempt ended without a backup.
	BackupFailed BackupFailureType = "Failed"
	// BackupOverdue: the attempt had not ended an hour after its scheduled time.
	BackupOverdue BackupFailureType = "Overdue"
)

// BackupFailure is an attempt that saved no backup.
type BackupFailure struct {
	// Type is Failed or Overdue.
	Type BackupFailureType `json:"type"`
	// Time when the attempt was scheduled, or when its Pod was created.
	Time metav1.Time `json:"time"`
	// Message with the cause, if it is known.
	// +optional
	Message string `json:"message,omitempty"`
	// Damaged: SQLite has found damage in the copy of the database.
	// +optional
	Damaged bool `json:"damaged,omitempty"`
}

// BackupName of the CronJob, of the Service through which it reads the data, and of the Secret that users should create. The name of a
// CronJob has at most 52 characters, so a long name ends with a hash.
func BackupName(chroma string) string { return CronJobName(chroma, "-backup") }

// CronJobName is a name with a suffix. If that is too long for a CronJob, a hash replaces the end of the name.
func CronJobName(name, suffix string) string { return shortened(name, suffix, 52) }

// shortened is the name of a Chroma with a suffix. If that is too long, a hash replaces the end of the Chroma's name.
func shortened(chroma, suffix string, longest int) string {
	const hash = 9
	if len(chroma)+len(suffix) <= longest {
		return chroma + suffix
	}
	sum := fnv.New32a()
	_, _ = sum.Write([]byte(chroma)) // It never fails.
	return fmt.Sprintf("%s-%08x%s", strings.TrimRight(chroma[:longest-len(suffix)-hash], "-."), sum.Sum32(), suffix)
}
