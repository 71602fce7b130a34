// Package config reads the configuration document of the Vald Operator.
package config

import valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"

// A Config of the build: the section operator of the document.
type Config struct {
	VRS              VRS              `json:"vrs"`
	NodePool         NodePool         `json:"node_pool"`
	PersistentVolume PersistentVolume `json:"persistent_volume"`
	Networking       Networking       `json:"networking"`

	// Defaults is the set whose values the document has replaced.
	Defaults valdv1.DefaultSet `json:"-"`
	// WithoutMeaning are the keys of the document that the function ignores, sorted.
	WithoutMeaning []string `json:"-"`
}

// VRS is what goes into the generated ValdReleases.
type VRS struct {
	// DefaultPath of the template's file. The file need not exist.
	DefaultPath string `json:"default_vrs_path"`
	// LogLevel of components that have none.
	LogLevel string `json:"log_level"`
	// LogFormat is raw or json.
	LogFormat string `json:"log_format"`
	// Logger is glg or zap.
	Logger string `json:"logger"`
	// ManagedGenerationLabel is the key of the label with the generation.
	ManagedGenerationLabel string `json:"managed_generation_label"`

	Agent   VRSAgent   `json:"agent"`
	Gateway VRSGateway `json:"gateway"`
	Indexer VRSIndexer `json:"indexer"`
}

// VRSAgent is what goes into agent.
type VRSAgent struct {
	MaxSurge       string `json:"max_surge"`
	MaxUnavailable string `json:"max_unavailable"`
	// EnableInMemoryMode of an agent without a volume.
	EnableInMemoryMode bool `json:"enable_in_memory_mode"`
}

// VRSGateway is what goes into gateway.lb.
type VRSGateway struct {
	// HPATargetCPUUtilization in percent.
	HPATargetCPUUtilization int64  `json:"hpa_target_cpu_utilization"`
	IngressServicePort      string `json:"ingress_service_port"`
	IngressPathType         string `json:"ingress_path_type"`
}

// VRSIndexer is what goes into manager.index.indexer.
type VRSIndexer struct {
	AutoIndexDurationLimit     string `json:"auto_index_duration_limit"`
	AutoSaveIndexDurationLimit string `json:"auto_save_index_duration_limit"`
}

// NodePool says how pools and Nodes match.
type NodePool struct {
	// RequireMatch: without a Node of a general pool, nothing is generated.
	RequireMatch bool `json:"require_match"`
	// LabelPrefix precedes the keys of labels, with a slash. Default: none.
	LabelPrefix string `json:"label_prefix"`
	// AgentPodsPerNode is the number of agents on one machine. With 0 there are no agents.
	AgentPodsPerNode int64 `json:"agent_pods_per_node"`
}

// Key of a label with the prefix.
func (n NodePool) Key(name string) string {
	if n.LabelPrefix == "" {
		return name
	}
	return n.LabelPrefix + "/" + name
}

// PersistentVolume has the size of volumes, and defaults for the spec.
type PersistentVolume struct {
	DefaultStorageClass string `json:"default_storage_class"`
	DefaultAccessMode   string `json:"default_access_mode"`
	// BufferRatio of the volume's size to the memory that an agent requests.
	BufferRatio float64 `json:"buffer_ratio"`
	// MinSizeBytes of a volume.
	MinSizeBytes int64 `json:"min_size_bytes"`
}

// Networking of the gateway and the discoverer.
type Networking struct {
	// EnableIngress allows the ingress of the spec.
	EnableIngress             bool              `json:"enable_ingress"`
	GatewayIngressAnnotations map[string]string `json:"gateway_ingress_annotations"`
	// GatewayServiceType if the spec has none.
	GatewayServiceType string `json:"gateway_service_type"`
	// DiscovererDaemonSetMaxSurge and DiscovererDaemonSetMaxUnavailable of its rolling update.
	DiscovererDaemonSetMaxSurge       string `json:"discoverer_daemonset_max_surge"`
	DiscovererDaemonSetMaxUnavailable string `json:"discoverer_daemonset_max_unavailable"`
}

// New returns the configuration without a document.
func New(set valdv1.DefaultSet) Config {
	config := ofOperator()
	if config.Defaults = set; set == valdv1.DefaultsSafe {
		// Without a class, Kubernetes gives a PVC the default one.
		config.PersistentVolume.DefaultStorageClass, config.Networking.GatewayServiceType = "", "ClusterIP"
	}
	return config
}

// ofOperator has the documented defaults of the Vald Operator, and those that are built into it.
func ofOperator() Config {
	return Config{
		VRS: VRS{
			DefaultPath: "/opt/valdoperatorrelease/config/vrs.yaml",
			LogLevel:    "warn", LogFormat: "raw", Logger: "glg",
			ManagedGenerationLabel: "managed-generation",
			Agent:                  VRSAgent{MaxSurge: "1", MaxUnavailable: "1", EnableInMemoryMode: true},
			Gateway:                VRSGateway{HPATargetCPUUtilization: 80, IngressServicePort: "grpc", IngressPathType: "Prefix"},
			Indexer:                VRSIndexer{AutoIndexDurationLimit: "1h", AutoSaveIndexDurationLimit: "-1h"},
		},
		NodePool:         NodePool{AgentPodsPerNode: 2},
		PersistentVolume: PersistentVolume{DefaultStorageClass: "standard", DefaultAccessMode: "ReadWriteOnce", BufferRatio: 1.5, MinSizeBytes: 1 << 30},
		Networking: Networking{
			EnableIngress: true, GatewayServiceType: "NodePort",
			DiscovererDaemonSetMaxSurge: "30%", DiscovererDaemonSetMaxUnavailable: "0%",
		},
	}
}
