package lint

import (
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
)

// ReplicasAdvice is for an unknown field of a Chroma that asks for several servers, and empty for any other. The field with the most similar
// name would mislead: the replicas of the gateway all use one server.
func ReplicasAdvice(field string, ofDistributed bool) string {
	name, inSpec := strings.CutPrefix(strings.ToLower(field), "spec.")
	name = strings.TrimPrefix(name, "distributed.")
	asksForServers := strings.Contains(name, "replica") || name == "instances"
	if !inSpec || !asksForServers || strings.Contains(name, ".") || strings.Contains(name, "gateway") {
		return ""
	}
	if !ofDistributed {
		return "A single-node Chroma has no replicas, because only one server can open its volume. Remove this field. " +
			"For several servers, create a Chroma with mode: distributed."
	}
	var scaling []string
	for _, version := range distributed.Versions() {
		for _, component := range version.Components {
			if component.Scales && !slices.Contains(scaling, component.Name) {
				scaling = append(scaling, component.Name)
			}
		}
	}
	return "Each component of a distributed Chroma has its own replicas. Set spec.distributed.COMPONENT.replicas for one of these: " +
		strings.Join(scaling, ", ")
}
