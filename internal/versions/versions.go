// Package versions decides whether a server may open the data of a volume, from the versions that opened the data before.
package versions

import (
	"cmp"
	"slices"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A Record says which versions opened the data. It is on the volume, so a restored or cloned volume still has it.
type Record struct {
	// Highest version of each product that opened the data.
	Highest []compatibility.Version `json:"highest,omitempty"`
	// Last version that opened the data.
	Last compatibility.Version `json:"last,omitzero"`
	// Allowed versions since then, the latest one last. They have not opened the data while the number of Starts is the same.
	Allowed []compatibility.Version `json:"allowed,omitempty"`
	// Unready versions were new to the data, and their servers have not answered yet. A server counts its start before
	// it migrates.
	Unready []compatibility.Version `json:"unready,omitempty"`
	// Starts of a server on the data, from its table acquire_write.
	Starts int `json:"starts"`
}

// A Request to open the data with another server.
type Request struct {
	// Wanted version.
	Wanted compatibility.Version
	// Known versions that opened the data, from the version record of the function.
	Known []compatibility.Version
	// Last of the known versions. Zero: the function does not know it.
	Last compatibility.Version
	// Unknown says that the function does not know all versions that opened the data.
	Unknown bool
	// Overrides that the user set.
	Overrides compatibility.Overrides
}

// Failed is the status after an error. If only the volume can decide whether the version may open the data, the server does not start.
func (r Request) Failed(message string) v1alpha1.VolumeStatus {
	if r.Unknown {
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused, Message: message}
	}
	return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: message}
}

// After this total number of server starts. If the number has changed, the version that was allowed last has opened the data.
func (r Record) After(starts int) Record {
	if starts == r.Starts {
		return r
	}
	if len(r.Allowed) > 0 {
		r.Last = r.Running()
		r.Highest = raise(r.Highest, r.Last)
	}
	r.Allowed, r.Starts = nil, starts
	return r
}

// Written in one of these data formats, by the versions of the record and of the request. A server that ran without the agent can
// have changed the format, and data that a user restored from elsewhere has no record. Then a version that writes the format counts.
func (r Record) Written(formats []string, request Request) Record {
	elsewhere := r.fromElsewhere(request)
	r = r.With(request)
	for _, format := range compatibility.Formats() {
		if !slices.Contains(formats, format.Name) {
			continue
		}
		first := format.Versions()[0]
		switch {
		case elsewhere: // Which version of the format opened it last is unknown.
			r.Highest = raise(nil, standIn(format, request.Wanted))
		case slices.ContainsFunc(r.Highest, first.NewerThan):
			r.Highest, r.Last = raise(r.Highest, first), first
		}
		break
	}
	return r
}

// WrittenByPython is Written for data of Chroma 0.x, which a record cannot name. Each Chroma 1.x migrates it. For another product, it
// counts as the oldest format.
func (r Record) WrittenByPython(request Request) Record {
	if r.fromElsewhere(request) && request.Wanted.Product != v1alpha1.ProductChroma {
		return r.Written([]string{compatibility.Formats()[0].Name}, request)
	}
	return r.With(request)
}

// WrittenByLaterVecturaDB is Written for an unknown format with sparse vectors. Without a record, no known version may do more with it
// than with the newest known format.
func (r Record) WrittenByLaterVecturaDB(request Request) Record {
	if !r.fromElsewhere(request) || !request.Wanted.Known() {
		return r.With(request)
	}
	r = r.With(request)
	for _, format := range compatibility.Formats() {
		if all := format.Versions(); format.Migrations.Sparse {
			r.Highest = raise(r.Highest, all[len(all)-1])
		}
	}
	return r
}

// fromElsewhere says whether the data never had a record.
func (r Record) fromElsewhere(request Request) bool {
	return len(r.Highest)+len(request.Known) == 0 && !request.Unknown
}

// standIn for the unknown version that wrote a format: the first one that the wanted version may follow, or else the first one.
func standIn(format compatibility.Format, wanted compatibility.Version) compatibility.Version {
	all := format.Versions()
	for _, version := range all {
		if (Record{Highest: raise(nil, version)}).Judge(Request{Wanted: wanted}).Allowed {
			return version
		}
	}
	return all[0]
}

