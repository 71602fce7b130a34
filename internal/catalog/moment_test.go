package catalog

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

func hour(hour int) time.Time { return time.Date(2026, 12, 18, hour, 0, 0, 0, time.UTC) }

func hours(from, to int) coverage.Span { return coverage.Span{From: hour(from), To: hour(to)} }

// older is a snapshot without times, of the Chroma with a UID.
func older(id, uid string, at int) Snapshot {
	return Snapshot{ID: id, Host: "apps/demo", Time: hour(at).Add(time.Minute), Tags: []string{"uid=" + uid}}
}

func covering(id, uid string, from, to int) Snapshot {
	s := older(id, uid, to)
	s.Tags = append(s.Tags, Contents{History: hours(from, to)}.tags()...)
	return s
}

func incomplete(s Snapshot) Snapshot {
	s.Host, s.Tags[0] = s.Host+":incomplete", "incomplete-"+s.Tags[0]
	return s
}

func TestChooseAt(t *testing.T) {
	const refused = "no backup of apps/demo covers 2026-12-18T10:00:00Z"
	nearest := func(before, after string) string {
		return refused + ". The nearest times that work are 2026-12-18T" + before + ":00:00Z and 2026-12-18T" + after + ":00:00Z."
	}
	several := func(ids string) string {
		return "several Chromas with the name apps/demo use this repository, so name the ID of a snapshot. For 2026-12-18T10:00:00Z, try " + ids
	}
	whole := func(id, at string) string {
		return " The backup " + id + " has no known history. To restore its own time, 2026-12-18T" + at + ":01:00Z: " +
			"kubectl chroma restore " + id + " --of apps/demo --name NAME"
	}
	cases := map[string]struct {
		all      []Snapshot
		id       string
		examined Examined
		// want is the ID or the refusal for 10:00.
		want string
	}{
		"Earliest":    {all: []Snapshot{covering("c", "1", 2, 14), covering("a", "1", 1, 9), covering("b", "1", 1, 12)}, want: "b"},
		"FirstSecond": {all: []Snapshot{covering("a", "1", 10, 12)}, want: "a"},
		"LastSecond":  {all: []Snapshot{covering("a", "1", 8, 10)}, want: "a"},
		"Gap": {
			all:  []Snapshot{covering("a", "1", 1, 2), covering("b", "1", 3, 9), covering("c", "1", 11, 12), covering("d", "1", 13, 14)},
			want: nearest("09", "11"),
		},
		"TooNew": {all: []Snapshot{covering("a", "1", 1, 9)}, want: refused + ". The nearest time that works is 2026-12-18T09:00:00Z, which is earlier."},
		"TooOld": {all: []Snapshot{covering("a", "1", 11, 12)}, want: refused + ". The nearest time that works is 2026-12-18T11:00:00Z, which is later."},
		"None":   {want: "the repository has no backup of demo that matches latest"},

		"ByID": {all: []Snapshot{covering("a", "1", 1, 11), covering("b", "1", 1, 12)}, id: "b", want: "b"},
		"IDIsNeverReplaced": {
			all: []Snapshot{covering("a", "1", 1, 11), covering("b", "1", 11, 12)}, id: "b",
			want: "the backup b of apps/demo does not cover 2026-12-18T10:00:00Z. The nearest time that works is 2026-12-18T11:00:00Z, which is later.",
		},
		"SkipsIncomplete": {all: []Snapshot{incomplete(older("a", "1", 11)), covering("b", "1", 1, 12)}, want: "b"},
		"IncompleteByID":  {all: []Snapshot{incomplete(older("a", "1", 11))}, id: "a", want: "a is incomplete, so it has no history. Restore it without a time"},

		"Older":           {all: []Snapshot{older("a", "1", 9), older("b", "1", 11), covering("c", "1", 1, 12)}, want: "b"},
		"NextOlder":       {all: []Snapshot{older("a", "1", 11), older("b", "1", 12)}, examined: Examined{"a": hours(1, 9)}, want: "b"},
		"OlderForNearest": {all: []Snapshot{older("a", "1", 8), older("b", "1", 9), covering("c", "1", 11, 12)}, want: "b"},
		"AllExamined": {
			all:      []Snapshot{older("a", "1", 7), older("b", "1", 9), older("c", "1", 13)},
			examined: Examined{"b": hours(1, 8), "c": hours(12, 13)}, want: nearest("08", "12"),
		},
		"NoHistory": {
			all: []Snapshot{older("a", "1", 11)}, examined: Examined{"a": {}}, want: refused + ", and no other time is known to work." + whole("a", "11"),
		},
		"DownloadBeatsTags": {all: []Snapshot{covering("a", "1", 1, 11), covering("b", "1", 1, 12)}, examined: Examined{"a": {}}, want: "b"},
		"FewDownloads": {
			all:      []Snapshot{older("a", "1", 12), older("b", "1", 13), older("c", "1", 14), older("d", "1", 15)},
			examined: Examined{"a": hours(11, 12), "b": hours(11, 13), "c": hours(11, 14)},
			want: refused + ". The nearest time that works is 2026-12-18T11:00:00Z, which is later. " +
				"The backups from d on were not downloaded, because 3 earlier ones begin too late. To try one, name its ID.",
		},

		"NoHistoryAfterOthers": {
			all: []Snapshot{covering("a", "1", 1, 5), older("b", "1", 11), older("c", "1", 12)}, examined: Examined{"b": {}, "c": {}},
			want: refused + ". The nearest time that works is 2026-12-18T05:00:00Z, which is earlier." + whole("b", "11"),
		},
		"NoHistoryBeforeTime": {
			all: []Snapshot{older("a", "1", 8), older("b", "1", 9), older("c", "1", 11)}, examined: Examined{"a": {}, "b": {}, "c": {}},
			want: refused + ", and no other time is known to work." + whole("b", "09"),
		},
		"NoHistoryAndFurther": {
			all: []Snapshot{older("a", "1", 5), covering("b", "1", 6, 9), covering("c", "1", 11, 12), older("d", "1", 13)}, examined: Examined{"a": {}, "d": {}},
			want: nearest("09", "11"),
		},

		"Predecessor":    {all: []Snapshot{covering("a", "1", 1, 11), covering("b", "2", 12, 13)}, want: "a"},
		"Successor":      {all: []Snapshot{covering("a", "1", 1, 5), covering("b", "2", 6, 13)}, want: "b"},
		"BothCover":      {all: []Snapshot{covering("a", "1", 1, 11), covering("b", "2", 1, 12)}, want: several("a or b")},
		"TwoClusters":    {all: []Snapshot{covering("a", "1", 1, 5), covering("b", "2", 1, 6), covering("c", "1", 1, 11)}, want: several("c")},
		"OlderOfTwo":     {all: []Snapshot{older("a", "1", 9), older("b", "2", 11), older("c", "1", 12)}, want: several("b or c")},
		"OneClusterByID": {all: []Snapshot{covering("a", "1", 1, 11), covering("b", "2", 1, 12)}, id: "b", want: "b"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			chosen, err := catalogOf(tc.all...).ChooseAt(Choice{Of: "demo", Snapshot: tc.id}, hour(10), tc.examined)
			got := chosen.ID
			if errors.Is(err, ErrNoChoice) {
				got = strings.TrimPrefix(err.Error(), ErrNoChoice.Error()+": ")
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
