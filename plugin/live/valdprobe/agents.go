package valdprobe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/internal/words"
)

var errUndescribed = errors.New("not every agent has described it")

// An Agent is the answer of one agent.
type Agent struct {
	valdclient.Count

	Name string
	// Index is nil if the agent does not describe it.
	Index *valdclient.Description
	Start Start
	Err   error
}

// Agents asks each agent itself, because a gateway silently leaves out those that fail. The time does not grow with their number.
func (v Vald) Agents(ctx context.Context, client *cluster.Client) []Agent {
	const atOnce, rounds = 32, 3
	ctx, cancel := context.WithTimeout(ctx, rounds*min(client.Timeout(), time.Hour))
	defer cancel()
	pods := v.podsOf(v.Values.Agents())
	agents := make([]Agent, len(pods))
	var group errgroup.Group
	group.SetLimit(atOnce)
	for i, pod := range pods {
		group.Go(func() error {
			agents[i] = v.ask(ctx, client, pod)
			return nil
		})
	}
	_ = group.Wait() // Each agent has its own error.
	return agents
}

func (v Vald) ask(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured) Agent {
	ctx, cancel := context.WithTimeout(ctx, client.Timeout())
	defer cancel()
	out := Agent{Name: pod.GetName()}
	server, err := v.connect(ctx, client, "agent", pod)
	out.Err = err
	if err != nil && isReady(pod) { // The log needs no connection to the agent.
		out.Start = v.startOf(ctx, client, pod)
	}
	if err != nil {
		return out
	}
	defer server.Close()
	out.Count, out.Err = server.IndexInfo(ctx)
	if out.Err != nil {
		return out
	}
	properties, _ := server.IndexProperty(ctx) // The counts are useful without it.
	for _, property := range properties {
		out.Index = &property
	}
	out.Start = v.startOf(ctx, client, pod)
	return out
}

// OtherIndex names the agents whose loaded index does not have the wanted settings.
func OtherIndex(agents []Agent, wanted valdv1.Index) finding.Finding {
	var others []string
	for _, agent := range agents {
		if agent.Index == nil {
			continue
		}
		var differences []string
		if agent.Index.Dimension != wanted.Dimension {
			differences = append(differences, fmt.Sprintf("dimension %d instead of %d", agent.Index.Dimension, wanted.Dimension))
		}
		if !agent.Index.HasDistance(wanted.DistanceType) {
			differences = append(differences, "another distanceType than "+wanted.DistanceType)
		}
		if agent.Index.ObjectType != wanted.ObjectType {
			differences = append(differences, fmt.Sprintf("objectType %s instead of %s", agent.Index.ObjectType, wanted.ObjectType))
		}
		if len(differences) > 0 {
			others = append(others, agent.Name+" has "+strings.Join(differences, " and "))
		}
	}
	if len(others) == 0 {
		return finding.Finding{}
	}
	return finding.Finding{Reason: finding.AgentHasOtherIndex, Detail: finding.Few(others)}
}

// UnusedSettings names the deployed settings that the agents accept, but do not search with. No vector is in danger.
func UnusedSettings(agents []Agent, deployed values.Values) finding.Finding {
	for _, agent := range agents {
		if agent.Index == nil {
			continue
		}
		loaded := values.Edges{Creation: agent.Index.CreationEdges, Search: agent.Index.SearchEdges}
		if changes := loaded.ChangesTo(deployed.Edges()); len(changes) > 0 {
			return finding.New(finding.EdgeSizesKept, finding.Facts{"changes": finding.Few(changes), "agents": deployed.Agents().Name})
		}
	}
	if deployed.IgnoresDistance() {
		return finding.New(finding.DistanceIgnored, nil)
	}
	return finding.Finding{}
}

// RefuseOtherIndex in the target of a copy or a restore. Both see only the loaded index, so they would verify vectors
// that a restart loses. Both can work without the permission to ask the agents, so an unknown index is only a warning.
func (v Vald) RefuseOtherIndex(warnings io.Writer, agents []Agent, target string) error {
	if other := OtherIndex(agents, v.Values.Index()); !other.None() {
		return exit.Errorf(exit.Refused, "%s could lose the vectors at its next start, so nothing was written. %s "+
			"To keep the vectors, restore the earlier settings before an agent restarts.", target, other.Text())
	}
	if len(agents) == 0 || slices.ContainsFunc(agents, func(agent Agent) bool { return agent.Index == nil }) {
		fmt.Fprintf(warnings, "Warning: the loaded index of %s is unknown: %v. If it has other settings than the manifest, "+
			"the next start loses the vectors. kubectl chroma check compares them.\n",
			target, cmp.Or(Unanswered(agents), errUndescribed))
	}
	return nil
}

// Unanswered names the agents without an answer, and the first cause. Nil: all have answered.
func Unanswered(agents []Agent) error {
	var names []string
	var cause error
	for _, agent := range agents {
		if agent.Err != nil {
			names, cause = append(names, agent.Name), cmp.Or(cause, agent.Err)
		}
	}
	if cause == nil {
		return nil
	}
	return fmt.Errorf("cannot ask %s: %w", finding.Few(names), cause)
}

// CrashLoss says what a crash of all agents would lose. An agent does not report how many of its indexed vectors it has saved.
func CrashLoss(agents []Agent, hasVolumes bool, saves values.Timer) string {
	var stored, unindexed int64
	for _, agent := range agents {
		stored, unindexed = stored+agent.Stored, unindexed+agent.Uncommitted
	}
	counted := len(agents) > 0 && Unanswered(agents) == nil
	switch {
	case !hasVolumes && counted:
		return fmt.Sprintf("all vectors, because they are only in memory: %s stored and %s not yet indexed",
			words.Number(stored), words.Number(unindexed))
	case !hasVolumes:
		return "all vectors, because they are only in memory"
	case saves.Never():
		return "all writes since the agents started"
	}
	return fmt.Sprintf("the unsaved writes. The agents save their indexed vectors %s", saves)
}
