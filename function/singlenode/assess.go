package singlenode

import (
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compaction"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// An assessment says what the observed objects mean for one blueprint. Its chroma always has the user's spec.
type assessment struct {
	world

	blueprint blueprint
	// config is the content of the blueprint's configuration file.
	config string
	// invalidPod is what the API server would refuse of the blueprint's Pod.
	invalidPod finding.Finding

	volume volume
	edit   edit
	record record
	// readiness has the versions that were ready on the data.
	readiness ledger.Readiness
	// asksAgent says that the agent must find out which versions have opened the volume, because the record was lost. The
	// server then must not start without the agent, because nobody else can refuse a version.
	asksAgent bool
	// wanted is the image of the blueprint, and recovery the image that was ready last.
	wanted, recovery candidate
	// heldByAttempt says why a pending version forbids the wanted image. The opened versions may allow it.
	heldByAttempt finding.Finding

	// refusedImage counts how often the agent has refused the image of the spec. It is zero if it has not.
	refusedImage chroma.Retry

	compaction compaction.Compaction

	// target is set by choose.
	target target
}

// recordForVerdict leaves the verdict on lost versions to the agent.
func (a assessment) recordForVerdict() record {
	if a.asksAgent {
		return a.record.withoutIncident()
	}
	return a.record
}

// userHash of the blueprint's Pod with the wanted image.
func (a assessment) userHash() string { return objects.UserHash(a.blueprint.spec, a.wanted.image) }

// assess a blueprint. Each step needs the ones before it.
func (w world) assess(of blueprint) (assessment, error) {
	config, err := objects.ConfigFile(w.chroma.GetName(), of.spec, w.family())
	if err != nil {
		return assessment{}, err
	}
	a := assessment{
		world:      w,
		blueprint:  of,
		config:     config,
		invalidPod: invalidPod(*of.spec),
		volume:     w.findVolume(),
		edit:       w.findEdit(of.spec.Product),
	}
	a.refusedImage = w.refusalOfImage()
	a.record, a.readiness = w.readRecord(a.volume)
	a.readiness = a.readiness.With(a.edit.seenReady())
	a.record = a.withAttempt(a.record).seen(a.edit)
	a.readiness = a.readiness.With(a.record.NotAhead(false)...)
	a.compaction = compaction.Observe(w.compactionInput())
	a.asksAgent = w.asksVolume(a.record)
	a.wanted = a.wantedImage(a.recordForVerdict())
	if a.record.RecoveryImage != a.edit.readyImage && a.record.podImageIsRecoveryImage(a.edit, a.wanted.release.Version) {
		a.record = a.record.with(a.record.WithRecoveryImage(a.edit.readyImage))
		a.wanted = a.wantedImage(a.recordForVerdict()) // A version that has run needs no permission any more.
	}
	a.recovery = a.recoveryImage(a.record)
	if a.record.attempt.Pending() && !a.wanted.allowed() {
		opened := record{Record: a.record.opened()}
		a.heldByAttempt, a.wanted, a.recovery = a.wanted.finding, a.wantedImage(opened), a.recoveryImage(opened)
	} else if attempt := a.attemptWithoutPod(); attempt.Pending() && a.wanted.allowed() {
		// A pending version allows nothing: the user can remove the permission with which it was recorded.
		opened := record{Record: attempt.Opened}
		if wanted := a.wantedImage(opened); !wanted.allowed() {
			a.wanted, a.recovery = wanted, a.recoveryImage(opened)
		}
	}
	// A refusal counts only for the content that was refused, and the Pod's content is known only now.
	in := w.Input
	in.Content = a.contents()
	a.State = protocol.Observe(in)
	return a, nil
}
