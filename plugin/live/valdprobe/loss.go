package valdprobe

import (
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/vald/values"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The Past of a ValdOperatorRelease tells an agent that has lost its vectors from one that had none.
type Past struct {
	Name string
	// Backup and Restore are the last ones, and can be nil.
	Backup  *chroma.BackupStatus
	Restore *chroma.RestoreStatus
	// Handled is the time until which a user has repaired or accepted all losses.
	Handled time.Time
	// Replaced says when agents got another PVC.
	Replaced map[string]time.Time
}

// ReplacedPVCs finds PVCs that are younger than that of a later agent. Kubernetes creates them in their order.
func ReplacedPVCs(agents values.Workload, pvcs []*unstructured.Unstructured) map[string]time.Time {
	created, replaced := map[int64]time.Time{}, map[string]time.Time{}
	for _, pvc := range pvcs {
		if ordinal, is := agents.Ordinal(pvc.GetName()); is && ordinal < agents.Replicas {
			created[ordinal] = pvc.GetCreationTimestamp().Time
		}
	}
	const together = 10 * time.Minute // After a user has deleted all PVCs, each waits until its agent has stopped.
	for ordinal, at := range created {
		for other, otherAt := range created {
			if other > ordinal && at.Sub(otherAt) > together {
				replaced[fmt.Sprint(agents.Name, "-", ordinal)] = at
			}
		}
	}
	return replaced
}

// LostIndex names the agents that have lost vectors since the last repair.
func (p Past) LostIndex(agents []Agent) finding.Finding {
	var fullest int64
	for _, agent := range agents {
		fullest = max(fullest, agent.Stored)
	}
	var causes []string
	var times []time.Time
	for _, agent := range agents {
		if cause, at := p.lossOf(agent, fullest); cause != "" && !p.isRepaired(at) {
			causes, times = append(causes, agent.Name+" "+cause+" at "+at.UTC().Format(time.RFC3339)), append(times, at)
		}
	}
	if len(causes) == 0 {
		return finding.Finding{}
	}
	slices.SortFunc(times, time.Time.Compare)
	facts := finding.Facts{"name": p.Name, "lost-at": times[len(times)-1].UTC().Format(time.RFC3339)}
	switch last := p.Backup; {
	case last == nil:
	case last.Time.Time.Before(times[0]):
		facts["larger"] = fmt.Sprintf("%.8s", last.Snapshot)
	case last.Loss != nil:
		facts["larger"] = fmt.Sprintf("%.8s", last.Loss.Snapshot)
	default:
		facts["vald-with-backups"] = p.Name
	}
	return finding.Finding{Reason: finding.AgentLostIndex, Facts: facts, Detail: finding.Few(causes)}
}

// lossOf allows for a tenth of the vectors, because clients go on inserting and removing.
func (p Past) lossOf(agent Agent, fullest int64) (cause string, at time.Time) {
	start, has, had := agent.Start, agent.Stored+agent.Uncommitted, p.countBeforeStart(agent)
	switch replaced, isReplaced := p.Replaced[agent.Name]; {
	case agent.Err != nil:
	case start.found == damaged:
		return "found it damaged and started empty", start.Time
	case start.found == earlierSave:
		return "found it damaged and loaded an earlier save", start.Time
	case start.found == nothing && 10*has < 9*had, start.found == unknown && 10*has < had:
		return fmt.Sprintf("had %d vectors in the last backup and has %d after its start", had, has), start.Time
	case isReplaced && 10*has < fullest:
		return "got an empty PVC", replaced
	}
	return "", time.Time{}
}

// countBeforeStart is 0 after a later backup, which reports a loss itself.
func (p Past) countBeforeStart(agent Agent) int64 {
	if p.Backup == nil || p.Backup.Agents == nil || !p.Backup.Time.Time.Before(agent.Start.Time) {
		return 0
	}
	return (*p.Backup.Agents)[agent.Name]
}

// isRepaired does not count the vectors of the agent: the gateway chooses where a restore writes.
func (p Past) isRepaired(loss time.Time) bool {
	return !p.Handled.Before(loss) ||
		p.Restore != nil && p.Restore.Phase == chroma.RestoreSucceeded && p.Restore.Time.After(loss)
}
