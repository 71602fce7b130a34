package catalog

import (
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestPlanSearch(t *testing.T) {
	tagged := func(s Snapshot, tag string) Snapshot {
		s.Tags = append(s.Tags, tag)
		return s
	}
	listed := func(id, uid string, at int, set string) Snapshot { return tagged(older(id, uid, at), tagSet+"="+set) }
	sized := func(id string, at int, mebibytes int64) Snapshot {
		s := older(id, "1", at)
		s.Summary.Size = mebibytes << 20
		return s
	}
	chosen, foreign := listed("chosen", "1", 10, "now"), listed("a", "1", 1, "x")
	chosen.Summary.Size, foreign.Host = 100<<20, "apps/other"
	var many []Snapshot
	for i := range mostSearched + 1 {
		many = append(many, listed(strconv.Itoa(i%10), "1", -i, strconv.Itoa(i)))
	}
	cases := map[string]struct {
		all           []Snapshot
		read, skipped string
	}{
		"EqualSetsOnce": {all: []Snapshot{listed("a", "1", 1, "x"), listed("b", "1", 2, "y"), listed("c", "1", 3, "x"), listed("d", "1", 4, "now")}, read: "cb"},
		"Later":         {all: []Snapshot{listed("a", "1", 11, "x")}},
		"OtherName":     {all: []Snapshot{foreign}},
		"Predecessor":   {all: []Snapshot{listed("a", "0", 1, "x")}, read: "a"},
		"OtherCluster":  {all: []Snapshot{listed("a", "2", 1, "x"), listed("b", "2", 11, "x")}},
		"CompleteFirst": {all: []Snapshot{listed("a", "1", 1, "x"), incomplete(listed("b", "1", 2, "x")), incomplete(listed("c", "1", 3, "y"))}, read: "ac"},
		"Budget":        {all: []Snapshot{sized("a", 1, 50), sized("b", 2, 100), sized("c", 3, 150)}, read: "ca", skipped: "b"},
		"UnknownSize":   {all: []Snapshot{sized("a", 1, 0)}, skipped: "a"},
		"Empty":         {all: []Snapshot{tagged(tagged(sized("a", 1, 1), "collections=0"), "records=0")}},
		"Many":          {all: many, read: strings.Repeat("0123456789", 3), skipped: "0"},
	}
	ids := func(of []Backup) (text string) {
		for _, s := range of {
			text += s.ID
		}
		return text
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			read, skipped := catalogOf(append(tc.all, chosen)...).PlanSearch(chosen.backup())
			if diff := cmp.Diff([]string{tc.read, tc.skipped}, []string{ids(read), ids(skipped)}); diff != "" {
				t.Errorf("read and skipped: -want, +got:\n%s", diff)
			}
		})
	}
}
