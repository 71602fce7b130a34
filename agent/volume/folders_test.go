package volume_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

const tables = `CREATE TABLE collections (id TEXT); CREATE TABLE segments (id TEXT, collection TEXT)`

// TestLostDatabaseKeepsIndexes: a user moves a damaged database away, a server creates another one, and the repaired database comes back.
func TestLostDatabaseKeepsIndexes(t *testing.T) {
	const id, vectors = "0a1b2c3d-0000-4000-8000-000000000001", "data_level0.bin"
	folder := makeVolume(t, nil, tables, `INSERT INTO collections VALUES ('c'); INSERT INTO segments VALUES ('`+id+`', 'c')`)
	other := makeVolume(t, nil, tables)
	database, away := filepath.Join(folder, sqlite.Database), filepath.Join(t.TempDir(), sqlite.Database)
	must(t, os.Mkdir(filepath.Join(folder, id), 0o700))
	must(t, os.WriteFile(filepath.Join(folder, id, vectors), []byte("vectors"), 0o600))
	ofUser := filepath.Join(folder, id+".pdf")
	must(t, os.WriteFile(ofUser, nil, 0o600))

	must(t, os.Rename(database, away))
	_, err := prepare.Run(t.Context(), folder, options())
	must(t, err)
	if _, err := os.Stat(ofUser); err != nil {
		t.Errorf("the file of a user has lost its name: %v", err)
	}
	for _, next := range []string{filepath.Join(other, sqlite.Database), away} {
		must(t, os.Rename(next, database))
		v, err := chromadb.OpenAny(t.Context(), folder, sqlite.OpenStopped)
		must(t, err)
		must(t, repair.Clean(t.Context(), v))
		must(t, v.Close())
	}
	if text, err := os.ReadFile(filepath.Join(folder, id, vectors)); string(text) != "vectors" {
		t.Errorf("the index is lost: %v", err)
	}
}

func TestOnlyIndexesOfDeletedCollectionsAreRemoved(t *testing.T) {
	id := func(last string) string { return "0a1b2c3d-0000-4000-8000-00000000000" + last }
	living, deleted, inDeletedDatabase, older, ofUser := id("1"), id("2"), id("3"), id("4"), id("5")
	folder := makeVolume(t, nil, tables, `INSERT INTO collections VALUES ('c')`,
		`INSERT INTO segments VALUES ('`+living+`', 'c'), ('`+inDeletedDatabase+`', 'gone')`)
	want := []string{living, living + ".damaged", deleted + ".my-copy", ofUser, sqlite.Database, "lost-" + deleted, "lost-" + inDeletedDatabase, "lost-" + older}
	for _, name := range []string{
		living, living + ".damaged", living + ".tmp", living + ".partial", deleted, deleted + ".damaged-2", deleted + ".my-copy", "lost-" + deleted,
		inDeletedDatabase, "lost-" + inDeletedDatabase, older, ofUser,
	} {
		file := filepath.Join(folder, name, "header.bin")
		must(t, errors.Join(os.Mkdir(filepath.Dir(file), 0o700), os.WriteFile(file, nil, 0o600)))
		if name == older || name == inDeletedDatabase {
			must(t, os.Chtimes(file, time.Time{}, time.Now().Add(-time.Hour)))
		}
	}
	must(t, os.WriteFile(filepath.Join(folder, ofUser, "contract.pdf"), nil, 0o600))
	v, err := chromadb.OpenAny(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	must(t, errors.Join(repair.Clean(t.Context(), v), v.Close()))
	entries, err := os.ReadDir(folder)
	must(t, err)
	var got []string
	for _, entry := range entries {
		got = append(got, entry.Name())
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestOnlyFoldersThatUserHasSeenAreRemoved(t *testing.T) {
	const old, young = "11111111-1111-1111-1111-111111111111.damaged", "22222222-2222-2222-2222-222222222222.damaged"
	cases := map[string]struct {
		seen    []string
		state   v1alpha1.CompactState
		left    []string
		message string
	}{
		"AllSeen": {seen: []string{old, young}, state: v1alpha1.CompactErased},
		"SetAsideDuringThisStart": {
			seen: []string{old}, state: v1alpha1.CompactIncomplete, left: []string{old, young},
			message: "No folder was removed, because the agent set another index aside during this start.",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			folder := t.TempDir()
			for _, index := range []string{old, young} {
				must(t, os.Mkdir(filepath.Join(folder, index), 0o700))
			}
			result := erase.Erasure{Request: "1", RemoveFolders: true, Seen: tc.seen}.RunEmpty(folder)
			if diff := cmp.Diff([]any{tc.state, tc.message, tc.left}, []any{result.State, result.Message, repair.AsideFolders(folder)}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
