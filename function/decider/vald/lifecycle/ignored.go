package lifecycle

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// fieldsIgnored reports fields that do not have their full effect. The Vald Operator has no such condition, so it appears only if needed.
func (w world) fieldsIgnored(wishes []wish) []reconcile.Condition {
	warnings := w.warnings(wishes)
	if len(warnings) == 0 {
		if _, before := w.before[finding.FieldsIgnored]; !before {
			return nil
		}
		return w.optional(finding.FieldsIgnored, metav1.ConditionFalse, finding.New(finding.FieldsKnown, nil))
	}
	return w.optional(finding.FieldsIgnored, metav1.ConditionTrue, finding.Join(warnings))
}

// warnings about a spec that the function follows all the same.
func (w world) warnings(wishes []wish) []finding.Finding {
	var warnings []finding.Finding
	add := func(why finding.Reason, fact string, names []string) {
		if len(names) > 0 {
			warnings = append(warnings, finding.New(why, finding.Facts{fact: finding.Few(names)}))
		}
	}
	add(finding.UnknownFields, "fields", vald.UnknownFields(w.vor))
	add(finding.VolumeSizeKept, "clusters", keptVolumes(wishes))
	for _, wish := range wishes {
		for _, found := range withoutEffect(wish) {
			if !slices.ContainsFunc(warnings, func(other finding.Finding) bool { return other.Text() == found.Text() }) {
				warnings = append(warnings, found)
			}
		}
	}
	add(finding.TooFewAgents, "clusters", withTooFewAgents(wishes))
	add(finding.AgentPoolEmpty, "roles", withEmptyAgentPool(w.vor.Spec.Infrastructure))
	if w.config.NodePool.RequireMatch && w.Settings.Vald.DeliverObjects {
		warnings = append(warnings, finding.New(finding.NodesNotVisible, nil))
	}
	return warnings
}

// withoutEffect returns the settings of a deployed ValdRelease that its index does not have.
func withoutEffect(of wish) (all []finding.Finding) {
	deployed := of.change.From
	if kept := of.change.KeptEdges(deployed); deployed != nil && len(kept) > 0 {
		all = append(all, finding.New(finding.EdgeSizesKept, finding.Facts{"changes": finding.Few(kept), "agents": deployed.Agents().Name}))
	}
	if deployed.IgnoresDistance() {
		all = append(all, finding.New(finding.DistanceIgnored, nil))
	}
	return all
}

// keptVolumes are the clusters whose agents keep another size than the spec asks for.
func keptVolumes(wishes []wish) []string {
	var clusters []string
	for _, wish := range wishes {
		if wish.newVolume != "" {
			clusters = append(clusters, fmt.Sprintf("%s (%s, not %s)", wish.delivery.Cluster, wish.release.Size().Volume, wish.newVolume))
		}
	}
	return clusters
}

// withTooFewAgents are the clusters with more index replicas than agents. A Vald without agents is stopped on purpose.
func withTooFewAgents(wishes []wish) []string {
	var clusters []string
	for _, wish := range wishes {
		if agents, replicas := wish.release.Size().Agents, wish.release.IndexReplicas(); agents > 0 && replicas > agents {
			clusters = append(clusters, fmt.Sprintf("%s (%d, but at most %d)", wish.delivery.Cluster, replicas, agents))
		}
	}
	return clusters
}

// withEmptyAgentPool are the roles of the active entries whose agent pool has no machines.
func withEmptyAgentPool(entries []valdv1.Infrastructure) []string {
	var roles []string
	for _, entry := range entries {
		if pool, exists := entry.NodePools[valdv1.PoolAgent]; entry.Active && exists && pool.Replicas == 0 {
			roles = append(roles, entry.Role)
		}
	}
	return roles
}