// With the versions that the function knows. The function records a version before its server starts, so a version that was allowed and
// never started does not count. If the function does not know all versions and the volume shows none, no version is certain.
func (r Record) With(request Request) Record {
	if request.Unknown && len(r.Highest) == 0 {
		return r
	}
	if r.Last.IsZero() {
		r.Last = request.Last
	}
	for _, version := range request.Known {
		if !slices.ContainsFunc(r.Allowed, version.Equal) {
			r.Highest = raise(r.Highest, version)
		}
	}
	return r
}

// Allow a version to open the data.
func (r Record) Allow(version compatibility.Version) Record {
	r.Allowed = append(slices.DeleteFunc(slices.Clone(r.Allowed), version.Equal), version)
	if !slices.ContainsFunc(slices.Concat(r.Highest, r.Unready), version.Equal) {
		r.Unready = append(slices.Clone(r.Unready), version)
	}
	return r
}

// AwaitsAnswer says whether the running version has never answered on this data.
func (r Record) AwaitsAnswer() bool { return slices.ContainsFunc(r.Unready, r.Running().Equal) }

// Answered notes that the running version has answered. Of the others, only the highest ones still matter.
func (r Record) Answered() Record {
	var unready []compatibility.Version
	for _, version := range r.Unready {
		if !version.Equal(r.Running()) && slices.ContainsFunc(r.Highest, version.Equal) {
			unready = append(unready, version)
		}
	}
	r.Unready = unready
	return r
}

// Running version: the one that was allowed last.
func (r Record) Running() compatibility.Version {
	if len(r.Allowed) > 0 {
		return r.Allowed[len(r.Allowed)-1]
	}
	return r.Last
}

// Judge whether the wanted version may open the data. The function has judged the versions that it knows, so only the others count, unless
// the function does not know all of them. The version that opened the data last may always open it again.
func (r Record) Judge(request Request) compatibility.Verdict {
	r = r.With(request)
	data := compatibility.Data{
		Versions: map[v1alpha1.Product]compatibility.Version{},
		Last:     r.Last.Product,
		Unknown:  request.Unknown && len(r.Highest) == 0,
	}
	for _, version := range r.Highest {
		if request.Unknown || !slices.ContainsFunc(request.Known, version.Equal) {
			data.Versions[version.Product] = version
		}
		// The volume shows that a server has started, but not always that it was ready.
		if request.Unknown || slices.ContainsFunc(r.Unready, version.Equal) {
			data.Unproven = append(data.Unproven, version.Product)
		}
	}
	again := !r.Last.IsZero() && r.Last.Equal(request.Wanted)
	if again || len(data.Versions) == 0 && !data.Unknown {
		return compatibility.Verdict{Allowed: true}
	}
	return compatibility.Judge(compatibility.Question{Data: data, Wanted: request.Wanted, Overrides: request.Overrides})
}

// raise the highest version of a product.
func raise(highest []compatibility.Version, version compatibility.Version) []compatibility.Version {
	highest = slices.Clone(highest)
	i := slices.IndexFunc(highest, func(other compatibility.Version) bool { return other.Product == version.Product })
	if i < 0 {
		return append(highest, version)
	}
	if version.NewerThan(highest[i]) {
		highest[i] = version
	}
	return highest
}

// Refused is the status of a volume that the wanted version must not open.
func (r Record) Refused(verdict compatibility.Verdict) v1alpha1.VolumeStatus {
	status := v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused, Message: verdict.Finding().Text()}
	if len(r.Highest) == 0 {
		status.Message = "The volume does not show which versions opened it."
	}
	return r.Report(status)
}

// Report the versions in a status.
func (r Record) Report(status v1alpha1.VolumeStatus) v1alpha1.VolumeStatus {
	status.LastProduct, status.LastVersion = r.Last.Product, r.Last.String()
	if len(r.Highest) > 0 {
		status.Versions = map[v1alpha1.Product]string{}
		status.LastProduct = cmp.Or(status.LastProduct, r.Highest[0].Product)
	}
	for _, version := range r.Highest {
		status.Versions[version.Product] = version.String()
	}
	return status
}
