package valdclient

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// The numbers of the fields are those of payload.v1 in Vald v1.8.0.

// A Vector is one object of Vald.
type Vector struct {
	ID     string    `json:"id"`
	Values []float32 `json:"values"`
	// Timestamp is in nanoseconds since 1970. In a write, 0 means now.
	Timestamp int64 `json:"timestamp"`
}

func (v Vector) encode() message {
	return message{}.bytes(1, []byte(v.ID)).floats(2, v.Values).integer(3, v.Timestamp)
}

func decodeVector(m message) (Vector, error) {
	f, err := m.fields()
	if err != nil {
		return Vector{}, err
	}
	values, err := f.floats(2)
	return Vector{ID: string(f.last(1)), Values: values, Timestamp: f.integer(3)}, err
}

// decodeListed reads an element of a list, which is a vector or an error.
func decodeListed(m message) (Vector, error) {
	f, err := m.fields()
	if err != nil {
		return Vector{}, err
	}
	if len(f[1]) > 0 {
		return decodeVector(f.last(1))
	}
	failure, err := f.last(2).fields()
	if err != nil {
		return Vector{}, err
	}
	unreadable := UnreadableError{Message: string(failure.last(2))}
	if id, named := strings.CutPrefix(unreadable.Message, "failed to get object with uuid: "); named {
		unreadable.ID = id
	}
	return Vector{}, unreadable
}

// An UnreadableError is an element of a stream. An agent also sends it for a vector that was just removed.
type UnreadableError struct {
	// ID is empty if the message does not name it.
	ID, Message string
}

func (e UnreadableError) Error() string { return "the agent cannot read a vector: " + e.Message }

// decodeCopies counts the agents in a location.
func decodeCopies(m message) (int, error) {
	f, err := m.fields()
	return len(f[3]), err
}

// A Neighbor is one result of a search.
type Neighbor struct {
	ID       string
	Distance float32
}

func decodeNeighbors(m message) (out []Neighbor, err error) {
	f, err := m.fields()
	for _, encoded := range f[2] {
		result, err := message(encoded).fields()
		if err != nil {
			return nil, err
		}
		out = append(out, Neighbor{ID: string(result.last(1)), Distance: result.float(2)})
	}
	return out, err
}

// A Count says how many vectors an agent has.
type Count struct {
	// Stored vectors are indexed. Uncommitted inserts and removals wait for the next indexing.
	Stored, Uncommitted int64
	Indexing, Saving    bool
}

func decodeCount(m message) (Count, error) {
	f, err := m.fields()
	return Count{Stored: f.integer(1), Uncommitted: f.integer(2), Indexing: f.integer(3) != 0, Saving: f.integer(4) != 0}, err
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

func decodeLayout(m message) (Layout, error) {
	counts, err := byAgent(decodeCount)(m)
	if err != nil {
		return Layout{}, err
	}
	f, err := m.fields()
	layout := Layout{Answering: slices.Sorted(maps.Keys(counts)), Replicas: f.integer(2), Known: f.integer(3)}
	for _, count := range counts {
		layout.Copies += count.Stored + count.Uncommitted
	}
	return layout, err
}

// A Property describes a loaded index. The types have the longest names that a ValdRelease accepts.
type Property struct {
	Dimension int64
	// DistanceType is what the agent reports, which can be the name of another distance. Compare it with HasDistance.
	DistanceType string
	ObjectType   string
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

func decodeProperty(m message) (Property, error) {
	f, err := m.fields()
	out := Property{Dimension: f.integer(1), ObjectType: strings.ToLower(string(f.last(3))), DistanceType: strings.ToLower(string(f.last(4)))}
	if out.ObjectType == "halffloat" {
		out.ObjectType = "float16"
	}
	return out, err
}

// byAgent returns the decoder of a message whose first field maps agents to values.
func byAgent[T any](decode func(message) (T, error)) func(message) (map[string]T, error) {
	return func(m message) (map[string]T, error) {
		f, err := m.fields()
		out := map[string]T{}
		for _, encoded := range f[1] {
			entry, err := message(encoded).fields()
			if err != nil {
				return nil, err
			}
			out[string(entry.last(1))], err = decode(entry.last(2))
			if err != nil {
				return nil, err
			}
		}
		return out, err
	}
}
