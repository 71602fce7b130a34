package growth

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The driver of test/scenarios is never slow. That package has the other cases.
func TestSlowExpansion(t *testing.T) {
	const gibibyte = 1 << 30
	now := time.Unix(1_800_000_000, 0)
	since := func(ago time.Duration, request, capacity int64) *chroma.StorageWait {
		return &chroma.StorageWait{Since: metav1.NewTime(now.Add(-ago)), Request: *Quantity(request * gibibyte), Capacity: *Quantity(capacity * gibibyte)}
	}
	type result struct {
		Reason            finding.Reason
		Growing, IsShared bool
	}
	cases := map[string]struct {
		wait           *chroma.StorageWait
		full, expanded bool
		want           result
	}{
		"Begins":        {want: result{Reason: finding.VolumeGrowing, Growing: true}},
		"Lasts":         {wait: since(9*time.Minute, 20, 10), want: result{Reason: finding.VolumeGrowing, Growing: true}},
		"TooLong":       {wait: since(11*time.Minute, 20, 10), want: result{Reason: finding.VolumeCannotGrow}},
		"NewRequest":    {wait: since(time.Hour, 40, 10), want: result{Reason: finding.VolumeGrowing, Growing: true}},
		"BecomesFull":   {wait: since(time.Minute, 20, 10), full: true, want: result{Reason: finding.VolumeFull, Growing: true}},
		"FullTooLong":   {wait: since(11*time.Minute, 20, 10), full: true, want: result{Reason: finding.VolumeFull}},
		"JustExpanded":  {wait: since(time.Hour, 20, 10), full: true, expanded: true, want: result{Reason: finding.VolumeFull, Growing: true}},
		"NeverGetsSize": {wait: since(11*time.Minute, 20, 20), full: true, expanded: true, want: result{Reason: finding.VolumeFull, IsShared: true}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := Storage{
				Size: 10 * gibibyte, Ceiling: 80 * gibibyte, Request: 20 * gibibyte, Capacity: 10 * gibibyte,
				Needs: chroma.Needs{Size: 20 * gibibyte, FileSystem: 10 * gibibyte, Full: tc.full}, Expansion: Expanding, LastWait: tc.wait, Now: now,
			}
			if tc.expanded {
				s.Expansion, s.Capacity = Expanded, s.Request
			}
			next, _ := s.course(Outcome{})
			if diff := cmp.Diff(tc.want, result{s.finding(Outcome{}).Reason, next == grows, s.IsShared()}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestExpansionOf(t *testing.T) {
	now := time.Date(2027, 1, 1, 1, 0, 0, 0, time.UTC)
	const fresh, old = `lastTransitionTime: "2027-01-01T00:59:30Z"`, `lastTransitionTime: "2027-01-01T00:00:00Z"`
	const infeasible = `allocatedResourceStatuses: {storage: ControllerResizeInfeasible}, allocatedResources: `
	type result struct {
		Expansion Expansion
		Trouble   string
	}
	for name, tc := range map[string]struct {
		status    string
		isMounted bool
		want      result
	}{
		"OtherCondition": {`conditions: [{type: Unused, message: used, ` + old + `}]`, true, result{Expanding, ""}},
		"FirstError":     {`conditions: [{type: ControllerResizeError, message: busy, ` + fresh + `}]`, true, result{Expanding, "busy"}},
		"LastingError":   {`conditions: [{type: NodeResizeError, message: busy, ` + old + `}]`, true, result{Failing, "busy"}},
		"TooLong":        {`conditions: [{type: Resizing, ` + old + `}]`, true, result{Failing, ""}},
		"NeedsNewMount":  {`conditions: [{type: FileSystemResizePending, ` + old + `}]`, true, result{Failing, ""}},
		"AwaitsMount":    {`conditions: [{type: FileSystemResizePending, ` + old + `}]`, false, result{Expanded, ""}},
		"Infeasible":     {infeasible + `{storage: 20Gi}`, true, result{Infeasible, ""}},
		"EarlierRequest": {infeasible + `{storage: 30Gi}`, true, result{Expanding, ""}},
	} {
		pvc, got := &corev1.PersistentVolumeClaim{}, result{}
		text := `{spec: {resources: {requests: {storage: 20Gi}}}, status: {capacity: {storage: 10Gi}, ` + tc.status + `}}`
		if err := yaml.UnmarshalStrict([]byte(text), pvc); err != nil {
			t.Fatal(err)
		}
		got.Expansion, got.Trouble = ExpansionOf(pvc, tc.isMounted, now)
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
