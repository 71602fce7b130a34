// Package versioning decides which versions have opened the data of a single-node Chroma, and which image may follow.
//
// Assess adds what the Pod shows (pod.go) to the stored version record (record.go). A recorded version belongs to an
// attempt until it may have started (attempt.go, transitions.go). Then Assess judges the images (image.go,
// collections.go). docs/development/version-record.md explains the rules.
package versioning

import (
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// An Input has all that the decisions about versions read.
type Input struct {
	Settings settings.Images
	// Spec is that of the next Pod. It can be the last spec that was ready, while UserImage is always spec.image.
	Spec      Spec
	UserImage string
	// Declaration is the version of the data according to the user.
	Declaration string

	Remembered Memory
	Stored     pvc.StoredRecord
	// HasVolume says that the PVC is usable, and Restores that the next Pod fills it from a backup.
	HasVolume, Restores bool

	// Pod is nil if there is none.
	Pod  *Pod
	Edit Edit
	// PodNamed and PodRefused explain a missing Pod: the composite names it, or the API server has refused it.
	PodNamed, PodRefused bool
	// AwaitsAgent says that an agent is still going to read the volume before a server starts.
	AwaitsAgent bool
}

// A Spec says which image a Pod should have.
type Spec struct {
	// Image is empty for the default image.
	Image      string
	Product    chroma.Product
	Allowances compatibility.Overrides
}

// A Memory is what the status remembers about versions.
type Memory struct {
	// Record is nil if the status has no version record.
	Record  *ledger.Record
	Attempt ledger.Attempt
	// Pod is the last Pod that the function has seen.
	Pod types.UID
	// DefaultImage is the default image that this Chroma keeps, and ReadyImage that of the last ready Pod.
	DefaultImage, ReadyImage string
	// RefusedImage is that of the last Assessment.
	RefusedImage chroma.Retry
}

// An Assessment says which versions have opened the data, and which images may open it.
type Assessment struct {
	Record Record
	// Readiness has the versions that were ready on the data.
	Readiness ledger.Readiness
	// Desired is the image of the spec, and Recovery the image that was ready last.
	Desired, Recovery Candidate
	// HeldByAttempt says why a pending version forbids the desired image. The opened versions may allow it.
	HeldByAttempt finding.Finding
	// RefusedImage is the agent's refusal of the user's image. Without attempts there is none.
	RefusedImage chroma.Retry
	// AsksAgent says that the agent must find out which versions have opened the volume, because the record was lost. The
	// server then must not start without the agent, because nobody else can refuse a version.
	AsksAgent bool

	images   imageJudge
	attempts attemptTracker
}

// Assess brings the version record up to date, and judges the images. Each step needs the ones before it.
func Assess(in Input) Assessment {
	declared, readiness := in.declaredRecord()
	images := in.imageJudge(readiness.With(in.Edit.seenReady()))
	attempts := in.attemptTracker(images)
	record := attempts.withAttempt(declared).seen(in.Edit)
	images.readiness = images.readiness.With(record.NotAhead(false)...)
	return Assessment{
		Record: record, Readiness: images.readiness, RefusedImage: images.refused,
		AsksAgent: record.Lost() && in.AwaitsAgent, images: images, attempts: attempts,
	}.withImages(in.Edit)
}

// withImages finds the desired image and the recovery image.
func (a Assessment) withImages(e Edit) Assessment {
	desiredOn := func(r ledger.Record) Candidate {
		if a.AsksAgent { // The agent gives the verdict on the lost versions.
			r.Unknown, r.Incident = false, ""
		}
		return a.images.desiredImage(r)
	}
	a.Desired = desiredOn(a.Record.Record)
	if a.Record.RecoveryImage != e.ReadyImage && a.Record.podImageIsRecoveryImage(e, a.Desired.Release.Version) {
		a.Record = a.Record.with(a.Record.WithRecoveryImage(e.ReadyImage))
		a.Desired = desiredOn(a.Record.Record) // A version that has run needs no permission any more.
	}
	data := a.Record.Record
	unsent := a.attempts.attemptWithoutPod(a.Record, a.Desired)
	switch {
	case a.Record.Attempt.Pending() && !a.Desired.Allowed():
		data = a.Record.WithoutAttempt()
		a.HeldByAttempt, a.Desired = a.Desired.Finding, a.images.desiredImage(data)
	case unsent.Pending() && a.Desired.Allowed():
		// A pending version allows nothing: the user can remove the permission with which it was recorded.
		if desired := a.images.desiredImage(unsent.Opened); !desired.Allowed() {
			a.Desired, data = desired, unsent.Opened
		}
	}
	a.Recovery = a.images.recoveryImage(data)
	return a
}

// Judge says whether any image may open the data that a record describes.
func (a Assessment) Judge(image string, data ledger.Record) Candidate {
	return a.images.judge(image, data)
}

// Verdict returns the verdict on the desired image, for the plugin.
func (a Assessment) Verdict() *reconcile.ImageVerdict {
	return a.images.forPlugin(a.Desired, a.Record.WithoutAttempt())
}

// AttemptAfter returns the state of the attempt once this reconciliation has written its record and carried out its
// plan.
func (a Assessment) AttemptAfter(written Record, sendsPod bool) ledger.Attempt {
	attempt := a.Record.Attempt
	if !attempt.Pending() {
		attempt = a.attempts.attemptOfNextPod(a.Record, a.Desired.Release.Version)
	}
	if !attempt.Pending() && written.Serial > a.Record.Serial {
		attempt = after(transitionOn(ledger.NoAttempt, versionRecorded), a.Record.Record)
	}
	if attempt.Pending() && sendsPod {
		return after(transitionOn(attempt.State, podSent), attempt.Opened)
	}
	return attempt
}
