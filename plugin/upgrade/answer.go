package upgrade

import (
	"context"
	"fmt"
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/ledger"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/cluster"
	"github.com/function-chroma/function-chroma/plugin/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// answer a question. The function decides whether the image is allowed: it gets the same objects with the change. The rest
// comes from its compatibility tables.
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
	v = withoutUnstarted(v)
	verdict, err := change.Judge(v, q.image, v.Object.GetAnnotations())
	if err != nil {
		return out, err
	}
	blocked := decision.Condition(string(finding.UpgradeBlocked))
	if blocked.Finding.Level() == finding.Waiting || isAboutSize(blocked.Reason) { // Neither says why the image is allowed.
		blocked.Status = "False"
		blocked.Finding = finding.New(finding.VersionAllowed, finding.Facts{"version": verdict.Version.Title()})
		if verdict.Allowed {
			blocked.Finding = verdict.Finding()
		}
	}
	out.To, out.Allowed, out.Reason, out.Message = verdict.Image, blocked.Status != "True", string(blocked.Finding.Reason), blocked.Finding.Text()
	if decision.Status["phase"] == string(chroma.PhaseFailed) {
		out.Notes = append(out.Notes, "the server does not work now: "+decision.Condition(string(finding.ServerReady)).Reason)
	}
	fixes := blocked.Finding.Fixes()
	if verdict.Finding().Reason == blocked.Finding.Reason {
		fixes = verdict.Fixes()
	}
	for _, fix := range fixes {
		out.NextSteps = append(out.NextSteps, v1.NextStep{Why: fix.Purpose, Command: fix.Line()})
	}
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
	if out.Allowed && !crossing.From.Equal(crossing.To) && out.From != out.To {
		after := v.Chroma.DeepCopy()
		after.Spec.Image = verdict.Image
		ledger.FromStatus(v.Chroma.Status).Raise(verdict.Version).Opened(verdict.Version).WriteStatus(&after.Status)
		back, err := wayBack(v, after)
		if err != nil {
			return out, err
		}
		out.WayBack = textOf(back)
	}
	return out, nil
}

// withoutUnstarted returns the view with the version record from before an image that cannot be pulled. This image never opened the data.
func withoutUnstarted(v *live.View) *live.View {
	before := ledger.Parse(live.Text(v.Pod, "metadata", "annotations", chroma.AnnotationDataBefore))
	if before == nil || v.Chroma.Status.DataVersionUnknown || live.Text(v.Pod, "status", "phase") != "Pending" ||
		live.ConditionOf(v.Object, string(finding.ServerReady)).Reason != string(finding.ImagePullBackOff) {
		return v
	}
	earlier := *v
	earlier.Chroma = v.Chroma.DeepCopy()
	before.WriteStatus(&earlier.Chroma.Status)
	return &earlier
}

// isAboutSize says whether a reason of UpgradeBlocked is about the size of the PVC. It holds back no image.
func isAboutSize(why string) bool {
	return slices.Contains([]finding.Reason{finding.StorageNotShrunk, finding.StorageNotGrown, finding.StorageFixed}, finding.Reason(why))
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

// wayBack from the Chroma as it is after the upgrade to the current image.
func wayBack(v *live.View, after *chroma.Chroma) (change.Verdict, error) {
	upgraded := *v
	upgraded.Chroma = after
	return change.Judge(&upgraded, v.Chroma.Status.Image, nil)
}

// textOf a way back: its risk, and the command that allows it.
func textOf(back change.Verdict) string {
	risk, fixes := back.Finding().Detail, back.Fixes()
	switch {
	case back.Allowed:
		return "No extra steps needed."
	case risk != "" && len(fixes) > 0:
		return risk + " " + fixes[0].String()
	}
	return back.Message()
}
