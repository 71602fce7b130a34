package history

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/immutable"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// sqlite3 runs the program of this name on the database in a folder, and returns what it prints.
func sqlite3(t *testing.T, folder, script string) string {
	t.Helper()
	if _, err := exec.LookPath("sqlite3"); err != nil {
		skip.CannotRunf(t, "needs the program sqlite3")
	}
	command, problems := exec.CommandContext(t.Context(), "sqlite3", "-bail", "-cmd", ".timeout 30000", sqlite.Database), &strings.Builder{}
	command.Dir, command.Stdin, command.Stderr = folder, strings.NewReader(script), problems
	output, err := command.Output()
	if err != nil {
		t.Fatalf("sqlite3 %.200q: %v: %s", script, err, problems)
	}
	return strings.TrimSpace(string(output))
}

var installOps = sync.OnceValues(func() (server.Ops, error) { return server.InstallOps(context.Background()) })

// chops runs a command of chromadb-ops on a folder.
func chops(t *testing.T, folder, command string) {
	t.Helper()
	ops, err := installOps()
	if errors.Is(err, server.ErrUnavailable) {
		skip.CannotRunf(t, "needs the Python of .python-version, with pip and a C++ compiler: %v", err)
	}
	must(t, err)
	output, err := ops.Command(t.Context(), append(strings.Fields(command), "--yes", folder)...).CombinedOutput()
	// The tool cannot clean the log while a collection with hnsw:space in its metadata has no index. It then changes nothing.
	if err != nil && !strings.Contains(string(output), "in get_hnsw_index_ids") {
		t.Fatalf("chops %s: %v: %s", command, err, output)
	}
}

// inIndex selects the entries of the log that the index on disk has. Chroma alone needs none of them.
const inIndex = `seq_id < (SELECT m.seq_id FROM segments s JOIN max_seq_id m ON m.segment_id = s.id
	WHERE s.scope = 'VECTOR' AND s.collection = substr(topic, -36) AND typeof(m.seq_id) = 'integer')`

// deleteEntries as a user's script does: all that Chroma does not need, or some of them.
func deleteEntries(t *testing.T, random *rand.Rand, folder string) {
	t.Helper()
	which := pick(random, "true", "true", "seq_id % 3 = 0", "seq_id / 50 % 2 = 1", "operation = 3", "operation IN (1, 2)", "vector IS NULL")
	t.Log("delete entries where", which, sqlite3(t, folder, `DELETE FROM embeddings_queue WHERE `+which+` AND `+inIndex+`; SELECT changes();`))
}

// replaceDatabase by the file that a command of sqlite3 writes: .backup or .dump.
func replaceDatabase(t *testing.T, folder string, dump bool) {
	t.Helper()
	next := t.TempDir()
	// A dump cuts each text at its first NUL.
	if dump && sqlite3(t, folder, `SELECT EXISTS (SELECT 1 FROM embeddings_queue WHERE instr(CAST(id AS BLOB), x'00') OR instr(metadata, '\u0000'))
		OR EXISTS (SELECT 1 FROM embeddings WHERE instr(CAST(embedding_id AS BLOB), x'00'))
		OR EXISTS (SELECT 1 FROM embedding_metadata WHERE instr(CAST(string_value AS BLOB), x'00'));`) == "0" {
		t.Log("reload a dump")
		sqlite3(t, next, ".dbconfig defensive off\n"+sqlite3(t, folder, ".dump"))
	} else {
		sqlite3(t, folder, ".backup "+filepath.Join(next, sqlite.Database))
	}
	file := filepath.Join(folder, sqlite.Database)
	must(t, errors.Join(os.RemoveAll(file+"-wal"), os.RemoveAll(file+"-shm"), os.Rename(filepath.Join(next, sqlite.Database), file)))
}

// maintain the folder of a stopped server as its users do, by chance. It says whether the log has lost entries, or can lose them now.
func (h *history) maintain(random *rand.Rand) (edited bool) {
	h.t.Helper()
	if migrations, err := immutable.Migrations(h.t.Context(), h.folder); err != nil || migrations.Python() || random.IntN(2) == 0 {
		return false
	}
	entries := func() int { return h.count(h.copyOf(h.folder), `SELECT count(*) FROM embeddings_queue`) }
	before := entries()
	for range 1 + random.IntN(3) {
		step := pick(random, "VACUUM;", "ANALYZE;", "REINDEX;", "PRAGMA wal_checkpoint(TRUNCATE);", "PRAGMA journal_mode = DELETE;", "PRAGMA optimize;",
			".backup", ".dump", ".dump", "DELETE", "DELETE", "DELETE", "chops", "chops")
		h.t.Log("maintain:", step)
		switch step {
		case ".backup", ".dump":
			replaceDatabase(h.t, h.folder, step == ".dump")
			h.replaced = true
		case "DELETE":
			deleteEntries(h.t, random, h.folder)
		case "chops":
			command := pick(random, "wal clean", "wal clean", "wal clean", "wal config --purge=auto", "wal config --purge=off", "db clean", "fts rebuild")
			if level.Includes(level.All) && !h.foreign && (command != "fts rebuild" || h.version == server.OpsVersion) {
				// Its installation is slow, and it knows only Chroma.
				h.t.Log("chops", command)
				chops(h.t, h.folder, command)
				edited = edited || strings.HasSuffix(command, "auto")
			}
		default:
			sqlite3(h.t, h.folder, step)
		}
	}
	return edited || entries() != before
}

// poison the log with an entry that the server accepts and cannot apply. It returns the server after the next start.
func (h *history) poison(random *rand.Rand, w *writer, s *served) *served {
	h.t.Helper()
	places := slices.DeleteFunc(w.places(), func(p place) bool { return len(w.model[p]) == 0 })
	if len(places) == 0 {
		return s
	}
	p := pick(random, places...)
	_, collection, err := p.open(h.t, s.client())
	must(h.t, err)
	ids, metadata := []string{pick(random, slices.Sorted(maps.Keys(w.model[p]))...)}, map[string]any{}
	if random.IntN(3) > 0 {
		metadata["chroma:document"] = pick[any](random, 7, true, 0.5)
	} else {
		for i := range 6000 {
			metadata[fmt.Sprint("key", i)] = i
		}
	}
	began := time.Now()
	err = s.client().Call(h.t.Context(), http.MethodPost, p.path(collection.ID)+"/update", map[string]any{"ids": ids, "metadatas": []any{metadata}}, nil)
	h.t.Logf("a bad entry with %d keys in %s: %.100v", len(metadata), p, err)
	if refusal := (*client.Error)(nil); err == nil || errors.As(err, &refusal) && refusal.Status < http.StatusInternalServerError {
		h.t.Fatalf("want a write that the server cannot apply, got %v", err)
	}
	if len(metadata) == 1 { // The agent removes the key, so the update counts, and changes nothing.
		w.journal.add(began, request{place: p, verb: "update", ids: ids})
	}
	s.stop()
	h.boots-- // The container restarts on the same node.
	if status := h.prepare(h.folder); !strings.Contains(status.Message, "write") || h.protected && status.State != v1alpha1.VolumeIntact {
		h.t.Fatalf("want a repaired entry and a message about it, got %+v", status)
	}
	s = h.serveWithAgent(h.folder)
	s.view(p, nil) // The server applies the entry at the next request.
	return s
}
