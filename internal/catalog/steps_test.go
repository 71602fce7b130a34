package catalog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

func oclock(n int) time.Time { return time.Date(2026, 1, 1, n, 0, 0, 0, time.UTC) }

func demo(uid string) Source { return Source{UID: uid, Namespace: "apps", Name: "demo"} }

func without(s Snapshot, names ...string) Snapshot {
	s.Tags = slices.DeleteFunc(slices.Clone(s.Tags), func(tag string) bool {
		name, _, _ := strings.Cut(tag, "=")
		return slices.Contains(names, name)
	})
	return s
}

// released returns a snapshot as the agents up to 7fd5bb64 saved it.
func released(s Snapshot) Snapshot { return without(s, tagOrder, tagAfter, tagFollows, tagPosition) }

// fullAt an hour, with a history since another one. restic saves it two hours later.
func fullAt(id string, at, since, records int, uid, lineage string) Snapshot {
	has := Contents{Records: records, Copied: oclock(at), Lineage: lineage, History: coverage.Span{From: oclock(since), To: oclock(at)}}
	s := released(Backup{Contents: has, Of: "apps/demo", UID: uid}.snapshot())
	s.ID, s.Time = id, oclock(at+2)
	return s
}

func stepAt(id string, at, records int, full Snapshot) Snapshot {
	s := released(LastStep{Format: 1, Number: at, Time: oclock(at), Records: records}.SnapshotAfter(full.backup()))
	s.ID = id
	return s
}

func TestBackupsWithSteps(t *testing.T) {
	a, b := fullAt("a", 1, 0, 0, "u", "x"), fullAt("b", 5, 0, 100, "u", "x")
	a2, a3, a6 := stepAt("a2", 2, 50, a), stepAt("a3", 3, 100, a), stepAt("a6", 6, 900, a)
	copied := a
	copied.ID, copied.Original = "copy", "a"
	type result struct{ Latest, Loss string }
	for title, test := range map[string]struct {
		stored []Snapshot
		want   result
	}{
		"steps after an empty backup":    {[]Snapshot{a3, a, a2}, result{Latest: "a3"}},
		"covered":                        {[]Snapshot{a, a2, a3, b}, result{Latest: "b"}},
		"covered in a copied repository": {[]Snapshot{copied, a3, b}, result{Latest: "b"}},
		"step during a full backup":      {[]Snapshot{a, a6, b}, result{Latest: "a6"}},
		"moved on after a fast clock":    {[]Snapshot{a, stepAt("a20", 20, 20, a), b, stepAt("b7", 7, 130, b)}, result{Latest: "b7"}},
		"moved on":                       {[]Snapshot{a, a6, b, stepAt("b7", 7, 900, b)}, result{Latest: "b7"}},
		"all records deleted":            {[]Snapshot{b, stepAt("b7", 7, 0, b)}, result{Latest: "b7", Loss: "b"}},
		"short history":                  {[]Snapshot{a, a3, fullAt("b", 5, 2, 100, "u", "x")}, result{Latest: "b"}},
		"other volume":                   {[]Snapshot{a, a3, fullAt("b", 5, 0, 100, "u", "y")}, result{Latest: "b"}},
		"loss after the steps":           {[]Snapshot{a, a3, fullAt("b", 5, 0, 1, "u", "x")}, result{Latest: "b", Loss: "a3"}},
		"loss within the steps":          {[]Snapshot{b, stepAt("b7", 7, 1, b)}, result{Latest: "b7", Loss: "b"}},
		"empty successor":                {[]Snapshot{a, a3, fullAt("b", 5, 0, 0, "v", "y")}, result{Latest: "a3"}},
		"small successor":                {[]Snapshot{a, a3, fullAt("b", 5, 0, 1, "v", "y")}, result{Latest: "b", Loss: "a3"}},
		"lost full backup":               {[]Snapshot{fullAt("old", 0, 0, 9, "u", "x"), a3}, result{Latest: "a3"}},
		"lost and replaced full backup":  {[]Snapshot{a3, b}, result{Latest: "b"}},
	} {
		all := catalogOf(test.stored...)
		latest, err := all.ChooseOwn(Choice{Of: "apps/demo"})
		got := result{Latest: latest.lastSnapshot()}
		for _, loss := range all.LossesAt(latest) {
			got.Loss += loss.remedy().lastSnapshot()
		}
		if diff := cmp.Diff(test.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v, -want, +got:\n%s", title, err, diff)
		}
	}
}

func interim(s Snapshot) Snapshot {
	s.Tags = append(slices.Clone(s.Tags), tagInterim)
	return s
}

func TestClustersThatBeganEmptyAreRivals(t *testing.T) {
	a, b := fullAt("a", 1, 0, 0, "u", "x"), fullAt("b", 3, 0, 0, "v", "y")
	for end, want := range map[int]bool{2: false, 4: true} {
		all := catalogOf(a, b, stepAt("s", end, 1000, a), stepAt("t", 5, 7, b))
		_, err := all.ChooseOwn(Choice{Of: "apps/demo"})
		if warning := all.Rivalry(demo("v")); (err != nil) != want || (warning != nil) != want {
			t.Errorf("the first one ends at %d: want errors: %t, got %v and %v", end, want, err, warning)
		}
	}
}

func TestDrillNamesBothOwners(t *testing.T) {
	production, drill := fullAt("a", 1, 0, 100, "production", "x"), fullAt("b", 3, 0, 100, "drill", "y")
	all := catalogOf(production, drill, stepAt("s", 4, 101, production))
	for own, other := range map[string]string{"drill": "production", "production": "drill"} {
		want := "another Chroma with this name has used the repository, so restoreOnCreate cannot tell them apart. " +
			"This Chroma has the UID " + own + ", and the other one " + other + ". Give each Chroma its own repository"
		if diff := cmp.Diff(want, fmt.Sprint(all.Rivalry(demo(own)))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", own, diff)
		}
	}
}
