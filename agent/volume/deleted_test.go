package volume_test

import (
	"bytes"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const defaultDatabases = "/tenants/default_tenant/databases"

// endSecond waits for the next second, and returns the one that has ended.
func endSecond() time.Time {
	ended := time.Now().Truncate(time.Second)
	time.Sleep(time.Until(ended.Add(time.Second + 20*time.Millisecond)))
	return ended
}

// rewindCopy of a running server.
func rewindCopy(t *testing.T, from string, at time.Time) (string, log.Rewound, error) {
	t.Helper()
	copied, folder := &bytes.Buffer{}, t.TempDir()
	must(t, snapshot.Export(t.Context(), from, copied))
	must(t, snapshot.Import(folder, copied))
	done, err := snapshot.Rewind(t.Context(), folder, snapshot.Moment{At: at})
	return folder, done, err
}

// notes is a server with a collection of this name, and all that a client sees of it.
type notes struct {
	nightly

	settings map[string]any
	content  content
	at       time.Time
}

func startNotes(t *testing.T, version string) *notes {
	t.Helper()
	n := &notes{t: t, folder: t.TempDir()}
	n.serve(version, n.folder)
	must(t, keeper.Keep(t.Context(), n.folder))
	for _, name := range []string{"notes", "other"} {
		_, err := n.chroma.CreateCollection(t.Context(), client.Collection{
			Name: name, Metadata: map[string]any{"old": 1}, Configuration: []byte(`{"hnsw":{"space":"ip","ef_construction":8,"max_neighbors":6}}`),
		})
		must(t, err)
	}
	n.modify("notes", map[string]any{"new_metadata": map[string]any{"owner": "secret-owner", "open": true, "share": 0.5}})
	fill(t, n.chroma, "notes", 0)
	n.keep(0) // Merged entries must come back too.
	fill(t, n.chroma, "notes", 1100)
	n.settings, n.content = n.look("notes")
	n.at = endSecond()
	return n
}

func (n *notes) serve(version, folder string) v1alpha1.VolumeStatus {
	status, err := prepare.Run(n.t.Context(), folder, optionsFor(n.t, "chroma="+version))
	must(n.t, err)
	n.running = server.Start(n.t, server.Require(n.t, version), server.Options{Volume: folder})
	n.chroma = patientClient(n.running)
	return status
}

func (n *notes) call(method, path string, body any) {
	must(n.t, n.chroma.Call(n.t.Context(), method, defaultDatabases+path, body, nil))
}

func (n *notes) modify(name string, change map[string]any) {
	c, err := n.chroma.Collection(n.t.Context(), name)
	must(n.t, err)
	n.call(http.MethodPut, "/default_database/collections/"+c.ID, change)
}

func (n *notes) look(name string) (settings map[string]any, _ content) {
	must(n.t, n.chroma.Call(n.t.Context(), http.MethodGet, defaultDatabases+"/default_database/collections/"+name, nil, &settings))
	delete(settings, "name")
	return settings, contentOf(n.t, n.chroma, name)
}

func (n *notes) remove() { n.call(http.MethodDelete, "/default_database/collections/notes", nil) }

func TestDeletedCollectionComesBack(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	removeDatabase := func(n *notes) { n.call(http.MethodDelete, "/default_database", nil) }
	for name, tc := range map[string]struct {
		version string
		mistake func(*notes)
		want    string
	}{
		"Collection":    {testVersion, (*notes).remove, "notes"},
		"WithoutSchema": {"1.1.1", (*notes).remove, "notes"},
		"Database":      {testVersion, removeDatabase, "notes"},
		"LaterWrites":   {testVersion, func(n *notes) { fill(n.t, n.chroma, "notes", 2000); n.remove(); n.restart(options()) }, "notes"},
		"CreatedAgain": {testVersion, func(n *notes) {
			removeDatabase(n)
			n.call(http.MethodPost, "", map[string]any{"name": "default_database"})
			n.call(http.MethodPost, "/default_database/collections", map[string]any{"name": "notes"})
			fill(n.t, n.chroma, "notes", 0)
		}, "notes"},
		"EmptiedMetadata": {testVersion, func(n *notes) {
			n.modify("notes", map[string]any{"new_metadata": map[string]any{"owner": nil}})
			n.settings, _ = n.look("notes")
			n.remove()
		}, "notes"},
		"NameTaken": {testVersion, func(n *notes) { n.remove(); n.modify("other", map[string]any{"new_name": "notes"}) }, "notes-deleted-ID"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNotes(t, tc.version)
			tc.mistake(n)
			n.keep(time.Hour)
			after := endSecond()
			if _, done, err := rewindCopy(t, n.folder, after); err != nil || len(done.Revived)+len(done.Lost) > 0 {
				t.Errorf("after the deletion, want no deleted collection, got %+v, %v", done, err)
			}
			folder, done, err := rewindCopy(t, n.folder, n.at)
			must(t, err)
			if len(done.Revived) == 0 || len(done.Collections) != 2 {
				t.Fatalf("want both collections, got %+v", done)
			}
			server.StopClean(t, n.running)
			if status := n.serve(tc.version, folder); status.State != v1alpha1.VolumeIntact && status.State != v1alpha1.VolumeIndexRebuilt {
				t.Errorf("want protected data, got %+v", status)
			}
			id, _ := n.settings["id"].(string)
			restored := strings.Replace(tc.want, "ID", id[:8], 1)
			settings, content := n.look(restored)
			if diff := cmp.Diff(n.settings, settings) + cmp.Diff(n.content, content); diff != "" {
				t.Errorf("-want, +got:\n%.2000s", diff)
			}
			if fill(t, n.chroma, restored, 5000); len(contentOf(t, n.chroma, restored)) <= len(content) {
				t.Error("want new writes to take effect")
			}
		})
	}
}

