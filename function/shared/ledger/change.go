package ledger

import (
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
)

// Raise returns the record that the status and the PVC need before a Pod with the version is created.
func (r Record) Raise(version compatibility.Version) Record {
	return r.change(func(next *Record) { next.open(version, true) })
}

// RaiseWithPermission is Raise for a version that needs a permission. A return to an earlier product is ahead too, so
// that Judge asks for the permission until the server is ready.
func (r Record) RaiseWithPermission(version compatibility.Version) Record {
	return r.change(func(next *Record) {
		next.open(version, true)
		if version.Product != r.Last {
			next.setAhead(version.Product, true)
		}
	})
}

// open the data with a version, or record it ahead of its Pod. The version can change the data so that the recovery
// image cannot read it any more.
func (r *Record) open(version compatibility.Version, ahead bool) {
	if !r.recovers(version) {
		r.RecoveryImage = ""
	}
	if r.raise(version) {
		r.setAhead(version.Product, ahead)
	}
	r.Last = version.Product
}

// recovers says whether the recovery image was ready on the data and can read what a version has written. A newer
// version takes the place of an image that was not ready yet.
func (r Record) recovers(version compatibility.Version) bool {
	recovery := r.recoveryVersion()
	return !recovery.IsZero() && recovery.Reads(version) && (!r.needsReadyImage() || !recovery.OlderThan(version))
}

// RecoversBetterWith says whether an image that a user set, and that was ready, takes the place of the recovery image.
// It must read the data. If the recovery image was ready too, only an upgrade to the highest version replaces it.
func (r Record) RecoversBetterWith(ready compatibility.Version) bool {
	upgrade := ready.Equal(r.Versions[r.Last]) && r.recoveryVersion().OlderThan(ready)
	return ready.Reads(r.Versions[r.Last]) && (r.needsReadyImage() || upgrade)
}

// needsReadyImage says whether the highest version was never ready, and the record has no recovery image of another
// version.
func (r Record) needsReadyImage() bool {
	recovery := r.recoveryVersion()
	return slices.Contains(r.Ahead, r.Last) && (recovery.IsZero() || recovery.Equal(r.Versions[r.Last]))
}

// recoveryVersion is the version of the recovery image, zero if it has none.
func (r Record) recoveryVersion() compatibility.Version {
	parsed, err := image.Parse(r.RecoveryImage)
	if err != nil {
		return compatibility.Version{}
	}
	version, _ := image.ExactVersion(parsed, r.Last)
	return version
}

// IsRaised says whether this is the earlier record, raised for the version and otherwise unchanged.
func (r Record) IsRaised(earlier Record, version compatibility.Version) bool {
	return slices.ContainsFunc(
		[]Record{earlier.Raise(version), earlier.RaiseWithPermission(version)},
		func(raised Record) bool {
			raised.RecoveryImage = r.RecoveryImage
			return r.sameContent(raised)
		},
	)
}

// WithOnly returns the record in which one version is all that was added to an earlier record. It drops versions that
// never started.
func (r Record) WithOnly(earlier Record, started compatibility.Version) Record {
	undone := earlier.Raise(started)
	if r.Unknown || undone.Unknown || started.IsZero() || !slices.Equal(r.Settled, earlier.Settled) ||
		maps.EqualFunc(r.Versions, undone.Versions, compatibility.Version.Equal) {
		return r
	}
	for product, version := range undone.Versions { // What was ready since stays so.
		if version.Equal(r.Versions[product]) && !slices.Contains(r.Ahead, product) {
			undone.setAhead(product, false)
		}
	}
	undone.Serial = r.Serial + 1
	return undone
}

// Opened returns the record after a Pod with the version was seen ready: its server has opened and migrated the data.
func (r Record) Opened(version compatibility.Version) Record {
	highest, ok := r.Versions[version.Product]
	if !ok || !highest.Equal(version) {
		return r
	}
	return r.change(func(next *Record) { next.setAhead(version.Product, false) })
}

// WithRecoveryImage returns the record with another recovery image. A record of data on which nothing has run has none.
func (r Record) WithRecoveryImage(image string) Record {
	if r.Empty() {
		return r
	}
	return r.change(func(next *Record) { next.RecoveryImage = image })
}

// IsOpen says whether an incident made the version unknown and no declaration has ended it.
func (r Record) IsOpen(incident string) bool { return r.Unknown && isCodeOf(r.Incident, incident) }

// IsSettled says whether a declaration has ended an incident: its Pod may be replaced.
func (r Record) IsSettled(incident string) bool {
	return slices.ContainsFunc(r.Settled, func(code string) bool { return isCodeOf(code, incident) })
}

// A ForeignImage is another image on a Pod than the function has set, from a manual edit or a webhook.
type ForeignImage struct {
	PodUID string
	Image  string
	// Version of the image. The zero Version for one without an exact version or of an unknown product.
	Version compatibility.Version
	// Product of an image without an exact version. Empty if it is unknown, too.
	Product v1alpha1.Product
	// Unwitnessed says that another image may have run in between: the Pod has the wanted image again, but another manager
	// set it, and the container has restarted.
	Unwitnessed bool
	// Unstarted says that the image has not started.
	Unstarted bool
}

// Incident code of the image, if its version is unknown.
func (s ForeignImage) Incident(pvcUID string) string { return Incident(pvcUID, s.PodUID, s.Image) }

// Observe returns the record after the function has seen a foreign image. A newer version raises it. An older one of
// the same product changes nothing: the newer one has opened the data already. It is an incident if the image has no
// version or another product, or if its upgrade is not known. The record keeps what it knows of the image. An open or
// settled incident changes nothing. While the version is unknown, any other image is a new incident, which needs its
// own declaration.
func (r Record) Observe(seen ForeignImage) Record {
	incident := seen.Incident(r.PVCUID)
	if r.IsOpen(incident) || r.IsSettled(incident) {
		return r
	}
	follows := !r.Unknown && !seen.Unwitnessed && !seen.Version.IsZero() && r.follows(seen.Version)
	return r.change(func(next *Record) {
		next.Settled = nil // If the settled image appears again, its container is another one.
		switch {
		case !seen.Version.IsZero():
			next.open(seen.Version, seen.Unstarted)
		case seen.Product != "" && seen.Product != r.Last:
			next.Last, next.RecoveryImage = seen.Product, ""
		}
		if !follows {
			next.suspect(incident)
		}
	})
}

// follows says whether the change to a version is a known one within the same product. It needs no permission here: the
// version has already run.
func (r Record) follows(version compatibility.Version) bool {
	if len(r.Versions) == 0 {
		return true
	}
	why := compatibility.Judge(compatibility.Question{Data: r.Data(), Wanted: version}).Finding().Reason
	return version.Product == r.Last && why != finding.ProductChangeNotKnown && why != finding.UpgradeNotKnown
}
