package restore

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/catalog"
)

func proofAmong(t *testing.T, of string, hosts ...string) *catalog.NoBackupError {
	t.Helper()
	stored := []catalog.Snapshot{{Host: "apps/empty", Tags: []string{"records=0"}}}
	for i, host := range hosts {
		stored = append(stored, catalog.Snapshot{Host: host, Time: time.Date(2026, 1, 1+i, 0, 0, 0, 0, time.UTC), Tags: []string{"records=3"}})
	}
	_, err := catalog.New(catalog.Listing{Snapshots: stored}).ChooseOwn(catalog.Choice{Of: of})
	proof, is := errors.AsType[*catalog.NoBackupError](err)
	if !is {
		t.Fatalf("want a proof, got %v", err)
	}
	return proof
}

func TestEmptyStartNamesOtherBackups(t *testing.T) {
	const first, second = "old/demo (2026-01-01T00:00:00Z, 3 records)", "apps/shop (2026-01-02T00:00:00Z, 3 records)"
	for of, tc := range map[string]struct{ list, from, into string }{
		"apps/demo":      {first + " and " + second, "old/demo", "demo"},
		"apps/renamed":   {second + " and " + first, "apps/shop", "renamed"},
		"apps/vald:demo": {"apps/faces (2026-01-03T00:00:00Z, 3 records)", "apps/faces", "vor/demo"},
	} {
		want := fmt.Sprintf("The repository has no backup of %s. It has backups of %s. If you have renamed or moved %s, "+
			"restore its data: kubectl chroma restore latest --of %[3]s --into %s -n apps", of, tc.list, tc.from, tc.into)
		got := foundNoBackup(proofAmong(t, of, "old/demo", "apps/shop", "apps/vald:faces", "My laptop"))
		if diff := cmp.Diff(want, got.Message); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

func TestManyOtherBackupsFitIntoMessage(t *testing.T) {
	hosts := make([]string, 100)
	for i := range hosts {
		hosts[i] = fmt.Sprintf("%063d/%063d", i, i)
	}
	text, err := json.Marshal(foundNoBackup(proofAmong(t, hosts[0], hosts[1:]...), "--replace"))
	if err != nil || len(text) > longestMessage || !strings.Contains(string(text), "and 94 more.") {
		t.Errorf("got %d bytes (%v): %s", len(text), err, text)
	}
}
