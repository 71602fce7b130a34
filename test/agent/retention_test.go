package agent

import (
	"testing"

	"github.com/function-chroma/function-chroma/agent/repository"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestEmptyChromaKeepsBackups: a user can notice only after many backups that the data was lost.
func TestEmptyChromaKeepsBackups(t *testing.T) {
	skip.Below(t, level.Merge)
	f := start(t, 500)
	secret := f.store.secret("demo", password)
	full := f.mustBackup(t, secret)
	if err := f.chroma.DeleteCollection(t.Context(), "documents"); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		wantLoss(t, f.mustSave(t, secret), full, "has 500 records")
	}
	f.environment(secret)
	stored, err := repository.Flags{Restic: restic(t)}.Open(t.TempDir()).List(t.Context())
	all := stored.Backups("apps/demo")
	if err != nil || len(all) != 3 || all[0].ID != full.Snapshot {
		t.Errorf("want the backup with the data and two without, got %+v: %v", all, err)
	}
}
