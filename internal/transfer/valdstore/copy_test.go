package valdstore

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

func TestCopy(t *testing.T) {
	t.Parallel()
	all := vectors(2)
	cases := map[string]struct {
		before  func(from, to *vald)
		options transfer.Options
		code    exit.Code
		want    transfer.Counts
	}{
		"DeletesNothingWithoutAnAgent": {
			before: func(from, to *vald) {
				to.insert(to.gateway, all...)
				from.agents[1].kill()
			},
			options: transfer.Options{Delete: true, Confirmed: true},
			code:    exit.Unhealthy, want: transfer.Counts{Records: 1, Equal: 1, Surplus: 1},
		},
		"CountsVectorsWithTooFewReplicas": {
			before:  func(_, _ *vald) {},
			options: transfer.Options{DryRun: true}, want: transfer.Counts{Records: 2, Missing: 2},
		},
		"ReplacesOutdatedReplica": {
			before: func(_, to *vald) {
				to.insert(to.agents[0], all...)
				to.insert(to.agents[1], all[0], transfer.Record{ID: all[1].ID, Vector: all[0].Vector, Timestamp: 1})
			},
			want: transfer.Counts{Records: 2, Equal: 1, Different: 1, Written: 1},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			from, to := newVald(t, 2, 2, plain), newVald(t, 2, 2, plain)
			for i, record := range all {
				from.insert(from.agents[i], record)
			}
			tc.before(from, to)
			source, target := Sides(from.store(), to.store())
			agree := func(transfer.Report, transfer.Losses) error { return nil }
			report, err := transfer.Run(t.Context(), source, target, tc.options, agree)
			if diff := cmp.Diff(tc.want, report.Total()); diff != "" || exit.CodeOf(err) != tc.code {
				t.Errorf("got the error %v: -want, +got:\n%s", err, diff)
			}
		})
	}
}

func TestCopyIndexesSource(t *testing.T) {
	t.Parallel()
	from, to, all := newVald(t, 1, 1, plain), newVald(t, 1, 1, plain), vectors(3)
	from.insert(from.gateway, all...)
	update := valdclient.Vector{ID: all[0].ID, Values: []float32{1, 2, 3}}
	if from.real { // The stand-in would drop such an update, which Vald only hides.
		update.Timestamp = time.Now().UnixNano()
	}
	_, err := from.gateway.Upsert(t.Context(), update)
	from.must(err)
	source, target := Sides(from.store(), to.store())
	report, err := transfer.Run(t.Context(), source, target, transfer.Options{}, nil)
	from.must(err)
	if got := report.Collections[0].Searches; got != transfer.SearchesSame {
		t.Errorf("the searches are %s", got)
	}
	to.hasSaved(all, 1)
}
