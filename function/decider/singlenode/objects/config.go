package objects

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/workload"
)

// The configuration file of the server.
const (
	// ConfigKey is the key of the ConfigMap that has the file.
	ConfigKey = "config.yaml"
	// ConfigPath is where Chroma's image reads it: its command is `chroma run /config.yaml`.
	ConfigPath = "/config.yaml"
	// DataPath is where the volume is mounted.
	DataPath = "/data"

	// everyIPv6Address has brackets, because Chroma appends the port. Without it, Chroma listens on IPv4 only.
	everyIPv6Address = "[::]"
)

// file is the part of Chroma's configuration that the function writes. Chroma ignores unknown keys silently, so a test
// with the real server checks the names.
type file struct {
	Port             int32    `json:"port"`
	ListenAddress    string   `json:"listen_address,omitempty"`
	PersistPath      string   `json:"persist_path"`
	StdoutTracing    bool     `json:"stdout_tracing"`
	MaxPayloadSize   *int64   `json:"max_payload_size_bytes,omitempty"`
	CORSAllowOrigins []string `json:"cors_allow_origins,omitempty"`
	Telemetry        *otlp    `json:"open_telemetry,omitempty"`
}

type otlp struct {
	Endpoint    string `json:"endpoint"`
	ServiceName string `json:"service_name"`
}

// ConfigFile is the content of the configuration file. The family is that of the Service: on a node without IPv6, the
// server cannot listen on IPv6.
func ConfigFile(name string, spec *chroma.ChromaSpec, family corev1.IPFamily) (string, error) {
	// Without stdout_tracing a server prints nothing but its banner and panics: not even the errors it answers with.
	content := file{Port: workload.Port, PersistPath: DataPath, StdoutTracing: true}
	if family == corev1.IPv6Protocol {
		content.ListenAddress = everyIPv6Address
	}
	if spec.Config != nil {
		content.MaxPayloadSize = spec.Config.MaxPayloadSizeBytes
		content.CORSAllowOrigins = spec.Config.CORSAllowOrigins
	}
	if spec.Telemetry != nil {
		content.Telemetry = &otlp{Endpoint: spec.Telemetry.OTLPEndpoint, ServiceName: name}
	}
	out, err := yaml.Marshal(content)
	if err != nil {
		return "", fmt.Errorf("cannot write the configuration file: %w", err)
	}
	return string(out), nil
}

// ListensOnIPv6 says whether the server listens on IPv6 with this content of the configuration file.
func ListensOnIPv6(config string) bool {
	var content file
	return yaml.Unmarshal([]byte(config), &content) == nil && content.ListenAddress == everyIPv6Address
}

// ConfigMap with the configuration file.
func ConfigMap(name, namespace, content string) *applycorev1.ConfigMapApplyConfiguration {
	return applycorev1.ConfigMap(chroma.ConfigName(name), namespace).
		WithLabels(workload.Labels(name)).
		WithData(map[string]string{ConfigKey: content})
}
