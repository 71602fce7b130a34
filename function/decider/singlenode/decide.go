// Package singlenode decides which objects a single-node Chroma needs. The result depends only on the request.
//
// Decide has five steps. It observes the objects (observe.go), and assesses them for the user's spec (assess.go). It
// chooses what starts if there is no Pod (target.go), and plans the Pod (pod.go). Then it asks each feature for its
// part (features.go), and merges the parts. What one reconciliation tells the next is in memory.go. What earlier
// releases have left is converted in stored.go. Package pvc finds the PVC with the data, and package versioning
// says which image may open it.
package singlenode

import (
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/history"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Decide one reconciliation of a Chroma.
func Decide(request reconcile.Request) (reconcile.Result, error) {
	w, err := observe(request)
	if err != nil {
		return reconcile.Result{}, err
	}
	if invalid := w.invalid(); !invalid.None() {
		return w.unchanged(nil, invalid, ttlSettled)
	}
	if !w.answered(w.questions()) {
		return w.unchanged(nil, finding.New(finding.Observing, nil), ttlChanging)
	}
	ofSpec, err := w.withRestore().assess(blueprint{spec: &w.chroma.Spec, allowances: w.chroma.GetAnnotations()})
	if err != nil {
		return reconcile.Result{}, err
	}
	verdict := ofSpec.versions.Verdict()
	// Until the objects of a deleted Chroma of the same name are gone, nothing is created or adopted.
	waiting := finding.First(
		w.serverTable().Blocked(w.State, protocol.HeldByPredecessor, finding.WaitingForPredecessor),
		ofSpec.volume.Predecessor(),
	)
	if !waiting.None() {
		result, err := w.unchanged(ofSpec.volume.InheritedRecord(w.memory.record), waiting, ttlChanging)
		result.Image = verdict
		return result, err
	}
	chosen, err := choose(ofSpec)
	if err != nil {
		return reconcile.Result{}, err
	}
	result, err := chosen.result(chosen.decide())
	result.Image = verdict
	return result, err
}

// A decision says what changes about the server in this reconciliation.
type decision struct {
	pod  podPlan
	size pvc.SizePlan
	// record has the version of the next Pod.
	record versioning.Record
	// volume is the last report of the agent. It can be nil.
	volume *chroma.VolumeStatus
	// routing says whether clients reach the server through the gateway.
	routing gateway.Routing
	restore restore.Memory
}

func (a assessment) decide() decision {
	size := a.volume.PlanSize(a.storageClass, a.answers[askStorageClass].Answered, a.memory.refusals.size, a.Now)
	pod := a.podPlan().withNode(a.pod.object(), a.answers)
	d := decision{pod: pod, size: size, record: a.versions.Record, volume: a.volumeStatus()}
	if d.pod.next != nil {
		d.record = d.record.RaisedFor(*d.pod.next)
	}
	return d
}

// result merges the parts of the server and of its features.
func (a assessment) result(d decision) (reconcile.Result, error) {
	ofRestore, restored := a.restore.Decide(a.featureInput(finding.DataRestored), a.targetOfRestore(d))
	d.restore = restored
	ofGateway, routing := a.gateway.Decide(a.featureInput(finding.GatewayReady), a.serverForGateway(d))
	d.routing = routing
	next := a.nextMemory(d)
	saved := a.memory.backups.With(a.Now, a.continuous.Saved()...)
	ofBackups, attempts := a.backups.Decide(a.featureInput(finding.BackupReady), a.serverForBackups(d), saved)
	ofServer, server := a.serverResult(d, next.refusals.agent, attempts)
	ofContinuous := a.continuous.Decide(a.featureInput(finding.ContinuousBackupReady), a.serverForContinuous(d))
	ofHistory := history.Decide(a.featureInput(finding.HistoryKept), a.chroma.Spec, historyIn(d.volume))
	ofCompaction, compactions := a.compaction.Decide(a.featureInput(finding.Compacted), d.pod.compaction)
	ofGrowth, grown := a.growthResult(d)
	ofAgent := a.serverForOutdated().Decide(a.featureInput(finding.RestartPending), a.answers)
	merged := feature.Merge(
		ofServer, ofRestore, ofBackups, ofContinuous, ofGateway, ofHistory, ofCompaction, ofGrowth, ofAgent,
		a.retireFormerObjects(),
	)

	plan, err := a.Plan(restored.CloseServices(merged.Resources, chroma.RoleService))
	if err != nil {
		return reconcile.Result{}, err
	}
	next.backups, next.restore = attempts, restored
	next.compactions, next.growth = compactions, grown
	next.refusals.writes = plan.Retries
	next.phase = phaseOf(server, a.memory.wasReady())
	ready := server.Reason == finding.PodReady
	if ready && !merged.Unready.None() {
		ready = false
		next.phase = phaseOf(merged.Unready, a.memory.phase != chroma.PhaseCreating)
	}
	return reconcile.Result{
		Resources: plan.Resources, Requirements: merged.Questions, Status: next.encode(), Conditions: merged.Conditions,
		Events: a.Events(merged.Conditions),
		Ready:  ready, TTL: a.adjustedTTL(server.Reason, feature.Sooner(merged.TTL, plan.Again)),
	}, nil
}

// serverResult returns the part of the server and its volume, and the finding of the condition ServerReady.
func (a assessment) serverResult(
	d decision, withoutAgent chroma.Retry, backups backup.Attempts,
) (feature.Result, finding.Finding) {
	resources, table := a.desiredResources(d), a.serverTable()
	for i, row := range table {
		if slices.Contains(d.routing.Switching, row.Role) {
			table[i].Refusal = "" // The gateway reports it.
		}
	}
	// A conflict or a refused write comes before the state of the Pod: without the Service, clients cannot reach the Pod.
	server := finding.First(table.WriteFinding(a.State, resources), d.pod.server)
	data := a.stallFinding(a.dataFinding(d.volume, withoutAgent), d.pod)
	isReplaced := a.pod == nil || a.pod.DeletionTimestamp != nil || a.pod.report == nil || a.awaitsGrowth()
	if isReplaced && (data.Reason == finding.IndexNotBuilt || data.Reason == finding.IndexLacksRoom) {
		data = finding.Finding{} // The next Pod builds the index.
	}
	fault := a.faultFinding(d.pod)
	data = withFault(a.unlessOutdated(a.unlessLeftInWAL(data, withoutAgent), d.volume, backups), fault)
	questions := a.questions()
	maps.Copy(questions, d.pod.questions)
	maps.Copy(questions, a.pod.mountQuestions(a.Now))
	if class := d.size.NeedsClass; class != "" {
		maps.Copy(questions, askForStorageClass(class))
	}
	return feature.Result{
		Resources: resources, Questions: questions, TTL: min(d.pod.ttl, a.unwatchedTTL(d.size)),
		Conditions: conditionsOf(a.findingFacts(), server, a.upgradeFinding(d.pod, d.size), data),
		Unready:    fault,
	}, server
}

// unchanged keeps all resources, and the status except for its phase. A record that is not nil replaces the one in the
// status.
func (w world) unchanged(
	inherited *ledger.Record,
	server finding.Finding,
	ttl time.Duration,
) (reconcile.Result, error) {
	var pod []protocol.Resource
	if w.Observed[chroma.RolePod] != nil {
		pod = append(pod, w.pod.kept(""))
	}
	plan, err := w.Plan(pod)
	if err != nil {
		return reconcile.Result{}, err
	}
	status, previous := w.memory.unchangedStatus(inherited), w.memory.conditions[finding.ServerReady]
	result := reconcile.Result{
		Resources: plan.Resources, Requirements: w.questions(), Status: status, TTL: w.adjustedTTL(server.Reason, ttl),
		Ready: previous.Status == metav1.ConditionTrue && !w.restore.Remembered.KeepsUnready(),
	}
	if server.Reason == finding.Observing && previous.Exists() {
		// Each reconciliation begins with such a call, before Crossplane has answered. The conditions stay unchanged.
		result.Conditions = w.previousConditions()
		return result, nil
	}
	upgrade := finding.New(finding.NotBlocked, nil)
	if server.Reason == finding.InvalidSpec {
		upgrade = server
	}
	status.Phase = phaseOf(server, w.memory.wasReady())
	status.ObservedGeneration, status.NextRestoreID = w.chroma.GetGeneration(), w.restore.Memory().NextID
	result.Conditions = conditionsOf(w.facts, server, upgrade, finding.Finding{})
	result.Events = w.Events(result.Conditions)
	return result, nil
}
