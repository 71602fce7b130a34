package volume_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/prepare"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// nightly is a server with a job that writes the same records again and again.
type nightly struct {
	t          *testing.T
	folder     string
	running    *server.Server
	chroma     *client.Client
	collection string
	dimension  int
	nights     int
}

const nightlyRecords = 100

func startNightly(t *testing.T, folder string, dimension int) *nightly {
	t.Helper()
	n := &nightly{t: t, folder: folder, dimension: dimension}
	n.start(options())
	collection, err := n.chroma.CreateCollection(t.Context(), client.Collection{
		Name: "documents", Configuration: []byte(`{"hnsw":{"sync_threshold":100,"ef_construction":4,"max_neighbors":4}}`),
	})
	must(t, err)
	n.collection = collection.ID
	return n
}

func (n *nightly) prepare(options prepare.Options) v1alpha1.VolumeStatus {
	status, err := prepare.Run(n.t.Context(), n.folder, options)
	must(n.t, err)
	return status
}

func (n *nightly) start(options prepare.Options) v1alpha1.VolumeStatus {
	status := n.prepare(options)
	n.running = server.Start(n.t, server.Require(n.t, testVersion), server.Options{Volume: n.folder})
	n.chroma = patientClient(n.running)
	must(n.t, keeper.Keep(n.t.Context(), n.folder))
	return status
}

func (n *nightly) restart(options prepare.Options) v1alpha1.VolumeStatus {
	server.StopClean(n.t, n.running)
	return n.start(options)
}

func (n *nightly) write(nights int) {
	for range nights {
		n.nights++
		records, random := client.Records{}, rand.New(rand.NewPCG(uint64(n.nights), 0))
		for i := range nightlyRecords {
			vector := make([]float32, n.dimension)
			for k := range vector {
				vector[k] = float32(random.IntN(100))
			}
			records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, vector)
			records.Documents = append(records.Documents, new(fmt.Sprint("night ", n.nights)))
		}
		must(n.t, n.chroma.Upsert(n.t.Context(), n.collection, records))
	}
}

// number that a statement returns, beside the server.
func (n *nightly) number(statement string, arguments ...any) (found int64) {
	v, err := chromadb.OpenAny(n.t.Context(), n.folder, sqlite.OpenRunning)
	must(n.t, err)
	must(n.t, v.Write(n.t.Context(), sqlite.Write{Timeout: time.Minute}, func(v sqlite.Writer) (err error) {
		found, err = v.Number(n.t.Context(), statement, arguments...)
		return err
	}))
	must(n.t, v.Close())
	return found
}

func (n *nightly) entries() int64 { return n.number(`SELECT count(*) FROM embeddings_queue`) }

// date the entries of each night, this long ago. The history begins long before.
func (n *nightly) date(now time.Time, ago ...time.Duration) {
	for night, ago := range ago {
		n.number(`UPDATE embeddings_queue SET created_at = datetime(?, 'unixepoch') WHERE (seq_id - 1) / ? = ?`, now.Add(-ago).Unix(), nightlyRecords, night)
	}
	n.number(`DELETE FROM function_chroma_edits`) // The dates stand for the clock.
	n.number(`UPDATE function_chroma_history SET since = ?`, now.Add(-1000*time.Hour).Unix())
	n.number(`UPDATE function_chroma_collections SET created = 1`)
}

// keep until nothing is due.
func (n *nightly) keep(history time.Duration) {
	k := keeper.Keeper{Folder: n.folder, History: history}
	for wait := time.Duration(0); wait == 0; {
		var err error
		if wait, err = k.Keep(n.t.Context()); (err != nil) != (history < 0) {
			n.t.Fatalf("want an error only for a negative history, got %v", err)
		}
	}
	must(n.t, k.Close())
}

// look at the free space, and set the brake.
func (n *nightly) look() {
	n.lookWith(brake.NewGuard(n.folder))
}

func (n *nightly) lookWith(guard *brake.Guard) {
	gauge := keeper.Gauge{Folder: n.folder, Name: "apps/demo-1", Guard: guard, State: &sync.Mutex{}, Memory: func() (_, _, _ int64) { return 0, 0, 0 }}
	must(n.t, gauge.Look(n.t.Context()))
}

