package ledger

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/image"
)

// Declare the highest version that has run on the data: [<product>:]<version>/<incident>. The error says why the
// declaration is ignored; the record is unchanged then.
//
// A declaration ends only the incident that it names. Without a product, x.y.z-preview.N means VecturaDB, and x.y.z
// means Chroma. After VecturaDB, x.y.z could mean either, and is ignored. A version older than the recorded one is
// ignored, too.
func (r Record) Declare(value string) (Record, error) {
	if value == "" {
		return r, nil
	}
	version, err := r.declared(value)
	if err != nil {
		return r, fmt.Errorf("cannot use the declaration %q: %w", value, err)
	}
	return r.change(func(next *Record) {
		next.open(version, false)
		next.RecoveryImage = cmp.Or(next.RecoveryImage, r.inRepository(version))
		next.setAhead(version.Product, false)
		next.Unknown, next.Incident = false, ""
		next.Settled = append(next.Settled, r.Incident)
	}), nil
}

// DeclaredReady returns the version of a declaration that has ended its incident, or nothing. The status can get the
// record while the write of the readiness fails, so the declaration has to count until the PVC has that record.
func (r Record) DeclaredReady(value string, onPVC Record) Ready {
	text, incident, _ := strings.Cut(value, "/")
	if r.Unknown || !slices.Contains(r.Settled, incident) || slices.Contains(onPVC.Settled, incident) {
		return Ready{}
	}
	product, number, _ := splitProduct(text)
	version, err := parseVersion(product, number)
	highest, recorded := r.Versions[product]
	ahead := version.Equal(highest) && slices.Contains(r.Ahead, product)
	if err != nil || !recorded || version.NewerThan(highest) || ahead {
		return Ready{} // The annotation has changed since.
	}
	return Ready{Version: version, Seen: true}
}

// inRepository returns the image of a version in the repository of the recovery image. It restarts the server while the
// spec asks for a version that cannot read the data. Empty if the repository has another product.
func (r Record) inRepository(version compatibility.Version) string {
	parsed, err := image.Parse(r.RecoveryImage)
	if err != nil || version.Product != r.Last {
		return ""
	}
	return image.Reference{Repository: parsed.Repository, Tag: version.String()}.String()
}

func (r Record) declared(value string) (compatibility.Version, error) {
	text, incident, _ := strings.Cut(value, "/")
	switch {
	case r.Newer():
		return compatibility.Version{}, errors.New("a newer version of the function wrote the version record")
	case !r.Unknown:
		return compatibility.Version{}, errors.New("the version of the data is known, so the annotation can be removed")
	case incident != r.Incident:
		return compatibility.Version{}, fmt.Errorf("it must end with the open incident: <version>/%s", r.Incident)
	}
	product, number, ambiguous := splitProduct(text)
	if ambiguous && r.Last == v1alpha1.ProductVecturaDB {
		return compatibility.Version{}, fmt.Errorf("VecturaDB ran last, so name the product: %s:%s/%s or %s:%s/%s",
			v1alpha1.ProductChroma, text, r.Incident, v1alpha1.ProductVecturaDB, text, r.Incident)
	}
	version, err := parseVersion(product, number)
	if err != nil {
		return compatibility.Version{}, err
	}
	if highest, ok := r.Versions[product]; ok && version.OlderThan(highest) {
		return compatibility.Version{}, fmt.Errorf("%s has run on the data, which is newer than %s", highest.Title(), version)
	}
	return version, nil
}

// splitProduct splits a declared version into product and number. A number that both products can have means Chroma.
func splitProduct(declared string) (product v1alpha1.Product, number string, ambiguous bool) {
	name, number, found := strings.Cut(declared, ":")
	switch {
	case found:
		return v1alpha1.Product(name), number, false
	case strings.Contains(declared, "-preview."):
		return v1alpha1.ProductVecturaDB, declared, false
	}
	return v1alpha1.ProductChroma, declared, true
}
