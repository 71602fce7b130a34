package v1

import (
	apiextensionsv1 "k8s.io/apiextensions-api/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A LogLevel of Vald. Empty: the level of defaults, or else of the configuration.
// +kubebuilder:validation:Enum="";debug;info;warn;error;fatal
type LogLevel string

// ValdOperatorRelease generates one ValdRelease for each cluster of its active infrastructure entries.
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=vor,scope=Namespaced
// +kubebuilder:printcolumn:name="PHASE",type=string,JSONPath=`.status.phase`
// +kubebuilder:printcolumn:name="COMPLETED",type=integer,JSONPath=`.status.progress.completed`
// +kubebuilder:printcolumn:name="TOTAL",type=integer,JSONPath=`.status.progress.total`
type ValdOperatorRelease struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec ValdOperatorReleaseSpec `json:"spec"`
	// +optional
	Status ValdOperatorReleaseStatus `json:"status,omitempty"`
}

// ValdOperatorReleaseSpec is the desired state.
// +kubebuilder:validation:XValidation:rule="self.infrastructure.all(i, i.clusters.all(c, self.infrastructure.exists_one(j, j.clusters.exists(d, d.name == c.name))))",message="the name of a cluster must be unique in the object: each cluster gets a ValdRelease with its name",fieldPath=".infrastructure"
type ValdOperatorReleaseSpec struct {
	// Infrastructure lists groups of clusters, with their machines.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	Infrastructure []Infrastructure `json:"infrastructure"`

	// VectorEngine describes the Vald in each cluster.
	VectorEngine VectorEngine `json:"vectorEngine"`

	// Backup saves the vectors of the Vald that serves, on a schedule. It needs the delivery Local in the settings of the installation: with
	// Objects, the condition BackupReady refuses it.
	// +optional
	// +kubebuilder:validation:XValidation:rule=`!has(self.continuous)`,message="continuous is only for a single-node Chroma: remove it",fieldPath=`.continuous`,reason=FieldValueForbidden
	Backup *chroma.Backup `json:"backup,omitempty"`
}

// Infrastructure is a group of clusters with the same role and machines.
// +kubebuilder:validation:XValidation:rule="self.clusters.all(c, self.clusters.exists_one(d, d.name == c.name))",message="the name of a cluster must be unique in the object: each cluster gets a ValdRelease with its name",fieldPath=".clusters"
type Infrastructure struct {
	// Role is any word, like green, blue, hot or standby. It becomes a label of the ValdReleases.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')",message="must be a valid label value"
	Role string `json:"role"`

	// Type of the clusters, for information. It becomes a label of the ValdReleases.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$')",message="must be a valid label value"
	Type string `json:"type"`

	// Active entries get ValdReleases.
	Active bool `json:"active"`

	// Clusters of this group.
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	Clusters []Cluster `json:"clusters"`

	// NodePools by type. The pool general is required, and hosts the gateway, the discoverer and the index manager. The pool agent
	// is optional, and hosts the agents. Without it, the agents run in the general pool. If it has no machines, the agents get their
	// number and size from the general pool, and the condition FieldsIgnored warns you. Other keys have no effect.
	// +kubebuilder:validation:MaxProperties=16
	// +kubebuilder:validation:XValidation:rule="'general' in self",message="a pool named general is required: it hosts the gateway, the discoverer and the index manager"
	NodePools map[string]NodePool `json:"nodePools"`
}

// Cluster is one Kubernetes cluster.
type Cluster struct {
	// ID of the cluster. Another system can fill it in. The function generates no ValdRelease until every active cluster has an id.
	// +optional
	// +kubebuilder:default=""
	// +kubebuilder:validation:MaxLength=253
	ID string `json:"id"`

	// Name of the cluster. Its ValdRelease is named "<namespace>-<name>", at most 63 characters.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=61
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*$')",message="must be valid in the name of an object: lowercase letters, digits, '-' and '.', with a letter or digit first and last"
	Name string `json:"name"`
}

