package chromaapi

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

func TestRescalingOf(t *testing.T) {
	for name, tc := range map[string]struct {
		vector, old []float32
		want        rescaling
	}{
		"ZerosWithoutSigns": {[]float32{0, 0}, []float32{3, -4}, plausible},
		"ZerosWithSigns":    {[]float32{0, float32(math.Copysign(0, -1))}, []float32{3, -4}, zeroed},
		"ZerosOfPositive":   {[]float32{0, 0}, []float32{3, 4}, zeroed},
		"ZerosOfNegative":   {[]float32{0, 0}, []float32{-3, -4}, zeroed},
		"MarkOfAgent":       {[]float32{-1e-45, 0}, []float32{4, -1}, stray},
		"Doubled":           {[]float32{6, 8}, []float32{3, 4}, plausible},
		"Huge":              {[]float32{9e5, 12e5}, []float32{3, 4}, stray},
		"Long":              {[]float32{3e5, 4e5}, []float32{3, 4}, plausible},
		"Short":             {[]float32{9e-7, 12e-7}, []float32{3, 4}, plausible},
		"Tiny":              {[]float32{3e-7, 4e-7}, []float32{3, 4}, stray},
		"Reversed":          {[]float32{-0.6, -0.8}, []float32{3, 4}, reversed},
		"Normalized":        {[]float32{0.6, 0.8}, []float32{3, 4}, plausible},
		"Rounded":           {[]float32{3.00003, 4.00004}, []float32{3, 4}, notRescaled},
		"OtherDirection":    {[]float32{6, 8.01}, []float32{3, 4}, notRescaled},
		"RepairOfZeros":     {[]float32{3, 4}, []float32{0, 0}, notRescaled},
		"RepairOfHuge":      {[]float32{3, 4}, []float32{3e21, 4e21}, plausible},
		"OneDimension":      {[]float32{2}, []float32{3}, notRescaled},
		"OtherDimension":    {[]float32{0, 0}, []float32{3}, notRescaled},
	} {
		if diff := cmp.Diff(tc.want, rescalingOf(tc.vector, tc.old)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestHasDistances(t *testing.T) {
	type found = []transfer.Neighbour
	for name, tc := range map[string]struct {
		found found
		want  bool
	}{
		"All":             {found{{ID: "a", Distance: 1}, {ID: "b", Distance: 1.99999}}, true},
		"OneMissed":       {found{{ID: "a", Distance: 1}, {ID: "c", Distance: 0.5}}, true},
		"OneWrong":        {found{{ID: "a", Distance: 1}, {ID: "b", Distance: 0}}, false},
		"FilterIsIgnored": {found{{ID: "c", Distance: 0}}, false},
	} {
		if diff := cmp.Diff(tc.want, hasDistances(tc.found, map[string]float64{"a": 1, "b": 2})); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
