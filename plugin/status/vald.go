package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/valdprobe"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// withVald adds the Pods and the vectors of a ValdOperatorRelease. What cannot be read becomes a note.
func withVald(ctx context.Context, client *cluster.Client, v *live.View, out v1.Status) v1.Status {
	if v.Chroma != nil {
		return out
	}
	if remote := v.RemoteValds(); len(remote) > 0 {
		out.Notes = append(out.Notes, "the plugin cannot see the Pods, the vectors and the metrics API of other clusters: "+finding.Few(remote))
	}
	local, podsErr := v.LocalVald(ctx, client)
	if local == nil {
		return out
	}
	agents := local.Agents(ctx, client)
	metrics, metricsErr := valdprobe.Metrics(ctx, client)
	for _, err := range []error{podsErr, valdprobe.Unanswered(agents), valdprobe.UnreadLog(agents), metricsErr} {
		if err != nil && !slices.ContainsFunc(out.Notes, func(note string) bool { return strings.Contains(note, err.Error()) }) {
			out.Notes = append(out.Notes, err.Error())
		}
	}
	// After a failed upgrade, the ValdRelease has volumes and the agents have none.
	hasVolumes := local.Values.Volume().Exists() &&
		!slices.ContainsFunc(out.Clusters, func(c v1.Cluster) bool { return c.Active && c.Release != "" && c.Volume == "" })
	out.Vald = &v1.Vald{OnlyInMemory: !hasVolumes, CrashLoses: valdprobe.CrashLoss(agents, hasVolumes, local.Values.Saves())}
	for _, object := range local.Pods {
		pod, _ := podOf(object)
		out.Vald.Pods = append(out.Vald.Pods, *pod)
	}
	for _, agent := range agents {
		out.Vald.Agents = append(out.Vald.Agents, agentOf(agent))
	}
	lost := v.LostIndex(ctx, client, local, agents)
	for _, found := range []finding.Finding{valdprobe.OtherIndex(agents, local.Values.Index()), metrics, lost} {
		if found.Reason == finding.AgentLostIndex {
			addLostIndex(&out, found)
		} else if !found.None() {
			warning := v1.Check{Name: string(found.Reason), Result: v1.ResultWarning, Message: found.With(factsOf(v)).Message()}
			out.Vald.Warnings = append(out.Vald.Warnings, warning)
		}
	}
	return out
}

// addLostIndex leaves the Vald healthy, so that no command that waits for it fails.
func addLostIndex(out *v1.Status, lost finding.Finding) {
	// The agents have said it themselves, so it is true also while the conditions are outdated.
	if out.Attention == "" || out.Attention == string(finding.NotReconciled) {
		out.Attention = string(lost.Reason)
	}
	out.Headline += " " + lost.Text()
	first, others := out.NextSteps, stepsOf(lost.Fixes())
	if out.Attention == string(lost.Reason) {
		first, others = others, first
	}
	out.NextSteps = slices.Concat(first, slices.DeleteFunc(others, func(other v1.NextStep) bool {
		return slices.ContainsFunc(first, func(step v1.NextStep) bool { return step.Command == other.Command })
	}))
}

func agentOf(agent valdprobe.Agent) v1.ValdAgent {
	if agent.Err != nil {
		return v1.ValdAgent{Name: agent.Name, Error: agent.Err.Error()}
	}
	return v1.ValdAgent{Name: agent.Name, Stored: &agent.Stored, Unindexed: &agent.Uncommitted}
}

func (p printer) vald(s v1.Status) {
	if s.Vald == nil {
		if saved := latest(s, string(finding.VectorsSaved)); saved.Status == statusTrue && s.Healthy {
			p.section("Vectors")
			p.text("  ", saved.Message)
		}
		return
	}
	vectors := map[string]string{}
	for _, agent := range s.Vald.Agents {
		if agent.Error == "" {
			vectors[agent.Name] = fmt.Sprintf("%d stored, %d not yet indexed", *agent.Stored, *agent.Unindexed)
		}
	}
	var rows [][]terminal.Cell
	for _, pod := range s.Vald.Pods {
		row := terminal.Plain(pod.Name, pod.Phase, "", fmt.Sprintf("%d restarts", pod.Restarts))
		row[2] = p.podState(pod)
		if text := vectors[pod.Name]; text != "" {
			row = append(row, terminal.Cell{Text: text})
		}
		rows = append(rows, row)
	}
	p.table("Pods", rows)
	p.section("Vectors")
	p.text("  ", "A crash of the agents loses "+s.Vald.CrashLoses+".")
	if len(s.Vald.Warnings) > 0 {
		p.section("Warnings")
	}
	for _, warning := range s.Vald.Warnings {
		fmt.Fprintln(p.out, "  "+p.palette.Warn(warning.Name))
		p.text("    ", warning.Message)
	}
}
