package catalog

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func catalogOf(stored ...Snapshot) Catalog { return New(Listing{Snapshots: stored}) }

func TestChoose(t *testing.T) {
	day := func(day int) time.Time { return time.Date(2026, 12, day, 3, 0, 0, 0, time.UTC) }
	all := []Snapshot{
		{ID: "aaaa", Host: "apps/demo", Time: day(1)}, {ID: "cccc", Host: "apps/demo", Time: day(3)}, {ID: "bbbb", Host: "apps/demo", Time: day(2)},
		{ID: "cccd", Host: "apps/demo", Time: day(1)},
		{ID: "a001", Host: "apps/lost", Time: day(1), Tags: []string{"image=x", "uid=1"}}, {ID: "a002", Host: "apps/lost", Time: day(2), Tags: []string{"uid=2"}},
		{ID: "b001", Host: "apps/both", Time: day(1), Tags: []string{"uid=1"}}, {ID: "b002", Host: "apps/both", Time: day(2), Tags: []string{"uid=2"}},
		{ID: "b003", Host: "apps/both", Time: day(3), Tags: []string{"uid=1"}},
		{ID: "e001", Host: "apps/emptied", Time: day(1)}, {ID: "e002", Host: "apps/emptied", Time: day(2), Tags: []string{"records=0"}},
		{ID: "e003", Host: "apps/new", Time: day(1), Tags: []string{"records=0"}},
		{ID: "f001", Host: "apps/demo:incomplete", Time: day(2).Add(time.Hour)}, {ID: "f002", Host: "apps/demo:incomplete", Time: day(4)},
		{ID: "f003", Host: "apps/partial:incomplete", Time: day(1)},
		{ID: "9999", Host: "apps/vald:steps", Tags: []string{"uid=1"}},
		{ID: "dddd", Host: "apps/twin", Time: day(4)}, {ID: "eeee", Host: "tests/twin", Time: day(5)},
	}
	cases := map[string]struct {
		choice Choice
		want   string
	}{
		"Latest":           {Choice{Of: "demo", Snapshot: Latest}, "cccc"},
		"ValdNamedSteps":   {Choice{Of: "apps/vald:steps"}, "9999"},
		"ShortID":          {Choice{Of: "demo", Snapshot: "bb"}, "bbbb"},
		"AmbiguousID":      {Choice{Of: "demo", Snapshot: "ccc"}, ""},
		"Before":           {Choice{Of: "demo", Before: day(3)}, "bbbb"},
		"WithNamespace":    {Choice{Of: "apps/twin"}, "dddd"},
		"OfSuccessor":      {Choice{Of: "lost"}, "a002"},
		"OfTwoClusters":    {Choice{Of: "both"}, ""},
		"OfOneClusterByID": {Choice{Of: "both", Snapshot: "b002"}, "b002"},
		"AfterDataWasLost": {Choice{Of: "emptied"}, "e001"},
		"EmptyByID":        {Choice{Of: "emptied", Snapshot: "e002"}, "e002"},
		"OnlyEmpty":        {Choice{Of: "new"}, "e003"},
		"IncompleteByID":   {Choice{Of: "demo", Snapshot: "f002"}, "f002"},
		"OnlyIncomplete":   {Choice{Of: "partial"}, ""},
		"SeveralChromas":   {Choice{Of: "twin"}, ""},
		"OneOfThemByID":    {Choice{Of: "twin", Snapshot: "eeee"}, "eeee"},
		"IDOfAnother":      {Choice{Of: "demo", Snapshot: "dddd"}, ""},
		"NothingBefore":    {Choice{Of: "demo", Before: day(1)}, ""},
		"AnotherNamespace": {Choice{Of: "tests/demo"}, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := catalogOf(all...).Choose(tc.choice)
			if got.ID != tc.want || (err == nil) != (tc.want != "") {
				t.Errorf("want %q, got %q: %v", tc.want, got.ID, err)
			}
		})
	}
}

func TestAbridged(t *testing.T) {
	long := strings.Repeat("a", 512) // Chroma's longest name.
	cases := map[string]struct{ collections, want []string }{
		"None":  {},
		"Short": {[]string{"books", long}, []string{"books", long}},
		"Long":  {[]string{long, long, "books"}, []string{long, "…"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, Abridged(tc.collections)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
