package chromaapi

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

func TestLostAmong(t *testing.T) {
	type found = []transfer.Neighbour
	for name, tc := range map[string]struct {
		found found
		want  []string
	}{
		"RealZeros":        {found{{ID: "a", Distance: 1}, {ID: "b", Distance: 1}}, nil},
		"OneLost":          {found{{ID: "a", Distance: 1}, {ID: "b", Distance: 0}}, []string{"b"}},
		"MissedBesideReal": {found{{ID: "a", Distance: 1}}, nil},
		"MissedBesideLost": {found{{ID: "a", Distance: 1.5}}, []string{"a", "b"}},
		"FilterIsIgnored":  {found{{ID: "c", Distance: 0.5}}, nil},
	} {
		if diff := cmp.Diff(tc.want, lostAmong([]string{"a", "b"}, tc.found)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestIsRescaled(t *testing.T) {
	for name, tc := range map[string]struct {
		vector, old []float32
		want        bool
	}{
		"Zeros":          {[]float32{0, 0}, []float32{3, 4}, true},
		"MarkOfAgent":    {[]float32{-1e-45, 0}, []float32{3, 4}, true},
		"Huge":           {[]float32{3e21, 4e21}, []float32{3, 4}, true},
		"Reversed":       {[]float32{-3, -4}, []float32{3, 4}, true},
		"Normalized":     {[]float32{0.6, 0.8}, []float32{3, 4}, false},
		"Rounded":        {[]float32{3.00003, 4.00004}, []float32{3, 4}, false},
		"OtherDirection": {[]float32{6, 8.01}, []float32{3, 4}, false},
		"Repair":         {[]float32{3, 4}, []float32{0, 0}, false},
		"OneDimension":   {[]float32{2}, []float32{3}, false},
		"OtherDimension": {[]float32{0, 0}, []float32{3}, false},
	} {
		if diff := cmp.Diff(tc.want, isRescaled(tc.vector, tc.old)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
