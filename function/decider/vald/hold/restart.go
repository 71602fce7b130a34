package hold

import (
	"bytes"
	"encoding/json"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/quantity"
)

// podFields returns the paths of the changed values that end in the agents' Pod template. It shows no values, because env can have secrets.
func (c Change) podFields() []string {
	return changedPaths(podValues(c.From), podValues(c.To), nil, c.outsidePod())
}

// podValues returns the values that can reach an agent, with the image tag that it gets.
func podValues(v values.Values) map[string]any {
	registry := v.Text("defaults.image.registry", "")
	return map[string]any{
		"agent":    v.With("agent.image.tag", v.AgentTag()).At("agent"),
		"defaults": map[string]any{"server_config": v.At("defaults.server_config"), "image": map[string]any{"registry": registry}},
	}
}

// outsidePod returns patterns for the values that restart no agent, or that other rules judge. Any other value counts as a restart.
func (c Change) outsidePod() []string {
	patterns := []string{"*/server_config/*/*/server", "*/server_config/*/*/host", "*/server_config/tls", "*/server_config/full_shutdown_duration"}
	for key := range strings.FieldsSeq(`algorithm annotations clusterRole clusterRoleBinding enabled externalTrafficPolicy faiss hpa kind
		logging maxReplicas maxUnavailable minReplicas name observability persistentVolume podManagementPolicy progressDeadlineSeconds
		readreplica revisionHistoryLimit rollingUpdate/maxSurge rollingUpdate/maxUnavailable service serviceType time_zone
		unhealthyPodEvictionPolicy version`) {
		patterns = append(patterns, "agent/"+key)
	}
	// This setting gives the Pods another ServiceAccount. The rest of ngt is in a ConfigMap, which the agents read only at their start.
	if export := "agent.ngt.enable_export_index_info_to_k8s"; c.From.Flag(export, false) == c.To.Flag(export, false) {
		patterns = append(patterns, "agent/ngt")
	}
	return patterns
}

// changedPaths returns the sorted paths at which two documents differ. A missing object equals an empty one.
func changedPaths(from, to any, at, ignored []string) (changed []string) {
	joined := strings.Join(at, "/")
	if reflect.DeepEqual(from, to) || slices.ContainsFunc(ignored, func(pattern string) bool {
		matches, _ := path.Match(pattern, joined) // The patterns are valid.
		return matches
	}) {
		return nil
	}
	before, wasObject := from.(map[string]any)
	after, isObject := to.(map[string]any)
	if !wasObject && from != nil || !isObject && to != nil {
		if equal(from, to) || slices.Contains(at, "resources") && SameQuantity(from, to) {
			return nil
		}
		return []string{strings.Join(at, ".")}
	}
	keys := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		changed = append(changed, changedPaths(before[key], after[key], append(slices.Clip(at), key), ignored)...)
	}
	return changed
}

// equal compares the JSON of two values, because observed numbers are float64 and computed ones are int64.
func equal(a, b any) bool { return bytes.Equal(encode(a), encode(b)) }

func encode(value any) []byte {
	text, _ := json.Marshal(value) //nolint:errchkjson // Decoded JSON can be encoded.
	return text
}

// SameQuantity says whether two strings or numbers are the same quantity.
func SameQuantity(a, b any) bool {
	first, err := quantity.Parse(strings.Trim(string(encode(a)), `"`))
	second, failed := quantity.Parse(strings.Trim(string(encode(b)), `"`))
	return err == nil && failed == nil && first.Cmp(second) == 0
}
