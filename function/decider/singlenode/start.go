package singlenode

import (
	"cmp"
	"maps"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// start a Pod where there is none.
func (a assessment) start() podPlan {
	plan := podPlan{updateConfig: true, ttl: ttlChanging, questions: map[string]reconcile.Requirement{}}
	next := a.target.Candidate
	switch {
	case a.versions.Record.Newer():
		plan.updateConfig, plan.ttl = false, ttlSettled
		plan.server = finding.New(finding.VersionRecordNewer, nil)
		return plan
	case a.volume.State != pvc.Usable:
		plan.updateConfig = a.volume.State == pvc.Absent || a.volume.State == pvc.Taken
		plan.server, plan.ttl = a.volume.Obstacle(), a.volumeTTL(a.volume.State)
		return plan
	case a.versions.Record.Unknown && !a.versions.AsksAgent, !next.Allowed():
		plan.server, plan.ttl = a.versions.Desired.Finding, ttlSettled
		return plan
	case !a.invalidPod.None():
		plan.server, plan.blocked, plan.ttl = a.invalidPod, a.invalidPod, ttlSettled
		return plan
	}
	plan.next = &next
	// Right after a hibernation, the guard still knows that a user may have filled the new PVC. After the next steps, it
	// would not.
	if a.isFirstServer() {
		if plan = a.guard(plan); !plan.server.None() {
			return plan
		}
	}
	plan.server = a.pending(next)
	if !plan.server.None() {
		if plan.server.Reason == finding.PodRefused {
			plan.ttl = ttlSettled // The next try comes earlier, if it is due earlier.
		}
		if plan.server.Reason == finding.PVCPending || plan.server.Reason == finding.VersionRecordPending {
			plan.ttl = a.ttlOfProvider()
		}
		return plan
	}
	return a.create(plan)
}

// pending says what has to be observed before a Pod is created.
func (a assessment) pending(next versioning.Candidate) finding.Finding {
	object := a.Observed[chroma.RolePVC]
	refusal, _ := a.Refusal(chroma.RolePod)
	// The status must lose an attempt whose Pod has vanished. Otherwise it counts again if the next Pod is refused.
	hasEndedAttempt := !a.versions.Record.Attempt.Pending() && a.memory.attempt.State == ledger.Sent
	switch {
	case object == nil, protocol.Manifest(object).GetUID() != a.volume.UID:
		return finding.New(finding.PVCPending, nil)
	case !a.versions.Record.IsStoredFor(next), hasEndedAttempt:
		return a.recording(next)
	case !a.hasConfig():
		return finding.New(finding.ConfigPending, nil)
	case !a.policyBeforePod().None():
		return a.policyBeforePod()
	case a.filling.pending() && !a.continuous.Stopped(a.Now):
		return finding.Finding{Reason: finding.Observing, Detail: "The continuous backup must save its last step first."}
	case refusal.Wait > 0:
		return a.podRefused()
	case a.Obstacle(chroma.RolePod) != protocol.None, !a.answers[chroma.RolePod].Absent():
		return finding.New(finding.Observing, nil)
	}
	return finding.Finding{}
}

// create the Pod, once no other server can use the volume.
func (a assessment) create(plan podPlan) podPlan {
	plan.questions = a.askForAgent()
	if a.refusalLosesProof() {
		maps.Copy(plan.questions, admission.Questions(a.chroma.GetNamespace()))
	}
	if plan = a.guard(plan); !plan.server.None() {
		return plan
	}
	plan.server = a.withoutAccess()
	if !plan.server.None() {
		plan.ttl = ttlWaiting
		return plan
	}
	plan.agent, plan.withoutAgent = a.planAgent(*plan.next)
	switch without := plan.agent.Image == ""; {
	case without && a.restoreNeedsAgent():
		plan.server, plan.ttl = finding.Finding{
			Reason: finding.RestoreNeedsAgent,
			Detail: plan.withoutAgent.Message,
		}, ttlWaiting
		if a.filling.pending() && a.filling.work.OnCreate {
			plan.server = plan.server.In(finding.SeeksBackup)
		}
		return plan
	case without && a.versions.AsksAgent:
		plan.blocked = a.versions.Judge(plan.next.Image, a.versions.Record.Record).Finding
		plan.server, plan.ttl = plan.blocked, ttlSettled
		return plan
	case a.waitsForQuota(plan):
		plan.server, plan.ttl = finding.Finding{
			Reason: finding.Observing,
			Detail: "A ResourceQuota may still count the old Pod.",
		}, ttlQuickStop
		return plan
	}
	plan.policy, plan.server = protocol.Apply, finding.New(finding.PodStarting, nil)
	if _, refused := a.Refusal(chroma.RolePod); refused {
		plan.server = a.podRefused() // Until the write succeeds.
	}
	return plan
}

// recording says which version is being recorded, and what the provider reports if it cannot write.
func (w world) recording(next versioning.Candidate) finding.Finding {
	found := finding.New(finding.VersionRecordPending, finding.Facts{"version": next.Release.Version.Title()})
	return found.Adding(protocol.Trouble(w.Observed[chroma.RoleLedger]))
}

func (w world) podRefused() finding.Finding {
	refusal, _ := w.Refusal(chroma.RolePod)
	return refusal.Finding(finding.PodRefused, w.Owner)
}

// hasConfig says whether the ConfigMap has the wanted content.
func (a assessment) hasConfig() bool {
	object := a.Observed[chroma.RoleConfig]
	if object == nil {
		return false
	}
	data, _ := object.Object["data"].(map[string]any)
	return data[objects.ConfigKey] == a.config
}

// configMap of the server. A container that restarts reads it: while a Pod stays, it has the content that the server
// was started with, even if a user changes the spec or the ConfigMap.
func (d decision) configMap() protocol.Resource {
	out, content := protocol.Resource{Role: chroma.RoleConfig, Ready: true}, d.config
	if d.pod == nil && !d.plan.updateConfig {
		return out
	}
	if !d.plan.updateConfig {
		started := d.pod.GetAnnotations()[chroma.AnnotationConfig]
		if started == "" && d.Observed[chroma.RoleConfig] != nil {
			return out // The Pod does not say with which content it started.
		}
		content = cmp.Or(started, d.config)
	}
	out.Policy, out.Manifest = protocol.Apply, objects.ConfigMap(d.chroma.GetName(), d.chroma.GetNamespace(), content)
	return out
}

func (w world) serviceForClients(routing gateway.Routing) protocol.Resource {
	manifest := objects.Service(w.chroma.GetName(), w.chroma.GetNamespace(), w.chroma.Spec.Service, w.service)
	if routing.ToGateway {
		manifest = gateway.ToGateway(manifest)
	}
	if routing.ToUnready {
		manifest.Spec.WithPublishNotReadyAddresses(true)
	}
	return protocol.Applied(chroma.RoleService, manifest)
}
