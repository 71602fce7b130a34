package chromaapi

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Admit says what becomes of a collection on this server.
func (s *Server) Admit(ctx context.Context, desired transfer.Collection, existing *transfer.Collection) (
	transfer.Admission, error,
) {
	can, err := s.probe(ctx, desired.Path)
	admission := admit(can, desired, existing)
	admission.TooSmall = func(records int) string {
		size := sizing.Collection{Records: int64(records), Dimension: int64(desired.Dimension), DocumentBytes: sizing.UsualDocument}
		return size.CompactorWarning(s.config.CompactorMemory)
	}
	return admission, err
}

func admit(can abilities, desired transfer.Collection, existing *transfer.Collection) (out transfer.Admission) {
	chosen := likelySpace(desired)
	if desired.Distance == "" && settingsOf(desired).mayBeLegacy() {
		if existing != nil { // The user may know more.
			chosen = likelySpace(*existing)
		}
		out.Warnings = []string{fmt.Sprintf("If Chroma 0.x has created the collection, its distance is unknown. "+
			"It gets %s. For another one, delete the collection in the target, and run the command again after "+
			`create_collection(NAME, configuration={"hnsw": {"space": SPACE}}, embedding_function=None).`, chosen)}
	}
	desired.Distance = string(chosen)
	desired = corrected(desired)
	want := settingsOf(desired)
	// An empty collection of 0.x looks like a later one with l2 and wrong metadata. Only records can show which it is.
	if existing != nil && settingsOf(*existing).space() != chosen && likelySpace(*existing) == chosen {
		if existing = new(corrected(*existing)); len(desired.Probes)+len(desired.Searches) == 0 {
			out.Warnings = append(out.Warnings, fmt.Sprintf("The empty collection in the target may search with l2 "+
				"instead of %s. To be sure, delete it there, and run the command again.", chosen))
		}
	}
	out.Refusal, out.Changes, out.Same = refusal(can, desired, existing), changes(can, want, existing), sameIn(chosen)
	wasDistributed := desired.Distributed || want.SPANN != nil // An older backup has only the second sign.
	out.CannotHold = func(record transfer.Record) string {
		switch {
		case can.distributed() && !wasDistributed && textSize(record) > largestWrite:
			return "more than 4 MiB"
		case can.distributed() && unindexable(record) != "":
			return unindexable(record)
		}
		return cannotHold(can, can.lists, record.Metadata)
	}
	tolerance := want.tolerance
	if can.distributed() { // It decides for itself whether it quantizes.
		tolerance = quantizedTolerance
	}
	out.SameDistance = func(query, vector []float32, inSource, inTarget float64) bool {
		_, scale := chosen.measure(query, vector)
		return math.Abs(inSource-inTarget) <= tolerance*scale
	}
	return out
}

func changes(can abilities, want settings, existing *transfer.Collection) []string {
	const newID = "The collection gets a new ID."
	switch {
	case existing != nil && !slices.Equal(settingsOf(*existing).indexes, want.indexes):
		return []string{"The collection in the target keeps its own schema, which has other indexes."}
	case existing != nil && settingsOf(*existing).hasOtherTuning(want):
		return []string{"The collection in the target keeps its own settings of the vector index, which differ."}
	case existing != nil:
		return nil
	case can.distributed() && want.SPANN == nil:
		return []string{"The index becomes SPANN with default settings. The settings of HNSW are not kept.", newID}
	case !can.distributed() && want.SPANN != nil:
		return []string{"The index becomes HNSW with default settings. The settings of SPANN are not kept.", newID}
	}
	return []string{newID}
}

func cannotHold(can abilities, lists bool, metadata transfer.Metadata) string {
	switch {
	case !can.sparse() && metadata.HasSparse():
		return "a sparse vector"
	case !lists && metadata.HasList():
		return "a list in its metadata"
	case can.anyKey:
		return ""
	}
	return refusedKeys(metadata)
}

func refusal(can abilities, desired transfer.Collection, existing *transfer.Collection) string {
	const rename = "Choose another name with --to-collection."
	want := settingsOf(desired)
	switch what := cannotHold(can, can.lists && !can.distributed(), desired.Metadata); {
	case desired.Tenant == "":
		return "These are vectors of Vald, which only a Vald can hold."
	case want.sparseIndex && !can.sparse():
		return "The collection has an index of sparse vectors, which the target cannot hold. " +
			"VecturaDB and distributed Chroma can."
	case what != "":
		return fmt.Sprintf("The collection itself has %s, which the target cannot hold.", what)
	case existing != nil && existing.Dimension != 0 && desired.Dimension != 0 && existing.Dimension != desired.Dimension:
		return fmt.Sprintf("The collection in the target has the dimension %d instead of %d. %s",
			existing.Dimension, desired.Dimension, rename)
	case existing != nil && settingsOf(*existing).conflict(want) != "":
		return fmt.Sprintf("The collection in the target has %s. %s If an earlier copy has created it, you can delete it.",
			settingsOf(*existing).conflict(want), rename)
	case existing != nil:
		return ""
	case can.legacy:
		return "The target is a Chroma 0.x, in which a copy cannot create collections. Upgrade it."
	case len(want.indexes) > 0 && !can.schemas:
		return "The collection has a schema with its own indexes, which needs Chroma 1.3 or newer."
	case !validName(desired.Name):
		return fmt.Sprintf("The target cannot create the collection %q. %s. %s", desired.Name, nameRule, rename)
	}
	for _, setting := range compatibility.SettingsOf(desired.Name, want.HNSW) {
		if limit, broken := compatibility.AllLimits().Broken(setting); broken && can.Server.Name == "VecturaDB" {
			return fmt.Sprintf("The collection has %s=%v, but VecturaDB allows %v to %v.",
				setting.Name, setting.Value, limit.Least, limit.Most)
		}
	}
	return ""
}

// cosineTolerance is the share by which a component of a vector may differ. A single node stores such a vector
// normalised, and multiplies it again for an answer.
const cosineTolerance = 0x1p-21

// smallestExact is the size below which a normalised component can lose digits.
const smallestExact = 1e-30

// sameIn returns the comparison for a collection with a distance.
func sameIn(distance space) func(desired, stored transfer.Record) bool {
	tolerance := 0.0
	if distance == cosine {
		tolerance = cosineTolerance
	}
	same := func(x, y float32) bool {
		return x == y || math.Abs(float64(x)-float64(y)) <= tolerance*max(math.Abs(float64(x)), smallestExact)
	}
	return func(desired, stored transfer.Record) bool {
		return transfer.SameTexts(desired, stored) && slices.EqualFunc(desired.Vector, stored.Vector, same) &&
			transfer.SameMetadata(desired.Metadata, stored.Metadata)
	}
}
