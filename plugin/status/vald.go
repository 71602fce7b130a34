package status

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/valdprobe"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// withVald adds the Pods and the vectors of a ValdOperatorRelease. What cannot be read becomes a note.
func withVald(ctx context.Context, client *cluster.Client, v *live.View, out Model) Model {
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
	unused := valdprobe.UnusedSettings(agents, local.Values)
	if live.ConditionOf(v.Object, string(finding.FieldsIgnored)).Reason == string(unused.Reason) {
		unused = finding.Finding{} // The function knows it too.
	}
	for _, found := range []finding.Finding{valdprobe.OtherIndex(agents, local.Values.Index()), unused, metrics, lost} {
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
func addLostIndex(out *Model, lost finding.Finding) {
	// The agents have said it themselves, so it is true also while the conditions are outdated.
	if out.Attention == "" || out.Attention == string(finding.NotReconciled) {
		out.Attention = string(lost.Reason)
	}
	out.tell(lost.Text())
	first, others := out.NextSteps, StepsOf(lost.Fixes())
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
	if s.Vald != nil {
		p.valdPods(*s.Vald, func(v1.Pod) bool { return true })
	}
	if text := crashLoss(s); text != "" {
		p.section("Vectors")
		p.text("  ", text)
	}
	if s.Vald != nil {
		p.valdWarnings(*s.Vald)
	}
}

// crashLoss says what a crash of the agents would lose. Empty: that is unknown.
func crashLoss(s v1.Status) string {
	if s.Vald != nil {
		return "A crash of the agents would lose " + s.Vald.CrashLoses + "."
	}
	if saved := latest(s, string(finding.VectorsSaved)); saved.Status == statusTrue && s.Healthy {
		return saved.Message
	}
	return ""
}

func (p printer) briefVald(s v1.Status) {
	label := "Vectors"
	if s.Vald != nil {
		ready := 0
		for _, pod := range s.Vald.Pods {
			if pod.Ready {
				ready++
			}
		}
		p.line("Pods", fmt.Sprintf("%d/%d ready", ready, len(s.Vald.Pods)))
		if text := sumOfAgents(s.Vald.Agents); text != "" {
			p.line(label, text)
			label = ""
		}
	}
	p.wrapped(label, crashLoss(s), nil)
}

// sumOfAgents counts each replica of a vector. Empty: an agent has not answered.
func sumOfAgents(agents []v1.ValdAgent) string {
	var stored, unindexed int64
	for _, agent := range agents {
		if agent.Error != "" {
			return ""
		}
		stored, unindexed = stored+*agent.Stored, unindexed+*agent.Unindexed
	}
	if len(agents) == 0 {
		return ""
	}
	return vectorCounts(stored, unindexed) + ", counting each replica"
}

func vectorCounts(stored, unindexed int64) string {
	return words.Number(stored) + " stored, " + words.Number(unindexed) + " not yet indexed"
}

func (p printer) valdPods(vald v1.Vald, isShown func(v1.Pod) bool) {
	vectors := map[string]string{}
	for _, agent := range vald.Agents {
		if agent.Error == "" {
			vectors[agent.Name] = vectorCounts(*agent.Stored, *agent.Unindexed)
		}
	}
	var rows [][]terminal.Cell
	for _, pod := range vald.Pods {
		if !isShown(pod) {
			continue
		}
		row := terminal.Plain(pod.Name, pod.Phase, "", words.Count(pod.Restarts, "restart"))
		row[2] = p.podState(pod)
		if text := vectors[pod.Name]; text != "" {
			row = append(row, terminal.Cell{Text: text})
		}
		rows = append(rows, row)
	}
	p.table("Pods", rows)
}

func (p printer) valdWarnings(vald v1.Vald) {
	if len(vald.Warnings) > 0 {
		p.section("Warnings")
	}
	for _, warning := range vald.Warnings {
		fmt.Fprintln(p.out, "  "+p.palette.Warn(warning.Name))
		p.text("    ", warning.Message)
	}
}
