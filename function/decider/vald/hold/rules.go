// Package hold finds the changes of a ValdRelease that lose vectors, that Kubernetes refuses, or that cannot reach the index.
package hold

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/utils/ptr"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Change leads from the ValdRelease that exists to the next one. Only To is required.
type Change struct {
	// From is nil if no Vald is installed.
	From, To values.Values
	// StatefulSet is that of the agents, if it is known. After a failed Helm upgrade, it differs from the ValdRelease.
	StatefulSet *appsv1.StatefulSet
	// AgentsDown says that no agent runs, so that no vector is in memory.
	AgentsDown bool
	// OldAgents is the number of agents of an old Vald that the function would delete for this one, in the same namespace.
	OldAgents int64
	// PVCs are those that have the names of the agents' PVCs.
	PVCs []PVC
}

// A rule names the differences that have one kind of effect.
type rule struct {
	reason      finding.Reason
	applies     func(Change) bool
	differences func(Change) []string
}

// rules are ordered by their damage: the first ones delete saved vectors.
func rules() []rule {
	return []rule{
		{finding.IndexSettingsChange, Change.hasVectors, Change.indexSettings},
		{finding.PVCHasOtherIndex, Change.wantsVolumes, Change.recordedSettings},
		{finding.StatefulSetChange, Change.hasStatefulSet, Change.immutableFields},
		{finding.AgentsStartEmpty, Change.hasVectors, Change.indexLocation},
		{finding.FewerAgents, Change.hasVectors, Change.removedAgents},
		{finding.FewerAgents, Change.inheritsPVCs, Change.agentsLeftOut},
		{finding.RestartLosesVectors, Change.hasVectorsOnlyInPods, Change.podFields},
		{finding.EdgeSizesKept, Change.hasIndex, Change.unreachedEdges},
		{finding.DistanceIgnored, Change.beginsIgnoredDistance, Change.distance},
	}
}

// Risks returns a finding for each rule that the change breaks. Without any, the change is safe.
func (c Change) Risks() []finding.Finding {
	var risks []finding.Finding
	for _, rule := range rules() {
		if !rule.applies(c) {
			continue
		}
		if differences := rule.differences(c); len(differences) > 0 {
			risks = append(risks, finding.New(rule.reason, finding.Facts{"changes": finding.Few(differences)}))
		}
	}
	return risks
}

// RemovalRisks returns what the deletion of the Vald in From would lose. PVCs outlive it.
func (c Change) RemovalRisks() []finding.Finding {
	if !c.hasVectorsOnlyInPods() {
		return nil
	}
	return []finding.Finding{finding.New(finding.RemovalLosesVectors, nil)}
}

// MissingReplicas says that the change promises more replicas than the existing vectors get. Nothing is lost, so it is no risk.
func (c Change) MissingReplicas() finding.Finding {
	before, after := c.From.IndexReplicas(), c.To.IndexReplicas()
	if !c.hasVectors() || before == 0 || after <= before {
		return finding.Finding{}
	}
	return finding.New(finding.ReplicasNotAdded, nil)
}

// Volume returns the volume that the agents have now.
func (c Change) Volume() values.Volume {
	if c.StatefulSet != nil {
		return values.VolumeOf(c.StatefulSet)
	}
	return c.From.Volume()
}

// agents returns the number of agents that exist. An autoscaler can have added some.
func (c Change) agents() int64 {
	switch {
	case c.From == nil:
		return 0
	case c.StatefulSet != nil && c.From.Flag(autoscaler, false):
		return max(c.From.Agents().Replicas, int64(ptr.Deref(c.StatefulSet.Spec.Replicas, 0)))
	}
	return c.From.Agents().Replicas
}

func (c Change) wantsVolumes() bool { return c.To.Volume().Exists() }

func (c Change) hasStatefulSet() bool {
	return c.From != nil && c.From.Flag("agent.enabled", true) && c.From.Agents().Kind == values.KindStatefulSet
}

func (c Change) hasVectors() bool {
	return c.From != nil && c.Volume().Exists() || c.hasVectorsOnlyInPods()
}

// hasVectorsOnlyInPods also holds for an emptyDir, which outlives a crashed container.
func (c Change) hasVectorsOnlyInPods() bool {
	return c.agents() > 0 && !c.Volume().Exists() && (!c.AgentsDown || c.From.IndexPath() != "")
}

func (c Change) indexSettings() []string {
	var differences []string
	if !c.returnsToRecords() {
		differences = indexDifferences(c.From.Index(), c.To.Index())
	}
	if c.To.Text(algorithm, "") == "faiss" {
		for _, key := range []string{"dimension", "metric_type", "method_type", "nlist", "m", "nbits_per_idx", "index_path", "enable_in_memory_mode"} {
			if path := "agent.faiss." + key; !equal(c.From.At(path), c.To.At(path)) {
				differences = append(differences, path)
			}
		}
	}
	return differences
}

