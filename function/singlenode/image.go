package singlenode

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A candidate is an image that may or may not run on the data.
type candidate struct {
	image   string
	release image.Release
	verdict compatibility.Verdict
	// finding says why the image may run or not.
	finding finding.Finding
	// kept is the default image that this Chroma keeps.
	kept string
}

func (c candidate) allowed() bool { return c.verdict.Allowed }

// An imageJudge says which images may open the data that a version record describes.
type imageJudge struct {
	// name is that of the Chroma, for messages.
	name     string
	settings settings.Images
	// image, product and allowances are those of the blueprint.
	image      string
	product    chroma.Product
	allowances compatibility.Overrides
	// keptDefault and readyImage come from the status.
	keptDefault, readyImage string
	// readiness has the versions that were ready on the data.
	readiness ledger.Readiness
	// refused counts how often the agent has refused the image of the spec.
	refused             chroma.Retry
	restores, hasVolume bool
}

// desiredImage is that of the spec. Without one it is the default when the Chroma was created, so that a newer function
// changes no server. For an adopted PVC it is the PVC's recovery image.
func (j imageJudge) desiredImage(r ledger.Record) candidate {
	kept := j.keptDefault
	var c candidate
	if own := cmp.Or(j.image, kept, r.RecoveryImage); own != "" {
		c = j.judge(own, r)
	} else {
		c = j.defaultImage(r)
	}
	if j.image == "" && !c.allowed() && r.RecoveryImage != "" && j.restores {
		kept, c = "", j.judge(r.RecoveryImage, r) // The backup has newer data than the default image can open.
	}
	c.kept = kept
	// Before the PVC is known, its recovery image is not known either. An image that may not run is never kept.
	if kept == "" && j.image == "" && j.hasVolume && c.allowed() {
		c.kept = c.image
	}
	return c
}

// defaultImage of the settings. The user did not choose it, so a refusal of the image itself names the setting.
func (j imageJudge) defaultImage(r ledger.Record) candidate {
	images := j.settings
	c := j.judge(images.Default, r)
	if unusable := c.release.Product == ""; unusable && images.DefaultFrom != "" {
		c.finding.Detail = "This Chroma uses the default image. Set spec.image, or ask an administrator to correct " +
			images.DefaultFrom + "."
	}
	return c
}

// recoveryImage was ready on the data, so the rules about versions do not apply. The spec may ask for another product
// by now.
func (j imageJudge) recoveryImage(r ledger.Record) candidate {
	if j.refused.Attempts > 0 && (r.RecoveryImage == "" || r.RecoveryImage == j.refused.Refused) {
		return j.lastReadyImage(r)
	}
	release, refused := image.Resolve(r.RecoveryImage, r.Last, j.settings.Allowed)
	return candidate{
		image:   r.RecoveryImage,
		release: release,
		verdict: compatibility.Verdict{Allowed: refused.None()},
		finding: refused,
	}
}

// judge whether an image may run on this cluster, and then whether its version may open the data.
func (j imageJudge) judge(text string, r ledger.Record) candidate {
	release, refused := image.Resolve(text, j.product, j.settings.Allowed)
	if !refused.None() {
		return candidate{image: text, finding: refused}
	}
	return j.unlessAgentRefused(j.judgeVersion(text, release, r))
}

// judgeVersion applies the rules about versions to an image that may run on this cluster.
func (j imageJudge) judgeVersion(text string, release image.Release, r ledger.Record) candidate {
	verdict := r.Judge(
		ledger.Request{Wanted: release.Version, Overrides: j.allowances, ReadyImage: j.readyImage, Readiness: j.readiness},
	)
	return candidate{image: text, release: release, verdict: verdict, finding: verdict.Finding()}
}

// forPlugin returns the verdict on an image. If the image is another one than the last ready one, the verdict
// also says whether a user can go back afterwards.
func (j imageJudge) forPlugin(desired candidate, opened ledger.Record) *reconcile.ImageVerdict {
	verdict := desired.asVerdict()
	verdict.Data = opened.Data()
	if ready := j.readyImage; desired.allowed() && ready != "" && ready != desired.image {
		version := desired.release.Version
		j.allowances = nil
		j.readiness = j.readiness.With(ledger.Ready{Version: version, Seen: true})
		afterwards := opened.Raise(version).Opened(version).WithRecoveryImage(desired.image)
		verdict.WayBack = j.judge(ready, afterwards).asVerdict()
	}
	return verdict
}

func (c candidate) asVerdict() *reconcile.ImageVerdict {
	out := &reconcile.ImageVerdict{Verdict: c.verdict, Image: c.image, Version: c.release.Version}
	if len(out.Findings) == 0 {
		out.Findings = []finding.Finding{c.finding} // The image itself is refused.
	}
	return out
}
