package change

import (
	"cmp"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/image"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/settings"
	"github.com/function-chroma/function-chroma/function/singlenode"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A Verdict on an image for the data of a single-node Chroma.
type Verdict struct {
	compatibility.Verdict
	// Image that was judged, and its version. The version is zero if the image itself is refused.
	Image   string
	Version compatibility.Version
	// ahead: the spec does not ask for the image yet.
	ahead bool
}

// Judge an image with the function's rules, as if the Chroma had these annotations. Without an image, it is the one that the
// spec asks for.
func Judge(v *live.View, wanted string, annotations map[string]string) (Verdict, error) {
	asked := cmp.Or(v.Chroma.Spec.Image, v.Chroma.Status.DefaultImage)
	out := Verdict{Image: cmp.Or(wanted, asked), ahead: wanted != "" && wanted != asked}
	with, err := settings.Parse(v.Input(), settings.Environment{})
	if err != nil {
		return out, err
	}
	out.Image = cmp.Or(out.Image, with.Images.Default)
	release, refused := image.Resolve(out.Image, v.Chroma.Spec.Product, with.Images.Allowed)
	if !refused.None() {
		out.Findings = []finding.Finding{refused}
	} else {
		record := cmp.Or(ledger.FromStatus(v.Chroma.Status), &ledger.Record{})
		out.Verdict, out.Version = record.Judge(release.Version, v.Chroma.Status, annotations), release.Version
	}
	facts := singlenode.Facts(v.Chroma)
	if facts["running"] == out.Image {
		delete(facts, "running") // To go back to a refused image is no fix.
	}
	for i := range out.Findings {
		out.Findings[i] = out.Findings[i].With(facts)
	}
	return out, nil
}

// ImageOf a flag. A version alone, like 1.5.10, is that version from the repository of the current image.
func ImageOf(v *live.View, flag string) string {
	if flag == "" || strings.ContainsAny(flag, "/:@") {
		return flag
	}
	parsed, err := image.Parse(cmp.Or(v.Chroma.Status.Image, v.Chroma.Spec.Image, v.Chroma.Status.DefaultImage, settings.DefaultImage))
	if err != nil {
		return flag
	}
	return parsed.Repository + ":" + flag
}

// Fixes for the first finding. The commands that allow an image name it if the spec does not.
func (v Verdict) Fixes() []finding.Fix {
	fixes := v.Finding().Fixes()
	for i, fix := range fixes {
		if v.ahead && slices.Contains(fix.Command, "allow") {
			fixes[i].Command = slices.Concat(fix.Command, []string{"--image", v.Image})
		}
	}
	return fixes
}

// Message says why an image is refused, and how to allow it.
func (v Verdict) Message() string {
	text := v.Finding().Text()
	for _, fix := range v.Fixes() {
		return text + " " + fix.String()
	}
	return text
}
