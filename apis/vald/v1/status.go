package v1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A Phase of a ValdOperatorRelease. Each phase has a condition of the same name.
type Phase string

// The phases, in order.
const (
	PhaseWaitingClusterCreate Phase = "WaitingClusterCreate"
	PhaseWaitingCreateVrs     Phase = "WaitingCreateVrs"
	PhaseCompleted            Phase = "Completed"
)

// ValdOperatorReleaseStatus is the observed state.
type ValdOperatorReleaseStatus struct {
	// Phase is the current phase.
	// +optional
	Phase Phase `json:"phase,omitempty"`

	// Progress through the phases.
	// +optional
	Progress *Progress `json:"progress,omitempty"`

	// ObservedGeneration of the object that this status describes.
	// +optional
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// ManagedGeneration is the generation at the last change of the spec by a user. The ValdReleases have it as a label. Unlike
	// metadata.generation, it does not change when Crossplane writes to the spec.
	// +optional
	ManagedGeneration int64 `json:"managedGeneration,omitempty"`

	// SpecHash is the hash of the spec of ManagedGeneration, without what Crossplane writes to it.
	// +optional
	SpecHash string `json:"specHash,omitempty"`

	// Clusters of all entries, active or not, in the order of the spec. A removed cluster stays while the deletion of its Vald is held.
	// +optional
	// +listType=atomic
	Clusters []ClusterStatus `json:"clusters,omitempty"`

	// OldDeliveries are no longer in the spec. They stay until the new Valds are deployed and a user has confirmed the switch.
	// +optional
	// +listType=atomic
	OldDeliveries []Delivery `json:"oldDeliveries,omitempty"`

	// Backup is the last successful backup. It has the vectors of all agents.
	// +optional
	Backup *chroma.BackupStatus `json:"backup,omitempty"`

	// IncompleteBackup is the last backup, if it lacks the vectors of an agent.
	// +optional
	IncompleteBackup *chroma.BackupStatus `json:"incompleteBackup,omitempty"`

	// BackupFailure is the last attempt that saved no backup. It stays until a backup is saved.
	// +optional
	BackupFailure *chroma.BackupFailure `json:"backupFailure,omitempty"`

	// Restore is the state of the last restore.
	// +optional
	Restore *chroma.RestoreStatus `json:"restore,omitempty"`

	// NextRestoreID is the id that the next request in the annotation restore needs.
	// +optional
	NextRestoreID string `json:"nextRestoreID,omitempty"`

	// FirstStarts says when each agent in this cluster started before it first served. A later start is a restart.
	// +optional
	// +mapType=atomic
	FirstStarts map[string]metav1.Time `json:"firstStarts,omitempty"`

	// Restarts has the last three restarts of each agent that no user has handled, the latest first.
	// +optional
	// +mapType=atomic
	Restarts map[string][]metav1.Time `json:"restarts,omitempty"`

	// LossHandledAt is the time of the last successful restore, or of the last backup that confirmed a loss.
	// +optional
	LossHandledAt *metav1.Time `json:"lossHandledAt,omitempty"`

	// Retries of writes that the API server refused.
	// +optional
	// +listType=map
	// +listMapKey=role
	Retries []chroma.Retry `json:"retries,omitempty"`

	// Conditions are declared by Crossplane, which writes them: the generated XRD leaves them out.
	// +optional
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Progress through the phases.
type Progress struct {
	// Total number of phases.
	Total int64 `json:"total"`
	// Completed is the number of phases whose condition is True.
	Completed int64 `json:"completed"`
}

// Delivery of a ValdRelease to a cluster.
type Delivery struct {
	// Cluster is the name of the cluster.
	Cluster string `json:"cluster"`
	// ProviderConfig that leads to the cluster. Empty: the ValdRelease is beside the ValdOperatorRelease.
	// +optional
	ProviderConfig string `json:"providerConfig,omitempty"`
}

// ClusterStatus is one cluster and its ValdRelease.
type ClusterStatus struct {
	// Name of the cluster.
	Name string `json:"name"`
	// ID of the cluster.
	// +optional
	ID string `json:"id,omitempty"`
	// Role of its entry.
	// +optional
	Role string `json:"role,omitempty"`
	// Active is true if the entry of the cluster is active.
	Active bool `json:"active"`
	// Release is the name of its ValdRelease.
	// +optional
	Release string `json:"release,omitempty"`
	// ProviderConfig that leads to the cluster. Empty: the ValdRelease is beside the ValdOperatorRelease.
	// +optional
	ProviderConfig string `json:"providerConfig,omitempty"`
	// Created is true if the ValdRelease exists in the cluster to which it is delivered.
	Created bool `json:"created"`
	// Agents is the number of agents.
	// +optional
	Agents int64 `json:"agents,omitempty"`
	// CPU that one agent requests.
	// +optional
	CPU string `json:"cpu,omitempty"`
	// Memory that one agent requests.
	// +optional
	Memory string `json:"memory,omitempty"`
	// Volume is the size of the volume of one agent, if it has one.
	// +optional
	Volume string `json:"volume,omitempty"`
	// Deployed says whether the Vald Helm Operator has installed the ValdRelease. Missing: the operator has not reported yet.
	// +optional
	Deployed *bool `json:"deployed,omitempty"`
	// Reason that the Vald Helm Operator reports, like InstallSuccessful or UpgradeError.
	// +optional
	Reason string `json:"reason,omitempty"`
	// Ready says whether the agents and the gateway serve. Missing: the function cannot see them.
	// +optional
	Ready *bool `json:"ready,omitempty"`
	// ServingAgents is the number of agents when all of them were last ready. It is missing while Vald does not serve.
	// +optional
	ServingAgents int64 `json:"servingAgents,omitempty"`
	// Index has the settings in the ValdRelease, without manual edits.
	// +optional
	Index *Index `json:"index,omitempty"`
	// HeldChange is the id of a change that the function holds, for the annotation vald.vdaas.org/allow-change.
	// +optional
	HeldChange string `json:"heldChange,omitempty"`
	// Defaults is Safe for a new Vald, and Operator for one from the Vald Operator or from an earlier release.
	// +optional
	Defaults DefaultSet `json:"defaults,omitempty"`
	// Network says who can connect to the gateway.
	// +optional
	Network *chroma.NetworkStatus `json:"network,omitempty"`
}

// A DefaultSet has the values of a Vald that nobody has chosen. A Vald keeps its set, because other values could restart and empty it.
type DefaultSet string

// The sets.
const (
	// DefaultsSafe are those of a new Vald.
	DefaultsSafe DefaultSet = "Safe"
	// DefaultsOperator are those of the Vald Operator.
	DefaultsOperator DefaultSet = "Operator"
)

// Index has the settings that the stored vectors depend on.
type Index struct {
	// Dimension of the vectors.
	Dimension int64 `json:"dimension"`
	// DistanceType is the longest name of the distance function.
	DistanceType string `json:"distanceType"`
	// ObjectType of the elements of a vector.
	ObjectType string `json:"objectType"`
}
