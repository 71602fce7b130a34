package v1beta1

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Input has the settings of the function for one step of a Composition. All fields are optional.
//
// +kubebuilder:object:root=true
// +kubebuilder:storageversion
// +kubebuilder:resource:categories=crossplane
type Input struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Images says which images may run.
	// +optional
	Images *Images `json:"images,omitempty"`

	// PVCs has the settings of the PVCs of single-node Chromas.
	// +optional
	PVCs *PVCs `json:"pvcs,omitempty"`

	// Security of the single-node server's Pod.
	// +optional
	Security *Security `json:"security,omitempty"`

	// Agent checks and repairs the volumes of single-node Chromas.
	// +optional
	Agent *Agent `json:"agent,omitempty"`

	// Checks of the Postgres and the bucket of distributed Chromas.
	// +optional
	Checks *Checks `json:"checks,omitempty"`

	// Vald has the settings of ValdOperatorReleases.
	// +optional
	Vald *Vald `json:"vald,omitempty"`
}

// Images says which images may run.
type Images struct {
	// Default image for a new Chroma without spec.image: an exact version from an allowed repository. Empty: the environment
	// variable CHROMA_DEFAULT_IMAGE of the function, or else docker.io/chromadb/chroma:1.5.9. If the function cannot use the
	// default, only the Chromas that need it do not start.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Default string `json:"default,omitempty"`

	// Allowed repositories: a repository, "<path>/*" for every repository below a path, or "*" for all. Empty: the environment
	// variable CHROMA_ALLOWED_IMAGES of the function, or else the repositories of Chroma, VecturaDB and distributed Chroma.
	// +optional
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=512
	// +listType=atomic
	Allowed []string `json:"allowed,omitempty"`

	// Products maps a repository, like a mirror, to the product that it contains: chroma or vecturadb. Without an entry, each Chroma
	// with an image from this repository needs spec.product.
	// +optional
	// +kubebuilder:validation:MaxProperties=256
	Products map[string]Product `json:"products,omitempty"`
}

// A Product that a repository contains.
// +kubebuilder:validation:Enum=chroma;vecturadb
type Product string

// PVCs has the settings of the PVCs of single-node Chromas.
type PVCs struct {
	// ProviderConfigRef is the configuration that provider-kubernetes uses to write PVCs. It must point to this cluster.
	// Empty: the ClusterProviderConfig function-chroma, or default with the manifests of earlier releases.
	// +optional
	ProviderConfigRef *ProviderConfigReference `json:"providerConfigRef,omitempty"`

	// AccessMode of new PVCs. Existing PVCs keep their access mode. With ReadWriteOncePod, Kubernetes lets only one Pod use the
	// volume, if the CSI driver supports it.
	// +optional
	// +kubebuilder:default=ReadWriteOnce
	// +kubebuilder:validation:Enum=ReadWriteOnce;ReadWriteOncePod
	AccessMode corev1.PersistentVolumeAccessMode `json:"accessMode,omitempty"`
}

// A ProviderConfigKind of provider-kubernetes.
// +kubebuilder:validation:Enum=ProviderConfig;ClusterProviderConfig
type ProviderConfigKind string

// The kinds.
const (
	ProviderConfigKindNamespaced ProviderConfigKind = "ProviderConfig"
	ProviderConfigKindCluster    ProviderConfigKind = "ClusterProviderConfig"
)

// ProviderConfigReference names a configuration of provider-kubernetes.
type ProviderConfigReference struct {
	// Kind of the configuration: ProviderConfig, in the namespace of the Chroma, or ClusterProviderConfig.
	// +optional
	// +kubebuilder:default=ClusterProviderConfig
	Kind ProviderConfigKind `json:"kind,omitempty"`

	// Name of the configuration.
	// +optional
	// +kubebuilder:default=default
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Name string `json:"name,omitempty"`
}

// An IDAssignment says who chooses the user and groups of a Pod.
// +kubebuilder:validation:Enum=Function;Platform
type IDAssignment string

// The assignments.
const (
	IDAssignmentFunction IDAssignment = "Function"
	IDAssignmentPlatform IDAssignment = "Platform"
)

