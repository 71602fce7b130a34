package backup

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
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
		"Empty":         {all: []Snapshot{tagged(sized("a", 1, 1), "collections=0")}},
		"Many":          {all: many, read: strings.Repeat("0123456789", 3), skipped: "0"},
	}
	ids := func(of []Snapshot) (text string) {
		for _, s := range of {
			text += s.ID
		}
		return text
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			read, skipped := planSearch(append(tc.all, chosen), chosen)
			if diff := cmp.Diff([]string{tc.read, tc.skipped}, []string{ids(read), ids(skipped)}); diff != "" {
				t.Errorf("read and skipped: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestListKeepsStateAndItsTime(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, volume.Files()[0])
	if err := errors.Join(os.WriteFile(path, []byte(`{"newer":9007199254740993}`), 0o600), os.Chtimes(path, hour(1), hour(1))); err != nil {
		t.Fatal(err)
	}
	if _, err := ListCollections(folder, []chromadb.Collection{{ID: "1", Name: "a", Database: "d", Tenant: "t"}}); err != nil {
		t.Fatal(err)
	}
	text, _ := os.ReadFile(path)
	if diff := cmp.Diff(`{"collections":[{"id":"1","name":"a","database":"d","tenant":"t"}],"newer":9007199254740993}`, string(text)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
	if info, err := os.Stat(path); err != nil || !info.ModTime().Equal(hour(1)) {
		t.Errorf("want the time unchanged, got %v: %v", info, err)
	}
}

func TestResultFitsTerminationMessage(t *testing.T) {
	for _, length := range []int{3, 60, 290, 512} {
		c := chromadb.Collection{Name: strings.Repeat("a", length), Tenant: "t", Database: "d"}
		result := Result{
			Snapshot: Snapshot{ID: strings.Repeat("1", 64), Host: strings.Repeat("n", 127)}, At: hour(10),
			Rewound:    log.Rewound{Records: 1e9, Misplaced: 1e9, LeftOut: slices.Repeat([]chromadb.Collection{c}, 100)},
			Lacking:    slices.Repeat([]Saved{{Collection: c, Snapshot: "1a2b3c4d5e"}}, 100),
			Unsearched: append(slices.Repeat([]Unsearched{{Snapshot: "5e6f7a8b9c"}}, 100), Unsearched{Snapshot: "9f", Cause: errors.New("no answer")}),
		}
		message, details := result.Message(), result.Details()
		if len(message) > 2048 || strings.Count(message, "more in the log") != 3 || !strings.Contains(message, "clock") {
			t.Errorf("want a warning and three short lists, got %d bytes:\n%s", len(message), message)
		}
		if strings.Count(details, `"t/d/`+c.Name+`"`) != 200 || strings.Count(details, "5e6f7a8b") != 100 || !strings.HasSuffix(details, "9f: no answer") {
			t.Errorf("want whole lists, got:\n%s", details)
		}
		result.Rewound.Revived, result.Rewound.Lost = result.Rewound.LeftOut, result.Rewound.LeftOut
		if message = result.Message(); len(message) > 2048 || strings.Count(message, "more in the log") != 5 {
			t.Errorf("want five short lists, got %d bytes:\n%s", len(message), message)
		}
		c.ID = "fork"
		result.Rewound.Unfinished = slices.Repeat([]chromadb.Collection{c}, 100)
		if message = result.Message(); len(message) > 2048 || !strings.Contains(message, "still copying") {
			t.Errorf("want a short list of forks, got %d bytes:\n%s", len(message), message)
		}
	}
}