func TestDeletedCollectionEnds(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	type result struct {
		Restore           string
		Entries, Settings bool
	}
	const edit = `DELETE FROM embeddings_queue WHERE seq_id = (SELECT min(seq_id) FROM embeddings_queue)`
	for name, tc := range map[string]struct {
		steps func(*notes)
		want  result
	}{
		"WithinHistory": {func(n *notes) { n.remove(); n.keep(time.Hour) }, result{"revived", true, true}},
		"AfterHistory":  {func(n *notes) { n.remove(); n.keep(0) }, result{Restore: "refused"}},
		"EditedBefore":  {func(n *notes) { n.number(edit); n.remove() }, result{Restore: "lost", Settings: true}},
		"EditedAfter":   {func(n *notes) { n.remove(); n.number(edit); n.keep(time.Hour) }, result{Restore: "lost", Settings: true}},
		"OlderErasure": {func(n *notes) {
			n.remove()
			n.number(`UPDATE function_chroma_history SET since = unixepoch()`)
			n.number(`DELETE FROM embeddings_queue WHERE substr(topic, -36) NOT IN (SELECT id FROM collections)`)
		}, result{Restore: "refused"}},
		"Erasure": {func(n *notes) {
			n.remove()
			erasing := options()
			erasing.Erase = erase.Erasure{Request: "1"}
			status := n.restart(erasing)
			file, err := os.ReadFile(filepath.Join(n.folder, "chroma.sqlite3"))
			if err != nil || status.Compact.State != v1alpha1.CompactErased || bytes.Contains(file, []byte("secret-owner")) {
				n.t.Errorf("want erased settings, got %+v, %v", status.Compact, err)
			}
		}, result{Restore: "refused"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := startNotes(t, testVersion)
			tc.steps(n)
			endSecond()
			got := result{Entries: n.entries() > 0, Settings: n.number(`SELECT count(*) FROM function_chroma_settings`) > 0}
			switch _, done, err := rewindCopy(t, n.folder, n.at); {
			case errors.As(err, &log.NotCoveredError{}):
				got.Restore = "refused"
			case err != nil:
				t.Fatal(err)
			case len(done.Lost) > 0:
				got.Restore = "lost"
			case len(done.Revived) > 0:
				got.Restore = "revived"
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// A script, or a write during the deletion, leaves the position of a deleted collection.
func TestErasureRemovesLogDespiteLeftPosition(t *testing.T) {
	t.Parallel()
	n, _ := afterNights(t, 1)
	erasing := options()
	n.number(`DELETE FROM collections`)
	erasing.Erase.Request = "1"
	got := n.prepare(erasing).Compact.State
	file, err := os.ReadFile(filepath.Join(n.folder, "chroma.sqlite3"))
	if found := bytes.Contains(file, []byte("night 1")); err != nil || found || got != v1alpha1.CompactErased {
		t.Errorf("want Erased and no document, got %s and a document: %t, %v", got, found, err)
	}
}

func TestDeletedCollectionGivesWay(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	folder, _ := smallVolume(t)
	n := startNightly(t, folder, 2000)
	n.restart(options())
	n.write(8)
	at := endSecond()
	must(t, n.chroma.DeleteCollection(t.Context(), "documents"))
	if n.keep(time.Hour); n.entries() != 8*nightlyRecords {
		t.Fatalf("with space, want all entries, got %d", n.entries())
	}
	disk, err := filesystem.Read(folder)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free)-3<<20), 0o600))
	if n.keep(time.Hour); n.entries() != 0 {
		t.Errorf("without space, want no entries, got %d", n.entries())
	}
	if _, done, err := rewindCopy(t, folder, at); err != nil || len(done.Lost) != 1 {
		t.Errorf("want a restore that names the lost collection, got %+v, %v", done, err)
	}
}

// TestDeletedCollectionWithoutDimensionComesBack: the server has applied none of its entries, so it has no position.
func TestDeletedCollectionWithoutDimensionComesBack(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for _, version := range []string{testVersion, server.VecturaDB} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			s := newShared(t)
			s.start(version)
			s.create("docs", false)
			must(t, s.chroma.Delete(t.Context(), s.id("docs"), client.Selection{IDs: []string{"missing"}}))
			at := endSecond()
			s.call(http.MethodDelete, "/docs", nil, nil)
			endSecond()
			copied := s.restore(at)
			copied.start(version)
			copied.write("docs", "add", "a", `null`)
			copied.want("docs", map[string]string{"a": `null`})
		})
	}
}
