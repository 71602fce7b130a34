package singlenode

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
)

// The agent works better with more than it needs: more CPU for backups, and a container that reports beside the proxy.
// A Pod gets these only if its namespace affords them, so that they never cost a Pod its agent.
//
// One preferred size would be simpler. But in a namespace that affords only a size in between, the next Pod would get a
// smaller agent.

// largerAgents returns the agents that are larger than the needed one, the best first.
func (w world) largerAgents(needed agentPlan) []agentPlan {
	var out []agentPlan
	switch {
	case w.chroma.Spec.Access != nil:
		// If a LimitRange refuses so small a container, it still allows one like the proxy.
		for _, resources := range []corev1.ResourceRequirements{needed.ReportResources, needed.Resources} {
			out = append(out, agentPlan{Agent: needed.Agent, report: &resources})
		}
	case w.chroma.Spec.Backup != nil:
		for _, resources := range needed.BackupResources {
			larger := needed
			larger.Resources = resources
			out = append(out, larger)
		}
	}
	// Each report ends a container, and the kubelet waits longer each time before it starts that container again.
	if spec := w.chroma.Spec; spec.Access == nil && (spec.MaxMemory != nil || spec.Storage.MaxSize != nil) {
		reporting := append(slices.Clone(out), needed)
		for i := range reporting {
			reporting[i].report = &needed.ReportResources
		}
		return append(reporting, out...)
	}
	return out
}

// enlarged returns the best agent that the namespace affords, with room for the Pods of the backups.
func (a assessment) enlarged(next versioning.Candidate, needed agentPlan) agentPlan {
	options := a.largerAgents(needed)
	if len(options) == 0 {
		return needed
	}
	templateOf := func(agent agentPlan) corev1.PodTemplateSpec { return a.podTemplate(podPlan{next: &next, agent: agent}) }
	smallest := templateOf(needed)
	var awaited []corev1.PodTemplateSpec
	server := backupServerOf(&serverPod{Pod: &corev1.Pod{Spec: smallest.Spec}}, *a.blueprint.spec)
	if a.chroma.Spec.Backup != nil {
		awaited = append(awaited, a.backups.Template(server))
	}
	if a.continuous.AwaitsPod() {
		awaited = append(awaited, a.continuous.Template(server, a.rules))
	}
	for _, agent := range options {
		if a.rules.Affords(templateOf(agent), smallest, a.pod.object(), awaited...) {
			return agent
		}
	}
	return needed
}

// refusalsOfLargerAgent is the number of tries that a larger agent adds before a Pod goes without the agent. With
// spec.access, none does.
func (w world) refusalsOfLargerAgent() int32 {
	if agent := w.agent(); agent.Disabled || agent.Unavailable() || w.chroma.Spec.Access != nil ||
		len(w.largerAgents(agent)) == 0 {
		return 0
	}
	return 1
}

// unpredictedRefusals counts the refusals of the Pod that the size of the agent can have caused. Those of a quota do
// not count: it can still count the old Pod. Neither do those for a missing ServiceAccount, which a GitOps tool can
// create after the Chroma.
func (w world) unpredictedRefusals() int32 {
	refusal, refused := w.Refusal(chroma.RolePod)
	if refused && !strings.Contains(refusal.Message, " quota: ") &&
		!strings.Contains(refusal.Message, "error looking up service account") {
		return max(1, refusal.Attempts)
	}
	return 0
}
