package check

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// version that the server names, compared with the version record. The function knows only the tag of the image, which can be wrong.
// Chroma and the first previews of VecturaDB name no version, and get no line.
func (c *checker) version(ctx context.Context, v *live.View) {
	const name = "Version"
	var answer struct {
		Server struct {
			Name    string `json:"name"`
			Version string `json:"version"`
		} `json:"server"`
	}
	// The other checks report a server that does not answer.
	if !live.IsServing(v.Pod) || c.server.Call(ctx, http.MethodGet, "/pre-flight-checks", nil, &answer) != nil || answer.Server.Name == "" {
		return
	}
	says := terminal.Escape(answer.Server.Name + " " + answer.Server.Version)
	runs, err := compatibility.ParseVersion(chroma.Product(strings.ToLower(answer.Server.Name)), answer.Server.Version)
	switch recorded := recordedVersion(v); {
	case recorded.IsZero():
		c.addf(name, skipped, "the server is %s, but the version record has no version for its Pod", says)
	case err != nil:
		c.addf(name, warning, "the server is %s, which cannot be compared with %s in the version record", says, recorded.Title())
	case !runs.Equal(recorded):
		c.addf(name, failed, "the server is %s, but the version record has %s. The function and the agent decide by the record. "+
			"Use an image whose tag names its version, and check spec.product", says, recorded.Title())
	default:
		c.addf(name, passed, "the server is %s, as in the version record", says)
	}
}

// recordedVersion for the Pod. The status has the highest version instead, which differs after a downgrade and before an upgrade.
func recordedVersion(v *live.View) compatibility.Version {
	annotations := v.Pod.GetAnnotations()
	reference, err := image.Parse(annotations[chroma.AnnotationWantedImage])
	if err != nil || v.Chroma.Status.DataVersionUnknown {
		return compatibility.Version{}
	}
	product := cmp.Or(chroma.Product(annotations[chroma.AnnotationWantedProduct]), v.Chroma.Status.DataProduct)
	version, _ := image.ExactVersion(reference, product)
	return version
}
