package change

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A Verdict of the function on an image for the data of a single-node Chroma.
type Verdict struct {
	reconcile.ImageVerdict

	// ahead: the spec does not ask for the image yet.
	ahead bool
}

// Judge asks the function about an image, as if the Chroma had these annotations. Without an image, it is the one that the spec asks for.
func Judge(ctx context.Context, client *cluster.Client, v *live.View, wanted string, annotations map[string]string) (Verdict, error) {
	answer, err := v.AskAboutImage(ctx, client, func(xr *unstructured.Unstructured) error {
		xr.SetAnnotations(annotations)
		if wanted == "" {
			return nil
		}
		return unstructured.SetNestedField(xr.Object, wanted, "spec", "image")
	})
	if err != nil {
		return Verdict{}, err
	}
	return VerdictIn(answer, v, wanted), nil
}

// VerdictIn an answer of the function to a question about a wanted image.
func VerdictIn(answer *live.Answer, v *live.View, wanted string) Verdict {
	if answer.Image == nil {
		invalid := compatibility.Verdict{Findings: []finding.Finding{answer.Condition(string(finding.UpgradeBlocked)).Finding}}
		return verdictOf(reconcile.ImageVerdict{Verdict: invalid, Image: cmp.Or(wanted, v.Chroma.Spec.Image)}, v.Chroma, wanted)
	}
	return verdictOf(*answer.Image, v.Chroma, wanted)
}

// Back is the verdict on the last ready image after the change. False: the image is refused or unchanged.
func (v Verdict) Back(of *chroma.Chroma) (Verdict, bool) {
	if v.WayBack == nil {
		return Verdict{}, false
	}
	changed := of.DeepCopy()
	changed.Spec.Image, changed.Status.Image = v.Image, v.Image
	return verdictOf(*v.WayBack, changed, v.WayBack.Image), true
}

// verdictOf the function, with the facts that its messages need.
func verdictOf(verdict reconcile.ImageVerdict, of *chroma.Chroma, wanted string) Verdict {
	facts := singlenode.Facts(of)
	if facts["running"] == verdict.Image {
		delete(facts, "running") // To go back to a refused image is no fix.
	}
	verdict.Findings = slices.Clone(verdict.Findings)
	for i := range verdict.Findings {
		verdict.Findings[i] = verdict.Findings[i].With(facts)
	}
	return Verdict{ImageVerdict: verdict, ahead: wanted != "" && wanted != cmp.Or(of.Spec.Image, of.Status.DefaultImage)}
}

// ImageOf a flag. A version alone, like 1.5.10, is that version from the repository of the spec. The status can name
// a mirror, to which a webhook has moved the image.
func ImageOf(v *live.View, flag string) string {
	return ImageLike(flag, cmp.Or(v.Chroma.Spec.Image, v.Chroma.Status.DefaultImage), v.Chroma.Status.Image)
}

// ImageLike returns the image of a flag. A version alone gets the repository of the first valid image, or the default one.
func ImageLike(flag string, images ...string) string {
	if flag == "" || strings.ContainsAny(flag, "/:@") {
		return flag
	}
	for _, current := range append(slices.Clone(images), settings.DefaultImage) {
		if parsed, err := image.Parse(current); err == nil {
			return parsed.Repository + ":" + flag
		}
	}
	return flag
}

// CheckImage refuses a value of --image that is neither an image nor a tag. The error omits the value, which can have a password.
func CheckImage(flag string) error {
	if _, err := image.Parse(ImageLike(flag)); err != nil {
		return exit.Errorf(exit.Usage, "--image is neither an image nor a version: write it like 1.5.9 or docker.io/chromadb/chroma:1.5.9")
	}
	return nil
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
