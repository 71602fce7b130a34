package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Annotations of restores.
const (
	// AnnotationRestore is a request to restore as JSON, on a Chroma or a ValdOperatorRelease. kubectl chroma restore
	// sets it. It takes effect once, and removing it changes nothing.
	AnnotationRestore = Group + "/restore"
	// AnnotationRestoreID names the restore with which the server's Pod fills its volume.
	AnnotationRestoreID = Group + "/restore-id"
	// AnnotationRestoreStatus is a copy of status.restore on a Pod that restores, in case the status is lost.
	AnnotationRestoreStatus = Group + "/restore-status"
	// AnnotationNeedsData "true" keeps the server of a Pod from starting on an empty volume. Unlike AnnotationHasData,
	// it changes on a running Pod, because the init containers run again after a reboot of the Node.
	// On a PVC without a version record, it says that the volume has had data.
	AnnotationNeedsData = Group + "/needs-data"
)

// LabelClosed is in the selector of a Service while clients must not see the server. No Pod has it.
const LabelClosed = Group + "/closed-for-restore"

// RoleRestoreService is the Service through which a restore writes. The roles of its Pods begin with RoleRestorePod.
const (
	RoleRestoreService = "restore-service"
	RoleRestorePod     = "restore-pod-"
)

// RoleRestoreMark is the ConfigMap that tells the next object with the same name about an unfinished restore.
const RoleRestoreMark = "restore-mark"

// RestoreMarkName is the name of that ConfigMap.
func RestoreMarkName(name string) string { return CronJobName(name, "-unfinished-restore") }

// RoleReplacementBackup is the Job that makes the data of a replaced volume the latest backup.
const RoleReplacementBackup = "replacement-backup"

// ReplacementBackupName is the name of that Job.
func ReplacementBackupName(name string) string { return CronJobName(name, "-backup-restored") }

// ContainerRestore is the container that restores, in the server's Pod or in a Pod of its own.
const ContainerRestore = "restore"

// RestoreName is the name of that Service, and begins the names of those Pods.
func RestoreName(name string) string { return CronJobName(name, "-restore") }

// A RestoreRequest asks the function to restore a backup into an object that exists.
type RestoreRequest struct {
	// ID must equal status.nextRestoreID. So a request takes effect once, also if its annotation gets into Git.
	ID string `json:"id"`
	// Cancel ends the last restore. The object then serves the data that it has. It needs no other field.
	Cancel bool `json:"cancel,omitempty"`

	// Of is restic's host, as NAME or NAMESPACE/NAME. The name of a Vald begins with "vald:".
	Of string `json:"of,omitempty"`
	// Snapshot is the ID of a backup, or latest.
	Snapshot string `json:"snapshot,omitempty"`
	// RepositorySecret is the name of the Secret with restic's variables.
	RepositorySecret string `json:"repositorySecret,omitempty"`
	// ServiceAccountName, PodMetadata and Resources are those of the Pod. If they are not set, spec.backup counts.
	ServiceAccountName ServiceAccountName `json:"serviceAccountName,omitempty"`
	PodMetadata        *PodMetadata       `json:"podMetadata,omitempty"`
	Resources          *Resources         `json:"resources,omitempty"`

	// LostPVC is the UID in status.pvcUID. When that PVC is gone, the function creates a new one and fills it.
	LostPVC string `json:"lostPVC,omitempty"`
	// Replace declares the loss: the function stops the server once that PVC is being deleted, and backs up the
	// restored data. It needs LostPVC, unless the Chroma has no volume, or one that a restore has yet to fill.
	Replace bool `json:"replace,omitempty"`
	// At restores the records as they were at the end of this second. It needs Replace.
	At *metav1.Time `json:"at,omitempty"`
	// Existing says what becomes of the records that the object has.
	Existing ExistingRecords `json:"existing,omitempty"`
	Choice   RestoreChoice   `json:"choice,omitzero"`
}

// A RestoreChoice chooses and renames collections, like the flags of kubectl chroma copy.
type RestoreChoice struct {
	Tenants      []string `json:"tenants,omitempty"`
	Databases    []string `json:"databases,omitempty"`
	Collections  []string `json:"collections,omitempty"`
	ToTenant     string   `json:"toTenant,omitempty"`
	ToDatabase   string   `json:"toDatabase,omitempty"`
	ToCollection string   `json:"toCollection,omitempty"`
	RenameKeys   []string `json:"renameKeys,omitempty"`
}

// All says whether the choice leaves nothing of a backup out.
func (c RestoreChoice) All() bool { return len(c.Tenants)+len(c.Databases)+len(c.Collections) == 0 }

// ExistingRecords says what a restore does with records that differ from the backup. It never deletes one.
type ExistingRecords string

// The choices.
const (
	// RefuseExisting writes nothing if there are such records.
	RefuseExisting ExistingRecords = ""
	// KeepExisting writes only the missing records.
	KeepExisting ExistingRecords = "Keep"
	// OverwriteExisting gives them the content of the backup.
	OverwriteExisting ExistingRecords = "Overwrite"
)

// Repairs says whether the request is for an object whose clients continue. Such an object stays Ready.
func (r RestoreRequest) Repairs() bool { return r.Existing != RefuseExisting || !r.Choice.All() }

