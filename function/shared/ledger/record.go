// Package ledger has the version record of a single-node Chroma: which versions may have opened its data.
//
// The record is in the status of the Chroma and in annotations of the PVC. Both have a new version before its Pod is
// created. So if one of them is lost, the other one is still correct. Only WithOnly lowers a version, and every change
// raises the serial.
package ledger

import (
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// Schema of the records that this package writes.
const Schema int64 = 1

// A Record of what has run on the data of one PVC.
type Record struct {
	// PVCUID of the PVC with the data.
	PVCUID string
	// Serial rises with every change. 0: the record has no number, like those of the original operator.
	Serial int64
	// Schema the record was written in.
	Schema int64
	// Versions is the highest version of every product that may have run on the data. Empty: none has.
	Versions map[v1alpha1.Product]compatibility.Version
	// Last is the product that opened the data last.
	Last v1alpha1.Product
	// Ahead are the products whose highest version was recorded, but was not ready yet. They are sorted.
	Ahead []v1alpha1.Product
	// Unknown says whether an unknown version may have run on the data.
	Unknown bool
	// Incident is the code that a declaration of the unknown version must name. Empty: the version is known.
	Incident string
	// Settled are incidents that declarations have ended, until the next one.
	Settled []string
	// RecoveryImage starts when the spec is refused: the last image that was ready on the data. Its product is Last. A
	// version that changes the data format takes its place before it is ready.
	RecoveryImage string
}

// Newer says whether a newer version of this function wrote the record. The function keeps it unchanged, and starts
// nothing.
func (r Record) Newer() bool { return r.Schema > Schema }

// Empty says whether nothing has run on the data.
func (r Record) Empty() bool { return len(r.Versions) == 0 && !r.Unknown && !r.Newer() }

// HasData says whether a server was ready on the data.
func (r Record) HasData() bool { return len(r.Versions) > len(r.Ahead) }

// WasServed is like HasData, but also knows of a ready server whose version is not the highest, as after a
// failed upgrade.
func (r Record) WasServed() bool { return r.HasData() || len(r.Versions) > 0 && !r.needsReadyImage() }

// Data of the record, for a verdict. This function cannot read a newer record, so its data counts as unknown.
func (r Record) Data() compatibility.Data {
	return compatibility.Data{
		Versions: r.Versions,
		Last:     r.Last,
		Ahead:    r.Ahead,
		Unknown:  r.Unknown || r.Newer(),
		Incident: r.Incident,
	}
}

// Covers says whether the record already says that the version may have run, as the product that runs now. A Pod with
// that version may be created once both places hold such a record.
func (r Record) Covers(version compatibility.Version) bool {
	highest, ok := r.Versions[version.Product]
	return ok && !r.Unknown && !r.Newer() && r.Last == version.Product && !version.NewerThan(highest)
}

// Equal says whether two records are the same, including the serial. A record without a recovery image equals one with
// an image: a definition that is older than the field keeps the image out of the status.
func (r Record) Equal(o Record) bool {
	if r.RecoveryImage == "" || o.RecoveryImage == "" {
		r.RecoveryImage, o.RecoveryImage = "", ""
	}
	return r.PVCUID == o.PVCUID && r.Serial == o.Serial && r.Schema == o.Schema && r.sameContent(o)
}

// sameContent says whether two records say the same of the data.
func (r Record) sameContent(o Record) bool {
	return r.Last == o.Last && r.Unknown == o.Unknown && r.Incident == o.Incident && r.RecoveryImage == o.RecoveryImage &&
		slices.Equal(r.Settled, o.Settled) && slices.Equal(r.Ahead, o.Ahead) &&
		maps.EqualFunc(r.Versions, o.Versions, compatibility.Version.Equal)
}

// next returns a copy of the record with the next serial.
func (r Record) next() Record {
	next := r
	next.Versions, next.Settled, next.Ahead = maps.Clone(r.Versions), slices.Clone(r.Settled), slices.Clone(r.Ahead)
	next.Serial, next.Schema = r.Serial+1, Schema
	return next
}

// change returns what edit makes of the record, with the next serial, or the record itself when that changes nothing.
// A newer record is never changed.
func (r Record) change(edit func(*Record)) Record {
	if r.Newer() {
		return r
	}
	next := r.next()
	edit(&next)
	if next.sameContent(r) {
		return r
	}
	return next
}

// raise the highest version of a product. It never lowers one, and says whether it raised it.
func (r *Record) raise(version compatibility.Version) bool {
	if highest, ok := r.Versions[version.Product]; ok && !version.NewerThan(highest) {
		return false
	}
	if r.Versions == nil {
		r.Versions = map[v1alpha1.Product]compatibility.Version{}
	}
	r.Versions[version.Product] = version
	return true
}

// setAhead notes whether the highest version of a product was seen ready.
func (r *Record) setAhead(product v1alpha1.Product, ahead bool) {
	index, found := slices.BinarySearch(r.Ahead, product)
	switch {
	case ahead && !found:
		r.Ahead = slices.Insert(r.Ahead, index, product)
	case !ahead && found:
		r.Ahead = slices.Delete(r.Ahead, index, index+1)
	}
}

// suspect makes the version unknown because of an incident.
func (r *Record) suspect(incident string) {
	r.Unknown, r.Incident = true, code(incident, r.Serial)
}
