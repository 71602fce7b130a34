package singlenode

import (
	"path"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The agent's proxy checks the tokens of clients, and serves TLS. So the function starts no such server without the agent.

// needsProxy says whether the spec has tokens or TLS.
func (w world) needsProxy() bool { return w.chroma.Spec.Access.OfProxy() != nil }

// withoutAccess says why a new Pod could not control the access. None: it could, or need not.
func (w world) withoutAccess() finding.Finding {
	return finding.First(w.withoutProxy(), w.clients.Obstacle(w.State))
}

// withoutProxy says why a new Pod could not get the proxy that it needs.
func (w world) withoutProxy() finding.Finding {
	agent, failed := w.settings.Agent, w.memory.refusals.agent
	known := w.answered(workload.AgentQuestions(agent))
	switch {
	case !w.needsProxy():
		return finding.Finding{}
	case agent.Disabled:
		return finding.New(finding.AccessNeedsAgent, nil)
	case agent.Unavailable(): // As in the plugin. The Pod then has no agent, and nobody could reach its server.
		return finding.Finding{}
	case !known:
		return finding.New(finding.Observing, nil)
	case w.agent().Image == "":
		return finding.Finding{Reason: finding.AccessNeedsAgent, Detail: "The function does not know its own image."}
	// Only a restart by a user tries the same image again.
	case w.pod != nil && !w.pod.hasAgent() && failed.Refused != "" &&
		path.Base(failed.Refused) == path.Base(w.agent().Image):
		return finding.Finding{
			Reason: finding.AccessNeedsAgent,
			Detail: failed.Message + " The next restart of the server tries it again.",
		}
	}
	return finding.Finding{}
}

// accessState says what keeps a Pod with access control from starting. None: nothing does.
func (w world) accessState() finding.Finding {
	if !w.needsProxy() || protocol.Ended(w.pod.Pod) || w.pod.refusedByAgent() {
		return finding.Finding{}
	}
	if failure := w.pod.agentFailure(w.filling, w.Now); failure != "" {
		return finding.Finding{Reason: finding.AccessNeedsAgent, Detail: failure}
	}
	return finding.Finding{}
}

// servedAccess is that of the Pod if there is one, because the function can hold back a change of the spec.
func (w world) servedAccess() *chroma.Access {
	if w.pod != nil {
		return access.Of(w.pod.Pod)
	}
	return w.chroma.Spec.Access.OfProxy()
}

// keepsOpen returns the finding about a blocked change if the spec asks for tokens that the running server does not check.
// Such a Chroma must not look ready.
func (w world) keepsOpen(blocked finding.Finding) finding.Finding {
	if w.chroma.Spec.Access.RequiresTokens() && !w.servedAccess().RequiresTokens() && blocked.Level() == finding.Problem {
		return blocked
	}
	return finding.Finding{}
}

// endpoint for clients.
func (w world) endpoint() string {
	return access.URL(chroma.Endpoint(w.chroma.GetName(), w.chroma.GetNamespace()), w.servedAccess())
}
