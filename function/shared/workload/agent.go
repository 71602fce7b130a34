package workload

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// ReleaseImage is the image of the function and of the agent in this release. A preview shows it, because only a
// cluster knows its own.
const ReleaseImage = "ghcr.io/function-chroma/function-chroma:v0.1.0"

// The agent's program in that image, and the port of its status and metrics.
const (
	AgentProgram  = "/agent"
	AgentPort     = 8001
	AgentPortName = "agent"
)

// askAgent is the name of the question for the function's own image, which has the agent too.
const askAgent = "function-revision"

// AgentQuestions asks for the image of the agent, unless the settings name it or the agent cannot run.
func AgentQuestions(agent settings.Agent) map[string]reconcile.Requirement {
	if agent.Disabled || agent.Image != "" || agent.FunctionRevision == "" {
		return nil
	}
	return map[string]reconcile.Requirement{
		askAgent: {APIVersion: "pkg.crossplane.io/v1", Kind: "FunctionRevision", Name: agent.FunctionRevision},
	}
}

// AgentImage returns the image in the settings, or else the function's own. Empty: it is unknown.
func AgentImage(agent settings.Agent, answers map[string]reconcile.Found) string {
	revision := answers[askAgent].Object()
	if agent.Image != "" || revision == nil {
		return agent.Image
	}
	image, _, _ := unstructured.NestedString(revision.Object, "status", "resolvedImage")
	return image
}
