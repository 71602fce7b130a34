package nearest

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func FuzzEachVector(f *testing.F) {
	for _, text := range []string{
		`[]`, `[[1,-2.5]]`, ` [ [ 0.10000000149011612 , 1E-7 ] , [-0,123456789012345678] ]`, `[[1,null]]`, `[[1]]`, `[[1,2,3]]`, `[[1e39,0]]`, `[1,2]`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got [][]float32
		valid := EachVector(text, 2, func(vector []float32, _ string) { got = append(got, slices.Clone(vector)) })
		if !json.Valid([]byte(text)) {
			return
		}
		var decoded [][]float64
		var want [][]float32
		isList := json.Unmarshal([]byte(text), &decoded) == nil && !strings.Contains(text, "null")
		for _, vector := range decoded {
			if isList = isList && len(vector) == 2 && isFinite(float32(vector[0])) && isFinite(float32(vector[1])); isList {
				want = append(want, []float32{float32(vector[0]), float32(vector[1])})
			}
		}
		if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); valid != isList || valid && diff != "" {
			t.Errorf("want valid: %t, got %t: -want, +got:\n%s", isList, valid, diff)
		}
	})
}
