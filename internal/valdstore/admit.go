package valdstore

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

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
	admission := transfer.Admission{Same: func(wanted, stored transfer.Record) bool {
		return same(index, wanted.Vector, stored.Vector)
	}}
	if was.DistanceType != index.Distance() {
		change := fmt.Sprintf("The distance changes from %s to %s.", was.DistanceType, index.Distance())
		if normalizes(index) {
			change += " Vald scales each vector to the length 1."
		}
		admission.Changes = append(admission.Changes, change)
	}
	if was.ObjectType != index.ObjectType {
		effect := map[string]string{float16: " Vald rounds each number to about three digits.", uint8s: " Vald drops the fraction of each number."}
		admission.Changes = append(admission.Changes,
			fmt.Sprintf("The object type changes from %s to %s.%s", was.ObjectType, index.ObjectType, effect[index.ObjectType]))
		admission.CannotHold = func(record transfer.Record) string { return outOfRange(index, record.Vector) }
	}
	return admission
}

// The object types that hold less than a float32.
const (
	float16 = "float16"
	uint8s  = "uint8"
)

func normalizes(index valdclient.Property) bool {
	return strings.HasPrefix(index.Distance(), "normalized")
}

// The tolerances are relative. That of float16 covers two roundings: before and after the vector is scaled.
const (
	scaledTolerance  = 1e-5
	float16Tolerance = 1.0 / (1 << 9)
	// float16Step is the distance between the smallest numbers.
	float16Step = 1.0 / (1 << 24)
	float16Max  = 65504
)

// same accepts a vector as it was sent, and as indexing changes it.
func same(index valdclient.Property, wanted, stored []float32) bool {
	if slices.EqualFunc(wanted, stored, func(a, b float32) bool { return math.Float32bits(a) == math.Float32bits(b) }) {
		return true
	}
	scale, relative, absolute := 1.0, 0.0, 0.0
	if normalizes(index) {
		scale, relative, absolute = 1/length(wanted), scaledTolerance, math.SmallestNonzeroFloat32
	}
	if index.ObjectType == float16 {
		relative, absolute = float16Tolerance, float16Step*(1+scale)
	}
	return slices.EqualFunc(wanted, stored, func(sent, got float32) bool {
		expected := float64(sent) * scale
		if index.ObjectType == uint8s {
			expected = math.Trunc(expected)
		}
		return math.Abs(float64(got)-expected) <= relative*math.Abs(expected)+absolute
	})
}

func length(vector []float32) float64 {
	sum := 0.0
	for _, value := range vector {
		sum += float64(value) * float64(value)
	}
	return math.Sqrt(sum)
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
	case normalizes(index) && length(record.Vector) == 0:
		return fmt.Errorf("an index with the distance %s drops a vector of zeros", index.Distance())
	}
	if what := outOfRange(index, record.Vector); what != "" {
		return fmt.Errorf("the vector has %s", what)
	}
	return nil
}

func outOfRange(index valdclient.Property, vector []float32) string {
	for _, value := range vector {
		if index.ObjectType == uint8s && !(value > -1 && value < math.MaxUint8+1) || index.ObjectType == float16 && math.Abs(float64(value)) > float16Max {
			return fmt.Sprintf("a number outside the range of %s", index.ObjectType)
		}
	}
	return ""
}
