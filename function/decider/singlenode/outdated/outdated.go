// Package outdated says whether a restart would give the server another agent. An upgrade of the function replaces no
// Pod, so a user has to.
package outdated

import (
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A Server whose agent can be outdated.
type Server struct {
	// Pod can be nil.
	Pod *corev1.Pod
	// Agent of a new Pod.
	Agent settings.Agent
}

func (s Server) keepsAgent() bool {
	return s.Pod != nil && s.Pod.DeletionTimestamp == nil && objects.AgentOf(s.Pod) != nil && !s.Agent.Disabled
}

// Questions for the image that a new Pod would get.
func (s Server) Questions() map[string]reconcile.Requirement {
	if !s.keepsAgent() {
		return nil
	}
	return workload.AgentQuestions(s.Agent)
}

// Decide returns the condition RestartPending, from the first outdated agent on. The condition is unchanged while the
// image of a new Pod is unknown, as it is to the plugin.
func (s Server) Decide(in feature.Input, answers map[string]reconcile.Found) feature.Result {
	found, next := finding.New(finding.AgentCurrent, nil), workload.AgentImage(s.Agent, answers)
	switch {
	case s.keepsAgent() && next == "":
		return feature.Result{}
	case s.keepsAgent() && (objects.HasUnguardedAgent(s.Pod) || differs(s.Pod, next)):
		found = finding.New(finding.AgentOutdated, nil)
	case !in.Previous.Exists():
		return feature.Result{}
	}
	pending := protocol.Status(found.Reason == finding.AgentOutdated)
	return feature.Result{Conditions: in.Report(finding.RestartPending, pending, found)}
}

// differs says whether the function has given a Pod another agent than the next one.
func differs(pod *corev1.Pod, next string) bool {
	if sent := pod.Annotations[chroma.AnnotationWantedAgent]; sent != "" {
		return sent != next
	}
	return differsInImage(pod, next)
}
