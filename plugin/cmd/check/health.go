package check

import (
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// health fails for a server that is down or open, or that has wrong data. Other checks would only be skipped then, or would pass.
func (c *checker) health(v *live.View) {
	before := len(c.results)
	server, data := live.ConditionOf(v.Reported(), string(finding.ServerReady)), live.ConditionOf(v.Reported(), string(finding.DataIntact))
	restore := live.ConditionOf(v.Reported(), string(finding.DataRestored))
	switch {
	case server.Reason == string(finding.Hibernated):
	case server.Reason == string(finding.RestoreFailed) && restore.Reason == string(finding.RestoreBlocked):
		c.addf(server.Type, failed, "%s: the server starts only after the restore", server.Reason) // The line of the restore has the error.
	case finding.ServerReady.Fails(server.Status, finding.Reason(server.Reason)):
		c.addf(server.Type, failed, "%s: %s", server.Reason, server.Message)
	case v.PodError == nil && !live.IsServing(v.Pod):
		c.addf(string(finding.ServerReady), failed, "there is no ready server. To see why: kubectl chroma status %s", change.Arguments(v.Object))
	}
	if finding.DataIntact.Fails(data.Status, finding.Reason(data.Reason)) && (data.Reason != string(finding.WritesRefused) || v.Fault().None()) {
		c.addf(data.Type, failed, "%s: %s", data.Reason, data.Message)
	}
	if v.IsStillOpen() {
		c.addf("Tokens", failed, "%s To see why: kubectl chroma status %s", finding.StillOpen, change.Arguments(v.Object))
	}
	if len(c.results) > before {
		c.failuresFirst()
	}
}
