package trial

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// A Release is a server that takes part in a trial, with its version as the tables know it.
type Release struct {
	Program server.Program
	Version compatibility.Version

	// image says that the program is a container.
	image bool
}

// Resolve returns the release that a text names: a version of Chroma, a preview of VecturaDB, or a container image. Versions are run from
// packages, unless there is a container runtime (docker, podman or nerdctl): then from the product's image.
func Resolve(ctx context.Context, text, runtime string) (Release, error) {
	product, repository := v1alpha1.ProductChroma, "docker.io/chromadb/chroma"
	if server.IsVecturaDB(text) {
		product, repository = v1alpha1.ProductVecturaDB, "ghcr.io/vecturadb/vecturadb"
	}
	version, err := compatibility.ParseVersion(product, text)
	if err == nil && runtime == "" {
		program, err := server.Install(ctx, text)
		return Release{Program: program, Version: version}, err
	}
	if err == nil {
		return Release{Program: server.Container(runtime, repository+":"+text), Version: version, image: true}, nil
	}
	if runtime == "" {
		return Release{}, fmt.Errorf("%q is no version like 1.5.9 or 1.0.0-preview.3, and an image needs a container runtime", text)
	}
	reference, err := image.Parse(text)
	if err != nil {
		return Release{}, err
	}
	product, refusal := image.AllowList{}.Product(reference, "")
	if refusal.None() {
		version, refusal = image.ExactVersion(reference, product)
	}
	if !refusal.None() {
		return Release{}, errors.New(refusal.Text())
	}
	return Release{Program: server.Container(runtime, reference.String()), Version: version, image: true}, nil
}

// hasSparse says whether the server takes sparse vectors.
func (r Release) hasSparse() bool { return r.Version.Product == v1alpha1.ProductVecturaDB }

// roundsLike says whether two servers come from the same kind of build. Those of npm and of PyPI normalize vectors with other rounding errors.
func (r Release) roundsLike(other Release) bool {
	_, wheel := server.BindingOf(r.Version.String())
	_, otherWheel := server.BindingOf(other.Version.String())
	if r.image || other.image {
		return r.image == other.image && r.Version.Product == other.Version.Product
	}
	return (wheel == nil) == (otherWheel == nil)
}
