package image

import (
	"cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Product of an image. The repository says it where it is known. For others, like a mirror, specified (spec.product) does.
// The server cannot be asked: both products answer with the version 1.0.0.
func (l AllowList) Product(r Reference, specified v1alpha1.Product) (v1alpha1.Product, finding.Finding) {
	known := cmp.Or(productOf(r.Repository), l.products[r.Repository])
	switch {
	case known == "" && specified != v1alpha1.ProductChroma && specified != v1alpha1.ProductVecturaDB:
		return "", finding.New(finding.UnknownProduct, finding.Facts{"repository": r.Repository})
	case known == "":
		return specified, finding.Finding{}
	case specified != "" && specified != known:
		return "", finding.New(finding.ProductMismatch, finding.Facts{
			"repository": r.Repository, "product": string(specified), "contains": compatibility.Title(known),
		})
	}
	return known, finding.Finding{}
}

// productOf a known repository, empty for others.
func productOf(repository string) v1alpha1.Product {
	switch repository {
	case "docker.io/chromadb/chroma", "ghcr.io/chroma-core/chroma":
		return v1alpha1.ProductChroma
	case "ghcr.io/vecturadb/vecturadb":
		return v1alpha1.ProductVecturaDB
	}
	return ""
}

// ExactVersion of an image by its tag: x.y.z, for VecturaDB also x.y.z-preview.N and x.y.z-preview.N.postM. Tags that move, development builds,
// builds for one architecture, and images without a tag have none. Chroma before 1.0.0 is not supported.
func ExactVersion(r Reference, product v1alpha1.Product) (compatibility.Version, finding.Finding) {
	version, err := compatibility.ParseVersion(product, r.Tag)
	if err != nil {
		example := "1.5.9"
		if product == v1alpha1.ProductVecturaDB {
			example = "1.0.0-preview.3"
		}
		return compatibility.Version{}, finding.New(finding.ImageWithoutVersion, finding.Facts{"image": r.String(), "example": example})
	}
	if product == v1alpha1.ProductChroma && version.Major() == 0 {
		return compatibility.Version{}, finding.New(finding.VersionNotSupported, finding.Facts{"version": version.Title()})
	}
	return version, finding.Finding{}
}

// Never says why an image can run on no cluster, whatever its settings allow.
func Never(text string) finding.Finding {
	parsed, err := Parse(text)
	if err != nil {
		return finding.New(finding.ImageInvalid, finding.Facts{"image": text})
	}
	// An unknown repository can contain either product. Every version of Chroma can also be one of VecturaDB.
	_, refused := ExactVersion(parsed, cmp.Or(productOf(parsed.Repository), v1alpha1.ProductVecturaDB))
	return refused
}

// A Release is an image that may run, with what it is.
type Release struct {
	Reference Reference
	Product   v1alpha1.Product
	Version   compatibility.Version
}

// Resolve an image, or find out why it may not run. The data may still refuse its version.
func Resolve(text string, specified v1alpha1.Product, allowed AllowList) (Release, finding.Finding) {
	parsed, err := Parse(text)
	if err != nil {
		return Release{}, finding.New(finding.ImageInvalid, finding.Facts{"image": text})
	}
	if refused := allowed.Admit(parsed); !refused.None() {
		return Release{}, refused
	}
	product, refused := allowed.Product(parsed, specified)
	if !refused.None() {
		return Release{}, refused
	}
	version, refused := ExactVersion(parsed, product)
	if !refused.None() {
		return Release{}, refused
	}
	return Release{Reference: parsed, Product: product, Version: version}, finding.Finding{}
}
