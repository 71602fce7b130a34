package agent

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// zeroPage overwrites the first leaf of a table, and returns a function that undoes this.
func zeroPage(t *testing.T, folder, table string) (undo func()) {
	t.Helper()
	db, err := sqlite.OpenStopped(t.Context(), folder)
	must(t, err)
	page, err := db.Number(t.Context(), `SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf' ORDER BY path LIMIT 1`, table)
	must(t, err, db.Close())
	content := make([]byte, 4096)
	swap := func() {
		path := filepath.Join(folder, sqlite.Database)
		text, err := os.ReadFile(path)
		must(t, err)
		before := slices.Clone(text[(page-1)*4096:][:4096])
		copy(text[(page-1)*4096:], content)
		content = before
		must(t, os.WriteFile(path, text, 0o600))
	}
	swap()
	return swap
}

func (f fixture) stored() state.State {
	f.Helper()
	stored, err := state.Read(f.folder)
	must(f, err)
	return stored
}

func TestDamageThatBackupFindsLasts(t *testing.T) {
	skip.Below(t, level.All)
	s := startShipping(t, version)
	s.upsert("old", 0, 500)
	want := contentsOf(t, s.chroma)
	s.awaitSaved()
	s.stop()
	undo := zeroPage(t, s.folder, "embedding_metadata")
	s.fixture = s.serve()
	_, err := s.chroma.Get(t.Context(), s.collection, client.Selection{Include: []string{"metadatas"}})
	if got := s.stored().Status(); err == nil || got.State != v1alpha1.VolumeIntact {
		t.Fatalf("want damage that a quick start does not find, got %+v and the error %v", got, err)
	}

	wantEnd(t, s.secret, s.arguments(t), int(report.CodeDamaged), string(finding.SaysDamage), "The agent now checks")
	s.await("a report of the damage", func() bool { return s.stored().IsDamaged() && s.stored().Changed })
	wantEnd(t, s.secret, s.arguments(t), int(report.CodeDamaged), string(finding.SaysDamage), "gives no copy")

	later, err := s.chroma.CreateCollection(t.Context(), client.Collection{Name: "later"})
	must(t, err, s.chroma.Add(t.Context(), later.ID, documents("old", 0, 5)))
	all, err := s.chroma.Collections(t.Context())
	must(t, err)
	later = all[slices.IndexFunc(all, func(c client.Collection) bool { return c.ID == later.ID })]
	want["later"] = []any{later, byID(t, s.chroma, later.ID), []string(nil)}
	s.awaitSaved()
	s.stop()

	var got []v1alpha1.VolumeState
	for _, before := range []func(){func() {}, func() {}, undo} {
		before()
		status, _ := prepare(t, s.folder, version)
		got = append(got, status.State)
	}
	if diff := cmp.Diff([]v1alpha1.VolumeState{v1alpha1.VolumeDatabaseDamaged, v1alpha1.VolumeDatabaseDamaged, v1alpha1.VolumeIntact}, got); diff != "" {
		t.Errorf("two starts, and one with the page: -want, +got:\n%s", diff)
	}
	s.wantRestored(want)
}

func TestAgentFindsDamageByItself(t *testing.T) {
	skip.Below(t, level.All)
	f := start(t, 500)
	f.stop()
	for table, isAtStart := range map[string]bool{"sqlite_schema": true, "migrations": true, "acquire_write": true, "max_seq_id": true, "segments": false} {
		t.Run(table, func(t *testing.T) {
			s := shipping{TB: t, folder: t.TempDir()}
			must(t, os.CopyFS(s.folder, os.DirFS(f.folder)))
			zeroPage(t, s.folder, table)
			if !isAtStart {
				_, stop := watch(t, s.folder, "--server=http://"+server.FreeAddress(t))
				s.await("a report of the damage", func() bool { return s.stored().IsDamaged() })
				stop()
			}
			if status, code := prepare(t, s.folder, version); status.State != v1alpha1.VolumeDatabaseDamaged || code != 0 || !s.stored().IsDamaged() {
				t.Errorf("want damage that the volume remembers, got %+v with the exit code %d", status, code)
			}
		})
	}
}
