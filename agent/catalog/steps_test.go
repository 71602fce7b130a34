package catalog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/agent/volume/log"
)

func oclock(n int) time.Time { return time.Date(2026, 1, 1, n, 0, 0, 0, time.UTC) }

func demo(uid string) Source { return Source{UID: uid, Namespace: "apps", Name: "demo"} }

// fullAt an hour, with a history since another one. restic saves it two hours later.
func fullAt(id string, at, since, records int, uid, lineage string) Snapshot {
	has := Contents{Records: records, Copied: oclock(at), Lineage: lineage, History: log.Span{From: oclock(since), To: oclock(at)}}
	s := Draft(demo(uid), has, time.Time{})
	s.ID, s.Time = id, oclock(at+2)
	return s
}

func stepAt(id string, at, records int, full Snapshot) Snapshot {
	in, last := demo(full.UID()).steps(), LastStep{Format: 1, Number: at, Time: oclock(at), Records: records}
	return Snapshot{ID: id, Time: oclock(at), Host: in.host, Tags: append(last.tags(full), in.tag)}
}

func TestBackupsWithSteps(t *testing.T) {
	a, b := fullAt("a", 1, 0, 0, "u", "x"), fullAt("b", 5, 0, 100, "u", "x")
	a2, a3, a6 := stepAt("a2", 2, 50, a), stepAt("a3", 3, 100, a), stepAt("a6", 6, 900, a)
	copied := a
	copied.ID, copied.Original = "copy", "a"
	type result struct{ Latest, Deleted, Loss string }
	name := func(s Snapshot) string { return ptr.Deref(s.Steps, Steps{Snapshot: s.ID}).Snapshot }
	for title, test := range map[string]struct {
		stored []Snapshot
		want   result
	}{
		"steps after an empty backup":    {[]Snapshot{a3, a, a2}, result{Latest: "a3", Deleted: "a2"}},
		"covered":                        {[]Snapshot{a, a2, a3, b}, result{Latest: "b", Deleted: "a2 a3"}},
		"covered in a copied repository": {[]Snapshot{copied, a3, b}, result{Latest: "b", Deleted: "a3"}},
		"step during a full backup":      {[]Snapshot{a, a6, b}, result{Latest: "a6"}},
		"moved on":                       {[]Snapshot{a, a6, b, stepAt("b7", 7, 900, b)}, result{Latest: "b7", Deleted: "a6"}},
		"covered interim backup":         {[]Snapshot{interim(a), a3, b}, result{Latest: "b", Deleted: "a a3"}},
		"interim with later steps":       {[]Snapshot{interim(a), a6, b}, result{Latest: "a6"}},
		"current interim backup":         {[]Snapshot{interim(b), fullAt("c", 9, 0, 100, "u", "x")}, result{Latest: "c"}},
		"all records deleted":            {[]Snapshot{b, stepAt("b7", 7, 0, b)}, result{Latest: "b7", Loss: "b"}},
		"short history":                  {[]Snapshot{a, a3, fullAt("b", 5, 2, 100, "u", "x")}, result{Latest: "b"}},
		"other volume":                   {[]Snapshot{a, a3, fullAt("b", 5, 0, 100, "u", "y")}, result{Latest: "b"}},
		"loss after the steps":           {[]Snapshot{a, a3, fullAt("b", 5, 0, 1, "u", "x")}, result{Latest: "b", Loss: "a3"}},
		"loss within the steps":          {[]Snapshot{b, stepAt("b7", 7, 1, b)}, result{Latest: "b7", Loss: "b"}},
		"empty successor":                {[]Snapshot{a, a3, fullAt("b", 5, 0, 0, "v", "y")}, result{Latest: "a3"}},
		"small successor":                {[]Snapshot{a, a3, fullAt("b", 5, 0, 1, "v", "y")}, result{Latest: "b", Loss: "a3"}},
		"lost full backup":               {[]Snapshot{fullAt("old", 0, 0, 9, "u", "x"), a3}, result{Latest: "a3"}},
		"lost and replaced full backup":  {[]Snapshot{a3, b}, result{Latest: "b", Deleted: "a3"}},
	} {
		all := WithSteps(test.stored)
		latest, err := ChooseOwn(all, Choice{Of: "apps/demo"})
		repeated, obsolete := Replaced(all, demo("u"), "b")
		got := result{Latest: name(latest), Deleted: strings.Join(slices.Concat(repeated, obsolete), " ")}
		for _, loss := range LossesAt(all, latest) {
			got.Loss += name(loss.Before)
		}
		if diff := cmp.Diff(test.want, got); diff != "" || err != nil {
			t.Errorf("%s: %v, -want, +got:\n%s", title, err, diff)
		}
		if repeated, obsolete := Replaced(all, demo("v"), ""); len(repeated)+len(obsolete) > 0 {
			t.Errorf("%s: another Chroma deletes %v and %v", title, repeated, obsolete)
		}
	}
}

func TestRetentionSparesNewestWrites(t *testing.T) {
	a, b := fullAt("a", 1, 0, 10, "u", "x"), fullAt("b", 3, 0, 10, "u", "x")
	for title, test := range map[string]struct {
		step    Snapshot
		lineage string
		want    []string
	}{
		"the steps continue b":       {stepAt("a2", 2, 10, a), "x", []string{"a2", "a"}},
		"the steps still continue a": {stepAt("a6", 6, 10, a), "x", nil},
		"after compact":              {stepAt("b4", 4, 10, b), "y", []string{"a", "b4", "b"}},
		"after a loss":               {stepAt("b4", 4, 99, b), "y", []string{"a"}},
	} {
		all := WithSteps([]Snapshot{a, b, test.step})
		saved := Draft(demo("u"), Contents{Records: 10, Lineage: test.lineage}, oclock(5))
		if diff := cmp.Diff(test.want, unneeded(demo("u"), all, saved, []Snapshot{a, b}, LossesAt(all, saved))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", title, diff)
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
		all := WithSteps([]Snapshot{a, b, stepAt("s", end, 1000, a), stepAt("t", 5, 7, b)})
		_, err := ChooseOwn(all, Choice{Of: "apps/demo"})
		if warning := Rivalry(all, demo("v")); (err != nil) != want || (warning != nil) != want {
			t.Errorf("the first one ends at %d: want errors: %t, got %v and %v", end, want, err, warning)
		}
	}
}

func TestDrillNamesBothOwners(t *testing.T) {
	production, drill := fullAt("a", 1, 0, 100, "production", "x"), fullAt("b", 3, 0, 100, "drill", "y")
	all := WithSteps([]Snapshot{production, drill, stepAt("s", 4, 101, production)})
	for own, other := range map[string]string{"drill": "production", "production": "drill"} {
		want := "another Chroma with this name has used the repository, so restoreOnCreate cannot tell them apart. " +
			"This Chroma has the UID " + own + ", and the other one " + other + ". Give each Chroma its own repository"
		if diff := cmp.Diff(want, fmt.Sprint(Rivalry(all, demo(own)))); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", own, diff)
		}
	}
}
