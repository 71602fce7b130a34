package valdstore

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

const ngtFields = "spec.vectorEngine.vald.agent.ngt."

func admit(wanted transfer.Collection, index valdclient.Property) transfer.Admission {
	var was settings
	if err := json.Unmarshal(wanted.Configuration, &was); err != nil || was.ObjectType == "" || wanted.Path != (transfer.Path{Name: Collection}) {
		return transfer.Admission{Refusal: "Vald can only hold the vectors of a Vald. Choose a Chroma as the target."}
	}
	if int64(wanted.Dimension) != index.Dimension {
		return transfer.Admission{Refusal: fmt.Sprintf(
			"The vectors have the dimension %d, but the index of this Vald has %d. Choose a Vald with spec.vectorEngine.vald.agent.ngt.dimension: %d.",
			wanted.Dimension, index.Dimension, wanted.Dimension)}
	}
	now := settingsOf(index)
	if flaw := flawOf(was, now); flaw != nil {
		return transfer.Admission{Refusal: fmt.Sprintf("With %s and %s, the index of this Vald %s. Set %s%s to %s.",
			now.ObjectType, now.DistanceType, flaw.Effect, ngtFields, flaw.Field, flaw.Fix)}
	}
	admission := transfer.Admission{
		Changes: changes(was, now),
		Same:    func(wanted, stored transfer.Record) bool { return now.same(wanted.Vector, stored.Vector) },
	}
	// With the same settings, the target rounds an unindexed vector only as the source would have done.
	if was != now {
		admission.CannotHold = func(record transfer.Record) string {
			return cmp.Or(now.destroys(record.Vector), now.blurs(record.Vector))
		}
	}
	if was == now || was.DistanceType == now.DistanceType && !valdclient.ComparesBits(now.DistanceType) {
		admission.SameDistance = sameDistance(was, now)
	}
	return admission
}

func flawOf(was, now settings) *valdclient.Flaw {
	if was != now && valdclient.ComparesBits(now.DistanceType) && now.ObjectType != uint8s {
		return &valdclient.Flaw{Field: "objectType", Effect: "compares the bits of floating-point numbers", Fix: uint8s}
	}
	return valdclient.FlawOf(now.DistanceType, now.ObjectType)
}

func changes(was, now settings) (all []string) {
	if was.DistanceType != now.DistanceType {
		change := fmt.Sprintf("The distance changes from %s to %s.", was.DistanceType, now.DistanceType)
		if now.normalizes() {
			change += " Vald scales each vector to the length 1."
		}
		all = append(all, change)
	}
	if was.ObjectType != now.ObjectType {
		change := fmt.Sprintf("The object type changes from %s to %s.", was.ObjectType, now.ObjectType)
		if now.ObjectType == float16 {
			change += " Vald rounds each number to about three digits."
		} else if valdclient.ComparesBits(now.DistanceType) {
			change += " The distances change too, because Vald compares the bits of the numbers."
		}
		all = append(all, change)
	}
	if flaw := valdclient.FlawOf(was.DistanceType, was.ObjectType); flaw != nil {
		all = append(all, fmt.Sprintf("The vectors are probably damaged: with %s and %s, the index of the source %s.",
			was.ObjectType, was.DistanceType, flaw.Effect))
	}
	return all
}

// fits refuses what Vald would accept and return unchanged, but drop or damage later, when it indexes.
func fits(index valdclient.Property, record transfer.Record) error {
	switch {
	case record.ID == "":
		return errors.New("the ID is empty")
	case record.Document != nil || record.URI != nil || len(record.Metadata) > 0:
		return errors.New("the record has a document, a URI or metadata, which Vald cannot hold")
	case int64(len(record.Vector)) != index.Dimension:
		return fmt.Errorf("the vector has the dimension %d, but the index has %d", len(record.Vector), index.Dimension)
	}
	if what := settingsOf(index).destroys(record.Vector); what != "" {
		return fmt.Errorf("the record has %s", what)
	}
	return nil
}
