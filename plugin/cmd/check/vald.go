package check

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/valdprobe"
)

// vald checks a running ValdOperatorRelease.
func (c *checker) vald(ctx context.Context, argument string) error {
	if c.deep {
		return exit.Errorf(exit.Usage, "--deep is for Chromas, and %s is a ValdOperatorRelease", argument)
	}
	client, v, err := live.Vald(ctx, c.factory, argument)
	if err != nil {
		return err
	}
	c.client = client
	c.function(ctx, v)
	c.restore(v)
	c.valdConditions(v)
	c.network(v)
	if remote := v.RemoteValds(); len(remote) > 0 {
		c.addf("Other clusters", skipped, "the plugin cannot reach the agents and the gateway in %s. "+
			"To check the metrics API, in each of these clusters: kubectl get --raw %s", finding.Few(remote), valdprobe.MetricsPath)
	}
	local, err := v.LocalVald(ctx, client)
	if local == nil {
		c.addf("Agents", skipped, "%s", cmp.Or(strings.Join(v.Notes, "; "), "this cluster has no ValdRelease of "+argument))
		return nil
	}
	c.metrics(ctx, v.Namespace())
	if err != nil {
		c.addf("Agents", skipped, "%v", err)
		return nil
	}
	agents := local.Agents(ctx, client)
	c.agents(agents, local.Values, finding.Facts{"name": v.Name(), "namespace": v.Namespace()})
	switch lost, logErr := v.LostIndex(ctx, client, local, agents), valdprobe.UnreadLog(agents); {
	case lost.Reason == finding.AgentLostIndex:
		c.addf("Indexes", failed, "%s", lost.Message())
	case !lost.None():
		c.addf("Indexes", warning, "%s", lost.Message())
	case logErr != nil:
		c.addf("Indexes", skipped, "%v", logErr)
	}
	// An agent can lose vectors with its Pod, and its volume can tie it to its node.
	c.spreadByLabel(ctx, local.Pods, values.LabelApp, func(app string) bool {
		return app == local.Values.Gateway().Name || strings.HasSuffix(app, "discoverer")
	})
	if c.write && local.Values.Gateway().Replicas > 0 {
		c.writesVector(ctx, *local, fmt.Sprintf("kubectl-chroma-check-%d", v.Now.UnixNano()))
	}
	return nil
}

// valdConditions prints what the function has found. Only an installation shows whether the Helm operator lacks a permission: most
// clusters do not ask for that on valdreleases/finalizers.
func (c *checker) valdConditions(v *live.View) {
	condition := func(kind finding.ConditionType) v1.Condition { return live.ConditionOf(v.Object, string(kind)) }
	result, message := passed, "the Vald Helm Operator has deployed every ValdRelease"
	for _, known := range finding.Conditions()[finding.WaitingClusterCreate.Rank() : finding.ValdCompleted.Rank()+1] {
		if phase := condition(known.Type); phase.Status != "True" {
			result, message = failed, cmp.Or(phase.Message, "Crossplane has not reconciled the object yet")
			break
		}
	}
	c.addf("Deployment", result, "%s", message)
	switch server := condition(finding.ServerReady); {
	case server.Type == "":
	case server.Status == "Unknown":
		c.addf("Pods", skipped, "%s", server.Message)
	case server.Status == "False", finding.Lookup(finding.Reason(server.Reason)).Level == finding.Problem:
		c.addf("Pods", failed, "%s", server.Message)
	default:
		c.addf("Pods", passed, "%s", server.Message)
	}
	if held := condition(finding.UpgradeBlocked); held.Status == "True" {
		c.addf("Held change", warning, "%s", held.Message)
	}
	if saved := condition(finding.VectorsSaved); saved.Type != "" {
		c.addf("Saves", map[string]string{"True": passed, "False": warning, "Unknown": skipped}[saved.Status], "%s", saved.Message)
	}
}

func (c *checker) metrics(ctx context.Context, namespace string) {
	const name = "Metrics API"
	switch found, err := valdprobe.Metrics(ctx, c.client); {
	case err != nil:
		c.addf(name, warning, "unknown: %v", err)
	case found.None():
		c.addf(name, passed, "metrics.k8s.io answers")
	default:
		c.addf(name, failed, "%s", found.With(finding.Facts{"namespace": namespace}).Message())
	}
}

func (c *checker) agents(agents []valdprobe.Agent, deployed values.Values, release finding.Facts) {
	const name = "Agents"
	wanted, unused := deployed.Index(), valdprobe.UnusedSettings(agents, deployed)
	switch other, err := valdprobe.OtherIndex(agents, wanted), valdprobe.Unanswered(agents); {
	case len(agents) == 0:
		c.addf(name, failed, "no agent has a Pod")
	case !other.None():
		c.addf(name, failed, "%s", other.With(release).Message())
	case valdprobe.IsSkipped(err):
		c.addf(name, skipped, "%v", err)
	case err != nil:
		c.addf(name, failed, "%v", err)
	case slices.ContainsFunc(agents, func(agent valdprobe.Agent) bool { return agent.Index == nil }):
		c.addf(name, warning, "each agent answers, but some do not describe their index")
	case !unused.None():
		c.addf(name, warning, "%s", unused.With(release).Message())
	default:
		c.addf(name, passed, "each agent has dimension %d, distanceType %s and objectType %s",
			wanted.Dimension, wanted.DistanceType, wanted.ObjectType)
	}
}

func (c *checker) writesVector(ctx context.Context, local valdprobe.Vald, id string) {
	const name = "Write"
	switch err, left := local.Write(ctx, c.client, id); {
	case valdprobe.IsSkipped(err):
		c.addf(name, skipped, "%v", err)
	case ctx.Err() != nil && left == nil:
		c.addf(name, skipped, "interrupted. The test vector is removed")
	case err != nil && left != nil:
		c.addf(name, failed, "%v. The test vector %s can still exist: %v", err, id, left)
	case err != nil:
		c.addf(name, failed, "%v", err)
	case left != nil:
		c.addf(name, failed, "cannot remove the test vector %s: %v", id, left)
	default:
		c.addf(name, passed, "a vector was inserted, read and removed")
	}
}
