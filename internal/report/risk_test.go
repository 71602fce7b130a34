package report

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

func TestUnlessAtRisk(t *testing.T) {
	format := func(number string) Risk {
		version, err := compatibility.ParseVersion(chroma.ProductChroma, number)
		if err != nil {
			t.Fatal(err)
		}
		return UnknownFormat(version)
	}
	type status = chroma.VolumeStatus
	empty, damaged := status{State: chroma.VolumeEmpty}, status{State: chroma.VolumeIndexDamaged, Collections: []string{"a"}}
	cases := map[string]struct {
		status status
		risks  []Risk
		want   status
	}{
		"NoRisk":      {empty, []Risk{Unprotected(""), format("1.5.9"), UnknownFormat(compatibility.Version{}), UnkeptLog(true)}, empty},
		"DamageStays": {damaged, []Risk{Unprotected("Why."), UnkeptLog(false)}, damaged},
		"FirstRiskCounts": {
			empty, []Risk{format("99.0.0"), UnkeptLog(false)},
			status{State: chroma.VolumeNotChecked, Message: "The data format of Chroma 99.0.0 is unknown.", WasEmpty: true},
		},
		"UnkeptLog": {
			status{State: chroma.VolumeIntact}, []Risk{Unprotected(""), UnkeptLog(false)},
			status{State: chroma.VolumeLogIncomplete, Message: "Chroma does not keep the log."},
		},
		"OtherFactsStay": {
			status{State: chroma.VolumeIndexRebuilt, Collections: []string{"a"}, WithoutWAL: true, LastVersion: "1.5.9"}, []Risk{Unprotected("Why.")},
			status{State: chroma.VolumeNotChecked, Message: "Why.", WithoutWAL: true, LastVersion: "1.5.9"},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, UnlessAtRisk(tc.status, tc.risks...)); diff != "" {
				t.Errorf("UnlessAtRisk(): -want, +got:\n%s", diff)
			}
		})
	}
}
