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
	result, err := chosen.decide().result()
	result.Image = verdict
	return result, err
}

// A decision says what changes about the server in this reconciliation. Its methods write the response, and change no plan.
type decision struct {
	assessment

	plan podPlan
	size pvc.SizePlan
	// record has the version of the next Pod.
	record versioning.Record
	// report is the last report of the agent. It can be nil.
	report *chroma.VolumeStatus
	// routing says whether clients reach the server through the gateway.
	routing gateway.Routing
	// restored is the state of the restore after this reconciliation.
	restored restore.Memory
}

func (a assessment) decide() decision {
	size := a.volume.PlanSize(a.storageClass, a.answers[askStorageClass].Answered, a.memory.refusals.size, a.Now)
	plan := a.podPlan().withNode(a.pod.object(), a.answers)
	d := decision{assessment: a, plan: plan, size: size, record: a.versions.Record, report: a.volumeStatus()}
	if plan.next != nil {
		d.record = d.record.RaisedFor(*plan.next)
	}
	return d
}

// result merges the parts of the server and of its features.
func (d decision) result() (reconcile.Result, error) {
	ofRestore, restored := d.restore.Decide(d.featureInput(finding.DataRestored), d.targetOfRestore())
	d.restored = restored
	ofGateway, routing := d.gateway.Decide(d.featureInput(finding.GatewayReady), d.serverForGateway())
	d.routing = routing
	next := d.nextMemory()
	saved := d.memory.backups.With(d.Now, d.continuous.Saved()...)
	ofBackups, attempts := d.backups.Decide(d.featureInput(finding.BackupReady), d.serverForBackups(), saved)
	ofServer, server := d.serverResult(next.refusals.agent, attempts)
	ofContinuous := d.continuous.Decide(d.featureInput(finding.ContinuousBackupReady), d.serverForContinuous())
	ofHistory := history.Decide(d.featureInput(finding.HistoryKept), d.chroma.Spec, historyIn(d.report))
	ofCompaction, compactions := d.compaction.Decide(d.featureInput(finding.Compacted), d.plan.compaction)
	ofGrowth, grown := d.growthResult()
	ofAgent := d.serverForOutdated().Decide(d.featureInput(finding.RestartPending), d.answers)
	merged := feature.Merge(
		ofServer, ofRestore, ofBackups, ofContinuous, ofGateway, ofHistory, ofCompaction, ofGrowth, ofAgent,
		d.clients.Decide(d.featureInput(finding.ClientsReady)), d.retireFormerObjects(),
	)

	plan, err := d.Plan(restored.CloseServices(merged.Resources, chroma.RoleService))
	if err != nil {
		return reconcile.Result{}, err
	}
	next.backups, next.restore = attempts, restored
	next.compactions, next.growth = compactions, grown
	next.issuedTokens = d.clients.IssuedTokensSecret()
	next.refusals.writes = plan.Retries
	next.phase = phaseOf(server, d.memory.wasReady())
	ready := server.Reason == finding.PodReady
	if ready && !merged.Unready.None() {
		ready = false
		next.phase = phaseOf(merged.Unready, d.memory.phase != chroma.PhaseCreating)
	}
	return reconcile.Result{
		Resources: plan.Resources, Requirements: merged.Questions, Status: next.encode(), Conditions: merged.Conditions,
		Events: d.Events(merged.Conditions),
		Ready:  ready, TTL: d.adjustedTTL(server.Reason, feature.Sooner(merged.TTL, plan.Again)),
	}, nil
}

// serverResult returns the part of the server and its volume, and the finding of the condition ServerReady.
func (d decision) serverResult(withoutAgent chroma.Retry, backups backup.Attempts) (feature.Result, finding.Finding) {
	resources, table := d.desiredResources(), d.serverTable()
	for i, row := range table {
		if slices.Contains(d.routing.Switching, row.Role) {
			table[i].Refusal = "" // The gateway reports it.
		}
	}
	// A conflict or a refused write comes before the state of the Pod: without the Service, clients cannot reach the Pod.
	server := finding.First(table.WriteFinding(d.State, resources), d.plan.server)
	data := d.stallFinding(d.dataFinding(d.report, withoutAgent))
	isReplaced := d.pod == nil || d.pod.DeletionTimestamp != nil || d.pod.report == nil || d.awaitsGrowth()
	if isReplaced && (data.Reason == finding.IndexNotBuilt || data.Reason == finding.IndexLacksRoom) {
		data = finding.Finding{} // The next Pod builds the index.
	}
	fault := d.faultFinding()
	data = withFault(d.unlessOutdated(d.unlessLeftInWAL(data, withoutAgent), d.report, backups), fault)
	questions := d.questions()
	maps.Copy(questions, d.plan.questions)
	maps.Copy(questions, d.pod.mountQuestions(d.Now))
	if class := d.size.NeedsClass; class != "" {
		maps.Copy(questions, askForStorageClass(class))
	}
	upgrade := d.upgradeFinding()
	return feature.Result{
		Resources: resources, Questions: questions, TTL: min(d.plan.ttl, d.unwatchedTTL()),
		Conditions: conditionsOf(d.findingFacts(), server, upgrade, data),
		Unready:    finding.First(fault, d.keepsOpen(upgrade)),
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
