// Package distributed decides which objects a distributed Chroma needs. They are those of Chroma's Helm chart, tier by tier.
//
// Each file has one question. world.go: which objects exist? plan.go: which objects does the spec need? names.go: who owns the
// names? data.go: does the spec have the database and the bucket with the data? history.go and migration.go: which versions migrated
// the database? course.go: which tiers can start? health.go: do requests work, and is the data indexed? capacity.go: what does a component lack?
// repair.go: which component needs a
// restart? resources.go: apply, keep or delete each object? frontdoor.go: how do clients reach the frontends? network.go: who may connect?
// backups.go: what does a backup read? restore.go: where does a restore write?
package distributed

import (
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Times to the next reconciliation.
const (
	// ttlRolling while Pods start or stop. Crossplane ignores watch events for a while when many objects change at once.
	ttlRolling = 3 * time.Second
	// ttlWaiting for something outside, like a Secret, a bucket or a user.
	ttlWaiting = 10 * time.Second
	// ttlSettled lets an outage show within two minutes, even if the first check after it has no answer in time.
	ttlSettled = 30 * time.Second
	// ttlRefused for a spec that only a user can correct.
	ttlRefused = time.Minute
	// ttlLeast, because the clocks of two reconciliations can differ a little.
	ttlLeast = time.Second
)

// Decide what becomes of a distributed Chroma in one reconciliation. The error is for objects that cannot be read or
// encoded.
func Decide(request reconcile.Request, checks Checks) (reconcile.Result, error) {
	w, err := observe(request, checks)
	if err != nil {
		return reconcile.Result{}, err
	}
	s, err := newSystem(w)
	if err != nil {
		return reconcile.Result{}, err
	}
	course := s.course()
	repairs := s.repairer.repairs(s.symptoms())
	resources, err := s.resources(course, repairs)
	if err != nil {
		return reconcile.Result{}, err
	}
	refused := s.refusedWrite(resources)
	// A lost Node comes first, because it can be the cause of all the rest.
	lost := nodes.Finding(s.Required, s.unreadyPods()...)
	server := finding.First(lost, s.health.outageFinding(), s.serverFinding(course, refused))
	if repairs[chart.Frontend].due && server.Reason == finding.ComponentsReady {
		server = finding.New(finding.ComponentsStarting, nil).On(chart.Deployment, chart.FrontendWorkload)
	}
	ofRestore, restored := s.decideRestore(server)
	door, routing := s.decideFrontDoor(course, server, restored)
	if routing.ToGateway {
		if err := routeToGateway(resources, s.Name, routing); err != nil {
			return reconcile.Result{}, err
		}
	}
	backups, attempts := s.decideBackups(restored)
	server = finding.First(s.door.policyFinding(s.writes, door.Resources), server)
	blocked := finding.First(course.blocked, refused, finding.New(finding.NotBlocked, nil))
	ofCatalog := s.health.catalogConditions(s.facts(), s.compactorFacts(), repairs[chart.GarbageCollector])
	merged := feature.Merge(feature.Result{
		Resources: resources, Questions: s.requirements(), TTL: s.ttl(course, server, repairs),
		Conditions: slices.Concat(s.conditions(server, blocked, repairedFinding(repairs)), s.capacityConditions(), ofCatalog),
	}, ofRestore, door, backups, s.decideClients())
	writes, err := s.writes.Plan(restored.CloseServices(merged.Resources, ServiceRole))
	if err != nil {
		return reconcile.Result{}, err
	}
	status := s.status(server, repairs, writes.Retries)
	status.Backup, status.IncompleteBackup, status.BackupFailure = attempts.Complete, attempts.Incomplete, attempts.Failure
	status.Restore, status.NextRestoreID = restored.Status, restored.NextID
	status.Network = s.networkStatus(course)
	if server.Reason == finding.ComponentsReady && !ofRestore.Unready.None() {
		status.Phase = s.phase(ofRestore.Unready)
	}
	return reconcile.Result{
		Resources:    writes.Resources,
		Requirements: merged.Questions,
		Conditions:   merged.Conditions,
		Events:       s.writes.Events(merged.Conditions),
		Status:       status,
		Ready:        server.Reason == finding.ComponentsReady && merged.Unready.None(),
		TTL:          max(ttlLeast, s.writes.Responsive(feature.Sooner(merged.TTL, writes.Again))),
	}, nil
}

// serverFinding says whether the system answers, and if not why.
func (s system) serverFinding(c course, refused finding.Finding) finding.Finding {
	if c.reached > chart.TierNone && !c.done() && !refused.None() {
		return refused // Whatever waits, waits for this write.
	}
	waiting := c.waiting
	if waiting.None() && !c.done() {
		waiting = s.componentsFinding()
	}
	return finding.First(waiting, s.data.readyFinding())
}

// ttl is the time to the next reconciliation. Refused writes and the features may need it sooner.
func (s system) ttl(c course, server finding.Finding, repairs map[string]repair) time.Duration {
	ttl := ttlWaiting
	switch {
	case server.Reason == finding.ComponentsReady:
		ttl = ttlSettled
	case server.Level() == finding.Waiting:
		ttl = ttlRolling
	case c.reached == chart.TierNone && !s.started() && !s.refused.None():
		ttl = ttlRefused
	}
	// The function checks nothing for a spec that it refuses.
	if s.refused.None() && (s.postgres.pending() || s.bucket.pending()) {
		ttl = min(ttl, ttlRolling)
	}
	if s.refused.None() && (s.postgres.fails() || s.bucket.fails()) {
		ttl = min(ttl, ttlWaiting)
	}
	for _, known := range repairs {
		ttl = feature.Sooner(ttl, known.wait)
	}
	return ttl
}
