package valdclient

import "strings"

// Hyperbolic is the Distance of an index with one of the two distances that an agent reports as unknown.
const Hyperbolic = "lorentz or poincare"

// A Flaw says why an index destroys the vectors that it accepts.
type Flaw struct {
	// Field is the name in a ValdOperatorRelease, and Key the name in a ValdRelease.
	Field, Key string
	// Effect completes the words "the index". Fix has values for the field.
	Effect, Fix string
}

// FlawOf takes the longest names of the settings. It returns nil for a sound index.
func FlawOf(distance, objectType string) *Flaw {
	switch {
	case distance == "sparsejaccard":
		return &Flaw{Field: "distanceType", Key: "distance_type", Fix: "another distance, like jaccard",
			Effect: "drops each vector"}
	case objectType == "uint8" && strings.HasPrefix(distance, "normalized"):
		return &Flaw{Field: "objectType", Key: "object_type", Fix: "float or float16",
			Effect: "scales each vector to the length 1, and then rounds its numbers to zero"}
	case objectType == "uint8" && (distance == "poincare" || distance == "lorentz" || distance == Hyperbolic):
		return &Flaw{Field: "objectType", Key: "object_type", Fix: "float",
			Effect: "drops the fractions that this distance needs"}
	}
	return nil
}

// ComparesBits says whether a distance counts the bits of the stored numbers, so that it depends on the object type.
func ComparesBits(distance string) bool { return distance == "hamming" || distance == "jaccard" }
