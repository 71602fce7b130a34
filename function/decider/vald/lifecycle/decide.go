// Package lifecycle decides about a ValdOperatorRelease: its ValdReleases, its phases and its status.
package lifecycle

import (
	"maps"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Times to the next reconciliation.
const (
	// ttlSettled: only the template's ConfigMap and the Nodes can change. Crossplane does not watch them.
	ttlSettled = time.Minute
	// ttlRequired while something has to change that Crossplane does not watch.
	ttlRequired = 10 * time.Second
	// ttlComposed while composed resources change. Crossplane watches them, unless its circuit breaker is open.
	ttlComposed = 5 * time.Second
	// ttlDeleting while an object is being deleted that Crossplane does not watch.
	ttlDeleting = 2 * time.Second
)

// Decide one reconciliation of a ValdOperatorRelease. An error means that the request cannot be read.
func Decide(request reconcile.Request) (reconcile.Result, error) {
	w, err := read(request)
	if err != nil {
		return reconcile.Result{}, err
	}
	outcomes := []outcome{w.clustersProvisioned()}
	var own feature.Result
	var desired []wish
	if outcomes[0].state == finding.Succeeded {
		var creation outcome
		own.Questions = w.requirements()
		desired, creation = w.build()
		outcomes = append(outcomes, creation)
	}
	w.restore = w.restore.Begin(w.restoreSubject(desired))
	auxiliaries := w.auxiliaries(desired)
	maps.Copy(own.Questions, w.requirementsOfWishes(desired, auxiliaries))
	state := protocol.Observe(w.input(desired, auxiliaries))
	old := switchover{switching: w.vor.Status.OldDeliveries}
	var switching []reconcile.Condition
	if len(desired) > 0 { // Otherwise, all that exists is kept.
		outcomes = append(outcomes[:1], w.progress(state, desired)...)
		if old, err = w.replace(desired); err != nil {
			return reconcile.Result{}, err
		}
		own.Resources = slices.Concat(old.resources, w.wishedResources(desired), w.policyResources(desired), w.auxiliaryResources(auxiliaries))
		switching = w.switchPending(old)
		own.Conditions = slices.Concat(w.serverReady(desired), w.upgradeBlocked(desired, old.held), w.vectorsSaved(desired))
	}
	conditions := w.conditions(outcomes)
	status := w.status(desired, conditions, len(outcomes), old)
	serves := len(outcomes) == len(phases()) && outcomes[2].state == finding.Succeeded && w.serves(desired)
	data, err := w.decideData(state, desired, serves, status)
	if err != nil {
		return reconcile.Result{}, err
	}
	own.TTL = outcomes[len(outcomes)-1].ttl
	if slices.ContainsFunc(desired, w.hasLocalPods) {
		own.TTL = min(own.TTL, ttlRequired)
	}
	merged := feature.Merge(own, data)
	plan, err := state.Plan(merged.Resources)
	if err != nil {
		return reconcile.Result{}, err
	}
	status.Retries = plan.Retries
	return reconcile.Result{
		Resources:    plan.Resources,
		Requirements: merged.Questions,
		Conditions:   slices.Concat(conditions, w.fieldsIgnored(desired), switching, merged.Conditions),
		Events:       slices.Concat(w.events(conditions[:len(outcomes)]), w.replicaEvents(desired), warningsOf(state.Events(merged.Conditions))),
		Status:       status,
		Ready:        serves && merged.Unready.None(),
		TTL:          state.Responsive(feature.Sooner(merged.TTL, plan.Again)),
	}, nil
}

// wishedResources applies the ValdReleases, except those whose creation is held.
func (w world) wishedResources(wishes []wish) (resources []protocol.Resource) {
	for _, wish := range wishes {
		if wish.manifest != nil && !w.awaitsRestore() {
			resources = append(resources, protocol.Resource{
				Role: wish.role, Policy: protocol.Apply, Manifest: wish.manifest, Ready: exists(w.observed[wish.role]),
			})
		}
	}
	return resources
}

// hasLocalPods says whether Vald runs in this cluster. Crossplane does not watch its Pods, so no event tells of a
// lost Node.
func (w world) hasLocalPods(of wish) bool {
	return !w.Settings.Vald.DeliverObjects && wasDeployed(of.existing.resource)
}

// warningsOf leaves out OnlyInMemory, which is the default of the Vald Operator and no event.
func warningsOf(events []reconcile.Event) []reconcile.Event {
	return slices.DeleteFunc(events, func(event reconcile.Event) bool { return !event.Warning || event.Reason == finding.OnlyInMemory })
}

// progress of the last two phases.
func (w world) progress(state protocol.State, wishes []wish) []outcome {
	creation := w.creation(state, wishes)
	if creation.state == finding.Succeeded {
		return []outcome{creation, w.deployment(wishes)}
	}
	if _, seen := w.before[finding.ValdCompleted]; !seen {
		return []outcome{creation}
	}
	return []outcome{creation, {state: finding.Progressing, detail: phases()[1].message, ttl: creation.ttl}}
}
