package ledger

import (
	"maps"
	"slices"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// Readiness has the highest version of each product that was ready on the data. A Record forgets that version when it
// gets a newer one.
//
// Readiness only rises, so its copies merge in any order, and need no serial. It is in an annotation of the PVC, beside
// the Record.
type Readiness map[chroma.Product]Ready

// Ready is a version that was ready, or may have been.
type Ready struct {
	Version compatibility.Version
	// Seen says that the function saw its server ready, or that a user declared it.
	Seen bool
}

// assumed ends a version in the annotation that was not seen ready.
const assumed = ":assumed"

// ReadinessIn reads the annotations of a PVC or of its manifest. It is nil if they lack the annotation. Unreadable
// entries do not count.
func ReadinessIn(annotations map[string]string) Readiness {
	text, exists := annotations[chroma.AnnotationDataReady]
	if !exists {
		return nil
	}
	readiness := Readiness{}
	for _, entry := range split(text) {
		entry, isAssumed := strings.CutSuffix(entry, assumed)
		product, number, _ := strings.Cut(entry, "=")
		if version, err := parseVersion(chroma.Product(product), number); err == nil {
			readiness = readiness.With(Ready{Version: version, Seen: !isAssumed})
		}
	}
	return readiness
}

// String returns the value of the annotation.
func (r Readiness) String() string {
	entries := map[chroma.Product]string{}
	for product, ready := range r {
		entries[product] = ready.Version.String()
		if !ready.Seen {
			entries[product] += assumed
		}
	}
	return writeVersions(entries)
}

// With returns a copy with more versions. Of two versions, the higher one counts. Zero versions do not count.
func (r Readiness) With(others ...Ready) Readiness {
	merged := make(Readiness, len(r)+1)
	maps.Copy(merged, r)
	for _, other := range others {
		known, exists := merged[other.Version.Product]
		rises := !exists || other.Version.NewerThan(known.Version) || other.Seen && other.Version.Equal(known.Version)
		if rises && !other.Version.IsZero() {
			merged[other.Version.Product] = other
		}
	}
	return merged
}

// UpTo returns the highest version of a recorded version's product that was ready. Zero: none was, or it is newer than
// the recorded one.
func (r Readiness) UpTo(recorded compatibility.Version) compatibility.Version {
	if ready, exists := r[recorded.Product]; exists && !ready.Version.NewerThan(recorded) {
		return ready.Version
	}
	return compatibility.Version{}
}

// NotAhead returns the highest versions of the record that do not wait for their first ready server.
func (r Record) NotAhead(seen bool) []Ready {
	var all []Ready
	for product, version := range r.Versions {
		if !slices.Contains(r.Ahead, product) {
			all = append(all, Ready{Version: version, Seen: seen})
		}
	}
	return all
}