// nightAt returns the night whose documents a restore to a time has, and the number of misplaced writes.
func (n *nightly) nightAt(at time.Time) (string, int) {
	copied, folder := &bytes.Buffer{}, n.t.TempDir()
	must(n.t, snapshot.Export(n.t.Context(), n.folder, copied))
	must(n.t, snapshot.Import(folder, copied))
	done, err := snapshot.Rewind(n.t.Context(), folder, snapshot.Moment{At: at})
	if errors.As(err, &log.NotCoveredError{}) {
		return "not covered", 0
	}
	must(n.t, err)
	v, err := chromadb.Open(n.t.Context(), folder, sqlite.OpenStopped)
	must(n.t, err)
	defer v.Close()
	night := ""
	must(n.t, v.Each(n.t.Context(), func(row sqlite.Scanner) error { return row.Scan(&night) },
		`SELECT count(*) || ' of ' || coalesce(group_concat(DISTINCT string_value), '') FROM embedding_metadata`))
	return night, done.Misplaced
}

func TestCompactionKeepsHistory(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	const hour, future = time.Hour, -5000 * time.Hour
	type restored struct {
		Night     string
		Misplaced int
	}
	for name, test := range map[string]struct {
		history time.Duration
		ago     []time.Duration
		// entries that stay. The last night has the newest entry, which is never merged.
		entries  int64
		restores map[time.Duration]restored
	}{
		"AllYoung": {48 * hour, []time.Duration{40 * hour, 30 * hour, 20 * hour, 10 * hour}, 400, map[time.Duration]restored{
			41 * hour: {Night: "0 of "}, 30 * hour: {Night: "100 of night 2"}, 30*hour + time.Second: {Night: "100 of night 1"},
		}},
		"SomeOld": {48 * hour, []time.Duration{90 * hour, 70 * hour, 50 * hour, 10 * hour}, 200, map[time.Duration]restored{
			50*hour + time.Second: {Night: "not covered"}, 50 * hour: {Night: "100 of night 3"}, hour: {Night: "100 of night 4"}, -hour: {Night: "not covered"},
		}},
		"OnlyThePresent": {0, []time.Duration{4 * hour, 3 * hour, 2 * hour, hour}, 101, map[time.Duration]restored{
			hour + time.Second: {Night: "not covered"}, hour: {Night: "100 of night 4"},
		}},
		"ClockWasAhead": {48 * hour, []time.Duration{90 * hour, future, 50 * hour, 10 * hour}, 200, map[time.Duration]restored{
			20 * hour: {Night: "100 of night 3"},
		}},
		"OneDateInTheFuture": {48 * hour, []time.Duration{40 * hour, future, 20 * hour, 10 * hour}, 400, map[time.Duration]restored{
			30 * hour: {Night: "100 of night 1"}, 15 * hour: {Night: "100 of night 3", Misplaced: 100},
		}},
		"NegativeHistory": {-hour, []time.Duration{4 * hour, 3 * hour, 2 * hour, hour}, 400, nil},
		"ClockIsBehind":   {48 * hour, []time.Duration{future, future, future, future}, 400, nil},
		"ClockWentBack": {48 * hour, []time.Duration{40 * hour, 20 * hour, 30 * hour, 10 * hour}, 400, map[time.Duration]restored{
			25 * hour: {Night: "100 of night 1", Misplaced: 100}, 15 * hour: {Night: "100 of night 3"},
		}},
		"YoungEntryShieldsOlderOnes": {48 * hour, []time.Duration{90 * hour, 20 * hour, 900 * hour, 10 * hour}, 400, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, now := startNightly(t, t.TempDir(), 2), time.Now()
			n.write(len(test.ago))
			n.date(now, test.ago...)
			n.keep(test.history)
			if got := n.entries(); got != test.entries {
				t.Errorf("want %d entries, got %d", test.entries, got)
			}
			for ago, want := range test.restores {
				got := restored{}
				got.Night, got.Misplaced = n.nightAt(now.Add(-ago))
				if diff := cmp.Diff(want, got); diff != "" {
					t.Errorf("%s ago: -want, +got:\n%s", ago, diff)
				}
			}
		})
	}
}

