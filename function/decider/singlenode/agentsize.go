package singlenode

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
)

// The agent works better with more than it needs: higher limits for the proxy and for backups, and a container that
// reports. A Pod gets these only if its namespace affords them, so that they never cost a Pod its agent.

// A try is the size of the agent in one attempt to create the Pod.
type try int

const (
	tryBest try = iota
	// trySmallest is the smallest size that has the container report.
	trySmallest
	tryBestWithoutReport
	// tryNeeded has only what the agent cannot do without.
	tryNeeded
)

// tries returns the sizes in their order. A policy that the function cannot read can refuse a higher limit, or a third
// container. But a refusal can also be temporary, and a Pod keeps its size for life. So the best size gets two tries.
func (w world) tries() []try {
	if w.needsProxy() {
		return []try{tryBest, tryBest, trySmallest, tryBestWithoutReport, tryNeeded}
	}
	return []try{tryBest, tryBest, trySmallest, tryNeeded}
}

// sized returns the agent for the next try after some refusals. A Pod that needs its agent begins again after the last try.
func (a assessment) sized(next versioning.Candidate, needed agentPlan, refusals int32) agentPlan {
	best, smallest := a.affordedSizes(next, needed)
	switch tries := a.tries(); tries[int(refusals)%len(tries)] {
	case trySmallest:
		return smallest
	case tryBestWithoutReport:
		best.report = nil
	case tryNeeded:
		return needed
	case tryBest:
	}
	return best
}

// affordedSizes returns the best and the smallest size of the agent that the namespace affords. If no size fits beside
// the Pods of the backups, the agent stays as it is needed.
func (a assessment) affordedSizes(next versioning.Candidate, needed agentPlan) (best, smallest agentPlan) {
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
		return needed, needed
	}
	smallest = fitting[len(fitting)-1]
	for _, agent := range fitting {
		// A quota for a Chroma with tokens has always had to include the largest proxy, so it takes no room from others.
		if a.needsProxy() ||
			a.rules.Affords(templateOf(agent), templateOf(smallest), a.pod.object(), awaited...) {
			return agent, smallest
		}
	}
	return smallest, smallest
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

// refusalsOfLargerAgent is the number of tries that a larger agent adds before the last size is tried.
func (w world) refusalsOfLargerAgent() int32 {
	if agent := w.settings.Agent; agent.Disabled || agent.Unavailable() {
		return 0
	}
	return int32(len(w.tries()) - 1) //nolint:gosec // There are only a few.
}

// unpredictedRefusals counts the refusals of the Pod that the size of the agent can have caused. Those of a quota do
// not count: it can still count the old Pod. Neither do those for a missing ServiceAccount, which a GitOps tool can
// create after the Chroma, or those for a webhook that does not answer. The API server tells these apart only in its text.
func (w world) unpredictedRefusals() int32 {
	refusal, refused := w.Refusal(chroma.RolePod)
	isCause := func(phrase string) bool { return strings.Contains(refusal.Message, phrase) }
	if refused && !slices.ContainsFunc([]string{" quota: ", "error looking up service account", "failed calling webhook"}, isCause) {
		return max(1, refusal.Attempts)
	}
	return 0
}
