package valdprobe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/restarts"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/words"
)

// The Past of a Vald tells an agent that has lost its index from a new one.
type Past struct {
	// Name and Status are those of the ValdOperatorRelease. They are empty if it is in another cluster.
	Name        string
	Status      valdv1.ValdOperatorReleaseStatus
	Annotations map[string]string
	// PVCs of the agents, as far as the user may list them.
	PVCs []*unstructured.Unstructured
	Now  time.Time
}

// LostIndex names the agents that have restarted without their index, and so make the Vald suspect. The reason is
// AgentLostIndex if one is known to have had vectors, and otherwise AgentStartedEmpty.
func (v Vald) LostIndex(ctx context.Context, client *cluster.Client, agents []Agent, past Past) finding.Finding {
	agents = slices.Clone(agents)
	var group sync.WaitGroup
	for i, agent := range agents {
		last := past.Status.Backup
		judged := last != nil && last.Time.After(agent.Start.Time) // By now, clients can have updated all vectors.
		if agent.Start.found == unknown && past.isUnhandled(agent) && past.hasRunBefore(agent) && !judged {
			group.Go(func() { agents[i].Start.found = v.loadingFromVectors(ctx, client, agent.Start) })
		}
	}
	group.Wait()
	return past.lostIndex(past.withHiddenStarts(agents, func(agent Agent, at time.Time) loading {
		return v.loadingFromVectors(ctx, client, Start{Time: at, pod: agent.Start.pod})
	}))
}

// withHiddenStarts replaces the last start of an agent that has loaded its index with an earlier one at which it had
// none. The log shows only the last start, so the vectors must tell: loadingAt is intact if one is from before a time.
func (p Past) withHiddenStarts(agents []Agent, loadingAt func(Agent, time.Time) loading) []Agent {
	judged := slices.Clone(agents)
	for i, agent := range agents {
		if cause, _ := p.lossOf(agent); cause != "" {
			continue
		}
		for _, restart := range p.Status.Restarts[agent.Name] {
			earlier := agent
			earlier.Start.Time, earlier.Start.found = restart.Time, nothing
			if !restart.Time.Before(agent.Start.Time) || loadingAt(agent, restart.Time) != nothing {
				continue
			}
			// Otherwise the whole Vald was filled after the restart, or clients have replaced all vectors since.
			had, _ := p.countBeforeStart(earlier)
			isJudged := p.Status.Backup != nil && p.Status.Backup.Time.After(restart.Time)
			if had > 0 && !isJudged || slices.ContainsFunc(agents, func(other Agent) bool { return loadingAt(other, restart.Time) == intact }) {
				judged[i] = earlier
			}
			break
		}
	}
	return judged
}

func (p Past) lostIndex(agents []Agent) finding.Finding {
	var causes []string
	var starts []time.Time
	reason := finding.AgentStartedEmpty
	for _, agent := range agents {
		cause, hadVectors := p.lossOf(agent)
		if cause == "" {
			continue
		}
		if hadVectors {
			reason = finding.AgentLostIndex
		}
		causes = append(causes, agent.Name+" "+cause+" at "+agent.Start.Time.UTC().Format(time.RFC3339))
		starts = append(starts, agent.Start.Time)
	}
	facts := finding.Facts{"name": p.Name}
	if open := p.openLoss(); open != nil {
		facts["larger"] = shortID(open.Snapshot)
		causes = slices.Insert(causes, 0, "the backup "+shortID(open.Snapshot)+" has the missing vectors of "+open.Agent)
		return finding.Finding{Reason: finding.AgentLostIndex, Facts: facts, Detail: finding.Few(causes)}.In(finding.LossUnconfirmed)
	}
	if len(causes) == 0 {
		return finding.Finding{}
	}
	facts["lost-at"] = slices.MaxFunc(starts, time.Time.Compare).UTC().Format(time.RFC3339)
	switch last, restored := p.Status.Backup, p.Status.Restore; {
	// A user has preferred another backup to the last one.
	case last != nil && restored != nil && restored.Phase == chroma.RestoreSucceeded &&
		restored.Snapshot != last.Snapshot && restored.Time.After(last.Time.Time):
		facts.Set(finding.BackupFits, true)
	case last != nil && last.Time.Time.Before(slices.MinFunc(starts, time.Time.Compare)):
		facts["larger"] = shortID(last.Snapshot)
	case last != nil && last.Loss != nil:
		facts["larger"] = shortID(last.Loss.Snapshot)
	case last != nil:
		facts.Set(finding.BackupFits, true)
	// Another restore can have been from another repository.
	case restored != nil && restored.ID == chroma.RestoreOnCreate && restored.Snapshot != "":
		facts["larger"] = shortID(restored.Snapshot)
	}
	return finding.Finding{Reason: reason, Facts: facts, Detail: finding.Few(causes)}
}

func shortID(id string) string { return fmt.Sprintf("%.8s", id) }

// lossOf ignores how many vectors the agent has now, because the gateway gives new ones to the emptiest agent.
func (p Past) lossOf(agent Agent) (cause string, hadVectors bool) {
	had, when := p.countBeforeStart(agent)
	switch found := agent.Start.found; {
	case !p.isUnhandled(agent):
	case found == damaged:
		return "found it damaged and started empty", true
	case found == earlierSave:
		return "found it damaged and loaded an earlier save", true
	case found == nothing && had > 0:
		return fmt.Sprintf("had %s %s and started empty", words.Count(had, "vector"), when), true
	case found == nothing && p.hasRunBefore(agent):
		return "started empty", false
	}
	return "", false
}

func (p Past) isUnhandled(agent Agent) bool {
	return agent.Start.Time.After(restarts.HandledUntil(p.Status, p.Annotations))
}

// countBeforeStart is from the last backup or restore before the start of an agent.
func (p Past) countBeforeStart(agent Agent) (count int64, when string) {
	var newest time.Time
	note := func(at time.Time, counts *map[string]int64, name string) {
		if counts != nil && at.After(newest) && at.Before(agent.Start.Time) {
			newest, count, when = at, (*counts)[agent.Name], name
		}
	}
	if last := p.Status.Backup; last != nil {
		note(last.Time.Time, last.Agents, "in the last backup")
	}
	if last := p.Status.Restore; last != nil {
		note(last.Time.Time, last.Agents, "after the restore")
	}
	return count, when
}

// hasRunBefore asks the Pod only if the function has not seen the agent, for example in another cluster.
func (p Past) hasRunBefore(agent Agent) bool {
	had, _ := p.countBeforeStart(agent)
	first, known := p.Status.FirstStarts[agent.Name]
	if had > 0 || known {
		return had > 0 || agent.Start.Time.After(first.Time)
	}
	// Kubernetes creates a PVC together with the first Pod that needs it.
	return agent.Start.restarts > 0 || slices.ContainsFunc(p.PVCs, func(pvc *unstructured.Unstructured) bool {
		return strings.HasSuffix(pvc.GetName(), "-pvc-"+agent.Name) &&
			agent.Start.pod.GetCreationTimestamp().Sub(pvc.GetCreationTimestamp().Time) > time.Minute
	})
}

// openLoss is a lost index that the last backup reports, or nil. The agent can have restarted with new vectors since.
// The function removes the loss after a restore of its backup.
func (p Past) openLoss() *chroma.BackupLoss {
	last := p.Status.Backup
	if !backup.WarnsOfLoss(last, p.Now) || last.Loss.Agent == "" ||
		restarts.Annotated(p.Annotations).After(last.Loss.Time.Time) {
		return nil
	}
	return last.Loss
}
