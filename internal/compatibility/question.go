package compatibility

import (
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Question is whether a version may open data.
type Question struct {
	Data      Data
	Wanted    Version
	Overrides Overrides
}

// Data is what is known of the versions that have opened some data.
type Data struct {
	// Versions is the highest version of every product that may have run on the data. Empty: none has.
	Versions map[v1alpha1.Product]Version
	// Last is the product that opened the data last.
	Last v1alpha1.Product
	// Ahead are the products whose highest version was recorded, but was not ready yet. Its server may have migrated the data,
	// so the version counts for downgrades. It allows no change to VecturaDB: the data may still be of an older version.
	Ahead []v1alpha1.Product
	// Unproven are the products whose highest version may have been ready, but was not seen so. It counts for downgrades like one that
	// was ready. Like a version that is ahead, it allows no change to VecturaDB.
	Unproven []v1alpha1.Product
	// Ready is the version that was ready last. Zero: none is known.
	Ready Version
	// Unknown says whether an unknown version may have opened the data.
	Unknown bool
	// Incident is the code that a declaration of the version has to name.
	Incident string
}

// highest versions on the data: of the product that ran last first, then of the other ones.
func (d Data) highest() []Version {
	versions := make([]Version, 0, len(d.Versions))
	if last, ok := d.Versions[d.Last]; ok {
		versions = append(versions, last)
	}
	for _, product := range []v1alpha1.Product{v1alpha1.ProductChroma, v1alpha1.ProductVecturaDB} {
		if version, ok := d.Versions[product]; ok && product != d.Last {
			versions = append(versions, version)
		}
	}
	return versions
}

// Overrides are the annotations of a Chroma. With some of them, a user allows what is refused by default.
type Overrides map[string]string

// set returns the overrides that have a value, in a fixed order.
func (o Overrides) set() []Annotation {
	var set []Annotation
	for _, key := range Allowances() {
		if o[key] != "" {
			set = append(set, Annotation{Key: key, Value: o[key]})
		}
	}
	return set
}

// Allowances are the annotations with which a user allows another version.
func Allowances() []string {
	return []string{
		v1alpha1.AnnotationAllowProductChange, v1alpha1.AnnotationAllowDowngrade, v1alpha1.AnnotationAllowFormatDowngrade,
		v1alpha1.AnnotationAllowUntestedUpgrade,
	}
}

// An Annotation of a Chroma.
type Annotation struct {
	Key, Value string
}

// A Verdict answers a Question.
type Verdict struct {
	// Allowed says whether the wanted version may open the data.
	Allowed bool
	// Permitted says that only annotations allow it.
	Permitted bool
	// Findings are never empty. The first one is the reason of the verdict.
	Findings []finding.Finding
	// Needed are the annotations that would allow the version and are missing, or have another value. With
	// DataVersionUnknown the value has a placeholder for the version. Empty where no annotation helps.
	Needed []Annotation
	// Unneeded are annotations that are set and change nothing for the wanted version. Empty where no annotation helps.
	Unneeded []Annotation
	// Crossings are the steps from every version on the data to the wanted one. Empty for new data.
	Crossings []Crossing
}

// Finding is the reason of the verdict.
func (v Verdict) Finding() finding.Finding { return v.Findings[0] }

// A Crossing from a version that has run on the data to the wanted one.
type Crossing struct {
	From, To Version
	// Tried says whether this project or others ran the two on the same data, or whether they are the same.
	Tried bool
	// Trial or reading of the sources behind the step, nil without one.
	Trial *Trial
}
