package config

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/function-chroma/function-chroma/internal/settings"
)

// applyEnvironment lays the environment over a Config.
func applyEnvironment(config *Config, e settings.ValdEnvironment) error {
	for _, variable := range []struct {
		name, value string
		into        *string
	}{
		{"DEFAULT_VRS_PATH", e.DefaultVRSPath, &config.VRS.DefaultPath},
		{"NODEPOOL_LABEL_PREFIX", e.NodePoolLabelPrefix, &config.NodePool.LabelPrefix},
	} {
		if isReference(variable.value) {
			return fmt.Errorf("cannot read the environment variable %s: %q is not expanded, write the value itself", variable.name, variable.value)
		}
		*variable.into = cmp.Or(variable.value, *variable.into)
	}
	if e.RequireNodePoolMatch != "" {
		require, err := strconv.ParseBool(e.RequireNodePoolMatch)
		if err != nil {
			return fmt.Errorf("cannot read the environment variable REQUIRE_NODEPOOL_MATCH: %q is neither true nor false", e.RequireNodePoolMatch)
		}
		config.NodePool.RequireMatch = require
	}
	return nil
}

// validate what the API server would refuse later.
func (c Config) validate() error {
	for _, choice := range []struct {
		path, value string
		allowed     []string
	}{
		{"operator.vrs.log_level", c.VRS.LogLevel, []string{"debug", "info", "warn", "error", "fatal"}},
		{"operator.vrs.log_format", c.VRS.LogFormat, []string{"raw", "json"}},
		{"operator.vrs.logger", c.VRS.Logger, []string{"glg", "zap"}},
		{"operator.vrs.gateway.ingress_path_type", c.VRS.Gateway.IngressPathType, []string{"Prefix", "Exact", "ImplementationSpecific"}},
		{"operator.networking.gateway_service_type", c.Networking.GatewayServiceType, []string{"NodePort", "ClusterIP", "LoadBalancer"}},
	} {
		if !slices.Contains(choice.allowed, choice.value) {
			return fmt.Errorf("cannot read the configuration: %s must be one of %s, not %q", choice.path, strings.Join(choice.allowed, ", "), choice.value)
		}
	}
	for _, number := range []struct {
		path  string
		value float64
	}{
		{"operator.node_pool.agent_pods_per_node", float64(c.NodePool.AgentPodsPerNode)},
		{"operator.persistent_volume.buffer_ratio", c.PersistentVolume.BufferRatio},
		{"operator.persistent_volume.min_size_bytes", float64(c.PersistentVolume.MinSizeBytes)},
	} {
		if number.value < 0 {
			return fmt.Errorf("cannot read the configuration: %s must not be negative", number.path)
		}
	}
	if c.NodePool.LabelPrefix != "" {
		if problems := validation.IsDNS1123Subdomain(c.NodePool.LabelPrefix); len(problems) > 0 {
			return fmt.Errorf("cannot read the configuration: operator.node_pool.label_prefix %q: %s", c.NodePool.LabelPrefix, strings.Join(problems, ", "))
		}
	}
	if problems := content.IsLabelKey(c.VRS.ManagedGenerationLabel); len(problems) > 0 {
		return fmt.Errorf("cannot read the configuration: operator.vrs.managed_generation_label %q: %s", c.VRS.ManagedGenerationLabel, strings.Join(problems, ", "))
	}
	return nil
}

// refuseReferences to the environment or to files. The Vald Operator replaces them. Here they would read the environment
// and the files of a process that many teams share.
func refuseReferences(path string, value any) error {
	switch v := value.(type) {
	case string:
		if isReference(v) {
			return fmt.Errorf("cannot read the configuration: %s: %q is not expanded here, write the value itself", path, v)
		}
	case []any:
		for i, item := range v {
			if err := refuseReferences(path+"["+strconv.Itoa(i)+"]", item); err != nil {
				return err
			}
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			if err := cmp.Or(refuseReferences(path, key), refuseReferences(path+"."+key, v[key])); err != nil {
				return err
			}
		}
	}
	return nil
}

// isReference is true for _NAME_, file://path, $NAME and ${NAME}.
func isReference(value string) bool {
	const underscore = "_"
	return len(value) > 2 && strings.HasPrefix(value, underscore) && strings.HasSuffix(value, underscore) ||
		strings.HasPrefix(value, "file://") ||
		os.Expand(value, func(string) string { return "" }) != value
}
