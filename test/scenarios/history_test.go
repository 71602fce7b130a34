package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A history is the truth about the data of one PVC: what happened to it, in order. Nothing in it comes from a version record.
type history struct {
	facts []*fact
	// openings of the simulated volume that are among the facts.
	openings int
	// fromBackup says that the facts begin with the history of a backup.
	fromBackup bool
	// emptied says that the volume has lost its data, which no user has given up.
	emptied bool
	// dataForgotten says that a snapshot of the cluster was restored from before the first server of the volume.
	dataForgotten bool
	// edits of the image in a Pod. Such an image may never start.
	edits []fact
}

type factKind string

const (
	// factRequested: the function was called with a Chroma that has this version and these permissions.
	factRequested factKind = "requested"
	// factDeclared: a user declared that this version has opened the data.
	factDeclared factKind = "declared"
	// factComposed: Crossplane wrote a Pod with this version. The Pod may never start.
	factComposed factKind = "composed"
	// factOpened: a container opened the data.
	factOpened factKind = "opened"
)

// A fact of a history.
type fact struct {
	kind factKind
	at   time.Time
	// version is zero for an image without a version.
	version compatibility.Version
	// container that was composed or opened, or that existed when the user declared the version.
	container container
	// requester is the Chroma with the request, and permissions are its annotations that allow a version.
	requester   types.UID
	permissions compatibility.Overrides

	// byFunction says that the function chose the version, and no user or webhook.
	byFunction bool
	// notedByAgent says that the agent has written the version to the volume.
	notedByAgent bool
	// mistakenForEdit says that the agent has noted this composed version, but an edited image has opened the data in its place.
	mistakenForEdit bool
	// ready says that the server became ready. readyAsRequested adds that a reconciliation saw it while the spec had its version.
	ready, readyAsRequested bool

	// versionIn and readinessIn say where the function had the chance to record the version and the readiness.
	versionIn, readinessIn places
	// recordLost says that a user has since removed the version record on the PVC.
	recordLost bool
	// counted says that the report has the excuse for a version record without this fact, and countedUnknown that it has such a
	// record that is unknown.
	counted, countedUnknown bool

	// reconciled says that a reconciliation has written the status since the Pod was composed.
	reconciled bool
}

// A container is an image in a Pod.
type container struct {
	pod   types.UID
	image string
}

// The places that must have a fact if the function is correct. They follow from the events in the cluster, and never from the content of
// a version record. So a function that fails to record a fact gets no excuse.
type places struct {
	status, object, pvc bool
	// behindCache says that the PVC got the fact while Crossplane's cache of PVCs was stale.
	behindCache bool
	// missing is the cause if neither the status nor the PVC has the fact.
	missing excuse
	// declared says that a user has declared a version since the record was lost.
	declared bool
}

func (p places) anywhere() bool { return p.status || p.pvc }

func (h *history) add(f *fact) { h.facts = append(h.facts, f) }

// lastOpened is nil for data that no container has opened.
func (h *history) lastOpened() *fact {
	for _, f := range slices.Backward(h.facts) {
		if f.kind == factOpened {
			return f
		}
	}
	return nil
}

// eachPlaces changes the places of all facts.
func (h *history) eachPlaces(change func(*places)) {
	for _, f := range h.facts {
		change(&f.versionIn)
		change(&f.readinessIn)
	}
}

// loseStatus of the Chroma that used the PVC.
func (h *history) loseStatus() {
	h.eachPlaces(func(p *places) { p.status, p.object = false, false })
}

// loseAnnotations of the PVC.
func (h *history) loseAnnotations() {
	h.eachPlaces(func(p *places) {
		if p.pvc {
			p.pvc, p.missing, p.declared = false, excuseRecordLost, false
		}
	})
	for _, f := range h.facts {
		f.recordLost = true
	}
}

// copyToOtherPVC returns the history of a copy of the data and of the PVC's annotations.
func (h *history) copyToOtherPVC() *history {
	other := &history{edits: slices.Clone(h.edits)}
	for _, f := range h.facts {
		other.add(new(*f))
	}
	other.loseStatus()
	return other
}

// copyDataOnly returns the history of a copy of the data, on a PVC without the annotations.
func (h *history) copyDataOnly() *history {
	other := h.copyToOtherPVC()
	other.loseAnnotations()
	return other
}

// highestOfLastProduct is what a user declares who knows what ran. It is zero if no image with a version ran.
func (h *history) highestOfLastProduct() (highest compatibility.Version) {
	for _, f := range slices.Backward(h.facts) {
		if (f.kind == factOpened || f.kind == factDeclared) && (highest.IsZero() || f.version.NewerThan(highest)) {
			highest = f.version
		}
	}
	return highest
}

func (h *history) String() string {
	out := &strings.Builder{}
	for _, f := range h.facts {
		fmt.Fprintf(out, "\n  %s %s %s %s", f.at.Format("15:04:05.000"), f.kind, f.version, f.container.image)
		if f.kind == factOpened {
			fmt.Fprintf(out, " byFunction=%t notedByAgent=%t ready=%t version in %v, readiness in %v", f.byFunction, f.notedByAgent, f.ready, f.versionIn, f.readinessIn)
		} else if len(f.permissions) > 0 {
			fmt.Fprint(out, " ", f.permissions)
		}
	}
	return out.String()
}

func (p places) String() string {
	if !p.anywhere() {
		return "no place (" + p.missing.String() + ")"
	}
	return fmt.Sprintf("status=%t PVC=%t", p.status, p.pvc)
}
