package valdclient

import (
	"cmp"
	"slices"
	"strings"

	"github.com/vdaas/vald-client-go/v1/payload"
)

// A Vector is one object of Vald.
type Vector struct {
	ID     string    `json:"id"`
	Values []float32 `json:"values"`
	// Timestamp is in nanoseconds since 1970. In a write, 0 means now.
	Timestamp int64 `json:"timestamp"`
}

func vectorOf(v *payload.Object_Vector) Vector {
	return Vector{ID: v.GetId(), Values: v.GetVector(), Timestamp: v.GetTimestamp()}
}

// An UnreadableError is an element of a stream. An agent also sends it for a vector that was just removed.
type UnreadableError struct {
	// ID is empty if the message does not name it.
	ID, Message string
}

func (e UnreadableError) Error() string { return "the agent cannot read a vector: " + e.Message }

func unreadableOf(message string) UnreadableError {
	if id, named := strings.CutPrefix(message, "failed to get object with uuid: "); named {
		return UnreadableError{ID: id, Message: message}
	}
	return UnreadableError{Message: message}
}

// A Neighbor is one result of a search.
type Neighbor struct {
	ID       string
	Distance float32
}

func neighborsOf(found *payload.Search_Response) (all []Neighbor) {
	for _, result := range found.GetResults() {
		all = append(all, Neighbor{ID: result.GetId(), Distance: result.GetDistance()})
	}
	return all
}

// A Count says how many vectors an agent has.
type Count struct {
	// Stored vectors are indexed. Uncommitted inserts and removals wait for the next indexing.
	Stored, Uncommitted int64
	Indexing, Saving    bool
}

// A Layout is what a gateway knows about its agents.
type Layout struct {
	// Answering has the addresses of the agents that answer. Known counts the others too.
	Answering []string
	Known     int64
	// Replicas is the number of agents that should have each vector.
	Replicas int64
	// Copies adds up the stored and the uncommitted vectors of all agents.
	Copies int64
}

// A Property describes a loaded index. The types have the longest names that a ValdRelease accepts.
type Property struct {
	Dimension int64
	// DistanceType is what the agent reports, which can be the name of another distance. Compare it with HasDistance.
	DistanceType string
	ObjectType   string
}

// A Description also has the settings that only searches depend on. Agents with other ones can still share their vectors.
type Description struct {
	Property

	CreationEdges, SearchEdges int64
}

// HasDistance says whether the index can have a distance. Vald v1.8.0 numbers the distances differently from NGT, and so reports
// wrong names. The true name counts too, for a version that corrects this.
func (p Property) HasDistance(name string) bool {
	wrong, misnamed := wrongDistances()[name]
	return p.DistanceType == name || misnamed && p.DistanceType == wrong
}

// Distance is the name that a ValdRelease of v1.8.0 has for the reported distance.
func (p Property) Distance() string {
	var names []string
	for name, wrong := range wrongDistances() {
		if p.DistanceType == wrong {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return cmp.Or(strings.Join(names, " or "), p.DistanceType)
}

func wrongDistances() map[string]string {
	return map[string]string{
		"angle": "hamming", "hamming": "angle", "poincare": "unknown", "lorentz": "unknown",
		"normalizedangle": "poincare", "normalizedcosine": "lorentz", "innerproduct": "normalizedangle",
	}
}

func propertyOf(p *payload.Info_Index_Property) Property {
	out := Property{
		Dimension:    int64(p.GetDimension()),
		ObjectType:   strings.ToLower(p.GetObjectType()),
		DistanceType: strings.ToLower(p.GetDistanceType()),
	}
	if out.ObjectType == "halffloat" {
		out.ObjectType = "float16"
	}
	return out
}