// NodePool is a group of equal machines.
type NodePool struct {
	// Name of the pool, for information.
	// +optional
	// +kubebuilder:default=""
	Name string `json:"name"`

	// Replicas is the number of machines.
	// +kubebuilder:validation:Minimum=0
	Replicas int64 `json:"replicas"`

	// MachineResource describes one machine.
	MachineResource MachineResource `json:"machineResource"`
}

// MachineResource describes one machine.
type MachineResource struct {
	// Name of the machine type, for information.
	// +optional
	// +kubebuilder:default=""
	Name string `json:"name"`

	// CPU of the machine, like 8 or 3920m.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+]?[0-9]{3}') && isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0",message="must be a quantity that is not negative, like 8 or 3920m"
	CPU string `json:"cpu"`

	// Memory of the machine, like 32Gi.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="!self.matches('[eE][-+]?[0-9]{3}') && isQuantity(self) && quantity(self).compareTo(quantity('0')) >= 0",message="must be a quantity that is not negative, like 32Gi"
	Memory string `json:"memory"`

	// Storage of the machine, for information.
	// +optional
	Storage string `json:"storage,omitempty"`
}

// VectorEngine describes the Vald in each cluster.
type VectorEngine struct {
	// Name, for information.
	Name string `json:"name"`

	// Vald has the settings of Vald.
	Vald Vald `json:"vald"`
}

// Vald has the settings of Vald.
type Vald struct {
	// Defaults of all components.
	// +optional
	// +kubebuilder:default={}
	Defaults Defaults `json:"defaults"`

	// Agent stores the vectors and their index.
	Agent Agent `json:"agent"`

	// Indexer builds and saves the indexes.
	// +optional
	// +kubebuilder:default={}
	Indexer Indexer `json:"indexer"`

	// Gateway serves the clients.
	Gateway Gateway `json:"gateway"`

	// Discoverer finds the agents.
	// +optional
	// +kubebuilder:default={}
	Discoverer Discoverer `json:"discoverer"`

	// Overlay sets fields of the ValdReleases that have no field here. It starts at the root of a ValdRelease, with spec. Objects
	// are merged, arrays are replaced, and null removes a field. Name, namespace, apiVersion and kind cannot change.
	// Apply a null with kubectl apply --server-side: a plain apply drops it.
	// +optional
	// +nullable
	// +kubebuilder:validation:Type=object
	// +kubebuilder:pruning:PreserveUnknownFields
	Overlay *apiextensionsv1.JSON `json:"overlay,omitempty"`
}

// Defaults of all components.
type Defaults struct {
	// LogLevel of all components.
	// +optional
	LogLevel LogLevel `json:"logLevel,omitempty"`
}

// Agent stores the vectors and their index.
type Agent struct {
	// LogLevel of the agents.
	// +optional
	LogLevel LogLevel `json:"logLevel,omitempty"`

	// NGT is the index.
	NGT NGT `json:"ngt"`

	// PersistentVolume stores the index. Empty: a new Vald has volumes, and one with the defaults of the Vald Operator has none.
	// +optional
	PersistentVolume *PersistentVolume `json:"persistentVolume,omitempty"`
}

// NGT is the index of an agent.
type NGT struct {
	// Dimension of the vectors.
	// +kubebuilder:validation:Minimum=2
	Dimension int64 `json:"dimension"`

	// DistanceType is the distance function.
	// +optional
	// +kubebuilder:default=l2
	// +kubebuilder:validation:Enum=l1;l2;ang;angle;ham;hamming;cos;cosine;poincare;poinc;lorentz;loren;jac;jaccard;spjac;sparsejaccard;norml2;normalizedl2;normang;normalizedangle;normcos;normalizedcosine;dotproduct;innerproduct;dp;ip
	DistanceType string `json:"distanceType"`

	// ObjectType of the elements of a vector.
	// +optional
	// +kubebuilder:default=float
	// +kubebuilder:validation:Enum=float;float16;uint8
	ObjectType string `json:"objectType"`

	// CreationEdgeSize is the number of edges that a new node of the graph gets. Default: 50, and 20 with the defaults of the Vald Operator.
	// +optional
	CreationEdgeSize int64 `json:"creationEdgeSize"`

	// SearchEdgeSize is the number of edges of a node that a search follows. Default: 100, and 10 with the defaults of the Vald Operator.
	// +optional
	SearchEdgeSize int64 `json:"searchEdgeSize"`
}

