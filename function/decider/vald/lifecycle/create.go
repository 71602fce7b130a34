package lifecycle

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// creation is the second phase: every ValdRelease exists in its cluster.
func (w world) creation(state protocol.State, wishes []wish) outcome {
	kind := w.kind()
	if kind == protocol.ObjectKind {
		kind = protocol.ObjectKindGroup
	}
	var taken, refused finding.Finding
	var missing, undelivered, deleting, deleted []string
	for _, wish := range wishes {
		name, observed, last := w.name(wish), w.observed[wish.role], w.last[wish.delivery.Cluster]
		if wish.lookup == lookupPending {
			undelivered = append(undelivered, w.remoteName(wish, lookupPrefix))
			continue
		}
		if observed == nil && last.Created && last.ProviderConfig == wish.delivery.ProviderConfig {
			deleted = append(deleted, name)
		}
		if refusal, is := state.Refusal(wish.role); is {
			refused = finding.First(refused, refusal.Finding(finding.WriteRefused, state.Owner).On(kind, name))
		}
		if role := policyRole(wish.delivery); wish.policy != nil {
			kind, name := wish.policy.GetKind(), wish.policy.GetName()
			if refusal, is := state.Refusal(role); is {
				refused = finding.First(refused, refusal.Finding(finding.WriteRefused, state.Owner).On(kind, name))
			} else if state.Obstacle(role) == protocol.HeldByAnother {
				taken = finding.First(taken, finding.New(finding.NameConflict, nil).On(kind, name))
			} else if kind == protocol.ObjectKind && !exists(w.Observed[role]) {
				undelivered = append(undelivered, name)
			}
		}
		switch state.Obstacle(wish.role) {
		case protocol.HeldByAnother:
			if taken.None() {
				taken = w.conflict(wish.role).On(kind, name)
			}
		case protocol.Deleting, protocol.HeldByPredecessor:
			deleting = append(deleting, name)
		case protocol.NameUnanswered, protocol.Interrupted:
			missing = append(missing, name)
		case protocol.None:
			if observed == nil {
				missing = append(missing, name)
			} else if !exists(observed) || observed.GetKind() == protocol.ObjectKind && protocol.ConditionOf(observed, "Synced").Status == metav1.ConditionFalse {
				undelivered = append(undelivered, name)
			}
		case protocol.Refused:
		}
	}
	switch {
	case !taken.None():
		return outcome{state: finding.Failed, found: taken, ttl: ttlRequired}
	case !refused.None():
		return outcome{state: finding.Failed, found: refused, ttl: ttlSettled}
	case slices.ContainsFunc(wishes, func(wish wish) bool { return wish.manifest == nil && wish.held.exists() }):
		return outcome{state: finding.Failed, found: heldFinding(heldOf(wishes)), ttl: ttlRequired}
	case len(deleted) > 0:
		return failed("these were deleted and are created again: "+finding.Few(deleted), ttlComposed)
	case len(deleting) > 0:
		return failed("these are being deleted and are created again afterwards: "+finding.Few(deleting), ttlDeleting)
	case w.awaitsRestore():
		const detail = "Vald is deployed when it is known whether it has a backup. See the condition DataRestored."
		return outcome{state: finding.Progressing, detail: detail, ttl: ttlRequired}
	case len(missing) > 0:
		return outcome{state: finding.Progressing, ttl: ttlComposed}
	case len(undelivered) > 0:
		detail := phases()[1].message + " Not yet delivered to their clusters. See the Objects: " + finding.Few(undelivered)
		return outcome{state: finding.Progressing, detail: detail, ttl: ttlComposed}
	}
	return outcome{state: finding.Succeeded}
}

// conflict with an object of another owner. If it has no controller, a label lets the function adopt it.
func (w world) conflict(role string) finding.Finding {
	found := finding.New(finding.NameConflict, nil)
	if metav1.GetControllerOf(w.Required[askName(role)].Object()) == nil {
		found.Facts = finding.Facts{"vald-kind": w.kind()}
	}
	if w.Settings.Vald.DeliverObjects {
		found.Detail = "Deleting an Object also deletes its ValdRelease in the other cluster."
	}
	return found
}
