package singlenode

import (
	"cmp"

	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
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

// wantedImage is that of the spec. Without one it is the default when the Chroma was created, so that a newer function
// changes no server. For an adopted PVC it is the PVC's recovery image.
func (a assessment) wantedImage(r record) candidate {
	kept := a.memory.defaultImage
	var c candidate
	if own := cmp.Or(a.blueprint.spec.Image, kept, r.RecoveryImage); own != "" {
		c = a.judge(own, r)
	} else {
		c = a.defaultImage(r)
	}
	if a.blueprint.spec.Image == "" && !c.allowed() && r.RecoveryImage != "" && a.restores() {
		kept, c = "", a.judge(r.RecoveryImage, r) // The backup has newer data than the default image can open.
	}
	c.kept = kept
	// Before the PVC is known, its recovery image is not known either. An image that may not run is never kept.
	if kept == "" && a.blueprint.spec.Image == "" && a.volume.state == volumeUsable && c.allowed() {
		c.kept = c.image
	}
	return c
}

// defaultImage of the settings. The user did not choose it, so a refusal of the image itself names the setting.
func (a assessment) defaultImage(r record) candidate {
	images := a.settings.Images
	c := a.judge(images.Default, r)
	if unusable := c.release.Product == ""; unusable && images.DefaultFrom != "" {
		c.finding.Detail = "This Chroma uses the default image. Set spec.image, or ask an administrator to correct " +
			"" + images.DefaultFrom + "."
	}
	return c
}

// recoveryImage was ready on the data, so the rules about versions do not apply. The spec may ask for another product
// by now.
func (a assessment) recoveryImage(r record) candidate {
	if a.refusedImage.Attempts > 0 && (r.RecoveryImage == "" || r.RecoveryImage == a.refusedImage.Refused) {
		return a.lastReadyImage(r)
	}
	release, refused := image.Resolve(r.RecoveryImage, r.Last, a.settings.Images.Allowed)
	return candidate{
		image:   r.RecoveryImage,
		release: release,
		verdict: compatibility.Verdict{Allowed: refused.None()},
		finding: refused,
	}
}

// judge whether an image may run on this cluster, and then whether its version may open the data.
func (a assessment) judge(text string, r record) candidate {
	release, refused := image.Resolve(text, a.blueprint.spec.Product, a.settings.Images.Allowed)
	if !refused.None() {
		return candidate{image: text, finding: refused}
	}
	verdict := a.verdict(r, release.Version, a.blueprint.allowances)
	return a.unlessAgentRefused(candidate{image: text, release: release, verdict: verdict, finding: verdict.Finding()})
}

func (a assessment) verdict(
	r record,
	wanted compatibility.Version,
	allowances compatibility.Overrides,
) compatibility.Verdict {
	return r.Judge(
		ledger.Request{Wanted: wanted, Overrides: allowances, ReadyImage: a.memory.readyImage, Readiness: a.readiness},
	)
}

// imageVerdict on the wanted image, for the plugin. If the image is another one than the last ready one, the verdict
// also says whether a user can go back afterwards.
func (a assessment) imageVerdict() *reconcile.ImageVerdict {
	verdict, opened := a.wanted.asVerdict(), a.record.opened()
	verdict.Data = opened.Data()
	if ready := a.memory.readyImage; a.wanted.allowed() && ready != "" && ready != a.wanted.image {
		version := a.wanted.release.Version
		a.blueprint.allowances = nil
		a.readiness = a.readiness.With(ledger.Ready{Version: version, Seen: true})
		afterwards := opened.Raise(version).Opened(version).WithRecoveryImage(a.wanted.image)
		verdict.WayBack = a.judge(ready, record{Record: afterwards}).asVerdict()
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
