package singlenode

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
)

// Only the agent sees the collections, and only after the old server has stopped. If it refuses an image because of
// them, the function refuses that image too, so the recovery image starts. When that Pod is lost, the function tries
// the image again.

// refusedForCollections says whether the agent in a Pod found collections that the server cannot serve.
func (p *serverPod) refusedForCollections() bool {
	return p.refusedByAgent() && len(p.firstReport().Collections) > 0
}

// refusalOfImage for the image of the spec. Without attempts there is none.
func (w world) refusalOfImage() chroma.Retry {
	refusal := w.memory.refusals.image
	ended := false
	switch {
	case w.pod == nil:
		ended = refusal.Tried
	case w.pod.refusedForCollections():
		refusal = chroma.Retry{
			Attempts: 1, Last: w.pod.CreationTimestamp,
			Refused: w.pod.sentImage(), Message: w.pod.firstReport().Message,
		}
	case w.pod.sentImage() != refusal.Refused:
		refusal.Tried = true
	default: // The next try has begun, unless the refused Pod is ending.
		ended = refusal.Tried || w.pod.GetDeletionTimestamp() == nil
	}
	if ended || refusal.Refused != cmp.Or(w.chroma.Spec.Image, w.memory.defaultImage) || refusal.Attempts == 0 {
		return chroma.Retry{}
	}
	return refusal
}

// unlessAgentRefused refuses an allowed image that the agent has refused.
func (j imageJudge) unlessAgentRefused(c candidate) candidate {
	if j.refused.Attempts == 0 || j.refused.Refused != c.image || !c.allowed() {
		return c
	}
	facts := finding.Facts{"version": c.release.Version.Title(), "retry": j.name}
	if j.readyImage == "" { // The data comes from a backup or a clone.
		facts["retry"], facts["no-server"] = "", j.name
	}
	found := finding.Finding{Reason: finding.SettingsOutsideLimits, Detail: j.refused.Message, Facts: facts}
	if version := c.release.Version; version.Known() && len(version.Format().Limits) == 0 {
		found.Reason = finding.SparseWritesUnfinished
	}
	return candidate{image: c.image, release: c.release, finding: found}
}

// lastReadyImage takes the place of a recovery image that the record has lost with the attempt, because the refused Pod
// vanished.
func (j imageJudge) lastReadyImage(r ledger.Record) candidate {
	release, refused := image.Resolve(j.readyImage, r.Last, j.settings.Allowed)
	if !refused.None() {
		return candidate{finding: refused}
	}
	j.allowances = nil
	return j.judgeVersion(j.readyImage, release, r)
}
