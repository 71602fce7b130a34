package valdstore

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

// configOf reads settings like "l2/float".
func configOf(types string, dimension int) standin.Config {
	distance, object, _ := strings.Cut(types, "/")
	return standin.Config{Dimension: int64(dimension), DistanceType: distance, ObjectType: object}
}

func (v *vald) admits(source *vald) transfer.Admission {
	v.Helper()
	catalog, err := source.store().Catalog(v.Context(), transfer.Selection{})
	v.must(err)
	admission, err := v.store().Admit(v.Context(), catalog.Collections[0], nil)
	v.must(err)
	return admission
}

func TestAdmitRefusesWhatIndexingDestroys(t *testing.T) {
	t.Parallel()
	const object, distance = "spec.vectorEngine.vald.agent.ngt.objectType", "spec.vectorEngine.vald.agent.ngt.distanceType"
	zeros := []float32{0, 0, 0}
	for _, tc := range []struct {
		types           string
		vector, indexed []float32
		refusal, record string
	}{
		{"normalizedcosine/uint8", []float32{1, 2, 3}, zeros, object + " to float", ""},
		{"normalizedangle/uint8", []float32{1, 2, 3}, zeros, object + " to float", ""},
		{"normalizedl2/uint8", []float32{1, 2, 3}, zeros, object + " to float", ""},
		{"poincare/uint8", []float32{0.1, 0.2, 0.3}, zeros, object + " to float", ""},
		{"lorentz/uint8", []float32{1.25, 0.75, 0}, []float32{1, 0, 0}, object + " to float", ""},
		{"hamming/float", []float32{1, 2, 3}, []float32{1, 2, 3}, object + " to uint8", ""},
		{"sparsejaccard/float", []float32{1, 2, 3}, nil, distance, ""},
		{"sparsejaccard/float16", []float32{1, 2, 3}, nil, distance, ""},
		{"sparsejaccard/uint8", []float32{1, 2, 3}, nil, distance, ""},
		{"l2/uint8", []float32{0.3, -0.3, 0.9}, zeros, "", "a fraction (it needs " + object},
		{"l2/uint8", []float32{135.7, 35.1, 0}, []float32{135, 35, 0}, "", "a fraction"},
		{"l2/uint8", []float32{300, -1, 0}, []float32{44, 255, 0}, "", "outside the range"},
		{"l2/uint8", []float32{0, 1, 255}, []float32{0, 1, 255}, "", ""},
		{"l2/float16", []float32{1e-8, 2e-8, 0}, zeros, "", "too small for float16 (it needs " + object},
		{"l2/float16", []float32{4e-8, 8e-8, 0}, []float32{0x1p-24, 0x1p-24, 0}, "", "too small"},
		{"l2/float16", []float32{7e4, 0, 0}, []float32{float32(math.Inf(1)), 0, 0}, "", "outside the range"},
		{"l2/float16", []float32{1e-8, 2049, 2051}, []float32{0, 2048, 2052}, "", ""},
		{"l2/float16", zeros, zeros, "", ""},
		{"poincare/float16", []float32{0.9999, 0, 0}, []float32{1, 0, 0}, "", "too far"},
		{"lorentz/float16", []float32{100.005, 100, 0}, []float32{100, 100, 0}, "", "off the hyperboloid"},
		{"normalizedl2/float16", []float32{1e-8, 0, 0}, nil, "", "too small"},
		{"normalizedl2/float", zeros, nil, "", "length 0 (it needs a " + distance},
		{"normalizedl2/float", []float32{1e-30, 0, 0}, nil, "", "length 1e-30"},
		{"normalizedl2/float", []float32{1e20, 0, 0}, zeros, "", "length 1e+20"},
		{"normalizedl2/float", []float32{0x1p-40, 0, 0}, []float32{1, 0, 0}, "", ""},
	} {
		t.Run(tc.types, func(t *testing.T) {
			t.Parallel()
			v, record := newVald(t, 1, 1, configOf(tc.types, 3)), transfer.Record{ID: "a", Vector: tc.vector}
			admission, what := v.admits(newStandIn(t, 1, plain)), ""
			if admission.CannotHold != nil {
				what = admission.CannotHold(record)
			}
			for _, pair := range [][2]string{{admission.Refusal, tc.refusal}, {what, tc.record}} {
				if got, want := pair[0], pair[1]; !strings.Contains(got, want) || want == "" && got != "" {
					t.Errorf("%v: got %q, want %q", tc.vector, got, want)
				}
			}
			v.insert(v.agents[0], record)
			v.must(v.agents[0].CreateAndSaveIndex(t.Context()))
			got, err := v.agents[0].GetObject(t.Context(), record.ID)
			if diff := cmp.Diff(tc.indexed, got.Values); diff != "" || err != nil && !valdclient.IsNotFound(err) {
				t.Errorf("indexed vector, with the error %v: -want, +got:\n%s", err, diff)
			}
		})
	}
}

func TestSameSettingsTakeAllVectors(t *testing.T) {
	t.Parallel()
	for types, vector := range map[string][]float32{
		"l2/uint8": {0.3, 7.5, 255}, "l2/float16": {1e-7, 0, 0}, "normalizedcosine/float16": {1e-7, 2e-7, 0},
		"hamming/float": {0, 1, 1}, "poincare/float16": {0.999, 0, 0}, "cosine/float": {0, 0, 0},
		"normalizedl2/float": slices.Repeat([]float32{0.3}, 10000),
	} {
		t.Run(types, func(t *testing.T) {
			t.Parallel()
			from, to := newVald(t, 1, 1, configOf(types, len(vector))), newVald(t, 1, 1, configOf(types, len(vector)))
			from.insert(from.agents[0], transfer.Record{ID: "indexed", Vector: vector})
			from.must(from.agents[0].CreateIndex(t.Context()))
			from.insert(from.agents[0], transfer.Record{ID: "waiting", Vector: vector})
			for _, written := range []int{2, 0} {
				if report := from.copyTo(to); !report.Complete() || report.Total().Written != written {
					t.Errorf("want %d written records, got %+v", written, report)
				}
			}
		})
	}
}

func TestAdmitWarnsOfDamagedSource(t *testing.T) {
	t.Parallel()
	got := newStandIn(t, 1, plain).admits(newStandIn(t, 1, configOf("normalizedl2/uint8", 3))).Changes
	if !strings.Contains(strings.Join(got, " "), "probably damaged") {
		t.Errorf("got the changes %q", got)
	}
}
