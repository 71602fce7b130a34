package distributed

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/clients"
	"github.com/function-chroma/function-chroma/internal/finding"
)

func (w world) clients() clients.Clients {
	return clients.Clients{
		Name: w.Name, Namespace: w.Namespace, Service: chart.FrontendWorkload, Access: w.chroma.Spec.Access, Served: w.servedAccess(), Seed: w.Seed,
	}
}

// issuesTokens says whether the Chroma may write the Secrets. It creates nothing before it has the namespace.
func (w world) issuesTokens() bool {
	return w.live(namespaceRole()) != nil || w.Observed[v1alpha1.RoleIssuedTokens] != nil
}

// withoutTokens says why no new frontend could mount the tokens. None: it could, or the namespace comes first.
func (s system) withoutTokens() finding.Finding {
	if !s.issuesTokens() {
		return finding.Finding{}
	}
	return s.clients().Obstacle(s.writes)
}

// decideClients waits for no tier, because a token must be revoked even while a change is held back.
func (s system) decideClients() feature.Result {
	if !s.issuesTokens() {
		return feature.Result{}
	}
	previous := feature.Conditions(s.chroma.Status.Conditions)[finding.ClientsReady]
	return s.clients().Decide(feature.Input{State: s.writes, Facts: s.facts(), Previous: previous})
}