// RestoreStatus is the state of the last restore.
type RestoreStatus struct {
	// ID of the request, source for spec.storage.source, on-create for spec.backup.restoreOnCreate, emptied for a
	// volume that has lost its data, or interrupted for a restore that a deleted object has left unfinished.
	ID string `json:"id"`
	// Request is the value of the annotation restore, if it has started the restore.
	// +optional
	Request string `json:"request,omitempty"`
	// Phase is Choosing, Filling, Checking or Writing, and in the end Succeeded, StartedEmpty, KeptData, Refused,
	// Failed or Cancelled.
	Phase RestorePhase `json:"phase"`
	// Data is InUse, Partial or New. With the last two, the object is not Ready and has no backups.
	Data RestoreData `json:"data"`
	// Snapshot is the ID of the backup whose records are written. It is chosen once.
	// +optional
	Snapshot string `json:"snapshot,omitempty"`
	// Pod that works on the phase, or did so last. While Filling, the server's Pod does.
	// +optional
	Pod string `json:"pod,omitempty"`
	// Attempts counts the Pods that have failed or were interrupted.
	// +optional
	Attempts int32 `json:"attempts,omitempty"`
	// Failures counts the errors in this phase. A drain or a lost Node is none.
	// +optional
	Failures int32 `json:"failures,omitempty"`
	// Message is the last result or error of the agent.
	// +optional
	Message string `json:"message,omitempty"`
	// Time of the last change of the phase, or of the last failure.
	Time metav1.Time `json:"time"`
	// StuckSince is when a restore into a server in use began to wait for anything but a backup.
	// +optional
	StuckSince *metav1.Time `json:"stuckSince,omitempty"`
	// Agents of Vald with the numbers of their vectors after the restore. Of very many agents, some are left out.
	// +optional
	// +mapType=atomic
	Agents *map[string]int64 `json:"agents,omitempty"`
	// EmptiedPVC is the UID of a PVC whose volume has lost its data, until a server is ready again.
	// +optional
	EmptiedPVC string `json:"emptiedPVC,omitempty"`
	// OnCreate says that the object began with spec.backup.restoreOnCreate, which then counts as true while the spec omits it.
	// +optional
	OnCreate bool `json:"onCreate,omitempty"`
	// Replacement is set if the restore replaces the data of a single node. It is Restoring, then BackingUp, and in the
	// end BackedUp or NotBackedUp.
	// +optional
	Replacement ReplacementState `json:"replacement,omitempty"`
}

// A ReplacementState says how far the restored data is from being the latest backup.
type ReplacementState string

// The states.
const (
	ReplacementRestoring ReplacementState = "Restoring"
	ReplacementBackingUp ReplacementState = "BackingUp"
	ReplacementBackedUp  ReplacementState = "BackedUp"
	// ReplacementNotBackedUp leaves the abandoned data as the latest backup, until another backup succeeds.
	ReplacementNotBackedUp ReplacementState = "NotBackedUp"
)

// IDs of the restores that have no request.
const (
	RestoreFromSource  = "source"
	RestoreOnCreate    = "on-create"
	RestoreEmptied     = "emptied"
	RestoreInterrupted = "interrupted"
)

// A RestorePhase says how far a restore is.
type RestorePhase string

// The phases.
const (
	// RestoreChoosing looks for a backup before Vald is deployed.
	RestoreChoosing RestorePhase = "Choosing"
	// RestoreFilling chooses a backup in the server's Pod, and restores its files before the server starts.
	RestoreFilling RestorePhase = "Filling"
	// RestoreChecking chooses a backup and compares it with the server. It writes nothing.
	RestoreChecking RestorePhase = "Checking"
	// RestoreWriting writes records through the API, and verifies them.
	RestoreWriting RestorePhase = "Writing"

	RestoreSucceeded RestorePhase = "Succeeded"
	// RestoreStartedEmpty has found that the repository has no backup of the object.
	RestoreStartedEmpty RestorePhase = "StartedEmpty"
	// RestoreKeptData has found that the new object has data.
	RestoreKeptData RestorePhase = "KeptData"
	// RestoreRefused has written nothing. With failures, errors were the cause.
	RestoreRefused RestorePhase = "Refused"
	// RestoreFailed can have written a part of the backup.
	RestoreFailed    RestorePhase = "Failed"
	RestoreCancelled RestorePhase = "Cancelled"
)

// RestoreData says how much of its data an object has.
type RestoreData string

// The states.
const (
	// DataInUse is all the data that the object should have, or that a user has accepted.
	DataInUse RestoreData = "InUse"
	// DataPartial is a part of a backup, in a server that clients can reach.
	DataPartial RestoreData = "Partial"
	// DataNew is nothing or a part of a backup, in a new server. The clients of a Chroma cannot reach it.
	DataNew RestoreData = "New"
)

// Runs says whether the function still works on the restore. The status can be nil.
func (s *RestoreStatus) Runs() bool {
	return s != nil &&
		(s.Phase == RestoreChoosing || s.Phase == RestoreFilling || s.Phase == RestoreChecking || s.Phase == RestoreWriting)
}

// AwaitsServer says whether Filling has its result, and only the start of the server is left. The status can be nil.
func (s *RestoreStatus) AwaitsServer() bool {
	return s != nil && s.Phase == RestoreFilling && s.Message != ""
}

// LacksData says whether a restore has left the object empty or half filled. The status can be nil.
func (s *RestoreStatus) LacksData() bool { return s != nil && s.Data != DataInUse }

// AwaitsBackup says whether only the backup of the restored data is left. The status can be nil.
func (s *RestoreStatus) AwaitsBackup() bool { return s != nil && s.Replacement == ReplacementBackingUp }
