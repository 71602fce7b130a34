package singlenode

import (
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/feature/compaction"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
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

	volume     pvc.Volume
	edit       edit
	versions   versioning.Assessment
	compaction compaction.Compaction

	// target is set by choose.
	target target
}

// userHash of the blueprint's Pod with the desired image.
func (a assessment) userHash() string {
	return objects.UserHash(a.blueprint.spec, a.versions.Desired.Image)
}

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
	a.versions = versioning.Assess(w.versionsInput(of, a.volume, a.edit.Edit))
	// A refusal counts only for the content that was refused, and the Pod's content is known only now.
	in := w.Input
	in.Content = a.contents()
	a.State = protocol.Observe(in)
	return a, nil
}
