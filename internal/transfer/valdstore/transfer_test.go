package valdstore

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func (v *vald) copyTo(target *vald) transfer.Report {
	v.Helper()
	plan, err := transfer.Compare(v.Context(), v.store(), target.store(), transfer.Options{})
	v.must(err)
	report, err := plan.Apply(v.Context())
	v.must(err)
	return report
}

func TestTransferFromFourAgentsToTwo(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	from, to, all := newVald(t, 4, 2, plain), newVald(t, 2, 2, plain), vectors(200)
	for i, record := range all {
		from.insert(from.agents[i%4], record)
		from.insert(from.agents[(i+1)%4], record)
	}
	from.must(from.agents[0].CreateIndex(t.Context()))
	if count, err := from.store().Count(t.Context(), transfer.Collection{}); count != len(all) {
		t.Errorf("got the count %d and the error %v", count, err)
	}
	for _, want := range []transfer.Counts{{Records: 200, Missing: 200, Written: 200}, {Records: 200, Equal: 200}} {
		report := from.copyTo(to)
		if diff := cmp.Diff(want, report.Total()); diff != "" || !report.Complete() {
			t.Errorf("%+v: -want, +got:\n%s", report, diff)
		}
	}
	to.hasSaved(all, 2)
	to.expect(reading{Records: all}, to.read(to.store()))
}

func TestTransferRefusesNumbersOutOfRange(t *testing.T) {
	t.Parallel()
	from, to := newStandIn(t, 1, plain), newStandIn(t, 1, standin.Config{Dimension: 3, DistanceType: "l2", ObjectType: "uint8"})
	from.insert(from.agents[0], append(vectors(3), transfer.Record{ID: "large", Vector: []float32{1, 300, 3}})...)
	plan, err := transfer.Compare(t.Context(), from.store(), to.store(), transfer.Options{})
	from.must(err)
	const want = `The record "large" has a number outside the range of uint8 ` +
		`(it needs spec.vectorEngine.vald.agent.ngt.objectType: float), which the target cannot hold.`
	if got := plan.Report().Collections[0].Refusal; got != want {
		t.Errorf("got the refusal %q", got)
	}
}

func TestTransferKeepsVectorsOfOtherAgents(t *testing.T) {
	t.Parallel()
	for _, at := range []string{"IndexInfo", "StreamListObject", "StreamGetObject"} {
		t.Run(at, func(t *testing.T) {
			t.Parallel()
			from, to := newStandIn(t, 1, plain, plain), newStandIn(t, 1, plain)
			all := from.spread()
			from.agents[0].fails(once(at, from.agents[0].kill))
			if report := from.copyTo(to); report.Complete() || !strings.Contains(report.Collections[0].Error, "agent agent-0 has failed") {
				t.Errorf("the report hides the failure: %+v", report)
			}
			to.hasSaved(all[2:], 1)
		})
	}
}
