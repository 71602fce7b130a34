package status

import (
	"cmp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// Users run the first command that they see. So the commands of all problems are in the next steps, the worst first.

// StepsOf fixes, as the output has them.
func StepsOf(fixes []finding.Fix) (steps []v1.NextStep) {
	for _, fix := range fixes {
		steps = append(steps, v1.NextStep{Why: fix.Purpose, Command: fix.Line()})
	}
	return steps
}

// Describe returns what a condition says, and its next steps. A condition from the cluster has only a message. Its last
// command comes first if the plugin lacks the facts to build it, like the new limit for memory.
func Describe(v *live.View, condition v1.Condition) (finding.Parts, []v1.NextStep) {
	found := FindingOf(v, condition)
	fixes := found.Fixes()
	switch found.Reason {
	case finding.RestoreIncomplete:
		fixes = withRepeatedRestore(v, fixes)
	case finding.RestoreWaiting:
		fixes = withContinuedReplacement(v, fixes)
	}
	steps := StepsOf(fixes)
	if !condition.Finding.None() || found.Reason == finding.VolumeNotMounted {
		return finding.Parts{Text: found.Text(), Detail: found.Detail}, steps
	}
	parts := partsOf(condition)
	step := v1.NextStep{Why: parts.Purpose, Command: parts.Command}
	switch {
	case slices.ContainsFunc(steps, func(known v1.NextStep) bool {
		return cmp.Or(known.Command, known.Why) == cmp.Or(step.Command, step.Why)
	}):
	case step.Command == "":
		parts.Text = condition.Message
	default:
		steps = slices.Insert(steps, 0, step)
	}
	return parts, steps
}

func partsOf(condition v1.Condition) finding.Parts {
	return finding.Parse(finding.Reason(condition.Reason), condition.Message)
}

// withoutCommand returns the message of a condition whose command is among the next steps.
func withoutCommand(condition v1.Condition) string {
	if parts := partsOf(condition); parts.Command != "" {
		return parts.Text
	}
	return condition.Message
}

// addOtherProblems adds the first command of each problem that the headline does not name. Of two conditions with one
// type, the first counts.
func addOtherProblems(v *live.View, out *Model, conditions []v1.Condition) {
	if v.Object.GetDeletionTimestamp() != nil { // The conditions are outdated.
		return
	}
	addLoss(v, out)
	for _, known := range finding.Conditions() {
		condition := live.Find(conditions, string(known.Type))
		if fine(condition) || condition.Reason == out.Attention {
			continue
		}
		if parts := partsOf(condition); parts.Command != "" && !finding.AdvisesStatus.Begins(parts.Command) {
			out.NextSteps = withStep(out.NextSteps, v1.NextStep{Why: condition.Reason + ": " + parts.Purpose, Command: parts.Command})
		}
	}
	if out.Healthy && lacksBackupOfReplacement(out.Status) && fine(live.Find(conditions, string(finding.BackupReady))) {
		out.NextSteps = append(out.NextSteps, StepsOf(finding.New(finding.BackupSucceeded, factsOf(v)).Fixes())...)
	}
}

// withStep lists no command twice. A line that continues a listed command takes its place, and ends both problems.
func withStep(steps []v1.NextStep, added v1.NextStep) []v1.NextStep {
	for i, listed := range steps {
		if listed.Command == added.Command {
			return steps
		}
		if strings.HasPrefix(added.Command, listed.Command+" --wait && ") {
			return slices.Replace(steps, i, i+1, added)
		}
	}
	return append(steps, added)
}

// addLoss tells of lost records, unless the server or its data has a worse problem. The server stays healthy, so no
// command that waits for it fails. It does not read the condition, in which a later failed backup hides the loss.
func addLoss(v *live.View, out *Model) {
	all := live.BackupsOf(v.Reported())
	isDamaged := slices.Contains(finding.Lookup(finding.Reason(out.Attention)).Conditions, finding.DataIntact)
	hasLoss := all.Spec != nil && backup.WarnsOfLoss(all.Complete, v.Now)
	hasWorse := !out.Healthy || isDamaged || v.Restore().Runs()
	if !hasLoss || hasWorse {
		return
	}
	out.tell("The last complete backup shows that records seem to be lost.")
	loss := StepsOf(finding.OfLoss(all.Complete).With(factsOf(v)).Fixes())
	if out.Attention == string(finding.NotReconciled) || latest(out.Status, string(finding.UpgradeBlocked)).Status == statusTrue {
		out.NextSteps = append(out.NextSteps, loss...) // A restore needs a spec that has taken effect.
		return
	}
	out.NextSteps = append(loss, out.NextSteps...)
}

// WorstFirst sorts conditions: what needs attention, then problems, then waits, and then the good ones.
func WorstFirst(v *live.View, conditions []v1.Condition) []v1.Condition {
	attention := Of(v).Attention
	rank := func(condition v1.Condition) int {
		if condition.Reason == attention && isProblem(condition) {
			return -1
		}
		return slices.Index([]finding.Level{finding.Problem, finding.Waiting, finding.Good}, levelOf(condition))
	}
	return slices.SortedStableFunc(slices.Values(conditions), func(a, b v1.Condition) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), finding.ConditionType(a.Type).Rank()-finding.ConditionType(b.Type).Rank())
	})
}
