package valdclient

import (
	"encoding/hex"
	"testing"

	"github.com/google/go-cmp/cmp"
)

type decoding struct {
	answer string
	decode func(message) (any, error)
	// want is nil for an error.
	want any
}

func untyped[T any](decode func(message) (T, error)) func(message) (any, error) {
	return func(m message) (any, error) { return decode(m) }
}

// decodings begin with four answers of an agent of Vald v1.8.0. That of the property is shortened.
func decodings() map[string]decoding {
	vector := untyped(decodeVector)
	return map[string]decoding{
		"Vector": {"0a0161120c0000803f000000400000404018f3e1e4b5e685defa18", vector, Vector{"a", []float32{1, 2, 3}, 1798475766891622643}},
		"Search": {"12080a01621535f94a3e", untyped(decodeNeighbors), []Neighbor{{"b", 0.19821627}}},
		"Detail": {"0a0a0a02766d12040802100110011801", untyped(byAgent(decodeCount)), map[string]Count{"vm": {Stored: 2, Uncommitted: 1}}},
		"Property": {
			"0a1d0a02766d1217080310201a0948616c66466c6f61742206436f73696e65", untyped(byAgent(decodeProperty)),
			map[string]Property{"vm": {3, "cosine", "float16"}},
		},
		"Layout":       {"0a0a0a02766d12040802100110021803", untyped(decodeLayout), Layout{Answering: []string{"vm"}, Known: 3, Replicas: 2, Copies: 3}},
		"CutLayout":    {"0a020a05", untyped(decodeLayout), nil},
		"Unpacked":     {"150000803f1500000040", vector, Vector{Values: []float32{1, 2}}},
		"Copies":       {"1a01611a0162", untyped(decodeCopies), 2},
		"Listed":       {"0a030a0161", untyped(decodeListed), Vector{ID: "a"}},
		"ListedError":  {"12020805", untyped(decodeListed), nil},
		"Cut":          {"0a0561", vector, nil},
		"PartOfNumber": {"1203000080", vector, nil},
	}
}

func TestDecode(t *testing.T) {
	for name, tc := range decodings() {
		t.Run(name, func(t *testing.T) {
			answer, _ := hex.DecodeString(tc.answer)
			got, err := tc.decode(answer)
			if err != nil {
				got = nil
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("error %v: -want, +got:\n%s", err, diff)
			}
		})
	}
}

func FuzzDecode(f *testing.F) {
	all := decodings()
	for _, tc := range all {
		answer, _ := hex.DecodeString(tc.answer)
		f.Add(answer)
	}
	f.Fuzz(func(t *testing.T, answer []byte) {
		for _, tc := range all {
			_, _ = tc.decode(answer)
		}
		calls := 0
		if err := passOn(answer, func(Vector) { calls++ }, func(UnreadableError) { calls++ }); (err == nil) != (calls == 1) {
			t.Errorf("an element of a stream gives %d results and the error %v", calls, err)
		}
		vector, _ := decodeVector(answer)
		again, err := decodeVector(vector.encode())
		if diff := cmp.Diff(vector.encode(), again.encode()); err != nil || diff != "" {
			t.Errorf("error %v: -first, +second:\n%s", err, diff)
		}
	})
}

func TestUnreadableVectorHasItsID(t *testing.T) {
	for text, id := range map[string]string{"failed to get object with uuid: a: b": "a: b", "another message": "", "": ""} {
		_, err := decodeListed(message{}.bytes(2, message{}.integer(1, 5).bytes(2, []byte(text))))
		if diff := cmp.Diff(error(UnreadableError{ID: id, Message: text}), err); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

func TestHasDistanceKnowsWrongNames(t *testing.T) {
	// An agent of Vald v1.8.0 reported these names.
	for configured, reported := range map[string]string{
		"cosine": "cosine", "angle": "hamming", "hamming": "angle", "poincare": "unknown", "lorentz": "unknown",
		"normalizedangle": "poincare", "normalizedcosine": "lorentz", "innerproduct": "normalizedangle",
	} {
		property := Property{DistanceType: reported}
		if diff := cmp.Diff([]bool{true, false}, []bool{property.HasDistance(configured), property.HasDistance("l2")}); diff != "" {
			t.Errorf("%s and l2: -want, +got:\n%s", configured, diff)
		}
		want := map[bool]string{false: configured, true: "lorentz or poincare"}[reported == "unknown"]
		if got := property.Distance(); got != want {
			t.Errorf("%s is reported as %s, and corrected to %s", configured, reported, got)
		}
	}
}