// TestCompactionLeavesUnindexedEntries: the server reads them again at its next start.
func TestCompactionLeavesUnindexedEntries(t *testing.T) {
	t.Parallel()
	n := startNightly(t, t.TempDir(), 2)
	n.write(2)
	must(t, n.chroma.Delete(t.Context(), n.collection, client.Selection{IDs: []string{"1", "2"}}))
	n.keep(0)
	if got := n.entries(); got != nightlyRecords+2 {
		t.Errorf("want one entry for each record, and both deletions, got %d", got)
	}
}

func TestUnknownServersAreNotCompacted(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"chroma=1.99.0", "vecturadb=1.0.0-preview.9"} {
		t.Run(version, func(t *testing.T) {
			quickCases(t, "chroma=1.99.0")
			t.Parallel()
			n, _ := afterNights(t, 3)
			next := optionsFor(t, version)
			next.Erase.Request = "1"
			status := n.start(next)
			n.keep(0)
			found, err := keeper.Describe(t.Context(), n.folder)
			must(t, err)
			if n.entries() != 300 || !strings.Contains(found.NotCompacted, next.Wanted.Title()) || found.Compact != nil {
				t.Errorf("want all entries, and the reason, got %d, %+v", n.entries(), found)
			}
			if status.Compact == nil || status.Compact.State != v1alpha1.CompactUnsupported {
				t.Errorf("want an unsupported request, got %+v", status.Compact)
			}
		})
	}
}

// TestHistoryGivesWayFirst on a volume of 32 MB, where each night takes 0.8 MB.
func TestHistoryGivesWayFirst(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	folder, _ := smallVolume(t)
	n := startNightly(t, folder, 2000)
	want := func(when string, state v1alpha1.VolumeState, shortened bool) {
		t.Helper()
		found, err := keeper.Describe(t.Context(), folder)
		must(t, err)
		if got := found.Prepared; got.State != state || got.HistoryShortened != shortened || found.HistorySince.IsZero() != (state == v1alpha1.VolumeLogIncomplete) {
			t.Fatalf("%s: want %s, shortened %t, got %+v, %+v", when, state, shortened, got, found)
		}
	}
	occupy := func(size int) { must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, size), 0o600)) }
	n.restart(options())
	occupy(10 << 20)
	n.write(3)
	n.keep(time.Hour)
	want("with space", v1alpha1.VolumeIntact, false)
	time.Sleep(time.Second) // The history has whole seconds.
	for range 20 {
		n.write(1)
		n.keep(time.Hour)
		n.look()
	}
	want("after more writes than fit", v1alpha1.VolumeIntact, true)
	if got := n.entries(); got < 5*nightlyRecords {
		t.Errorf("want as much history as fits, got %d entries", got)
	}
	if _, changed := keeper.Changed(folder); !changed {
		t.Error("want a report of the shorter history")
	}

	time.Sleep(2 * time.Second)
	n.keep(time.Second)
	want("with a history that fits", v1alpha1.VolumeIntact, false)
	content := contentOf(t, n.chroma, "documents")
	if status := n.restart(options()); status.State != v1alpha1.VolumeIntact {
		t.Errorf("want the free pages to count, got %+v", status)
	}
	erase := options()
	erase.Erase.Request = "1"
	disk, err := filesystem.Read(folder)
	must(t, err)
	occupy(10<<20 + int(disk.Free) - 5<<20)
	before := n.entries()
	if got := n.restart(erase).Compact; got.State != v1alpha1.CompactNoSpace || got.Needed < 8<<20 || n.entries() != before {
		t.Errorf("want no change without space, got %+v", got)
	}
	occupy(0)
	erase.Erase.Request = "2"
	if got := n.restart(erase).Compact; got.State != v1alpha1.CompactErased || got.Freed < 5<<20 {
		t.Errorf("want the space back, got %+v", got)
	}

	disk, err = filesystem.Read(folder)
	must(t, err)
	occupy(int(disk.Free - disk.Size/10))
	n.keep(time.Hour)
	if status := n.restart(options()); status.State != v1alpha1.VolumeIntact || status.Needs == nil || status.Needs.Size == 0 {
		t.Errorf("if the present data does not fit: want the protection, and a larger size, got %+v", status)
	}
	occupy(0)
	n.restart(options())
	if diff := cmp.Diff(content, contentOf(t, n.chroma, "documents")); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// TestFullVolumeIsProtectedAgain: an earlier agent has let the history fill the volume.
