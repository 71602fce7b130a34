// Package singlenode decides which objects a single-node Chroma needs. The result depends only on the request.
//
// Decide has four steps. observe.go: which objects exist? assess.go: what do they mean for a spec? target.go: what starts if there is no
// Pod? pod.go and start.go: keep, replace or create the Pod? guard.go: can another server run?
// Then resources.go, conditions.go and status.go give the result.
//
// Each other file has one question. names.go: who owns the names? volume.go: which PVC has the data? record.go: which versions opened it?
// transitions.go and attempt.go: which have not started? edit.go: who changed the image of the Pod? image.go: which image can run?
// refused.go: does the API server refuse the Pod? agent.go and larger.go: which agent does it get? report.go: what has the agent found?
// backup.go, backupresults.go and restore.go: how are backups made and restored? former.go: what becomes of the first release's Objects?
// history.go and times.go: are history and at valid and enough? compact.go and compactresults.go: what becomes of a request to compact?
// metadata.go: which labels and annotations of the user change? family.go: does the server listen on IPv6?
// gateway.go and gatewaystate.go: do clients reach the server through a gateway? restart.go: does the agent need a new Pod?
// limits.go: has the agent refused an image because of the settings of collections?
package singlenode

import (
	"cmp"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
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
		return w.unchanged(w.chroma.Status, finding.New(finding.Observing, nil), ttlChanging)
	}
	asked, err := w.assess(blueprint{spec: &w.chroma.Spec, allowances: w.chroma.GetAnnotations()})
	if err != nil {
		return reconcile.Result{}, err
	}
	if waiting := w.predecessor(); !waiting.None() {
		result, err := w.unchanged(w.inherited(), waiting, ttlChanging)
		result.Image = asked.imageVerdict()
		return result, err
	}
	chosen, err := choose(asked)
	if err != nil {
		return reconcile.Result{}, err
	}
	result, err := chosen.result(chosen.decide())
	result.Image = asked.imageVerdict()
	return result, err
}

// A decision says what changes in this reconciliation.
type decision struct {
	pod     podPlan
	size    sizePlan
	gateway gatewayPlan
	// record with the version of the next Pod.
	record record
}

func (a assessment) decide() decision {
	d := decision{pod: a.podPlan(), size: a.planSize(), gateway: a.planGateway(), record: a.record}
	if d.pod.next != nil {
		d.record = d.record.raised(*d.pod.next)
	}
	return d
}

// result of a decision: the resources, the status and the conditions.
func (a assessment) result(d decision) (reconcile.Result, error) {
	questions := a.questions()
	if a.asksForBudget(d) {
		maps.Copy(questions, a.nameQuestions(true))
	} else {
		a = a.withoutLateAnswers()
	}
	plan, err := a.Plan(a.desiredResources(d))
	if err != nil {
		return reconcile.Result{}, err
	}
	without := a.withoutAgent()
	if d.pod.policy == protocol.Apply {
		without = d.pod.withoutAgent
	}
	volume, backups := a.volumeStatus(), a.backupResults()
	// A conflict or a refused write comes before the state of the Pod: without the Service, clients cannot reach the Pod.
	_, ofServer := a.splitRetries(d.gateway, plan.Retries)
	server := finding.First(a.writeFinding(finding.ServerReady, ofServer), d.pod.server)
	data := a.stallFinding(a.dataFinding(volume, without), d.pod)
	conditions := conditionsOf(a.facts(), server, a.upgradeFinding(d.pod, d.size), data)
	backup := finding.First(a.writeFinding(finding.BackupReady, plan.Retries), a.backupFinding(volume, backups))
	if !backup.None() {
		conditions = append(conditions, a.backupCondition(backup))
	}
	gateway := a.gatewayFinding(d, plan.Retries)
	if !gateway.None() {
		conditions = append(conditions, a.gatewayCondition(gateway))
	}
	compacts := a.compacts.with(d.pod.compact.ends)
	conditions = slices.Concat(conditions, a.historyConditions(volume), a.compactConditions(compacts, d.pod.compact))
	for _, retry := range []chroma.Retry{d.size.retry, a.target.refusedSpec, a.refusedImage, without} {
		if retry.Attempts > 0 {
			plan.Retries = append(plan.Retries, retry)
		}
	}
	slices.SortFunc(plan.Retries, func(x, y chroma.Retry) int { return cmp.Compare(x.Role, y.Role) })
	status := a.status(d, server, plan.Retries)
	ready := server.Reason == finding.PodReady
	if ready && a.leadsToUnreadyGateway(d.gateway) {
		ready, status.Phase = false, phaseOf(gateway, a.chroma.Status.Phase != chroma.PhaseCreating)
	}
	status.Volume = volume
	backups.writeStatus(status)
	compacts.writeStatus(status)
	status.Restored = a.restoreMessage()
	events := append(a.Events(conditions), a.restoreEvents(status.Restored)...)
	maps.Copy(questions, d.gateway.questions)
	maps.Copy(questions, d.pod.questions)
	maps.Copy(questions, d.size.questions)
	ttl := min(d.pod.ttl, cmp.Or(plan.Again, ttlSettled), a.unwatchedTTL(d.size, backup, gateway))
	return reconcile.Result{
		Resources: plan.Resources, Requirements: questions, Status: status,
		Conditions: conditions, Events: events, Ready: ready, TTL: a.adjustedTTL(server.Reason, ttl),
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
		Resources: plan.Resources, Requirements: w.questions(), Status: &status, TTL: w.adjustedTTL(server.Reason, ttl),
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
	result.Conditions = conditionsOf(Facts(w.chroma), server, upgrade, finding.Finding{})
	result.Events = w.Events(result.Conditions)
	return result, nil
}
