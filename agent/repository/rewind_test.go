package repository

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/internal/catalog"
)

func hour(hour int) time.Time { return time.Date(2026, 12, 18, hour, 0, 0, 0, time.UTC) }

func TestCopiedAt(t *testing.T) {
	for _, times := range [][2]time.Time{{hour(10), hour(11)}, {hour(11), hour(10)}} {
		if got, want := copiedAt(times[0], times[1]), hour(10).Add(-time.Minute); !got.Equal(want) {
			t.Errorf("%v: want %v, got %v", times, want, got)
		}
	}
}

func TestListKeepsStateAndItsTime(t *testing.T) {
	folder := t.TempDir()
	path := filepath.Join(folder, snapshot.Files()[0])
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
			Snapshot: catalog.Backup{ID: strings.Repeat("1", 64), Of: strings.Repeat("n", 127)}, At: hour(10),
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