// PersistentVolume stores the index of an agent.
type PersistentVolume struct {
	// Enabled is true if the agents have volumes.
	Enabled bool `json:"enabled"`

	// StorageClass of the volumes. Empty: the class in vald.config in the settings of the installation, or else the default class of the cluster.
	// With the defaults of the Vald Operator, that is the class standard.
	// +optional
	StorageClass string `json:"storageClass,omitempty"`

	// AccessMode of the volumes. Empty: the mode in vald.config in the settings of the installation.
	// +optional
	AccessMode string `json:"accessMode,omitempty"`
}

// Indexer builds and saves the indexes, with the index manager or with two CronJobs.
type Indexer struct {
	// LogLevel of the indexer.
	// +optional
	LogLevel LogLevel `json:"logLevel,omitempty"`

	// Manager selects the index manager, which uses the durations. If false, two CronJobs use the schedules.
	// +optional
	// +kubebuilder:default=true
	Manager bool `json:"manager"`

	// Concurrency is the number of agents that build their index at the same time.
	// +optional
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	Concurrency int64 `json:"concurrency"`

	// IndexDuration is the time between two builds. Only with manager. Default: 20s, and 1h with the defaults of the Vald Operator.
	// +optional
	IndexDuration string `json:"indexDuration"`

	// SaveDuration is the time between two saves of the indexed vectors. Only with manager and volumes.
	// Default: 1m, and 1h with the defaults of the Vald Operator.
	// +optional
	SaveDuration string `json:"saveDuration"`

	// IndexSchedule of the CronJob that builds the indexes. Only without manager.
	// +optional
	// +kubebuilder:default="* * * * *"
	IndexSchedule string `json:"indexSchedule"`

	// SaveSchedule of the CronJob that saves the indexes. Only without manager.
	// Default: every minute, and every three hours with the defaults of the Vald Operator.
	// +optional
	SaveSchedule string `json:"saveSchedule"`

	// IndexSuspend suspends the CronJob that builds the indexes.
	// +optional
	// +kubebuilder:default=false
	IndexSuspend bool `json:"indexSuspend"`

	// SaveSuspend suspends the CronJob that saves the indexes.
	// +optional
	// +kubebuilder:default=false
	SaveSuspend bool `json:"saveSuspend"`
}

// Gateway serves the clients.
type Gateway struct {
	// LogLevel of the gateway.
	// +optional
	LogLevel LogLevel `json:"logLevel,omitempty"`

	// IndexReplica is the number of agents that store each vector. The condition FieldsIgnored warns you if there are fewer agents.
	// +kubebuilder:validation:Minimum=1
	IndexReplica int64 `json:"indexReplica"`

	// ServiceType of the gateway. Empty: the type in vald.config in the settings of the installation, or else ClusterIP.
	// With the defaults of the Vald Operator, that is NodePort.
	// +optional
	// +kubebuilder:validation:Enum="";ClusterIP;NodePort;LoadBalancer
	ServiceType string `json:"serviceType,omitempty"`

	// Ingress to the gateway.
	// +optional
	Ingress *Ingress `json:"ingress,omitempty"`
}

// Ingress to the gateway.
type Ingress struct {
	// Enabled creates an Ingress, unless vald.config in the settings of the installation forbids it.
	// +optional
	Enabled bool `json:"enabled,omitempty"`

	// Host of the ingress.
	// +optional
	Host string `json:"host,omitempty"`
}

// Discoverer finds the agents.
type Discoverer struct {
	// LogLevel of the discoverer.
	// +optional
	LogLevel LogLevel `json:"logLevel,omitempty"`

	// Kind of workload: DaemonSet or Deployment.
	// +optional
	// +kubebuilder:default=DaemonSet
	// +kubebuilder:validation:Enum=DaemonSet;Deployment
	Kind string `json:"kind"`
}
