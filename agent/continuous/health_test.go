package continuous

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
)

func TestOnlyLastingProblemsArePublished(t *testing.T) {
	// A round at each ten seconds succeeds with a dot, and otherwise fails with its letter.
	for rounds, want := range map[string][]string{
		"aaa.":                           nil,
		"aaaa.":                          {"a", ""},
		".aaaaaa.":                       nil,
		".aaaaaabcd.":                    {"b", ""},
		"aaaa" + strings.Repeat("b", 60): {"a", "b"},
	} {
		var got []string
		h := &Health{Tolerated: time.Minute, Publish: func(e report.ContinuousEvents) { got = append(got, e.Problem) }}
		now := time.Unix(1e9, 0)
		for _, result := range rounds {
			if now = now.Add(10 * time.Second); result == '.' {
				h.succeed(now)
			} else {
				h.fail(now, now, errors.New(string(result)))
			}
		}
		if diff := cmp.Diff(want, got); diff != "" || h.IsCurrent(now) != strings.HasSuffix(rounds, ".") {
			t.Errorf("%s: current: %t, -want, +got:\n%s", rounds, h.IsCurrent(now), diff)
		}
	}
}

func TestRepeatedFullBackupsAreRare(t *testing.T) {
	full, got := fullBackups{}, map[string]int{}
	run := func(context.Context) (*v1alpha1.BackupStatus, error) { return &v1alpha1.BackupStatus{}, nil }
	for _, lineage := range append(slices.Repeat([]string{"old"}, 20), "new") {
		if started, _ := full.start(t.Context(), lineage, run); started {
			got[lineage]++
			full.end(<-full.running, 0)
		}
	}
	if diff := cmp.Diff(map[string]int{"old": 5, "new": 1}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestUnfinishedExportsGetRare(t *testing.T) {
	exports, began := &Exports{}, []int64{}
	for second := range int64(64) {
		if second == 62 {
			exports.Succeed()
		}
		if now := time.Unix(second, 0); exports.Allows(now) {
			exports.Count(now, now.Add(time.Second))
			began = append(began, second)
		}
	}
	if diff := cmp.Diff([]int64{0, 1, 12, 33, 62, 63}, began); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
