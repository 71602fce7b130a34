package singlenode

import (
	"cmp"
	"maps"

	"github.com/function-chroma/function-chroma/function/feature/compaction"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The agent changes the data only before a server starts. So the function replaces a Pod to compact the volume, to
// repair it, or to free what deleted data holds.

// A heldRestart says why the function keeps the Pod. It is zero if the Pod is replaced, or if answers are missing.
type heldRestart = compaction.HeldRestart

// restartForAgent changes a plan that keeps the Pod, if the next Pod's agent has work to do.
func (a assessment) restartForAgent(plan podPlan) podPlan {
	var held heldRestart
	if a.compaction.NeedsRestart() {
		plan, held = a.restart(plan)
		plan.compaction = held
	}
	if a.growthInput().NeedsRestart() && plan.policy == protocol.Keep {
		plan, _ = a.restart(plan)
		plan.forCapacity = plan.policy == protocol.Delete
	}
	if a.pod.asksForRestart() {
		plan, held = a.restart(plan)
		plan.repairs, plan.repairWaits = true, cmp.Or(held.Waits, held.NoAgent)
	}
	return a.restartForProxy(plan)
}

// restart changes a plan that keeps the Pod, if the next Pod can start with the agent. While the function refuses the
// image of the spec, the server starts with the recovery image.
func (a assessment) restart(plan podPlan) (podPlan, heldRestart) {
	switch next := a.target.Candidate; {
	case plan.policy != protocol.Keep,
		plan.next != nil,
		plan.blocked.Level() == finding.Waiting: // Another Pod is on its way.
		return plan, heldRestart{}
	case a.settings.Agent.Unavailable():
		return plan, heldRestart{}
	case a.settings.Agent.Disabled:
		return plan, heldRestart{NoAgent: "The agent is disabled: set agent.mode to Enabled " +
			"in the installation's settings (the chart's value input, or install --input)."}
	case !a.pod.hasAgent():
		return plan, heldRestart{NoAgent: "The server runs without the agent. The condition DataIntact says why."}
	case a.pod.firstReport() == nil, a.versions.Record.Attempt.Pending():
		return plan, heldRestart{Waits: "The Pod is still starting."}
	case !plan.blocked.None(), !next.Allowed(), a.versions.Record.Unknown, !a.invalidPod.None(),
		a.target.refusedSpec.Attempts > 0:
		return plan, heldRestart{Waits: "The server could not start again. The condition UpgradeBlocked says why."}
	case !a.versions.Record.IsStoredFor(next):
		return plan, heldRestart{Waits: a.recording(next).Text()}
	}
	return a.restartIfPossible(plan)
}

// restartIfPossible asks the cluster whether the next Pod would start, with the agent.
func (a assessment) restartIfPossible(plan podPlan) (podPlan, heldRestart) {
	next, questions := a.target.Candidate, a.askForAgent()
	questions[askNode] = nodes.Requirement(a.pod.Spec.NodeName)
	obstacle := finding.First(a.missing(a.blueprint.spec, questions), a.withoutAccess(), a.lostNode(a.pod.Spec.NodeName))
	maps.Copy(questions, plan.questions)
	plan.questions, plan.ttl = questions, min(plan.ttl, ttlWaiting)
	if !a.answered(questions) {
		return plan, heldRestart{}
	}
	if !obstacle.None() {
		return plan, heldRestart{Waits: obstacle.With(a.findingFacts()).Text()}
	}
	agent, without := a.planAgent(next)
	switch refusal := a.judgePod(podPlan{next: &next, agent: agent}); {
	case agent.Image == "":
		return plan, heldRestart{NoAgent: "The next Pod would have no agent. " + without.Message}
	case refusal.Message != "":
		return plan, heldRestart{Waits: "The API server would refuse the next Pod: " + refusal.Message}
	}
	plan.server = finding.New(finding.PodTerminating, nil)
	return a.remove(plan), heldRestart{}
}

// stallFinding adds to the report of a stalled server what happens next. Other findings are unchanged.
func (d decision) stallFinding(found finding.Finding) finding.Finding {
	if found.Reason != finding.ServerStalled {
		return found
	}
	var next string
	switch {
	case d.plan.repairWaits != "":
		next = "The function cannot restart the server yet. " + d.plan.repairWaits
	case d.plan.repairs:
		next = "The function restarts the server, and the agent repairs the volume."
	case d.pod != nil && d.pod.report != nil && !d.pod.report.Restart && d.plan.policy == protocol.Keep:
		next = "The agent asks for a restart only once, so the function keeps the server."
		found = found.In(finding.ServerKept)
	default:
		next = "The agent repairs the volume before the next server starts."
	}
	return found.Adding(next)
}
