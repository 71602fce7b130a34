package vald

import (
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/config"
	"github.com/function-chroma/function-chroma/function/decider/vald/release"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
)

// The function applies these defaults instead of the API server, because they differ between the clusters of one object. Running Valds
// depend on each value here. So other defaults need another set.

// safeVersion is the tag of Vald's images with the safe defaults.
const safeVersion = "v1.8.1"

// specDefaults are for the fields of a ValdOperatorRelease that have no default in its schema.
type specDefaults struct {
	creationEdges, searchEdges                int64
	indexDuration, saveDuration, saveSchedule string
}

func specDefaultsOf(set valdv1.DefaultSet) specDefaults {
	if set == valdv1.DefaultsSafe {
		// The index manager acts on the counts of its last round, so a vector waits up to two durations for its indexing.
		return specDefaults{creationEdges: 50, searchEdges: 100, indexDuration: "20s", saveDuration: "1m", saveSchedule: "* * * * *"}
	}
	return specDefaults{creationEdges: 20, searchEdges: 10, indexDuration: "1h", saveDuration: "1h", saveSchedule: "0 */3 * * *"}
}

// Choices are what users have written, beside the configuration.
type Choices struct {
	Object *valdv1.ValdOperatorRelease
	// Spec is that of the object before it was decoded. Only here, an edge size of 0 differs from a missing one.
	Spec values.Values
	// Template is nil if the settings name none.
	Template map[string]any
}

// WithDefaults returns the object and the template for Build. A chosen value always stays.
func (c Choices) WithDefaults(set valdv1.DefaultSet) (_ *valdv1.ValdOperatorRelease, template map[string]any) {
	object, usual := *c.Object, specDefaultsOf(set)
	spec := &object.Spec.VectorEngine.Vald
	setIfMissing(c, "agent.ngt.creationEdgeSize", &spec.Agent.NGT.CreationEdgeSize, usual.creationEdges)
	setIfMissing(c, "agent.ngt.searchEdgeSize", &spec.Agent.NGT.SearchEdgeSize, usual.searchEdges)
	setIfMissing(c, "indexer.indexDuration", &spec.Indexer.IndexDuration, usual.indexDuration)
	setIfMissing(c, "indexer.saveDuration", &spec.Indexer.SaveDuration, usual.saveDuration)
	setIfMissing(c, "indexer.saveSchedule", &spec.Indexer.SaveSchedule, usual.saveSchedule)
	if template = c.Template; template == nil {
		template = config.ShippedTemplate()
	}
	if set != valdv1.DefaultsSafe {
		return &object, template
	}
	if !c.decidesVolumes() {
		spec.Agent.PersistentVolume = &valdv1.PersistentVolume{Enabled: true}
	}
	below, above := values.Values{}, values.Values{}
	if spec.Indexer.Manager { // Otherwise the manager skips an agent with fewer than 100 new vectors.
		below = below.With("manager.index.indexer.auto_index_length", int64(1))
	}
	if c.Template == nil {
		above = above.With("defaults.image.tag", safeVersion)
	}
	return &object, release.Overlay(release.Overlay(below.AsSpec(), template), above.AsSpec())
}

func setIfMissing[T any](in Choices, path string, field *T, value T) {
	if in.Spec.At("vectorEngine.vald."+path) == nil {
		*field = value
	}
}

// decidesVolumes says whether a user has set up the volumes, or has chosen agents that can have none.
func (c Choices) decidesVolumes() bool {
	const enabled = "agent.persistentVolume.enabled"
	manifest, _ := decodeOverlay(c.Object.Spec.VectorEngine.Vald.Overlay) // Build reports the error.
	overlay := values.Of(manifest)
	return c.Object.Spec.VectorEngine.Vald.Agent.PersistentVolume != nil || values.Of(c.Template).At(enabled) != nil ||
		!overlay.Flag(enabled, true) || overlay.Flag("agent.ngt.enable_in_memory_mode", false) || overlay.Agents().Kind != values.KindStatefulSet
}
