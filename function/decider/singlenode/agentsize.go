package singlenode

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
)

// The agent works better with more than it needs: higher limits for the proxy and for backups, and a container that
// reports. A Pod gets these only if its namespace affords them, so that they never cost a Pod its agent.

// enlarged returns the agent with the best size that the namespace affords. If no size fits beside the Pods of the
// backups, the agent stays as it is needed.
func (a assessment) enlarged(next versioning.Candidate, needed agentPlan) agentPlan {
	templateOf := func(agent agentPlan) corev1.PodTemplateSpec { return a.podTemplate(podPlan{next: &next, agent: agent}) }
	awaited := a.podsOfBackups(templateOf(needed))
	var fitting []agentPlan
	for _, size := range needed.Sizes {
		agent := needed
		agent.Resources, agent.report = size.Watch, new(a.rules.AtLeastMinimum(size.Report))
		if a.rules.Fits(templateOf(agent), templateOf(needed), a.pod.object(), awaited...) {
			fitting = append(fitting, agent)
		}
	}
	if len(fitting) == 0 {
		return needed
	}
	smallest := fitting[len(fitting)-1]
	for _, agent := range fitting {
		// A quota for a Chroma with tokens has always had to include the largest proxy, so it takes no room from others.
		if a.chroma.Spec.Access != nil ||
			a.rules.Affords(templateOf(agent), templateOf(smallest), a.pod.object(), awaited...) {
			return agent
		}
	}
	return smallest
}

// podsOfBackups returns the Pods that need room in a quota beside that of the server.
func (a assessment) podsOfBackups(pod corev1.PodTemplateSpec) (awaited []corev1.PodTemplateSpec) {
	server := backupServerOf(&serverPod{Pod: &corev1.Pod{Spec: pod.Spec}}, *a.blueprint.spec)
	if a.chroma.Spec.Backup != nil {
		awaited = append(awaited, a.backups.Template(server))
	}
	if a.continuous.AwaitsPod() {
		awaited = append(awaited, a.continuous.Template(server, a.rules))
	}
	return awaited
}

// refusalsOfLargerAgent is the number of tries that a larger agent adds before a Pod goes without the agent. With
// spec.access, none does.
func (w world) refusalsOfLargerAgent() int32 {
	if agent := w.settings.Agent; agent.Disabled || agent.Unavailable() || w.chroma.Spec.Access != nil {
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
