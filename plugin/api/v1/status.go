package v1

import (
	"strings"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// The output of status has the kind KindStatus with a name, and KindStatusList without.
const (
	KindStatus     = "Status"
	KindStatusList = "StatusList"
)

// Status of one Chroma or ValdOperatorRelease, with its composed resources.
type Status struct {
	Header
	// The kind of the object: Chroma or ValdOperatorRelease.
	Of string `json:"of"`
	// The namespace of the object.
	Namespace string `json:"namespace"`
	// The name of the object.
	Name string `json:"name"`
	// The mode of a Chroma: single-node or distributed.
	Mode string `json:"mode,omitempty"`
	// The XChroma that Crossplane created for a claim.
	Composite string `json:"composite,omitempty"`
	// The phase in the status of the object.
	Phase string `json:"phase,omitempty"`
	// When the object was created.
	Created string `json:"created,omitempty"`
	// Whether the server is ready and Crossplane can reconcile the object.
	Healthy bool `json:"healthy"`
	// The most important information, in one or two sentences.
	Headline string `json:"headline"`
	// The reason of the most important problem. Empty if there is none.
	Attention string `json:"attention,omitempty"`
	// How to fix this problem, the best fix first.
	NextSteps []NextStep `json:"nextSteps,omitempty"`

	// The address for clients in the cluster.
	Endpoint string `json:"endpoint,omitempty"`
	// Who can use the server.
	Access string `json:"access,omitempty"`
	// Who can connect to a Chroma, or to the Vald in this cluster.
	Network *Network `json:"network,omitempty"`
	// The entries in the Secrets with tokens that the agent ignores. Missing if the user cannot read the Secrets.
	InvalidClients []Client `json:"invalidClients,omitempty"`
	// The images of a single-node Chroma, or the versions of a distributed Chroma.
	Image Image `json:"image"`
	// The data of a single-node Chroma.
	Data *Data `json:"data,omitempty"`
	// The PVC of a single-node Chroma.
	PVC *PVC `json:"pvc,omitempty"`
	// What the volume of a single-node Chroma has. Missing if the agent does not answer.
	Volume *Volume `json:"volume,omitempty"`
	// How far a single-node Chroma has grown. Missing without spec.storage.maxSize and spec.maxMemory.
	Growth *Growth `json:"growth,omitempty"`
	// The Pod of a single-node Chroma.
	Pod *Pod `json:"pod,omitempty"`
	// The gateway of a Chroma.
	Gateway *Gateway `json:"gateway,omitempty"`
	// The backups. Missing without spec.backup, unless the status still has a backup.
	Backups *Backups `json:"backups,omitempty"`
	// The last restore. Missing if there was none.
	Restore *Restore `json:"restore,omitempty"`
	// The components of a distributed Chroma.
	Components []Component `json:"components,omitempty"`
	// Up to five collections of a distributed Chroma whose indexing stands still.
	StalledCollections []StalledCollection `json:"stalledCollections,omitempty"`
	// The clusters of a ValdOperatorRelease.
	Clusters []Cluster `json:"clusters,omitempty"`
	// The Pods and vectors of a ValdOperatorRelease in this cluster.
	Vald *Vald `json:"vald,omitempty"`
	// The composed resources. For a distributed Chroma only with --verbose.
	Resources []Resource `json:"resources,omitempty"`

	// The conditions in the status of the object.
	Conditions []Condition `json:"conditions,omitempty"`
	// The conditions that the function would set now, according to the plugin.
	Decision []Condition `json:"decision,omitempty"`
	// The parts of Crossplane that reconcile the object.
	Crossplane Crossplane `json:"crossplane"`
	// Writes that the API server refused. The function tries them again.
	Retries []Retry `json:"retries,omitempty"`
	// The events of the object and its composed resources, oldest first.
	Events []Event `json:"events,omitempty"`
	// What the plugin could not read or compare.
	Notes []string `json:"notes,omitempty"`
}

// StalledCollection is a collection whose indexing stands still.
type StalledCollection struct {
	// The ID of the collection.
	ID string `json:"id"`
	// The tenant of the collection. Missing if its name or that of the database has unusual characters.
	Tenant string `json:"tenant,omitempty"`
	// The database of the collection.
	Database string `json:"database,omitempty"`
	// The name of the collection. Missing if no frontend has told it.
	Name string `json:"name,omitempty"`
	// The number of writes that are not indexed. Missing if no frontend has told it.
	Backlog *int64 `json:"backlog,omitempty"`
}

// NextStep is a fix.
type NextStep struct {
	// What the command does. Without a command, the whole advice.
	Why string `json:"why"`
	// The command to type, if there is one.
	Command string `json:"command,omitempty"`
}

// String is the step on one line, with the command at its end.
func (s NextStep) String() string {
	if s.Command == "" {
		return s.Why
	}
	return strings.TrimRight(s.Why, ".:") + ": " + s.Command
}

// Image has the images of a single-node Chroma. For a distributed Chroma it has versions instead.
type Image struct {
	// The image in the spec, or the default image that the Chroma was created with.
	Wanted string `json:"wanted,omitempty"`
	// The image of the current Pod.
	Running string `json:"running,omitempty"`
	// The image of the last Pod that was ready.
	LastReady string `json:"lastReady,omitempty"`
	// The image that a server restarts with while the function refuses the image in the spec.
	Recovery string `json:"recovery,omitempty"`
}

// Data describes which versions opened the data.
type Data struct {
	// The product that opened the data last: chroma or vecturadb.
	Product string `json:"product,omitempty"`
	// The highest version of this product that may have opened the data.
	Version string `json:"version,omitempty"`
	// The highest version of each product.
	Versions map[string]string `json:"versions,omitempty"`
	// The data format, or unknown if the plugin does not know the version.
	Format string `json:"format,omitempty"`
	// Whether an unknown version may have opened the data.
	Unknown bool `json:"unknown,omitempty"`
	// The code of the open incident, while the version is unknown.
	Incident string `json:"incident,omitempty"`
	// Whether this version was recorded, but its server has not been ready yet.
	Ahead bool `json:"ahead,omitempty"`
	// The UID of the PVC and the serial number of the version record.
	Record string `json:"record,omitempty"`
}

// PVC is the PVC with the data.
type PVC struct {
	// The name of the PVC.
	Name string `json:"name"`
	// The UID of the PVC with the data. A PVC with the same name and another UID has other data.
	UID string `json:"uid,omitempty"`
	// The phase of the PVC: Pending, Bound or Lost.
	Phase string `json:"phase,omitempty"`
	// The requested size.
	Requested string `json:"requested,omitempty"`
	// The size of the volume.
	Capacity string `json:"capacity,omitempty"`
	// The StorageClass of the PVC.
	StorageClass string `json:"storageClass,omitempty"`
	// The deletion policy in the spec: Retain or Delete.
	Policy string `json:"policy,omitempty"`
	// The deletion policy in effect now.
	PolicyInEffect string `json:"policyInEffect,omitempty"`
	// Whether the PVC does not exist.
	Missing bool `json:"missing,omitempty"`
	// Whether the PVC is being deleted. Kubernetes waits until no Pod uses it.
	Deleting bool `json:"deleting,omitempty"`
	// Why the plugin could not read the PVC. The PVC may exist.
	Unreadable string `json:"unreadable,omitempty"`
}

// Volume describes the data on the volume of a running server.
type Volume struct {
	// The size of the volume, in bytes.
	Size int64 `json:"size"`
	// The free space of the file system, in bytes.
	Free int64 `json:"free"`
	// The unused space inside the database, in bytes. Records and the log use it first, but an index cannot use it.
	FreePages int64 `json:"freePages,omitempty"`
	// The space that new data may still take before the server refuses it, in bytes. Missing if the agent cannot tell.
	Room *int64 `json:"room,omitempty"`
	// The number of collections.
	Collections int64 `json:"collections"`
	// The number of records in all collections.
	Records int64 `json:"records"`
	// The size of the log, in bytes.
	LogSize int64 `json:"logSize"`
	// Whether the server keeps the log. Without the log, a damaged index cannot be rebuilt.
	LogKept bool `json:"logKept"`
	// Whether the agent cannot read the data format. Then collections, records, logSize and logKept are missing.
	ContentUnknown bool `json:"contentUnknown,omitempty"`
	// What the agent found before the server started, like Intact. The states are those of status.volume.state.
	State string `json:"state,omitempty"`
	// Why the agent refuses all writes, like DiskFull. The causes are those of status.volume.fault.
	Fault string `json:"fault,omitempty"`
	// The names of the collections that this state is about.
	Affected []string `json:"affected,omitempty"`
	// Whether the names of collections are left out, because the user cannot read a token for the whole server, or cannot forward a port.
	OnlyTotals bool `json:"onlyTotals,omitempty"`
	// Whether the volume had no data before the server started.
	WasEmpty bool `json:"wasEmpty,omitempty"`
	// Whether SQLite's WAL mode does not work on the volume, as on NFS.
	WithoutWAL bool `json:"withoutWAL,omitempty"`
	// The first second that a backup made now could restore. Missing if the log has no history.
	HistorySince string `json:"historySince,omitempty"`
	// Whether the history is shorter than spec.storage.history, because the volume was short of space.
	HistoryShortened bool `json:"historyShortened,omitempty"`
	// Why the agent does not compact the log. Without historySince, this is also why there is no history.
	NotCompacted string `json:"notCompacted,omitempty"`
	// What kubectl chroma compact would do. Missing if the agent cannot compact the volume.
	Compact *CompactEstimate `json:"compact,omitempty"`
	// An estimate of the memory that the server needs for all indexes, in bytes. The server itself needs about 100 MB more.
	IndexMemory int64 `json:"indexMemory,omitempty"`
	// The part of indexMemory for deleted collections, in bytes. A restart frees it.
	DeletedIndexMemory int64 `json:"deletedIndexMemory,omitempty"`
	// Up to ten collections that need the most memory. Missing with onlyTotals.
	Largest []CollectionSize `json:"largest,omitempty"`
	// Each tenant that has collections, by its memory. Missing with onlyTotals.
	Tenants []TenantSize `json:"tenants,omitempty"`
	// The memory limit of the server's container, in bytes. Missing if it has none.
	MemoryLimit int64 `json:"memoryLimit,omitempty"`
	// Whether the server with all indexes needs more than 80 % of its memory limit.
	NearMemoryLimit bool `json:"nearMemoryLimit,omitempty"`
	// How many files the server may open. Missing if the agent does not see the process of the server.
	OpenFilesLimit int64 `json:"openFilesLimit,omitempty"`
	// Whether the server with all indexes needs more than 80 % of that limit, or of 1,024 if the limit is unknown.
	NearOpenFilesLimit bool `json:"nearOpenFilesLimit,omitempty"`
	// Whether vectors can be old or torn. Before this server started, the agent found or suspected a damaged index, or a log that had lost writes.
	SuspectVectors bool `json:"suspectVectors,omitempty"`
}

// TenantSize says how much a tenant uses.
type TenantSize struct {
	// The name of the tenant.
	Name string `json:"name"`
	// The number of its collections.
	Collections int64 `json:"collections"`
	// The number of its records.
	Records int64 `json:"records"`
	// An estimate of the memory that its indexes need, in bytes.
	Memory int64 `json:"memory"`
	// An estimate of the space that its indexes, records and history take on the volume, in bytes.
	Disk int64 `json:"disk"`
}

// CollectionSize says how large a collection is.
type CollectionSize struct {
	// The tenant of the collection.
	Tenant string `json:"tenant"`
	// The database of the collection.
	Database string `json:"database"`
	// The name of the collection.
	Name string `json:"name"`
	// The number of its records.
	Records int64 `json:"records"`
	// An estimate of the memory that its index needs, in bytes.
	Memory int64 `json:"memory"`
}

// Growth compares the present sizes of a Chroma with their ceilings. A size without a ceiling is missing.
type Growth struct {
	// The size that the PVC requests, like 20Gi.
	Size string `json:"size,omitempty"`
	// The ceiling in spec.storage.maxSize.
	MaxSize string `json:"maxSize,omitempty"`
	// The memory limit of the server, like 4Gi.
	Memory string `json:"memory,omitempty"`
	// The ceiling in spec.maxMemory.
	MaxMemory string `json:"maxMemory,omitempty"`
}

// CompactEstimate says what kubectl chroma compact would do.
type CompactEstimate struct {
	// The space that it would give back, in bytes.
	Frees int64 `json:"frees"`
	// The free space that it needs meanwhile, in bytes. Free pages of the database do not count.
	Needs int64 `json:"needs"`
	// The folders *.damaged and lost-*. They can have deleted vectors, and only --remove-folders removes them.
	Folders []string `json:"folders,omitempty"`
}

// Pod of the server.
type Pod struct {
	// The name of the Pod.
	Name string `json:"name"`
	// The node of the Pod.
	Node string `json:"node,omitempty"`
	// The phase of the Pod.
	Phase string `json:"phase,omitempty"`
	// Whether the server in the Pod is ready.
	Ready bool `json:"ready"`
	// How often the container was restarted.
	Restarts int64 `json:"restarts"`
	// Why the container waits or has ended, like CrashLoopBackOff.
	State string `json:"state,omitempty"`
	// When the Pod was created.
	Created string `json:"created,omitempty"`
	// Whether the Pod is being deleted.
	Deleting bool `json:"deleting,omitempty"`
	// Why the plugin could not read the Pod. The Pod may exist.
	Unreadable string `json:"unreadable,omitempty"`
	// What the agent does before the server starts, according to its log.
	Progress *Progress `json:"progress,omitempty"`
}

// Progress of the agent's current step.
type Progress struct {
	// The step: WaitForVolume, Download, CheckDatabase, CheckIndexes, CompleteLog, BuildIndex, CompleteHistory, Rewind, CompactLog or ShrinkDatabase.
	Step string `json:"step"`
	// The collection that the step works on.
	Collection string `json:"collection,omitempty"`
	// How much of the total is finished.
	Done int64 `json:"done"`
	// The number of bytes, tables, collections or records of the step. 0 if it is unknown.
	Total int64 `json:"total"`
}

// Component of a distributed Chroma.
type Component struct {
	// The name of the component, as in the spec.
	Name string `json:"name"`
	// The tier of the component. A tier starts when the earlier tier is ready.
	Tier string `json:"tier,omitempty"`
	// How many Pods the component should have.
	Wanted int32 `json:"wanted"`
	// How many Pods are ready.
	Ready int32 `json:"ready"`
	// How many Pods are in the MemberList, if the component has one.
	Members *int32 `json:"members,omitempty"`
}

// Cluster of a ValdOperatorRelease.
type Cluster struct {
	// The role of the infrastructure entry, like blue.
	Role string `json:"role,omitempty"`
	// The name of the cluster.
	Name string `json:"name"`
	// The id of the cluster.
	ID string `json:"id,omitempty"`
	// Whether the infrastructure entry is active.
	Active bool `json:"active"`
	// Whether the spec no longer has this Vald. It stays until the new one is deployed and you confirm the switch.
	Old bool `json:"old,omitempty"`
	// The ValdRelease of the cluster, or the Object that delivers it to another cluster.
	Release string `json:"release,omitempty"`
	// Whether the Vald Helm Operator has deployed the ValdRelease. Missing if it has not reported yet.
	Deployed *bool `json:"deployed,omitempty"`
	// The reason that the Vald Helm Operator reports, like InstallError.
	Reason string `json:"reason,omitempty"`
	// Whether the agents and the gateway serve. Missing if the function cannot see them.
	Ready *bool `json:"ready,omitempty"`
	// The id of the change that the function holds.
	HeldChange string `json:"heldChange,omitempty"`
	// The number of agents.
	Agents int64 `json:"agents,omitempty"`
	// The CPU that one agent requests.
	CPU string `json:"cpu,omitempty"`
	// The memory that one agent requests.
	Memory string `json:"memory,omitempty"`
	// The size of the volume of one agent.
	Volume string `json:"volume,omitempty"`
}

// Resource is a composed resource, or a Pod of one.
type Resource struct {
	// The name of the resource in the composition.
	Role string `json:"role"`
	// The kind and name of the object.
	Object string `json:"object"`
	// The state, like ready.
	State string `json:"state"`
}

// Retry of a write that the API server refused.
type Retry struct {
	// The name of the resource in the composition.
	Role string `json:"role"`
	// How many attempts were refused.
	Attempts int32 `json:"attempts"`
	// The time of the last attempt.
	Last string `json:"last,omitempty"`
	// The message of the API server, if it is known.
	Message string `json:"message,omitempty"`
}

// Condition of an object.
type Condition struct {
	// The type of the condition.
	Type string `json:"type"`
	// True, False or Unknown.
	Status string `json:"status"`
	// The reason. To see what it means: kubectl chroma explain REASON
	Reason string `json:"reason,omitempty"`
	// The message.
	Message string `json:"message,omitempty"`
	// When the status of the condition last changed.
	Since string `json:"since,omitempty"`
	// Finding that the message was printed from. It is not printed, and only the function's own answers have it.
	Finding finding.Finding `json:"-"`
}

// Crossplane has the parts of Crossplane that reconcile the object.
type Crossplane struct {
	// Whether the annotation crossplane.io/paused pauses the reconciliation.
	Paused bool `json:"paused,omitempty"`
	// The name of the Composition.
	Composition string `json:"composition,omitempty"`
	// The name of the CompositionRevision.
	Revision string `json:"revision,omitempty"`
	// The Function that the Composition calls.
	Function *Function `json:"function,omitempty"`
}

// Function is the Function that the Composition calls.
type Function struct {
	// The name of the Function.
	Name string `json:"name"`
	// The package with its version.
	Package string `json:"package,omitempty"`
	// Whether the Function is not installed.
	Missing bool `json:"missing,omitempty"`
	// The status of its condition Installed.
	Installed string `json:"installed,omitempty"`
	// The status of its condition Healthy.
	Healthy string `json:"healthy,omitempty"`
	// Why the Function is not healthy.
	Message string `json:"message,omitempty"`
}

// Event of an object.
type Event struct {
	// The kind and name of the object.
	Object string `json:"object"`
	// Whether the event is a warning.
	Warning bool `json:"warning,omitempty"`
	// The reason.
	Reason string `json:"reason"`
	// The message.
	Message string `json:"message"`
	// How often the event happened.
	Count int64 `json:"count"`
	// When the event last happened.
	Last string `json:"last,omitempty"`
	// Whether a probe failed only because its Pod started or stopped, or the container report has restarted to deliver a report.
	Routine bool `json:"routine,omitempty"`
}

// StatusList is the table that status prints without a name.
type StatusList struct {
	Header
	// The objects, sorted by namespace and name.
	Items []Summary `json:"items"`
	// What the plugin could not read.
	Notes []string `json:"notes,omitempty"`
}

// Summary is one line of the table.
type Summary struct {
	// The kind of the object: Chroma or ValdOperatorRelease.
	Of string `json:"of"`
	// The namespace of the object.
	Namespace string `json:"namespace"`
	// The name of the object.
	Name string `json:"name"`
	// The mode of a Chroma: single-node or distributed.
	Mode string `json:"mode,omitempty"`
	// The phase in the status of the object.
	Phase string `json:"phase,omitempty"`
	// The image of the last ready server, or the version of a distributed Chroma.
	Image string `json:"image,omitempty"`
	// The product that opened the data last: chroma or vecturadb.
	Product string `json:"product,omitempty"`
	// The highest version that may have opened the data.
	Data string `json:"data,omitempty"`
	// The reason of the most important problem. Empty if there is none.
	Attention string `json:"attention,omitempty"`
	// Whether the condition RestartPending is True.
	RestartPending bool `json:"restartPending,omitempty"`
	// The code of the open incident.
	Incident string `json:"incident,omitempty"`
	// The address for clients in the cluster.
	Endpoint string `json:"endpoint,omitempty"`
	// When the object was created.
	Created string `json:"created,omitempty"`
}
