package watch

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestOnlyOwnCheckProvesDamage(t *testing.T) {
	s := sidecarWith(Watch{Folder: t.TempDir()})
	db, err := sqlite.Create(t.Context(), s.Folder)
	must(t, err)
	must(t, db.Exec(t.Context(), `CREATE TABLE records (id)`), db.Close())
	must(t, state.Update(s.Folder, func(s *state.State) { s.Stall = &state.Stall{Restart: true} }))
	if err := s.checkDatabase(t.Context()); err != nil || s.knownDamage() != "" {
		t.Errorf("a healthy database: want no damage, got %q: %v", s.knownDamage(), err)
	}
	file := filepath.Join(s.Folder, sqlite.Database)
	must(t, os.Truncate(file, 4096), os.Truncate(file, 8192))
	checkErr := s.checkDatabase(t.Context())
	stored, err := state.Read(s.Folder)
	must(t, err)
	if got := stored.Status(); got == nil || got.State != v1alpha1.VolumeDatabaseDamaged || got.Restart {
		t.Errorf("a page of zeros: want damage instead of the stall, got %+v: %v", got, checkErr)
	}
}
