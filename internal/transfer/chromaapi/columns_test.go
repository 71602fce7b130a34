package chromaapi

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

// FuzzCutVectors compares with encoding/json, for each answer that the decoder accepts.
func FuzzCutVectors(f *testing.F) {
	for _, seed := range []string{
		`{"ids":["a"],"embeddings":[[1,-2.5e-7,0.1]],"documents":[null],"uris":[null],"metadatas":[null]}`,
		`{"ids":["\"embeddings\":[[3]]"],"metadatas":[{"embeddings":[7]}], "embeddings" : [ [ 1E2 , 3.4028235e+38 ] ],"documents":[""],"uris":[""]}`,
		`{"embeddings":[[null]]}`, `{"embeddings":[[1e39]]}`, `{"embeddings":[[1`, `{"embeddings":null}`, `[]`,
	} {
		f.Add([]byte(seed))
	}
	f.Fuzz(func(t *testing.T, answer []byte) {
		_, _ = decodeRecords(answer)
		got, rest, err := cutVectors(answer)
		var all, others map[string]json.RawMessage
		if err != nil || json.Unmarshal(answer, &all) != nil || json.Unmarshal(rest, &others) != nil || string(others["embeddings"]) != "null" {
			return
		}
		var want [][]float32
		if json.Unmarshal(all["embeddings"], &want) != nil || want == nil {
			return // The key is there twice.
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
			t.Errorf("cutVectors(%s): -want, +got:\n%s", answer, diff)
		}
	})
}

func TestDamagedAnswerHasNoRecords(t *testing.T) {
	const rest = `,"documents":[null],"uris":[null],"metadatas":[null]}`
	for _, answer := range []string{
		`{"ids":["a"],"embeddings":[]` + rest, `{"ids":["a"],"embeddings":[[]]` + rest, `{"ids":["a"],"embeddings":[[1,null]]` + rest,
		`{"ids":["a"],"embeddings":null` + rest, `{"ids":["a"],"embeddings":[[1]]}`, `{"ids":["a"],"embeddings":[[1`, `<html>`, ``, `{}`,
	} {
		if got, err := decodeRecords([]byte(answer)); err == nil {
			t.Errorf("decodeRecords(%s): want an error, got %v", answer, got)
		}
	}
}
