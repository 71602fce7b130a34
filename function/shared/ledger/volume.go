package ledger

import (
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// lost begins the incidents in which only the record was lost.
const lost = "record-"

// lostAfter other incidents is what an incident begins with. The volume does not show an image that a user set
// manually.
func lostAfter(incidents ...string) string {
	if slices.ContainsFunc(
		incidents,
		func(incident string) bool { return incident != "" && !strings.HasPrefix(incident, lost) },
	) {
		return ""
	}
	return lost
}

// Lost says whether the version is unknown only because the record was lost, or contradicts itself. Then the volume can
// still show it.
func (r Record) Lost() bool { return r.Unknown && strings.HasPrefix(r.Incident, lost) }

// OnVolume returns the record with only those versions that the agent found on the volume. It is nil if the volume
// shows none.
func (r Record) OnVolume(found v1alpha1.VolumeStatus) *Record {
	if r.Newer() || len(found.Versions) == 0 && !found.HadNoData() {
		return nil
	}
	r.Versions = map[v1alpha1.Product]compatibility.Version{}
	for product, number := range found.Versions {
		version, err := parseVersion(product, number)
		if err != nil {
			return nil
		}
		r.Versions[product] = version
	}
	r.Last, r.Ahead, r.Unknown, r.Incident = found.LastProduct, nil, false, ""
	if r.Empty() { // Parse takes an empty record with a serial for a lost one.
		r.Serial, r.RecoveryImage = 0, ""
	}
	return &r
}

// Joined with what the agent found on the volume. The highest version counts, and an incident ends in which only the
// record was lost. started is the version that has opened the data since. The volume does not show a server that ran
// without the agent. So if it contradicts a declared product, the user decides again.
func (r Record) Joined(found v1alpha1.VolumeStatus, started compatibility.Version) Record {
	volume := r.OnVolume(found)
	if volume == nil {
		return r
	}
	return r.change(func(next *Record) {
		// If the agent refused the server, the record can name its product as the last one, but it has not opened the data.
		refused := found.State == v1alpha1.VolumeRefused && volume.Last != r.Last
		declared := refused && !r.Unknown && len(r.Settled) > 0 && !slices.Contains(r.Ahead, r.Last)
		contradiction, changed := r.contradiction(), r.Lost() || refused
		for product, version := range volume.Versions {
			if next.raise(version) {
				next.setAhead(product, false)
				changed = true
			}
		}
		switch {
		case !changed, r.Unknown && !r.Lost(), declared && r.IsSettled(contradiction):
			return
		case declared:
			next.suspect(contradiction)
			return
		}
		for product, version := range volume.Versions {
			// Another product has followed, so no server will show this version ready. While it is ahead, a later report can
			// drop it. After a refusal, the volume is the only proof that the change to its last product has happened.
			if (product != volume.Last || refused) && version.Equal(next.Versions[product]) {
				next.setAhead(product, false)
			}
		}
		last, _ := parseVersion(found.LastProduct, found.LastVersion) // Without it, there is no recovery image.
		next.Unknown, next.Incident, next.Last, next.RecoveryImage = false, "", volume.Last, r.inRepository(last)
		if !started.IsZero() {
			next.open(started, true)
		}
	})
}

// contradiction returns the incident in which the volume shows another product as the last one than a user declared.
func (r Record) contradiction() string { return digest("volume", r.PVCUID, string(r.Last)) }

// OverrulesVolume says whether a user has declared the last product again, although the volume contradicts it.
func (r Record) OverrulesVolume() bool { return r.IsSettled(r.contradiction()) }