func TestFullVolumeIsProtectedAgain(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	for name, nightsWithoutLog := range map[string]int{"LogPurged": 2, "LogNotYetPurged": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			folder, occupy := smallVolume(t)
			n := startNightly(t, folder, 2000)
			n.write(12)
			occupy()
			n.number(`UPDATE embeddings_queue_config SET config_json_str = ?`, chromadb.SettingFor(true))
			must(t, keeper.Keep(t.Context(), folder))
			if s, err := state.Read(folder); err != nil || s.Prepared.State != v1alpha1.VolumeLogIncomplete {
				t.Fatalf("want a volume that is full, got %+v: %v", s.Prepared, err)
			}
			n.write(nightsWithoutLog)
			want := contentOf(t, n.chroma, "documents")
			status := n.restart(options())
			copied, backup := &bytes.Buffer{}, t.TempDir()
			must(t, errors.Join(snapshot.Export(t.Context(), folder, copied), snapshot.Import(backup, copied)))
			contents, err := snapshot.Verify(t.Context(), backup)
			if status.State != v1alpha1.VolumeIntact || err != nil || contents.History.From.IsZero() {
				t.Errorf("want protection and backups, got %+v, %+v: %v", status, contents, err)
			}
			server.StopClean(t, n.running)
			compareContent(t, server.Require(t, testVersion), backup, map[string]content{"documents": want})
		})
	}
}

// TestOldEntriesGiveWayToMissingVectors of another collection, although the volume is not full.
func TestOldEntriesGiveWayToMissingVectors(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	folder, _ := smallVolume(t)
	n := startNightly(t, folder, 2000)
	n.write(8)
	n.number(`UPDATE embeddings_queue_config SET config_json_str = ?`, chromadb.SettingFor(true))
	purged, err := n.chroma.CreateCollection(t.Context(),
		client.Collection{Name: "purged", Configuration: []byte(`{"hnsw":{"sync_threshold":100,"ef_construction":4}}`)})
	must(t, err)
	n.collection = purged.ID
	n.write(1)
	server.StopClean(t, n.running)
	v, err := chromadb.OpenAny(t.Context(), folder, sqlite.OpenStopped)
	must(t, err)
	must(t, errors.Join(v.Exec(t.Context(), `VACUUM`), v.Close()))
	disk, err := filesystem.Read(folder)
	must(t, err)
	must(t, os.WriteFile(filepath.Join(folder, filler), make([]byte, int(disk.Free-0.16*disk.Size)), 0o600))
	if status, err := prepare.Run(t.Context(), folder, options()); err != nil || status.State != v1alpha1.VolumeIntact {
		t.Errorf("want protection, got %+v: %v", status, err)
	}
}

// TestRewindKeepsEachDigit of the floats that the server had, so that filters find the same records.
func TestRewindKeepsEachDigit(t *testing.T) {
	t.Parallel()
	n, records, random := startNightly(t, t.TempDir(), 1), client.Records{}, rand.New(rand.NewPCG(1, 1))
	for i := range nightlyRecords {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{1})
		records.Metadatas = append(records.Metadatas, map[string]any{"x": random.NormFloat64() * math.Pow10(3*i-150)})
	}
	must(t, n.chroma.Add(t.Context(), n.collection, records))
	floats := func(folder string) (all []float64) {
		v, err := chromadb.OpenAny(t.Context(), folder, sqlite.OpenStopped)
		must(t, err)
		defer v.Close()
		must(t, v.Each(t.Context(), func(row sqlite.Scanner) error {
			all = append(all, 0)
			return row.Scan(&all[len(all)-1])
		}, `SELECT coalesce(float_value, int_value) FROM embedding_metadata ORDER BY 1`))
		return all
	}
	want, now, copied, folder := floats(n.folder), time.Now(), &bytes.Buffer{}, t.TempDir()
	must(t, n.chroma.Delete(t.Context(), n.collection, client.Selection{IDs: records.IDs}))
	n.date(now, 3*time.Hour, time.Hour)
	must(t, errors.Join(snapshot.Export(t.Context(), n.folder, copied), snapshot.Import(folder, copied)))
	_, err := snapshot.Rewind(t.Context(), folder, snapshot.Moment{At: now.Add(-2 * time.Hour)})
	if diff := cmp.Diff(want, floats(folder)); diff != "" || err != nil {
		t.Errorf("%v: -want, +got:\n%s", err, diff)
	}
}

