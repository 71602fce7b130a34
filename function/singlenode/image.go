package singlenode

import (
	"cmp"

	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/image"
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
func (w world) wantedImage(v volume, r record) candidate {
	kept := w.chroma.Status.DefaultImage
	var c candidate
	if own := cmp.Or(w.chroma.Spec.Image, kept, r.RecoveryImage); own != "" {
		c = w.judge(own, r)
	} else {
		c = w.defaultImage(r)
	}
	if w.chroma.Spec.Image == "" && !c.allowed() && r.RecoveryImage != "" && w.restores() {
		kept, c = "", w.judge(r.RecoveryImage, r) // The backup has newer data than the default image can open.
	}
	c.kept = kept
	// Before the PVC is known, its recovery image is not known either. An image that may not run is never kept.
	if kept == "" && w.chroma.Spec.Image == "" && v.state == volumeUsable && c.allowed() {
		c.kept = c.image
	}
	return c
}

// defaultImage of the settings. The user did not choose it, so a refusal of the image itself names the setting.
func (w world) defaultImage(r record) candidate {
	images := w.settings.Images
	c := w.judge(images.Default, r)
	if unusable := c.release.Product == ""; unusable && images.DefaultFrom != "" {
		c.finding.Detail = "This Chroma uses the default image. Set spec.image, or ask an administrator to correct " + images.DefaultFrom + "."
	}
	return c
}

// recoveryImage was ready on the data, so the rules about versions do not apply. The spec may ask for another product by now.
func (w world) recoveryImage(r record) candidate {
	release, refused := image.Resolve(r.RecoveryImage, r.Last, w.settings.Images.Allowed)
	return candidate{image: r.RecoveryImage, release: release, verdict: compatibility.Verdict{Allowed: refused.None()}, finding: refused}
}

// judge whether an image may run on this cluster, and then whether its version may open the data.
func (w world) judge(text string, r record) candidate {
	release, refused := image.Resolve(text, w.chroma.Spec.Product, w.settings.Images.Allowed)
	if !refused.None() {
		return candidate{image: text, finding: refused}
	}
	verdict := r.Judge(release.Version, w.chroma.Status, w.chroma.GetAnnotations())
	return candidate{image: text, release: release, verdict: verdict, finding: verdict.Finding()}
}