// Security of the single-node server's Pod. The Pod never runs as root, and its root file system is always read-only.
//
// +kubebuilder:validation:XValidation:rule="!has(self.assignment) || self.assignment != 'Platform' || !(has(self.runAsUser) || has(self.runAsGroup) || has(self.fsGroup))",message="with assignment Platform leave out runAsUser, runAsGroup and fsGroup: the platform assigns them"
type Security struct {
	// Assignment says who assigns the user and the groups. Function: the function sets the numbers below. Platform: the function
	// sets none, and the platform assigns them, like OpenShift.
	// +optional
	// +kubebuilder:default=Function
	Assignment IDAssignment `json:"assignment,omitempty"`

	// RunAsUser of the server. Never 0.
	// +optional
	// +kubebuilder:validation:Minimum=1
	RunAsUser *int64 `json:"runAsUser,omitempty"`

	// RunAsGroup of the server.
	// +optional
	// +kubebuilder:validation:Minimum=1
	RunAsGroup *int64 `json:"runAsGroup,omitempty"`

	// FSGroup that owns the volume. Without it, the server cannot write to a volume that belongs to root.
	// +optional
	// +kubebuilder:validation:Minimum=1
	FSGroup *int64 `json:"fsGroup,omitempty"`
}

// An AgentMode says whether new Pods have the agent.
// +kubebuilder:validation:Enum=Enabled;Disabled
type AgentMode string

// The modes.
const (
	AgentModeEnabled  AgentMode = "Enabled"
	AgentModeDisabled AgentMode = "Disabled"
)

// Agent checks and repairs the volumes of single-node Chromas. It runs in the Pod of each server, before and while the server runs.
// A change takes effect when the Pod is replaced.
type Agent struct {
	// Mode is Enabled or Disabled.
	// +optional
	// +kubebuilder:default=Enabled
	Mode AgentMode `json:"mode,omitempty"`

	// Image of the agent, like a copy in a mirror. It must have the version of the function, so change it with each upgrade.
	// Empty: the image of the function.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	Image string `json:"image,omitempty"`

	// PullSecrets are the names of the Secrets for the registry of the image. Each namespace with a Chroma needs them. Kubernetes
	// then ignores the pull secrets of the ServiceAccount, so add those for the image of Chroma.
	// +optional
	// +kubebuilder:validation:MaxItems=16
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=atomic
	PullSecrets []string `json:"pullSecrets,omitempty"`

	// Resources of the agent's container watch, which is the proxy in front of the server. Default: requests of 100m CPU and 64Mi
	// memory, and limits of 1 CPU and 256Mi. If the LimitRanges and quotas of the namespace lack the room, the default limits are
	// lower. The container report needs 50m and 32Mi more. If that does not fit, both containers share these resources.
	// +optional
	Resources *AgentResources `json:"resources,omitempty"`
}

// AgentResources are the CPU and memory of the agent.
type AgentResources struct {
	// Requests are what the scheduler reserves.
	// +optional
	Requests corev1.ResourceList `json:"requests,omitempty"`

	// Limits are the most that the agent can use.
	// +optional
	Limits corev1.ResourceList `json:"limits,omitempty"`
}

// A CheckMode says whether the function connects to the Postgres and the bucket of a distributed Chroma.
// +kubebuilder:validation:Enum=Enabled;Disabled
type CheckMode string

// The modes.
const (
	CheckModeEnabled  CheckMode = "Enabled"
	CheckModeDisabled CheckMode = "Disabled"
)

// Checks of the Postgres and the bucket of a distributed Chroma.
type Checks struct {
	// Mode is Enabled or Disabled.
	// +optional
	// +kubebuilder:default=Enabled
	Mode CheckMode `json:"mode,omitempty"`

	// Hosts that the checks may connect to.
	// +optional
	Hosts *CheckHosts `json:"hosts,omitempty"`
}

// CheckHosts limits the hosts that the checks connect to. A user who creates a Chroma sees whether any other host answers.
type CheckHosts struct {
	// Allowed hosts, "*.<domain>" or networks like 10.0.0.0/8. List a loopback, link-local or metadata address to allow it: the
	// function refuses them by default. ::ffff:10.0.0.0/8 allows nothing: write 10.0.0.0/8.
	// +optional
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=atomic
	Allowed []string `json:"allowed,omitempty"`

	// Denied hosts, "*.<domain>" or networks. The function also compares the addresses that a name resolves to.
	// +optional
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=253
	// +listType=atomic
	Denied []string `json:"denied,omitempty"`
}
