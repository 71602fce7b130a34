// Package singlenode decides which objects a single-node Chroma needs. The result depends only on the request.
//
// Each file has one question. observe.go: which objects exist? names.go: who owns the names? volume.go: which PVC has the data?
// record.go: which versions opened the data? unstarted.go: which never started? edit.go: who changed the image of the Pod?
// image.go: which image can run? pod.go and start.go: keep, replace or create the Pod? refused.go: does the API server refuse it?
// agent.go and larger.go: which agent does the Pod get? report.go: what has the agent found?
// hibernate.go: should the server run? backup.go and restore.go: how are backups made and restored?
// attempts.go: what became of the last backups? former.go: what becomes of the first release's Objects?
// conditions.go and status.go report the result.
package singlenode

import (
	"cmp"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

// Times to the next reconciliation.
const (
	ttlSettled = time.Minute
	ttlLater   = 10 * time.Second
	ttlSoon    = 2 * time.Second
	// ttlDropped applies while Crossplane drops watch events, so that a change of the spec still takes effect within a second.
	ttlDropped = time.Second / 2
	// patience is how long the function checks a wait often. A provider can be down for hours.
	patience = time.Minute
)

// Decide one reconciliation of a Chroma.
func Decide(request reconcile.Request) (reconcile.Result, error) {
	w, err := observe(request)
	if err != nil {
		return reconcile.Result{}, err
	}
	if invalid := w.invalid(); !invalid.None() {
		return w.unchanged(w.chroma.Status, invalid, ttlSettled)
	}
	if !w.answered(w.questions()) {
		return w.unchanged(w.chroma.Status, finding.New(finding.Observing, nil), ttlSoon)
	}
	if waiting := w.predecessor(); !waiting.None() {
		return w.unchanged(w.inherited(), waiting, ttlSoon)
	}
	k, err := w.know()
	if err == nil {
		k, err = k.orLastReady()
	}
	if err != nil {
		return reconcile.Result{}, err
	}
	return k.result(k.podPlan())
}

// known is what the rules find out before the decision about the Pod.
type known struct {
	world

	volume volume
	record record
	edit   edit
	// wanted is the image of the spec. A server whose spec is refused restarts with the recovery image.
	wanted, recovery candidate
	// before is the version record since which no container has started. Nil: one may have started.
	before *ledger.Record
	// asks the volume which versions have opened it, because the record was lost. Only the agent can start the server.
	asks bool
	// held says why the record refuses the wanted image. The record before may allow it.
	held finding.Finding
	// config is the content of the configuration file.
	config string
	// invalidPod is what the API server would refuse of a Pod with this spec.
	invalidPod finding.Finding
	// refused is the spec whose Pod the API server refused, while the last Pod that was ready runs instead.
	refused chroma.Retry
}

func (w world) know() (known, error) {
	config, err := objects.ConfigFile(w.chroma.GetName(), &w.chroma.Spec)
	if err != nil {
		return known{}, err
	}
	k := known{world: w, volume: w.findVolume(), edit: w.findEdit(), config: config, invalidPod: invalidPod(w.chroma.Spec)}
	k.record, k.before = w.unstarted(k.volume, w.readRecord(k.volume), k.edit)
	k.record = k.record.seen(k.edit)
	k.asks = w.asksVolume(k.record)
	k.wanted = w.wantedImage(k.volume, k.record.known(k.asks))
	if k.record.podImageIsRecoveryImage(k.edit, k.wanted.release.Version) {
		k.record = k.record.with(k.record.WithRecoveryImage(k.edit.readyImage))
	}
	k.recovery = w.recoveryImage(k.record)
	if k.before != nil && !k.wanted.allowed() {
		before := record{Record: *k.before}
		k.held, k.wanted, k.recovery = k.wanted.finding, w.wantedImage(k.volume, before), w.recoveryImage(before)
	}
	spec := w.chroma.Spec
	in := w.Input
	in.Content = map[string]string{
		chroma.RolePVC:     spec.Storage.Size.String() + " " + spec.Storage.StorageClass,
		chroma.RoleLedger:  string(k.volume.pinned),
		chroma.RoleConfig:  objects.Hash(config),
		chroma.RoleService: objects.Hash(spec.Service),
		chroma.RolePod:     objects.UserHash(&spec, k.wanted.image),
	}
	if spec.Access != nil {
		in.Content[chroma.RoleNetworkPolicy] = objects.Hash(spec.Access.AllowFrom)
	}
	for _, named := range backupNames(w.chroma) {
		in.Content[named.role] = spec.Backup.Schedule + " " + spec.Backup.TimeZone
	}
	k.State = protocol.Observe(in)
	return k, nil
}

// result of a plan for the Pod: what follows for the other resources, the status and the conditions.
func (k known) result(pod podPlan) (reconcile.Result, error) {
	record, size := k.record, k.planSize()
	if pod.next != nil {
		record = record.raised(*pod.next)
	}
	pvc, differs := k.pvcObject(size)
	plan, err := k.Plan(slices.Concat(k.backupResources(), k.networkPolicy(), k.formerObjects(),
		[]protocol.Resource{pvc, k.recordObject(record), k.configMap(pod), k.serviceResource(), k.podResource(pod)}))
	if err != nil {
		return reconcile.Result{}, err
	}

	without := k.withoutAgent()
	if pod.policy == protocol.Apply {
		without = pod.withoutAgent
	}
	volume := k.volumeStatus()
	server := k.serverFinding(pod, plan.Retries)
	conditions := k.conditions(server, k.upgradeFinding(pod, size), k.dataFinding(volume, without))
	attempts := k.backupAttempts()
	backup := k.backupFinding(volume, attempts)
	if !backup.None() {
		conditions = append(conditions, k.backupCondition(backup))
	}
	for _, retry := range []chroma.Retry{size.retry, k.refused, without} {
		if retry.Attempts > 0 {
			plan.Retries = append(plan.Retries, retry)
		}
	}
	slices.SortFunc(plan.Retries, func(a, b chroma.Retry) int { return cmp.Compare(a.Role, b.Role) })
	ttl := min(pod.ttl, cmp.Or(plan.Again, pod.ttl))
	if (differs || k.hasFormerOwner()) && k.Obstacle(chroma.RolePVC) == protocol.None || k.Obstacle(chroma.RoleService) == protocol.Deleting { // Neither is watched.
		ttl = min(ttl, ttlSoon)
	}
	if backup.Reason == finding.BackupNeedsSecret { // Secrets are not watched either.
		ttl = min(ttl, ttlLater)
	}
	status := k.status(record, server, plan.Retries)
	status.Volume = volume
	attempts.writeStatus(status)
	if pod.policy == protocol.Apply && status.DataBefore != "" {
		status.DataBefore = podSent + status.DataBefore
	}
	questions := k.questions()
	maps.Copy(questions, pod.questions)
	maps.Copy(questions, size.questions)
	return reconcile.Result{
		Resources: plan.Resources, Requirements: questions, Status: status,
		Conditions: conditions, Events: k.Events(conditions), Ready: server.Reason == finding.PodReady, TTL: k.patient(server.Reason, ttl),
	}, nil
}

// unchanged keeps all resources, and the status except for its phase.
func (w world) unchanged(status chroma.ChromaStatus, server finding.Finding, ttl time.Duration) (reconcile.Result, error) {
	var pod []protocol.Resource
	if w.Observed[chroma.RolePod] != nil {
		pod = append(pod, w.keepPod(""))
	}
	plan, err := w.Plan(pod)
	if err != nil {
		return reconcile.Result{}, err
	}
	status.Conditions = nil
	result := reconcile.Result{
		Resources: plan.Resources, Requirements: w.questions(), Status: &status, TTL: w.patient(server.Reason, ttl),
		Ready: w.Condition(finding.ServerReady).Status == metav1.ConditionTrue,
	}
	if server.Reason == finding.Observing && w.Condition(finding.ServerReady).Type != "" {
		// Each reconciliation begins with such a call, before Crossplane has answered. The conditions stay unchanged.
		result.Conditions = w.previousConditions()
		return result, nil
	}
	upgrade := finding.New(finding.NotBlocked, nil)
	if server.Reason == finding.InvalidSpec {
		upgrade = server
	}
	status.Phase, status.ObservedGeneration = phaseOf(server, status.Image != ""), w.chroma.GetGeneration()
	result.Conditions = w.conditions(server, upgrade, finding.Finding{})
	result.Events = w.Events(result.Conditions)
	return result, nil
}

// patient returns a longer time for a state that lasts, and a shorter one while Crossplane drops watch events.
func (w world) patient(server finding.Reason, ttl time.Duration) time.Duration {
	// Each try to create a refused Pod changes the conditions too.
	changed := server != finding.PodRefused && w.Now.Sub(w.Condition(finding.ServerReady).LastTransitionTime.Time) < patience
	switch {
	case ttl <= ttlSoon && w.lasts(server):
		return ttlLater
	case changed && w.Condition("Responsive").Status == metav1.ConditionFalse: // Users often make several changes in a row.
		return min(ttl, ttlDropped)
	case changed: // The condition says only in the next reconciliation that Crossplane drops events.
		return min(ttl, ttlLater)
	}
	return w.Responsive(ttl)
}

// lasts says whether the server's condition has had a reason for some time, so an old cache cannot be the cause.
func (w world) lasts(server finding.Reason) bool {
	before := w.Condition(finding.ServerReady)
	return before.Reason == string(server) && w.Now.Sub(before.LastTransitionTime.Time) > patience
}
