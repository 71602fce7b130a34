package v1alpha1

// A VolumeState says in which state the agent found the volume when it prepared the volume for the server.
// +kubebuilder:validation:Enum=Empty;Intact;IndexRebuilt;IndexDamaged;IndexNotBuilt;LogIncomplete;NotChecked;Refused;DatabaseDamaged;ServerStalled
type VolumeState string

// The states.
const (
	// VolumeEmpty: no server has opened the volume yet.
	VolumeEmpty VolumeState = "Empty"
	// VolumeIntact: all indexes are intact, and a power failure cannot lose records.
	VolumeIntact VolumeState = "Intact"
	// VolumeIndexRebuilt: the agent rebuilt damaged indexes from the log. No record is lost.
	VolumeIndexRebuilt VolumeState = "IndexRebuilt"
	// VolumeIndexDamaged: an index is damaged, and the log cannot restore all its vectors.
	VolumeIndexDamaged VolumeState = "IndexDamaged"
	// VolumeIndexNotBuilt: the log has all records of a damaged index, but the memory limit or the volume is too small to build it.
	VolumeIndexNotBuilt VolumeState = "IndexNotBuilt"
	// VolumeLogIncomplete: the indexes are intact, but the log lacks vectors. A power failure can damage an index for good.
	VolumeLogIncomplete VolumeState = "LogIncomplete"
	// VolumeNotChecked: the agent could not read the volume. The server starts all the same.
	VolumeNotChecked VolumeState = "NotChecked"
	// VolumeRefused: the version of the server cannot open the data, or the volume was emptied, so the agent does not let the server start.
	VolumeRefused VolumeState = "Refused"
	// VolumeDatabaseDamaged: SQLite finds damage in chroma.sqlite3. The agent changes no data, and the server starts all the same.
	VolumeDatabaseDamaged VolumeState = "DatabaseDamaged"
	// VolumeServerStalled: the running server no longer applies its log, or may have torn indexes. The agent repairs that at the next start.
	VolumeServerStalled VolumeState = "ServerStalled"
)

// VolumeStatus is what the agent reported when it prepared the volume. The kubelet passes it on as the termination message of the
// container "prepare", so its JSON has at most 1,024 bytes.
type VolumeStatus struct {
	// State of the volume.
	State VolumeState `json:"state"`
	// WasEmpty: no server had opened the volume. A new volume that the agent does not protect has this field instead of the state Empty.
	// +optional
	WasEmpty bool `json:"wasEmpty,omitempty"`
	// Emptied: the volume has lost its database, although a server had data on it.
	// +optional
	Emptied bool `json:"emptied,omitempty"`
	// Unwritable says why the agent cannot write to the volume: ReadOnly or OtherUser. Not set: it can.
	// +optional
	Unwritable Unwritable `json:"unwritable,omitempty"`
	// SparseReady: the agent has prepared a new volume for a server with sparse vectors, like VecturaDB. An older agent does not protect
	// such a volume, and does not set this field.
	// +optional
	SparseReady bool `json:"sparseReady,omitempty"`
	// Collections whose index was rebuilt, is damaged, or lacks vectors in the log, or whose log the server does not apply.
	// A long list ends with "…".
	// +optional
	// +listType=atomic
	Collections []string `json:"collections,omitempty"`
	// Message with more details, like an error.
	// +optional
	Message string `json:"message,omitempty"`
	// SuspectVectors: the agent took vectors from a damaged index, so some of them can be old or torn.
	// +optional
	SuspectVectors bool `json:"suspectVectors,omitempty"`
	// Fault says why the agent refuses all writes: DiskFull, QuotaExceeded, DiskError, WriteLock or NoAnswer. Not set: it refuses none.
	// +optional
	Fault Fault `json:"fault,omitempty"`
	// Restart: the agent asks the function to replace the Pod, because a new server would end a stall or a fault.
	// +optional
	Restart bool `json:"restart,omitempty"`
	// WithoutWAL: SQLite's WAL mode does not work on this volume, for example on NFS. Without it, backups are not possible.
	// +optional
	WithoutWAL bool `json:"withoutWAL,omitempty"`
	// Versions has the highest version of each product that opened the data. Empty: the volume does not show it.
	// +optional
	Versions map[Product]string `json:"versions,omitempty"`
	// LastProduct opened the data last, with LastVersion.
	// +optional
	LastProduct Product `json:"lastProduct,omitempty"`
	// LastVersion of lastProduct that opened the data.
	// +optional
	LastVersion string `json:"lastVersion,omitempty"`
	// HistoryShortened: the volume was short of space, so the log keeps less history than spec.storage.history.
	// +optional
	HistoryShortened bool `json:"historyShortened,omitempty"`
	// Receipt names the state of the volume at the last start. The function compares it with that of the last backup.
	// +optional
	Receipt string `json:"receipt,omitempty"`
	// Needs of the server for space and memory. Not set: it has enough.
	// +optional
	Needs *Needs `json:"needs,omitempty"`
	// Compact is the result of the last request to compact the volume.
	// +optional
	Compact *CompactResult `json:"compact,omitempty"`
}

// Unwritable is why no server can write to a volume.
type Unwritable string

const (
	// VolumeReadOnly is mounted read-only, for example after an error of its file system.
	VolumeReadOnly Unwritable = "ReadOnly"
	// VolumeOfOtherUser has a folder or a file that the user of the Pod may not change.
	VolumeOfOtherUser Unwritable = "OtherUser"
)

// A Fault keeps a running server from storing writes.
type Fault string

// The faults.
const (
	// FaultDiskFull: the file system has no space left.
	FaultDiskFull Fault = "DiskFull"
	// FaultQuotaExceeded: a quota of the file system allows no more data.
	FaultQuotaExceeded Fault = "QuotaExceeded"
	// FaultDiskError: the disk has returned an error.
	FaultDiskError Fault = "DiskError"
	// FaultWriteLock: SQLite's write lock stays taken, and the transaction makes no progress.
	FaultWriteLock Fault = "WriteLock"
	// FaultNoAnswer: the server no longer answers its heartbeat.
	FaultNoAnswer Fault = "NoAnswer"
)

// HadNoData says whether no server had opened the volume when the agent prepared it.
func (s *VolumeStatus) HadNoData() bool { return s.State == VolumeEmpty || s.WasEmpty }
