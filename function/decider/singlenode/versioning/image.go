package versioning

import (
	"cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A Candidate is an image that may or may not run on the data.
type Candidate struct {
	Image   string
	Release image.Release
	Verdict compatibility.Verdict
	// Finding says why the image may run or not.
	Finding finding.Finding
	// KeptDefault is the default image that this Chroma keeps.
	KeptDefault string
}

// Allowed says whether the image may run on the data.
func (c Candidate) Allowed() bool { return c.Verdict.Allowed }

// An imageJudge says which images may open the data that a version record describes.
type imageJudge struct {
	settings settings.Images
	// image, product and allowances are those of the Spec.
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

func (in Input) imageJudge(readiness ledger.Readiness) imageJudge {
	return imageJudge{
		settings: in.Settings,
		image:    in.Spec.Image, product: in.Spec.Product, allowances: in.Spec.Allowances,
		keptDefault: in.Remembered.DefaultImage, readyImage: in.Remembered.ReadyImage, readiness: readiness,
		refused: in.refusalOfImage(), restores: in.Restores, hasVolume: in.HasVolume,
	}
}

// desiredImage is that of the spec. Without one it is the default when the Chroma was created, so that a newer function
// changes no server. For an adopted PVC it is the PVC's recovery image.
func (j imageJudge) desiredImage(r ledger.Record) Candidate {
	kept := j.keptDefault
	var c Candidate
	if own := cmp.Or(j.image, kept, r.RecoveryImage); own != "" {
		c = j.judge(own, r)
	} else {
		c = j.defaultImage(r)
	}
	if j.image == "" && !c.Allowed() && r.RecoveryImage != "" && j.restores {
		kept, c = "", j.judge(r.RecoveryImage, r) // The backup has newer data than the default image can open.
	}
	c.KeptDefault = kept
	// Before the PVC is known, its recovery image is not known either. An image that may not run is never kept.
	if kept == "" && j.image == "" && j.hasVolume && c.Allowed() {
		c.KeptDefault = c.Image
	}
	return c
}

// defaultImage of the settings. The user did not choose it, so a refusal of the image itself names the setting.
func (j imageJudge) defaultImage(r ledger.Record) Candidate {
	images := j.settings
	c := j.judge(images.Default, r)
	if unusable := c.Release.Product == ""; unusable && images.DefaultFrom != "" {
		c.Finding.Detail = "This Chroma uses the default image. Set spec.image, or ask an administrator to correct " +
			images.DefaultFrom + "."
	}
	return c
}

// recoveryImage was ready on the data, so the rules about versions do not apply. The spec may ask for another product
// by now.
func (j imageJudge) recoveryImage(r ledger.Record) Candidate {
	if j.refused.Attempts > 0 && (r.RecoveryImage == "" || r.RecoveryImage == j.refused.Refused) {
		return j.lastReadyImage(r)
	}
	release, refused := image.Resolve(r.RecoveryImage, r.Last, j.settings.Allowed)
	return Candidate{
		Image:   r.RecoveryImage,
		Release: release,
		Verdict: compatibility.Verdict{Allowed: refused.None()},
		Finding: refused,
	}
}

// judge whether an image may run on this cluster, and then whether its version may open the data.
func (j imageJudge) judge(text string, r ledger.Record) Candidate {
	release, refused := image.Resolve(text, j.product, j.settings.Allowed)
	if !refused.None() {
		return Candidate{Image: text, Finding: refused}
	}
	return j.unlessAgentRefused(j.judgeVersion(text, release, r))
}

// judgeVersion applies the rules about versions to an image that may run on this cluster.
func (j imageJudge) judgeVersion(text string, release image.Release, r ledger.Record) Candidate {
	verdict := r.Judge(
		ledger.Request{Wanted: release.Version, Overrides: j.allowances, ReadyImage: j.readyImage, Readiness: j.readiness},
	)
	return Candidate{Image: text, Release: release, Verdict: verdict, Finding: verdict.Finding()}
}

// forPlugin returns the verdict on an image. If the image is another one than the last ready one, the verdict
// also says whether a user can go back afterwards.
func (j imageJudge) forPlugin(desired Candidate, opened ledger.Record) *reconcile.ImageVerdict {
	verdict := desired.asVerdict()
	verdict.Data = opened.Data()
	if ready := j.readyImage; desired.Allowed() && ready != "" && ready != desired.Image {
		version := desired.Release.Version
		j.allowances = nil
		j.readiness = j.readiness.With(ledger.Ready{Version: version, Seen: true})
		afterwards := opened.Raise(version).Opened(version).WithRecoveryImage(desired.Image)
		verdict.WayBack = j.judge(ready, afterwards).asVerdict()
	}
	return verdict
}

func (c Candidate) asVerdict() *reconcile.ImageVerdict {
	out := &reconcile.ImageVerdict{Verdict: c.Verdict, Image: c.Image, Version: c.Release.Version}
	if len(out.Findings) == 0 {
		out.Findings = []finding.Finding{c.Finding} // The image itself is refused.
	}
	return out
}