// TestRequestSurvivesOlderAgent, which drops it from the state.
func TestRequestSurvivesOlderAgent(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	n, _ := afterNights(t, 1)
	erase := options()
	erase.Erase.Request = "1"
	want := n.start(erase).Compact
	n.write(2)
	server.StopClean(t, n.running)
	must(t, state.Update(n.folder, func(s *state.State) { s.Erased, s.Log = nil, state.LogVectors }))
	before := n.entries()
	if diff := cmp.Diff(want, n.prepare(erase).Compact) + cmp.Diff(before, n.entries()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

// TestUnappliedDeletionIsNotErased: the server was killed between its log and its tables.
func TestUnappliedDeletionIsNotErased(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	n, erase := startNightly(t, t.TempDir(), 2), options()
	n.write(1)
	n.number(`INSERT INTO embeddings_queue (operation, topic, id, metadata) SELECT ?, topic, id, '{}' FROM embeddings_queue WHERE seq_id = 1`, chromadb.OpDelete)
	for i, want := range []v1alpha1.CompactState{v1alpha1.CompactIncomplete, v1alpha1.CompactErased} {
		erase.Erase.Request = fmt.Sprint(i)
		if got := n.restart(erase).Compact; got.State != want {
			t.Errorf("want %s, got %+v", want, got)
		}
		if got := len(contentOf(t, n.chroma, "documents")); got != nightlyRecords-1 {
			t.Errorf("want the deletion applied, got %d records", got)
		}
	}
}

// TestCompactionWaitsForCheckpoint of the server, because of SQLite's WAL-reset bug.
func TestCompactionWaitsForCheckpoint(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	n := startNightly(t, t.TempDir(), 2)
	n.write(3)
	other, err := chromadb.OpenAny(t.Context(), n.folder, sqlite.OpenRunning)
	must(t, err)
	defer other.Close()
	k := keeper.Keeper{Folder: n.folder}
	defer k.Close()
	entries := func() int64 {
		count, err := other.Number(t.Context(), `SELECT count(*) FROM embeddings_queue`)
		must(t, err)
		return count
	}
	must(t, other.PauseCheckpoints(func() error {
		ctx, stop := context.WithTimeout(t.Context(), 2*time.Second)
		defer stop()
		_, err := k.Keep(ctx)
		if got := entries(); got != 300 {
			t.Errorf("want no commit during a checkpoint, got %d entries", got)
		}
		return err
	}))
	_, err = k.Keep(t.Context())
	if got := entries(); got != 101 || err != nil {
		t.Errorf("want a compaction after the checkpoint, got %d entries: %v", got, err)
	}
	if fixed, err := other.Number(t.Context(), `SELECT CAST(substr(sqlite_version(), 3) AS REAL) >= 51.3`); fixed != 1 || err != nil {
		t.Errorf("the agent makes checkpoints too, so it needs SQLite 3.51.3 or newer: %v", err)
	}
}

// Beside a reader, like a backup, SQLite cannot use its WAL again, so a compaction would take space.
func TestCompactionWaitsForLongReader(t *testing.T) {
	skip.Below(t, level.Merge)
	t.Parallel()
	n, _ := afterNights(t, 3)
	reader, err := chromadb.OpenAny(t.Context(), n.folder, sqlite.OpenStopped)
	must(t, err)
	defer reader.Close()
	must(t, reader.Snapshot(t.Context(), func() error {
		_, err := reader.Number(t.Context(), `SELECT count(*) FROM embeddings_queue`)
		n.number(`INSERT INTO function_chroma_erasures VALUES ('long', zeroblob(?))`, log.LongWAL*4096)
		n.keep(0)
		if got := n.entries(); got != 300 {
			t.Errorf("want no compaction beside the reader, got %d entries", got)
		}
		return err
	}))
	n.keep(0)
	if got := n.entries(); got != 101 {
		t.Errorf("want a compaction after the reader, got %d entries", got)
	}
}
