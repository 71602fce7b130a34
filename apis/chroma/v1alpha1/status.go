package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// A Phase summarizes the state of a Chroma.
// +kubebuilder:validation:Enum=Creating;Migrating;Ready;Updating;Hibernated;Failed
type Phase string

// The phases.
const (
	PhaseCreating  Phase = "Creating"
	PhaseMigrating Phase = "Migrating" // distributed only
	PhaseReady     Phase = "Ready"
	PhaseUpdating  Phase = "Updating"
	// PhaseHibernated: spec.hibernate stopped the server.
	PhaseHibernated Phase = "Hibernated"
	PhaseFailed     Phase = "Failed"
)

// WALAtStop says whether a Pod with the agent leaves the database in WAL mode.
type WALAtStop string

// What can become of WAL mode.
const (
	WALEnds  WALAtStop = "Ends"
	WALStays WALAtStop = "Stays"
)

// ChromaStatus is the observed state.
type ChromaStatus struct {
	// Phase is Creating, Migrating (distributed only), Ready, Updating, Hibernated or Failed.
	// +optional
	Phase Phase `json:"phase,omitempty"`
	// Image of the last ready Pod.
	// +optional
	Image string `json:"image,omitempty"`
	// DataVersion is the highest version of dataProduct that may have opened the data. The function raises it before it creates
	// the Pod of a newer version.
	// +optional
	DataVersion string `json:"dataVersion,omitempty"`
	// DataProduct is the product that opened the data last: chroma or vecturadb.
	// +optional
	DataProduct Product `json:"dataProduct,omitempty"`
	// DataVersions has the highest version of each product that may have opened the data.
	// +optional
	DataVersions map[Product]string `json:"dataVersions,omitempty"`
	// DataAhead are the products whose recorded version has not yet been ready.
	// +optional
	// +listType=atomic
	DataAhead []Product `json:"dataAhead,omitempty"`
	// DataAttempt is set while a version is recorded whose Pod does not exist yet. The version does not count if it never starts.
	// +optional
	// +structType=atomic
	DataAttempt *DataAttempt `json:"dataAttempt,omitempty"`
	// DataBefore is only in a status that an earlier release has stored. The function moves its value to dataAttempt.
	// +optional
	DataBefore string `json:"dataBefore,omitempty"`
	// DataRecord identifies the version record: "<UID of the PVC>/<serial number>". An annotation of the PVC has the same value.
	// +optional
	DataRecord string `json:"dataRecord,omitempty"`
	// DataSchema is the schema of the version record.
	// +optional
	DataSchema int64 `json:"dataSchema,omitempty"`
	// DataVersionUnknown is true if an unknown version may have opened the data. An image without an exact version ran, or the PVC
	// has no version record.
	// +optional
	DataVersionUnknown bool `json:"dataVersionUnknown,omitempty"`
	// DataVersionUnknownIncident is the code of this incident. To end it: kubectl chroma incident show NAME
	// +optional
	DataVersionUnknownIncident string `json:"dataVersionUnknownIncident,omitempty"`
	// DataIncidentsSettled are incidents that a declaration ended, while their Pod still runs.
	// +optional
	// +listType=atomic
	DataIncidentsSettled []string `json:"dataIncidentsSettled,omitempty"`
	// RecoveryImage is the image that the server restarts with while the function refuses spec.image.
	// +optional
	RecoveryImage string `json:"recoveryImage,omitempty"`
	// DefaultImage is the default image of the function when the Chroma was created. It is used if spec.image is empty.
	// +optional
	DefaultImage string `json:"defaultImage,omitempty"`

	// Endpoint for clients. It begins with https if the Pod of the server uses TLS.
	// +optional
	Endpoint string `json:"endpoint,omitempty"`
	// IssuedTokensSecret has the tokens of spec.access.clients for the server. While it is set, the server requires tokens, even without that list.
	// +optional
	IssuedTokensSecret string `json:"issuedTokensSecret,omitempty"`
	// Network says who can connect to the endpoint.
	// +optional
	Network *NetworkStatus `json:"network,omitempty"`
	// Pod that runs the server.
	// +optional
	Pod string `json:"pod,omitempty"`
	// PodUID is the UID of the last observed Pod.
	// +optional
	PodUID string `json:"podUID,omitempty"`
	// Node of the last observed Pod. If this Pod is missing, the function creates no other Pod until the node is Ready, deleted or
	// marked as out of service.
	// +optional
	Node string `json:"node,omitempty"`
	// PVC is the PersistentVolumeClaim with the data.
	// +optional
	PVC string `json:"pvc,omitempty"`
	// PVCUID is the UID of the PVC. The function uses a PVC with another UID only if a user restored this PVC with its version
	// record, or after kubectl chroma volume accept.
	// +optional
	PVCUID string `json:"pvcUID,omitempty"`
	// AcceptedPVC is the last value of the annotation accept-pvc that took effect. A value takes effect only once.
	// +optional
	AcceptedPVC string `json:"acceptedPVC,omitempty"`
	// ClaimUID is only in a status that an earlier release has stored. The function moves its value to pvcUID.
	// +optional
	ClaimUID string `json:"claimUID,omitempty"`
	// AcceptedClaim is only in a status that an earlier release has stored. The function moves its value to acceptedPVC.
	// +optional
	AcceptedClaim string `json:"acceptedClaim,omitempty"`
	// Volume is what the agent reported when it last prepared the volume for the server.
	// +optional
	Volume *VolumeStatus `json:"volume,omitempty"`
	// WALAtStop says what becomes of SQLite's WAL mode when the last Pod with the agent stops. Ends: the agent switches
	// it off. Stays: it may stay on, which is a risk for a server without the agent.
	// +optional
	WALAtStop WALAtStop `json:"walAtStop,omitempty"`
	// Sizes that the volume and the memory have now. Only a Chroma with spec.storage.maxSize or spec.maxMemory gets them.
	// +optional
	Sizes *Sizes `json:"sizes,omitempty"`
	// LastKill is when the server last ran out of memory. It stays for an hour, or until the limit is raised.
	// +optional
	LastKill *Kill `json:"lastKill,omitempty"`
	// LastCleanup is when the function last restarted the server to free what deleted data held. It stays for ten minutes.
	// +optional
	LastCleanup *metav1.Time `json:"lastCleanup,omitempty"`
	// Compact is the result of the last request in the annotation compact that has ended.
	// +optional
	Compact *CompactResult `json:"compact,omitempty"`
	// EarlierCompactRequests are the last values of the annotation compact before that one. A value takes effect only once.
	// +optional
	// +listType=atomic
	EarlierCompactRequests []string `json:"earlierCompactRequests,omitempty"`
	// Restored is what the agent reported when it filled the volume: the backup, and what it lacks.
	// +optional
	Restored string `json:"restored,omitempty"`
	// Backup is the last successful backup. It restores all records.
	// +optional
	Backup *BackupStatus `json:"backup,omitempty"`
	// IncompleteBackup is the last backup, if it lacks a part of the data.
	// +optional
	IncompleteBackup *BackupStatus `json:"incompleteBackup,omitempty"`
	// BackupFailure is the last attempt that saved no backup. It stays until a backup is saved.
	// +optional
	BackupFailure *BackupFailure `json:"backupFailure,omitempty"`
	// Restore is the state of the last restore.
	// +optional
	Restore *RestoreStatus `json:"restore,omitempty"`
	// NextRestoreID is the id that the next request in the annotation restore needs.
	// +optional
	NextRestoreID string `json:"nextRestoreID,omitempty"`
	// PVCDeletionPolicy in effect. It follows the spec within seconds.
	// +optional
	PVCDeletionPolicy PVCDeletionPolicy `json:"pvcDeletionPolicy,omitempty"`
	// LastReadySpec has the fields of the last spec whose Pod was ready, as JSON. If the API server refuses a new Pod, the
	// function starts the server with these fields.
	// +optional
	LastReadySpec string `json:"lastReadySpec,omitempty"`
	// ObservedGeneration of the spec that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Retries of writes that the API server refused.
	// +optional
	// +listType=map
	// +listMapKey=role
	Retries []Retry `json:"retries,omitempty"`

	// Version that all components run. Distributed only.
	// +optional
	Version string `json:"version,omitempty"`
	// VersionHistory has the versions that migrated the database, oldest first. Distributed only.
	// +optional
	// +listType=atomic
	VersionHistory []string `json:"versionHistory,omitempty"`
	// MigratedVersion is the newest version that migrated the database. Distributed only.
	// +optional
	MigratedVersion string `json:"migratedVersion,omitempty"`
	// MigratedDatabase is the database of versionHistory, as <host>:<port>/<database>. Distributed only.
	// +optional
	MigratedDatabase string `json:"migratedDatabase,omitempty"`
	// DatabaseIdentity identifies migratedDatabase by what Postgres reports, as <system identifier>/<database>. Distributed only.
	// +optional
	DatabaseIdentity string `json:"databaseIdentity,omitempty"`
	// Bucket with the data, as <endpoint>/<bucket>. Distributed only.
	// +optional
	Bucket string `json:"bucket,omitempty"`
	// RefusedDataChange is the change of the database or bucket that the function refuses, as "<old> -> <new>". To allow it, set the
	// annotation allow-data-change to this value. Distributed only.
	// +optional
	RefusedDataChange string `json:"refusedDataChange,omitempty"`
	// Components of a distributed Chroma. Each entry has the name of a Deployment or StatefulSet, the replicas that it should have,
	// the ready replicas, and the members of its MemberList, if it has one. It is a list. The schema has no type, because the API
	// server must also accept the map that the first release stored.
	// +optional
	Components []ComponentStatus `json:"components,omitempty"`
	// Repairs of a distributed Chroma, by component.
	// +optional
	Repairs map[string]Repair `json:"repairs,omitempty"`
	// PassedChecks says which checks have worked. Only such a check makes the Chroma unready when it fails. Distributed only.
	// +optional
	PassedChecks *PassedChecks `json:"passedChecks,omitempty"`
	// StalledCollections are up to five collections whose indexing stands still. Distributed only.
	// +optional
	// +listType=atomic
	StalledCollections []CollectionReference `json:"stalledCollections,omitempty"`
	// OutdatedCollections are the IDs of up to five collections of which Postgres has an earlier state than the bucket. Distributed only.
	// +optional
	// +listType=atomic
	OutdatedCollections []string `json:"outdatedCollections,omitempty"`
	// LostCollections are the IDs of up to five collections whose latest files the bucket lacks. Distributed only.
	// +optional
	// +listType=atomic
	LostCollections []string `json:"lostCollections,omitempty"`
	// Restart is the last value of the annotation restart. Distributed only.
	// +optional
	Restart string `json:"restart,omitempty"`

	// Conditions are declared by Crossplane, which writes them: the generated XRD leaves them out.
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// DataAttempt to start a server with a version that is recorded. Its other fields are the version record without that version.
type DataAttempt struct {
	// State is Recorded, or Sent after the function has sent the Pod to Crossplane.
	State string `json:"state"`
	// Record identifies the version record, like dataRecord.
	Record string `json:"record"`
	// Versions has the highest version of each product that may have opened the data.
	// +optional
	Versions map[Product]string `json:"versions,omitempty"`
	// Product that opened the data last.
	// +optional
	Product Product `json:"product,omitempty"`
	// Ahead are the products whose version has not yet been ready.
	// +optional
	// +listType=atomic
	Ahead []Product `json:"ahead,omitempty"`
	// IncidentsSettled are incidents that a declaration ended.
	// +optional
	// +listType=atomic
	IncidentsSettled []string `json:"incidentsSettled,omitempty"`
	// RecoveryImage of the version record.
	// +optional
	RecoveryImage string `json:"recoveryImage,omitempty"`
}

// Retry of a write that the API server refused: after 10 s, 20 s, 40 s, then every minute.
type Retry struct {
	// Role of the composed resource.
	Role string `json:"role"`
	// Attempts that were refused.
	Attempts int32 `json:"attempts"`
	// Last is the time of the last refusal.
	Last metav1.Time `json:"last"`
	// Refused is a hash of the refused content, or the agent's image for the role agent. Other content is tried immediately.
	// +optional
	Refused string `json:"refused,omitempty"`
	// Message of the API server, if it is known.
	// +optional
	Message string `json:"message,omitempty"`
	// Tried in the last reconciliation. If the write was not refused again, it succeeded.
	// +optional
	Tried bool `json:"tried,omitempty"`
}

// ComponentStatus of a distributed Chroma.
type ComponentStatus struct {
	// Name of the Deployment or StatefulSet.
	Name string `json:"name"`
	// Replicas that the component should have.
	Replicas int32 `json:"replicas"`
	// Ready replicas.
	Ready int32 `json:"ready"`
	// Members of the MemberList, if the component has one.
	// +optional
	Members *int32 `json:"members,omitempty"`
}

// Repair of a component of a distributed Chroma.
type Repair struct {
	// UnreadySince is when the component stopped being ready.
	// +optional
	UnreadySince *metav1.Time `json:"unreadySince,omitempty"`
	// Restarted is when the function restarted the component.
	// +optional
	Restarted *metav1.Time `json:"restarted,omitempty"`
	// Reason of the restart.
	// +optional
	Reason string `json:"reason,omitempty"`
}
