package ledger

import (
	"cmp"
	"maps"
	"slices"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/image"
)

// A Request asks whether a version may open the data.
type Request struct {
	Wanted    compatibility.Version
	Overrides compatibility.Overrides
	// ReadyImage is the image that was ready last. A Chroma that was restored or created again has none.
	ReadyImage string
	Readiness  Readiness
}

// Judge whether a version may open the data.
//
// The function records a version before it starts, so the last change in the record may never have happened. The wanted
// version must be allowed both with and without that change. So a permission is needed until the server that it permits
// was ready.
func (r Record) Judge(request Request) compatibility.Verdict {
	judge := func(data compatibility.Data) compatibility.Verdict {
		for product, version := range data.Versions {
			if ready := request.Readiness[product]; !ready.Seen || !ready.Version.Equal(version) {
				data.Unproven = append(data.Unproven, product)
			}
		}
		// After a return to a product, its version is ahead although it was ready before.
		data.Ahead = slices.DeleteFunc(
			slices.Clone(data.Ahead),
			func(p chroma.Product) bool { return !slices.Contains(data.Unproven, p) },
		)
		return compatibility.Judge(compatibility.Question{Data: data, Wanted: request.Wanted, Overrides: request.Overrides})
	}
	data := r.Data()
	data.Ready = r.lastReady(request)
	verdict := judge(data)
	if !verdict.Allowed {
		return verdict
	}
	confirmed := judge(r.confirmed(request.Readiness))
	if !confirmed.Allowed || confirmed.Permitted && !verdict.Permitted {
		return confirmed
	}
	return verdict
}

// lastReady returns the version of the wanted product whose format the data has at least. Zero: none is known.
func (r Record) lastReady(request Request) (last compatibility.Version) {
	highest := r.Versions[request.Wanted.Product]
	if ready, err := image.Parse(cmp.Or(request.ReadyImage, r.RecoveryImage)); err == nil {
		last, _ = image.ExactVersion(ready, request.Wanted.Product)
	}
	if request.ReadyImage == "" && !last.OlderThan(highest) {
		last = compatibility.Version{} // The highest version can be the recovery image before it is ready.
	}
	if known := request.Readiness[request.Wanted.Product].Version; last.IsZero() || known.NewerThan(last) {
		last = known
	}
	if last.NewerThan(highest) {
		return highest
	}
	return last
}

// confirmed returns the data without the changes after which no server was ready.
func (r Record) confirmed(readiness Readiness) compatibility.Data {
	data := compatibility.Data{Versions: maps.Clone(r.Versions), Last: r.Last}
	for _, product := range r.Ahead {
		if ready := readiness.UpTo(r.Versions[product]); !ready.IsZero() {
			data.Versions[product] = ready
		} else {
			delete(data.Versions, product)
		}
	}
	// A change that needs a permission leaves no recovery image until its server has started.
	_, lastIsKnown := data.Versions[r.Last]
	if !lastIsKnown || r.RecoveryImage == "" && slices.Contains(r.Ahead, r.Last) {
		for product := range data.Versions {
			if product != r.Last {
				data.Last = product
			}
		}
	}
	return data
}
