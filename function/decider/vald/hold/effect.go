package hold

import (
	"slices"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
)

// Vald accepts the settings in this file, but searches as if it did not have them.

func (c Change) hasIndex() bool { return c.hasVectors() || c.inheritsPVCs() }

// unreachedEdges compares new edge sizes with those of the index. If the values already differ from the index, a user has allowed that.
func (c Change) unreachedEdges() []string {
	if c.From != nil && c.From.Edges() == c.To.Edges() {
		return nil
	}
	if c.From == nil || slices.ContainsFunc(c.PVCs, func(pvc PVC) bool { return c.WouldUse(pvc) && pvc.Edges != nil }) {
		return c.KeptEdges(c.To)
	}
	return c.From.Edges().ChangesTo(c.To.Edges())
}

// KeptEdges describes the recorded edge sizes of the agents' PVCs that differ from those of some values.
func (c Change) KeptEdges(wanted values.Values) (differences []string) {
	for _, pvc := range c.PVCs {
		if pvc.Edges != nil && c.WouldUse(pvc) {
			differences = append(differences, pvc.Edges.ChangesTo(wanted.Edges())...)
		}
	}
	slices.Sort(differences)
	return slices.Compact(differences)
}

// beginsIgnoredDistance lets a Vald go on that has this distance already, also one that returns to its PVCs.
func (c Change) beginsIgnoredDistance() bool {
	return c.To.IgnoresDistance() && !c.From.IgnoresDistance() && !c.inheritsPVCs()
}

func (c Change) distance() []string { return []string{c.To.Index().DistanceType} }
