package config

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	kjson "sigs.k8s.io/json"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// Parse the document over the environment over the defaults. Unknown keys, wrong types, and values that the Vald Operator
// would replace from its environment or from a file are errors.
func Parse(set valdv1.DefaultSet, values map[string]any, environment settings.ValdEnvironment) (Config, error) {
	values, ignored := withoutProcess(values)
	if err := refuseReferences("operator", values["operator"]); err != nil {
		return Config{}, err
	}
	encoded, err := json.Marshal(values)
	if err != nil {
		return Config{}, fmt.Errorf("cannot read the configuration: %w", err)
	}
	document := struct {
		Operator Config `json:"operator"`
	}{New(set)}
	config := &document.Operator
	if err := applyEnvironment(config, environment); err != nil {
		return Config{}, err
	}
	unknown, err := kjson.UnmarshalStrict(encoded, &document) // Missing keys keep their values.
	if err != nil {
		return Config{}, fmt.Errorf("cannot read the configuration: %w", err)
	}
	if len(unknown) > 0 {
		problems := make([]string, 0, len(unknown))
		for _, problem := range unknown {
			problems = append(problems, problem.Error())
		}
		slices.Sort(problems) // The order of a map would change the message of a condition.
		return Config{}, fmt.Errorf("cannot read the configuration: %s", strings.Join(problems, ", "))
	}
	config.restoreDefaults()
	if err := config.validate(); err != nil {
		return Config{}, err
	}
	config.WithoutMeaning = ignored
	return *config, nil
}

// withoutProcess is a document without the keys that configure the process of the Vald Operator, and these keys.
func withoutProcess(values map[string]any) (settings map[string]any, ignored []string) {
	take := func(from map[string]any, path string, keys ...string) {
		for _, key := range keys {
			if _, written := from[key]; written {
				delete(from, key)
				ignored = append(ignored, path+key)
			}
		}
	}
	settings = maps.Clone(values)
	take(settings, "", "version", "time_zone", "logging", "server_config", "observability")
	if operator, ok := settings["operator"].(map[string]any); ok {
		operator = maps.Clone(operator)
		take(operator, "operator.", "name", "namespace", "controller")
		settings["operator"] = operator
	}
	slices.Sort(ignored)
	return settings, ignored
}

// restoreDefaults of keys that the Vald Operator takes for missing when they are empty.
func (c *Config) restoreDefaults() {
	defaults := New(c.Defaults)
	for _, text := range []struct{ value, normal *string }{
		{&c.VRS.LogFormat, &defaults.VRS.LogFormat},
		{&c.VRS.Logger, &defaults.VRS.Logger},
		{&c.VRS.ManagedGenerationLabel, &defaults.VRS.ManagedGenerationLabel},
		{&c.VRS.Agent.MaxSurge, &defaults.VRS.Agent.MaxSurge},
		{&c.VRS.Agent.MaxUnavailable, &defaults.VRS.Agent.MaxUnavailable},
		{&c.VRS.Gateway.IngressServicePort, &defaults.VRS.Gateway.IngressServicePort},
		{&c.VRS.Gateway.IngressPathType, &defaults.VRS.Gateway.IngressPathType},
		{&c.VRS.Indexer.AutoIndexDurationLimit, &defaults.VRS.Indexer.AutoIndexDurationLimit},
		{&c.VRS.Indexer.AutoSaveIndexDurationLimit, &defaults.VRS.Indexer.AutoSaveIndexDurationLimit},
		{&c.Networking.GatewayServiceType, &defaults.Networking.GatewayServiceType},
		{&c.Networking.DiscovererDaemonSetMaxSurge, &defaults.Networking.DiscovererDaemonSetMaxSurge},
		{&c.Networking.DiscovererDaemonSetMaxUnavailable, &defaults.Networking.DiscovererDaemonSetMaxUnavailable},
	} {
		*text.value = cmp.Or(*text.value, *text.normal)
	}
	if c.VRS.Gateway.HPATargetCPUUtilization <= 0 {
		c.VRS.Gateway.HPATargetCPUUtilization = defaults.VRS.Gateway.HPATargetCPUUtilization
	}
}
