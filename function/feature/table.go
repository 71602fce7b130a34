package feature

import (
	"slices"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Row declares a composed resource.
type Row struct {
	// Role is the name of the resource in the composition. It is also the name of the question for the resource's own
	// name.
	Role                   string
	APIVersion, Kind, Name string
	// Wanted says whether the resource should exist.
	Wanted bool
	// Refusal is the reason that reports a refused write. Without one, the table reports only name conflicts.
	Refusal finding.Reason
}

// A Table has the composed resources of a feature, in the order in which its condition reports them.
type Table []Row

// Wants says whether the resource of a role should exist.
func (t Table) Wants(role string) bool {
	return slices.ContainsFunc(t, func(row Row) bool { return row.Wanted && row.Role == role })
}

// NameQuestions asks who has the names of the wanted resources that are not observed. Without the answer, server-side
// apply would take over the object of another owner.
func (t Table) NameQuestions(state protocol.State, namespace string) map[string]reconcile.Requirement {
	questions := map[string]reconcile.Requirement{}
	for _, row := range t {
		if row.Wanted && state.Observed[row.Role] == nil {
			questions[row.Role] = reconcile.Requirement{
				APIVersion: row.APIVersion,
				Kind:       row.Kind,
				Namespace:  namespace,
				Name:       row.Name,
			}
		}
	}
	return questions
}

// Deletions returns the resources that are not wanted.
func (t Table) Deletions() []protocol.Resource {
	var deletions []protocol.Resource
	for _, row := range t {
		if !row.Wanted {
			deletions = append(deletions, protocol.Resource{Role: row.Role, Policy: protocol.Delete})
		}
	}
	return deletions
}

// Blocked returns a finding about the first object that has the name of a wanted resource, and is such an obstacle.
func (t Table) Blocked(state protocol.State, obstacle protocol.Obstacle, why finding.Reason) finding.Finding {
	for _, row := range t {
		answer := state.Names[row.Role]
		if !row.Wanted || state.Observed[row.Role] != nil || state.Owner.ObstacleIn(answer) != obstacle {
			continue
		}
		kind := answer.Object().GetKind()
		if kind == protocol.ObjectKind { // Two groups have this kind, so kubectl needs the group.
			kind += "." + answer.Object().GroupVersionKind().Group
		}
		return finding.New(why, nil).On(kind, answer.Object().GetName())
	}
	return finding.Finding{}
}

// WriteFinding says which resource has a name that is taken, or waits for another try of a refused write.
func (t Table) WriteFinding(state protocol.State, sent []protocol.Resource) finding.Finding {
	if conflict := t.Blocked(state, protocol.HeldByAnother, finding.NameConflict); !conflict.None() {
		return conflict
	}
	for _, row := range t {
		applied := slices.ContainsFunc(
			sent,
			func(r protocol.Resource) bool { return r.Role == row.Role && r.Policy == protocol.Apply },
		)
		if row.Wanted && row.Refusal != "" && state.KeepsRefusal(row.Role, applied) {
			refusal, _ := state.Refusal(row.Role)
			return refusal.Finding(row.Refusal, state.Owner)
		}
	}
	return finding.Finding{}
}
