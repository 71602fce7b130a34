// Package settings has the settings of the function. The Input of the composition step overrides the environment variables,
// which override the defaults.
package settings

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/image"
)

// Settings of one composition step, validated.
type Settings struct {
	Images   Images
	PVCs     PVCs
	Security Security
	Agent    Agent
	Checks   Checks
	Vald     Vald
}

// Images that may run.
type Images struct {
	// Default image of a Chroma without spec.image. It may be unusable.
	Default string
	// DefaultFrom is the setting with the default image, as a part of a message. Empty: the default is built in.
	DefaultFrom string
	// Allowed repositories, and the products that they contain.
	Allowed image.AllowList
}

// PVCs has the settings of new PVCs.
type PVCs struct {
	// ProviderConfig that the Objects refer to.
	ProviderConfig ProviderConfig
	// AccessMode of new PVCs. ReadWriteOncePod also keeps out a second Pod on the same node, if the CSI driver
	// supports it.
	AccessMode corev1.PersistentVolumeAccessMode
}

// ProviderConfig of provider-kubernetes.
type ProviderConfig struct {
	Kind, Name string
}

// Security context of the server's Pod. The platform sets a nil id, as OpenShift does.
type Security struct {
	RunAsUser, RunAsGroup, FSGroup *int64
}

// Agent that looks after the volumes of single-node Chromas.
type Agent struct {
	// Disabled starts servers without the agent.
	Disabled bool
	// Image of the agent. Empty: that of the function, which its FunctionRevision names.
	Image            string
	FunctionRevision string
	PullSecrets      []string
	// Sizes of the agent beside a server, the best first. A Pod gets the first one that its namespace affords.
	Sizes []AgentSize
	// Resources are for the container watch if no size fits. The Pod then has no container report.
	Resources corev1.ResourceRequirements
	// ProxyResources are for the proxy in front of a frontend of distributed Chroma.
	ProxyResources corev1.ResourceRequirements
	// ReportResources are for a container that only reports.
	ReportResources corev1.ResourceRequirements
}

// An AgentSize has the resources of the two containers beside a server.
type AgentSize struct {
	Watch, Report corev1.ResourceRequirements
}

// Unavailable says that no image is known, like outside a cluster.
func (a Agent) Unavailable() bool { return a.Image == "" && a.FunctionRevision == "" }

// Checks of Postgres and of the bucket of a distributed Chroma.
type Checks struct {
	// Disabled checks nothing.
	Disabled bool
	// HostsAllowed lifts the default refusal of loopback, link-local and metadata addresses for these hosts.
	HostsAllowed []string
	// HostsDenied are never connected to.
	HostsDenied []string
}

// Vald has the settings of ValdReleases. Package vald reads Config and DefaultTemplate.
type Vald struct {
	// Config is the configuration document of the Vald operator.
	Config map[string]any
	// DefaultTemplate is a ValdRelease that the computed one is laid over.
	DefaultTemplate map[string]any
	// DefaultTemplateFrom is a ConfigMap in the namespace of the XR that has it.
	DefaultTemplateFrom ConfigMapKey
	// DeliverObjects wraps each ValdRelease in an Object of provider-kubernetes.
	DeliverObjects bool
	// ProviderConfigName is a template for the name of the ProviderConfig of a cluster. Empty: the cluster's id.
	ProviderConfigName string
	// Environment variables that the Vald operator's documentation names. They count below Config.
	Environment ValdEnvironment
	// DefaultTemplateFile is the content of the file that Config, or the environment, names as the default template.
	// Nil: there is no such file.
	DefaultTemplateFile []byte
}

// ConfigMapKey names a key of a ConfigMap.
type ConfigMapKey struct {
	Name, Key string
}

// ValdEnvironment has the environment variables of the Vald Operator. The document overrides them.
type ValdEnvironment struct {
	// DefaultVRSPath is DEFAULT_VRS_PATH.
	DefaultVRSPath string
	// RequireNodePoolMatch is REQUIRE_NODEPOOL_MATCH: true or false.
	RequireNodePoolMatch string
	// NodePoolLabelPrefix is NODEPOOL_LABEL_PREFIX.
	NodePoolLabelPrefix string
}
