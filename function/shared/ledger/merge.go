package ledger

import (
	"cmp"
	"slices"

	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// Merged is the result of merging two records.
type Merged struct {
	// Record to use, and to write to the status and the PVC.
	Record Record
	// Agreed says whether the status and the PVC have the record already.
	Agreed bool
}

// Merge the record in the status, nil without one, with that of the PVC that holds the data.
//
// Of two records of one PVC the higher serial counts. With the same serial and different content the higher version
// counts, and what cannot be compared becomes unknown. A record of another PVC does not count. A record of a newer
// function always counts: it is kept, and nothing is started.
func Merge(status *Record, pvc Record) Merged {
	if status == nil || status.PVCUID != pvc.PVCUID && !status.Newer() {
		return Merged{Record: pvc}
	}
	switch {
	case pvc.Newer(), !status.Newer() && status.Serial < pvc.Serial:
		return Merged{Record: pvc}
	case status.Newer(), status.Serial > pvc.Serial:
		return Merged{Record: *status}
	case status.Equal(pvc):
		pvc.RecoveryImage = cmp.Or(pvc.RecoveryImage, status.RecoveryImage)
		return Merged{Record: pvc, Agreed: true}
	default:
		return Merged{Record: combine(*status, pvc)}
	}
}

// With a record that is on its way to the PVC. It counts if its serial is higher, or if the PVC has a damaged copy of
// it.
func (m Merged) With(onItsWay Record) Merged {
	switch {
	case m.Record.Newer() || onItsWay.PVCUID != m.Record.PVCUID:
		return m
	case onItsWay.Newer(), onItsWay.Serial > m.Record.Serial:
		return Merged{Record: onItsWay}
	case onItsWay.Equal(m.Record):
		m.Record.RecoveryImage = cmp.Or(m.Record.RecoveryImage, onItsWay.RecoveryImage)
	case onItsWay.Serial == m.Record.Serial && m.Record.Lost() && !onItsWay.Unknown:
		return Merged{Record: combine(m.Record, onItsWay)}
	}
	return m
}

// combine two records with the same serial and different content. Their order does not matter.
func combine(a, b Record) Record {
	next := a.next()
	for _, version := range b.Versions {
		next.raise(version)
	}
	next.Ahead = slices.Concat(a.Ahead, b.Ahead)
	slices.Sort(next.Ahead)
	next.Ahead = slices.Compact(next.Ahead)
	next.RecoveryImage = newerImage(a, b)
	next.Last = max(a.Last, b.Last)
	next.Unknown = a.Unknown || b.Unknown
	next.Incident = max(a.Incident, b.Incident)
	switch {
	case a.Unknown && b.Unknown && a.Incident != b.Incident:
		next.Incident = lostAfter(a.Incident, b.Incident) + conflict(next, a.Incident, b.Incident)
	case !next.Unknown && a.Last != b.Last && a.Last != "" && b.Last != "":
		next.Unknown = true
		next.Incident = lost + conflict(next, string(a.Last), string(b.Last))
	}
	next.Settled = slices.Concat(a.Settled, b.Settled)
	slices.Sort(next.Settled)
	next.Settled = slices.DeleteFunc(slices.Compact(next.Settled), func(settled string) bool {
		return settled == next.Incident
	})
	return next
}

// conflict returns the code of an incident that is the contradiction of two records.
func conflict(next Record, a, b string) string {
	return code(digest("conflict", next.PVCUID, min(a, b), max(a, b)), next.Serial)
}

// newerImage returns the recovery image of the record with the higher version.
func newerImage(a, b Record) string {
	newer := func(x, y compatibility.Version) bool { return y.IsZero() && !x.IsZero() || x.NewerThan(y) }
	highest := func(r Record) compatibility.Version { return r.Versions[max(a.Last, b.Last)] }
	switch {
	case a.RecoveryImage == "" || b.RecoveryImage == "":
		return a.RecoveryImage + b.RecoveryImage
	case newer(highest(a), highest(b)):
		return a.RecoveryImage
	case newer(highest(b), highest(a)):
		return b.RecoveryImage
	default:
		return max(a.RecoveryImage, b.RecoveryImage)
	}
}