// returnsToRecords says whether all PVCs in use have the wanted index. Then the change undoes an allowed one, and saves their vectors.
func (c Change) returnsToRecords() bool {
	return slices.ContainsFunc(c.PVCs, c.Uses) && !slices.ContainsFunc(c.PVCs, func(pvc PVC) bool {
		return c.Uses(pvc) && (pvc.Record == nil || *pvc.Record != c.To.Index())
	})
}

func indexDifferences(from, to valdv1.Index) []string {
	return slices.Concat(
		difference("dimension", from.Dimension, to.Dimension),
		difference("distanceType", from.DistanceType, to.DistanceType),
		difference("objectType", from.ObjectType, to.ObjectType))
}

// recordedSettings compares the PVCs that agents would begin to use.
func (c Change) recordedSettings() []string {
	return c.otherRecords(c.To.Index(), func(pvc PVC) bool { return c.WouldUse(pvc) && !c.Uses(pvc) })
}

// OutdatedPVCs describes the PVCs in use that still have the index from before an allowed change.
func (c Change) OutdatedPVCs() []string { return c.otherRecords(c.From.Index(), c.Uses) }

func (c Change) otherRecords(index valdv1.Index, counts func(PVC) bool) (differences []string) {
	for _, pvc := range c.PVCs {
		if pvc.Record != nil && *pvc.Record != index && counts(pvc) {
			differences = append(differences, fmt.Sprintf("%s (%s)", pvc.Name, strings.Join(indexDifferences(*pvc.Record, index), ", ")))
		}
	}
	return differences
}

// immutableFields lets users return to what the StatefulSet has, because that ends a failed Helm upgrade.
func (c Change) immutableFields() []string {
	if c.StatefulSet != nil && len(Refused(c.StatefulSet, c.To)) == 0 {
		return nil
	}
	return slices.Concat(
		difference("volumes", c.From.Volume().Kind(), c.To.Volume().Kind()),
		difference(podManagement, podManagementOf(c.From), podManagementOf(c.To)))
}

// Refused returns the differences for which Kubernetes refuses to update an existing StatefulSet.
func Refused(set *appsv1.StatefulSet, to values.Values) []string {
	return slices.Concat(
		difference("volumes", values.VolumeOf(set).Kind(), to.Volume().Kind()),
		difference(podManagement, cmp.Or(set.Spec.PodManagementPolicy, appsv1.OrderedReadyPodManagement), podManagementOf(to)))
}

// Paths of values that several rules read.
const (
	podManagement = "agent.podManagementPolicy"
	autoscaler    = "agent.hpa.enabled"
	algorithm     = "agent.algorithm"
)

func podManagementOf(v values.Values) appsv1.PodManagementPolicyType {
	return appsv1.PodManagementPolicyType(v.Text(podManagement, string(appsv1.OrderedReadyPodManagement)))
}

// indexLocation compares what decides where an agent looks for its vectors.
func (c Change) indexLocation() []string {
	from, to := c.From.Agents(), c.To.Agents()
	differences := slices.Concat(
		difference("agent.name", from.Name, to.Name),
		difference("agent.kind", from.Kind, to.Kind),
		difference(algorithm, c.From.Text(algorithm, "ngt"), c.To.Text(algorithm, "ngt")))
	if c.From.Volume().Exists() != c.To.Volume().Exists() {
		return differences
	}
	differences = append(differences, difference("agent.ngt.index_path", cmp.Or(c.From.IndexPath(), "none"), cmp.Or(c.To.IndexPath(), "none"))...)
	return differences
}

func (c Change) removedAgents() []string {
	before, after := c.agents(), c.To.Agents().Replicas
	switch was, is := c.From.Flag(autoscaler, false), c.To.Flag(autoscaler, false); {
	case is && !was: // The chart removes the number of replicas, and Kubernetes then keeps one Pod.
		return difference(autoscaler, was, is)
	case is && after >= c.From.Agents().Replicas:
		const most, usual = "agent.maxReplicas", 300
		if after = c.To.Number(most, usual); after >= c.From.Number(most, usual) {
			return nil
		}
	}
	if after >= before {
		return nil
	}
	return difference("agents", before, after)
}

func (c Change) inheritsPVCs() bool { return c.From == nil && c.wantsVolumes() && len(c.PVCs) > 0 }

func (c Change) agentsLeftOut() []string {
	return difference("agents", c.OldAgents, min(c.OldAgents, c.To.Agents().Replicas))
}

// difference describes a changed value.
func difference[T comparable](name string, from, to T) []string {
	if from == to {
		return nil
	}
	return []string{fmt.Sprintf("%s from %v to %v", name, from, to)}
}
