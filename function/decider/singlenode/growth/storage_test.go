package growth

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The driver of test/scenarios is never slow. That package has the other cases.
func TestSlowExpansion(t *testing.T) {
	const gibibyte = 1 << 30
	now := time.Unix(1_800_000_000, 0)
	since := func(why finding.Reason, ago time.Duration) feature.Condition {
		return feature.Condition{Reason: why, Since: now.Add(-ago)}
	}
	cases := map[string]struct {
		previous feature.Condition
		full     bool
		want     finding.Reason
	}{
		"Begins":      {want: finding.VolumeGrowing},
		"Lasts":       {previous: since(finding.VolumeGrowing, 9*time.Minute), want: finding.VolumeGrowing},
		"TooLong":     {previous: since(finding.VolumeGrowing, 11*time.Minute), want: finding.VolumeCannotGrow},
		"StaysStuck":  {previous: since(finding.VolumeCannotGrow, 0), want: finding.VolumeCannotGrow},
		"BecomesFull": {previous: since(finding.VolumeGrowing, time.Minute), full: true, want: finding.VolumeFull},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := Storage{
				Size: 10 * gibibyte, Ceiling: 80 * gibibyte, Request: 20 * gibibyte, Capacity: 10 * gibibyte,
				Needs: chroma.Needs{Size: 20 * gibibyte, FileSystem: 10 * gibibyte, Full: tc.full},
			}
			if diff := cmp.Diff(tc.want, s.finding(Outcome{}, tc.previous, now).Reason); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
