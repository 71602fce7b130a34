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

	volume   volume
	edit     edit
	record   record
	images   imageJudge
	attempts attemptTracker
	// asksAgent says that the agent must find out which versions have opened the volume, because the record was lost. The
	// server then must not start without the agent, because nobody else can refuse a version.
	asksAgent bool
	// desired is the image of the blueprint, and recovery the image that was ready last.
	desired, recovery candidate
	// heldByAttempt says why a pending version forbids the desired image. The opened versions may allow it.
	heldByAttempt finding.Finding

	compaction compaction.Compaction

	// target is set by choose.
	target target
}

// userHash of the blueprint's Pod with the desired image.
func (a assessment) userHash() string { return objects.UserHash(a.blueprint.spec, a.desired.image) }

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
		volume:     w.currentVolume(),
		edit:       w.pod.findEdit(of.spec.Product, w.memory.record),
		compaction: compaction.Observe(w.compactionInput()),
	}
	declaration := w.chroma.GetAnnotations()[chroma.AnnotationDeclaredDataVersion]
	stored, readiness := a.volume.readRecord(w.memory.record, declaration, w.pod)
	a.images = w.imageJudge(of, a.volume.state, readiness.With(a.edit.seenReady()))
	a.attempts = w.attemptTracker(a.edit, a.images)
	a.record = a.attempts.withAttempt(stored).seen(a.edit)
	a.images.readiness = a.images.readiness.With(a.record.NotAhead(false)...)
	a.asksAgent = w.asksVolume(a.record)
	a = a.judgeImages()
	// A refusal counts only for the content that was refused, and the Pod's content is known only now.
	in := w.Input
	in.Content = a.contents()
	a.State = protocol.Observe(in)
	return a, nil
}

// judgeImages finds the desired image and the recovery image.
func (a assessment) judgeImages() assessment {
	desiredOn := func(r ledger.Record) candidate {
		if a.asksAgent { // The agent gives the verdict on the lost versions.
			r.Unknown, r.Incident = false, ""
		}
		return a.images.desiredImage(r)
	}
	a.desired = desiredOn(a.record.Record)
	if a.record.RecoveryImage != a.edit.readyImage && a.record.podImageIsRecoveryImage(a.edit, a.desired.release.Version) {
		a.record = a.record.with(a.record.WithRecoveryImage(a.edit.readyImage))
		a.desired = desiredOn(a.record.Record) // A version that has run needs no permission any more.
	}
	data := a.record.Record
	if a.record.attempt.Pending() && !a.desired.allowed() {
		data = a.record.opened()
		a.heldByAttempt, a.desired = a.desired.finding, a.images.desiredImage(data)
	} else if attempt := a.attempts.attemptWithoutPod(a.record, a.desired); attempt.Pending() && a.desired.allowed() {
		// A pending version allows nothing: the user can remove the permission with which it was recorded.
		if desired := a.images.desiredImage(attempt.Opened); !desired.allowed() {
			a.desired, data = desired, attempt.Opened
		}
	}
	a.recovery = a.images.recoveryImage(data)
	return a
}

func (w world) imageJudge(of blueprint, volume volumeState, readiness ledger.Readiness) imageJudge {
	return imageJudge{
		name: w.chroma.GetName(), settings: w.settings.Images,
		image: of.spec.Image, product: of.spec.Product, allowances: of.allowances,
		keptDefault: w.memory.defaultImage, readyImage: w.memory.readyImage, readiness: readiness,
		refused: w.refusalOfImage(), restores: w.filling.pending(), hasVolume: volume == volumeUsable,
	}
}

func (w world) attemptTracker(e edit, images imageJudge) attemptTracker {
	return attemptTracker{
		stored: w.memory.attempt, storedRecord: w.memory.record, storedPod: w.memory.pod.uid,
		pod: w.pod, edit: e, images: images, namesPod: w.namesPod, podRefused: w.LastRefused(chroma.RolePod),
		agentFails:   w.pod != nil && w.pod.agentFailure(w.filling, w.Now) != "",
		nodeResponds: w.pod != nil && w.lostNode(w.pod.Spec.NodeName).None(),
	}
}
