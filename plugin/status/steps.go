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

func stepsOf(fixes []finding.Fix) (steps []v1.NextStep) {
	for _, fix := range fixes {
		steps = append(steps, v1.NextStep{Why: fix.Purpose, Command: fix.Line()})
	}
	return steps
}

// addOtherProblems adds the first command of each problem that the headline does not name. Of two conditions with one
// type, the first counts.
func addOtherProblems(v *live.View, out *v1.Status, conditions []v1.Condition) {
	if v.Object.GetDeletionTimestamp() != nil { // The conditions are outdated.
		return
	}
	addLoss(v, out)
	for _, kind := range worstFirst(conditions) {
		condition := live.Find(conditions, kind)
		if fine(condition) || condition.Reason == out.Attention {
			continue
		}
		_, step := cutCommand(condition)
		if step.Command != "" && !strings.HasPrefix(step.Command, "kubectl chroma status ") {
			step.Why = condition.Reason + ": " + step.Why
			out.NextSteps = withStep(out.NextSteps, step)
		}
	}
	if out.Healthy && lacksBackupOfReplacement(*out) && fine(live.Find(conditions, string(finding.BackupReady))) {
		out.NextSteps = append(out.NextSteps, stepsOf(finding.New(finding.BackupSucceeded, factsOf(v)).Fixes())...)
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

// worstFirst returns the types of the conditions. A problem in an earlier one often causes those in the later ones.
func worstFirst(conditions []v1.Condition) (kinds []string) {
	for _, kind := range []finding.ConditionType{
		finding.ServerReady, finding.DataRestored, finding.DataIntact, finding.BackupReady, finding.ContinuousBackupReady,
		finding.VectorsSaved, finding.UpgradeBlocked, finding.GatewayReady, finding.Compacted,
	} {
		kinds = append(kinds, string(kind))
	}
	for _, condition := range conditions {
		if !slices.Contains(kinds, condition.Type) {
			kinds = append(kinds, condition.Type)
		}
	}
	return kinds
}

// cutCommand splits a message that ends with a command. It reads the text, because only the function has all facts.
func cutCommand(condition v1.Condition) (text string, step v1.NextStep) {
	text, step.Why, step.Command = finding.CutCommand(finding.Reason(condition.Reason), condition.Message)
	return text, step
}

// cutFirstFix takes the fix from the end of a message, because it belongs to the next steps. It also returns that fix
// if the plugin lacks the facts to build it.
func cutFirstFix(condition v1.Condition, known []finding.Fix) (text string, unknown v1.NextStep) {
	if len(known) > 0 {
		if text, isKnown := strings.CutSuffix(condition.Message, known[0].String()); isKnown {
			return strings.TrimSpace(text), v1.NextStep{}
		}
	}
	text, step := cutCommand(condition)
	if slices.ContainsFunc(known, func(fix finding.Fix) bool { return fix.Line() == step.Command }) {
		return text, v1.NextStep{}
	}
	return text, step
}

// addLoss tells of lost records, unless the server or its data has a worse problem. The server stays healthy, so no
// command that waits for it fails. It does not read the condition, in which a later failed backup hides the loss.
func addLoss(v *live.View, out *v1.Status) {
	all := live.BackupsOf(v.Reported())
	isDamaged := slices.Contains(finding.Lookup(finding.Reason(out.Attention)).Conditions, finding.DataIntact)
	if all.Spec == nil || !backup.WarnsOfLoss(all.Complete, v.Now) || v.Restore().Runs() || !out.Healthy || isDamaged {
		return
	}
	out.Headline += " The last complete backup shows that records seem to be lost."
	loss := stepsOf(finding.OfLoss(all.Complete).With(factsOf(v)).Fixes())
	if out.Attention == string(finding.NotReconciled) || latest(*out, string(finding.UpgradeBlocked)).Status == statusTrue {
		out.NextSteps = append(out.NextSteps, loss...) // A restore needs a spec that has taken effect.
		return
	}
	out.NextSteps = append(loss, out.NextSteps...)
}

// WorstFirst sorts conditions: what needs attention, then problems, then waits, and then the good ones.
func WorstFirst(v *live.View, conditions []v1.Condition) []v1.Condition {
	attention, kinds := Of(v).Attention, worstFirst(conditions)
	rank := func(condition v1.Condition) int {
		if condition.Reason == attention && isProblem(condition) {
			return -1
		}
		return slices.Index([]finding.Level{finding.Problem, finding.Waiting, finding.Good}, levelOf(condition))
	}
	return slices.SortedStableFunc(slices.Values(conditions), func(a, b v1.Condition) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(slices.Index(kinds, a.Type), slices.Index(kinds, b.Type)))
	})
}
