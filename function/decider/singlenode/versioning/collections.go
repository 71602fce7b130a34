package versioning

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// Only the agent sees the collections, and only after the old server has stopped. If it refuses an image because of
// them, the function refuses that image too, so the recovery image starts. When that Pod is lost, the function tries
// the image again.

// refusalOfImage for the image of the spec. Without attempts there is none.
func (in Input) refusalOfImage() chroma.Retry {
	refusal := in.Remembered.RefusedImage
	ended := false
	switch {
	case in.Pod == nil:
		ended = refusal.Tried
	case in.Pod.refusedForContents():
		refusal = chroma.Retry{
			Attempts: 1, Last: in.Pod.Created,
			Refused: in.Pod.SentImage, Message: in.Pod.Report.Message,
		}
	case in.Pod.SentImage != refusal.Refused:
		refusal.Tried = true
	default: // The next try has begun, unless the refused Pod is ending.
		ended = refusal.Tried || !in.Pod.Deleting
	}
	if ended || refusal.Refused != cmp.Or(in.UserImage, in.Remembered.DefaultImage) || refusal.Attempts == 0 {
		return chroma.Retry{}
	}
	return refusal
}

// unlessAgentRefused refuses an allowed image that the agent has refused.
func (j imageJudge) unlessAgentRefused(c Candidate) Candidate {
	if j.refused.Attempts == 0 || j.refused.Refused != c.Image || !c.Allowed() {
		return c
	}
	facts := finding.Facts{"version": c.Release.Version.Title()}
	facts.Set(finding.CanRetry, j.readyImage != "")
	facts.Set(finding.NeverServed, j.readyImage == "") // The data comes from a backup or a clone.
	found := finding.Finding{Reason: finding.SettingsOutsideLimits, Detail: j.refused.Message, Facts: facts}
	if version := c.Release.Version; versions.IsStillTuned(j.refused.Message) {
		found.Reason = finding.TuningNotUndone
	} else if version.Known() && len(version.Format().Limits) == 0 {
		found.Reason = finding.SparseWritesUnfinished
	}
	return Candidate{Image: c.Image, Release: c.Release, Finding: found}
}

// lastReadyImage takes the place of a recovery image that the record has lost with the attempt, because the refused Pod
// vanished.
func (j imageJudge) lastReadyImage(r ledger.Record) Candidate {
	release, refused := image.Resolve(j.readyImage, r.Last, j.settings.Allowed)
	if !refused.None() {
		return Candidate{Finding: refused}
	}
	j.allowances = nil
	return j.judgeVersion(j.readyImage, release, r)
}
