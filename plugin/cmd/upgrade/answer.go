package upgrade

import (
	"context"
	"fmt"
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/rollout"
	"github.com/function-chroma/function-chroma/plugin/status"
)

// answer a question. The function decides: it gets the same objects with the change.
func answer(ctx context.Context, client *cluster.Client, v *live.View, q question) (v1.UpgradeCheck, error) {
	out := v1.UpgradeCheck{Namespace: v.Namespace(), Name: v.Name(), From: v.Chroma.Status.Image, To: q.image, Notes: slices.Clone(v.Notes)}
	if v.Distributed() {
		return out, exit.Errorf(exit.Usage, "it is distributed, and has spec.distributed.version instead of an image. "+
			"To check another version, change it in a file and run: kubectl chroma lint -f FILE")
	}
	q.image = change.ImageOf(v, q.image)
	decision, err := v.Ask(ctx, client, q.apply)
	if err != nil {
		return out, err
	}
	// The condition also has refusals of the Pod. But a wait, or the size of the PVC, says nothing about the image.
	verdict, found := change.VerdictIn(decision, v, q.image), decision.Condition(string(finding.UpgradeBlocked)).Finding
	if found.Level() == finding.Waiting || rollout.IsAboutSize(string(found.Reason)) {
		found = verdict.Finding()
	}
	if found.Level() != finding.Problem {
		refusal, notes := judgeSettings(ctx, client, v, verdict)
		found, out.Notes = finding.First(refusal, found), append(out.Notes, notes...)
	}
	out.To, out.Allowed, out.Reason, out.Message = verdict.Image, found.Level() != finding.Problem, string(found.Reason), found.Text()
	if decision.Status["phase"] == string(chroma.PhaseFailed) {
		out.Notes = append(out.Notes, "the server does not work now: "+decision.Condition(string(finding.ServerReady)).Reason)
	}
	fixes := found.Fixes()
	if verdict.Finding().Reason == found.Reason {
		fixes = verdict.Fixes()
	}
	out.NextSteps = status.StepsOf(fixes)
	if out.Allowed && out.From != out.To && !q.isFile {
		out.NextSteps = []v1.NextStep{toApply(v, out.To)}
	}
	if out.Allowed {
		out.Notes = append(out.Notes, protectionNotes(out.From, verdict)...)
	}
	for _, needed := range verdict.Needed {
		out.Annotations = append(out.Annotations, needed.Key+"="+needed.Value)
	}
	if len(verdict.Crossings) == 0 {
		return out, nil
	}
	crossing := verdict.Crossings[0]
	out.FormatBefore, out.FormatAfter = compatibility.FormatOf(crossing.From), compatibility.FormatOf(crossing.To)
	out.Trial = trialOf(crossing)
	if back, changes := verdict.Back(v.Chroma); changes && out.Allowed && !crossing.From.Equal(crossing.To) {
		out.WayBack = wayBack(v, back)
	}
	return out, nil
}

// toApply is the command that changes the image.
func toApply(v *live.View, image string) v1.NextStep {
	return v1.NextStep{Why: "To change the image", Command: fmt.Sprintf("kubectl chroma upgrade apply %s --image %s --wait", change.Arguments(v.Object), image)}
}

// trialOf a step between two versions. Empty: the version stays.
func trialOf(crossing compatibility.Crossing) string {
	switch {
	case crossing.From.Equal(crossing.To):
		return ""
	case crossing.Trial == nil:
		return "not tested"
	case !crossing.Tried:
		return "not tested with these versions. With similar ones: " + crossing.Trial.Outcome
	}
	return crossing.Trial.Outcome
}

// wayBack from an upgrade. If the old image cannot simply open the data again, a backup is the safe way.
func wayBack(v *live.View, back change.Verdict) string {
	if back.Allowed || v.Chroma.Spec.Backup == nil {
		return textOf(back)
	}
	return fmt.Sprintf("%s\nTo restore a backup from before the upgrade, set spec.image to %s, and run: "+
		"kubectl chroma restore ID --into %s --replace -n %s", textOf(back), back.Image, v.Name(), v.Namespace())
}

// textOf a way back: its risk, and the command that allows it.
func textOf(back change.Verdict) string {
	found, fixes := back.Finding(), back.Fixes()
	risk := found.Detail
	if found.Reason == finding.ProductChange { // Its text says that VecturaDB has opened the data already.
		risk = finding.Lookup(found.Reason).Background
	}
	switch {
	case back.Allowed:
		return "No extra steps needed."
	case risk != "" && len(fixes) > 0:
		return risk + " " + fixes[0].String()
	}
	return back.Message()
}
