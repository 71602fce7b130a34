package history

import (
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/immutable"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestTimelines compacts, erases and restores volumes, and compares each result with what the clients wrote.
func TestTimelines(t *testing.T) {
	t.Parallel()
	skip.Below(t, level.All)
	main, _, _ := server.Requested()
	eachSeed(t, histories(len(beginnings)), func(t *testing.T, seed uint64) { live(t, seed, main) })
}

// live through a timeline. Main is the server that mostly runs, and can be empty.
func live(t *testing.T, seed uint64, main string) {
	t.Helper()
	l := newTimeline(t, seed)
	// In hnswlib, an update can overwrite the links to a record that another thread adds. Among three records, that is a third of the recall.
	l.servers, l.environment = newLineup(t, main), []string{server.OneIndexThread}
	for _, agent := range beginnings[seed%uint64(len(beginnings))] {
		l.run(agent)
	}
	for range 1 + l.IntN(2) {
		l.run(pick(l.Rand, agentNow, agentNow, agentNow, agentNow, agentLater, agentWithoutLog, agentFirst))
	}
	l.needed = needMain
	l.run(agentNow)
}

// TestPurgedDeletionIsNoHistory: Chroma has deleted the log of records that are gone, and what is left looks like the log of a new collection.
func TestPurgedDeletionIsNoHistory(t *testing.T) {
	t.Parallel()
	l := newLeak(t, "1.5.9", true)
	s := l.serve(l.folder)
	l.writer.chroma = s.client()
	const quiet, emptied = place("default_tenant/default_database/quiet"), place("default_tenant/default_database/emptied")
	l.create(quiet, "l2", 1000)(l.secrets.request(quiet, "add", public, []string{"a"}, true))
	send := l.create(emptied, "l2", 5)
	send(l.secrets.request(emptied, "add", public, []string{"a", "b"}, true))
	at := time.Now()
	nextSecond()
	send(request{place: emptied, verb: "delete", ids: []string{"a", "b"}})
	send(l.secrets.request(emptied, "add", public, []string{"c"}, true))
	s.stop()
	l.prepare(l.folder)
	_, err := snapshot.Rewind(t.Context(), backUp(t, l.folder).unpack(t), snapshot.Moment{At: at})
	if _, refused := errors.AsType[log.NotCoveredError](err); !refused {
		t.Errorf("want no restore of a time whose records the log lacks, got %v", err)
	}
}

// TestCompactionKeepsLaterAdditionsApart: a compaction also reads entries that need no merge. A restore must still remove them.
func TestCompactionKeepsLaterAdditionsApart(t *testing.T) {
	t.Parallel()
	l := newLeak(t, "1.5.9", true)
	l.prepare(l.folder)
	s := l.serveWithAgent(l.folder)
	l.writer.chroma = s.client()
	send := l.create(docs, "l2", 2)
	for _, ids := range [][]string{{"a", "b"}, {"a"}} {
		send(l.secrets.request(docs, "upsert", public, ids, true))
	}
	at := time.Now()
	nextSecond()
	send(l.secrets.request(docs, "add", public, []string{"c", "d", "e"}, true))
	l.compact(0)
	folder := backUp(t, l.folder).unpack(t)
	s.stop()
	done, err := snapshot.Rewind(t.Context(), folder, snapshot.Moment{At: at})
	must(t, err)
	l.judgeRestore(folder, at.Unix(), done)
}

// TestDeletionSurvivesCompactionAndKill: the index on disk still has the deleted record, so the server needs the deletion from the log.
func TestDeletionSurvivesCompactionAndKill(t *testing.T) {
	t.Parallel()
	l := newLeak(t, "1.5.9", true)
	l.prepare(l.folder)
	s := l.serveWithAgent(l.folder)
	l.writer.chroma = s.client()
	send := l.create(docs, "l2", 4)
	for range 2 {
		send(l.secrets.request(docs, "upsert", public, []string{"a", "b", "c", "d"}, true))
	}
	send(request{place: docs, verb: "delete", ids: []string{"a", "b"}})
	l.compact(0)
	s.stop()
	s.want("with the server alone", l.writer.journal.contents())
}

// An agent prepares the volume for one server.
type agent string

const (
	agentNone       agent = "no agent"
	agentFirst      agent = "the agent of " + firstRelease
	agentLater      agent = "the agent of a later release"
	agentNow        agent = "the agent"
	agentWithoutLog agent = "the agent with keepLog: false"
	// chroma0 replaces the empty volume by a folder of Chroma 0.x.
	chroma0 agent = "Chroma 0.x"
)

// beginnings of the timelines, in turn.
var beginnings = [][]agent{{agentNow}, {agentNow}, {agentNone}, {agentNone, agentFirst}, {agentFirst}, {chroma0}, {agentWithoutLog}, {agentLater}}

// A timeline is the life of a volume, and of the volumes that are restored from it.
type timeline struct {
	*rand.Rand
	history

	writer *writer
	// user decides on maintenance and on bad entries.
	user *rand.Rand
	// servers that can still run, and what the next start needs.
	servers *lineup
	needed  need
	// first is the first second that the journal knows.
	first int64
	// promised is the second from which on a backup must restore each time. The value present promises nothing.
	promised int64
	// undated collections were created while the agent kept no history. It cannot know since when they exist without records.
	undated map[place]bool
	// oldIndexes were written by Chroma 0.x. The first agent takes them for damaged.
	oldIndexes bool
	// release whose agent prepares the next start in place of today's.
	release string
	// editedCopy says that the backup of a restore has lost entries.
	editedCopy bool
	// needsLog says that only the log shows which sparse vectors the clients of the last server have removed.
	needsLog bool
	// ended says that an excuse has accepted a lost update, so no further server runs.
	ended bool
}

func newTimeline(t *testing.T, seed uint64) *timeline {
	t.Helper()
	random := rand.New(rand.NewPCG(seed, 1))
	return &timeline{
		Rand: random, t: t, folder: t.TempDir(), writer: &writer{Rand: random, t: t, model: model{}, plain: true, withoutNUL: seed%3 == 2},
		user:    rand.New(rand.NewPCG(seed, 3)),
		servers: newLineup(t, ""), first: time.Now().Unix(), promised: present, undated: map[place]bool{},
	}
}

// run one server until it is killed.
func (l *timeline) run(with agent) {
	if l.ended {
		return
	}
	if with == chroma0 {
		l.beginWithChroma0()
		return
	}
	with = l.choose(with)
	l.t.Logf("serve %s with %s", l.version, with)
	l.writer.keepsDropped = with == agentNow && l.release == ""
	for i := range l.writer.dropped {
		l.writer.dropped[i].kept = l.writer.dropped[i].kept && l.writer.keepsDropped
	}
	s := l.start(with)
	if with == agentNow && l.release == "" && l.user.IntN(5) == 0 {
		s = l.poison(l.user, l.writer, s)
	}
	defer s.stop()
	if with != agentNone {
		s.emptied, s.normalized = l.writer.journal.emptied(), l.writer.forgotten.inIndex
		if l.ended = with == agentFirst && l.firstAgentMissedUpdate(s); l.ended {
			return
		}
		s.want("after the start", l.writer.journal.contents())
	}
	l.writer.use(s, l.version, l.servers)
	l.writer.guarded = with == agentNow || with == agentWithoutLog
	history, stop := pick(l.Rand, 0, 0, time.Second, 2*time.Second, time.Hour, time.Hour), func() {}
	if with == agentNow && l.writer.oneIn(2) {
		l.t.Log("compact during the writes, with a history of", history)
		stop = keepCompacting(l.t, l.folder, history)
	}
	s.created = l.write(with)
	s.emptied = l.writer.journal.emptied()
	if l.writer.forgotten.note(s, l.writer.journal); with != agentNow {
		l.writer.forgotten.refillLog()
	}
	if with == agentNone {
		l.stop(with, s)
		return
	}
	copied, backedUp := time.Now(), backUp(l.t, l.folder)
	if stop(); with == agentNow {
		l.compact(history)
		l.compareCounts()
		if l.writer.oneIn(2) {
			copied, backedUp = time.Now(), backUp(l.t, l.folder)
		}
	}
	s.want("after the writes", l.writer.journal.contents())
	if l.stop(with, s); l.ended {
		return
	}
	if with != agentWithoutLog && l.writer.oneIn(3) {
		alone := l.serve(backedUp.unpack(l.t))
		if versionOf(l.t, l.version).Format().NeedsIndex { // As docs/guides/restore.md says.
			sqlite3(l.t, alone.folder, `DELETE FROM max_seq_id WHERE segment_id IN (SELECT id FROM segments WHERE scope = 'VECTOR')`)
		}
		alone.emptied, alone.normalized = s.emptied, l.writer.forgotten.inLog
		alone.want("in a backup that the server restores alone", l.writer.journal.contents())
		alone.stop()
	}
	if with == agentNow && l.release == "" && l.user.IntN(3) == 0 {
		l.restoreEdited(backedUp)
	}
	l.restore(with, backedUp, copied)
}

// stop a server, and check what it has left.
func (l *timeline) stop(with agent, s *served) {
	s.stop()
	if with == agentNow { // The next start would repair what a compaction has broken, and hide the fault.
		l.wantIntactAfterKill()
	}
	l.ended = (with == agentNone || with == agentWithoutLog) && l.lostUpdateWithoutLog()
}

// choose the next server, and return the agent that prepares it.
func (l *timeline) choose(with agent) agent {
	if with == agentFirst && l.oldIndexes {
		with = agentNow
	}
	if earlier := with == agentFirst || with == agentLater; earlier && (l.servers.reached || len(l.servers.chroma) == 0) {
		with = agentNow
	} else if earlier {
		l.needed = needChroma
	}
	if l.release = ""; with == agentLater { // These releases have a history, so they must keep all promises of today's agent.
		with, l.release = agentNow, pick(l.Rand, slices.DeleteFunc(releasesWithAgent(l.t), func(one string) bool { return one == firstRelease })...)
	}
	l.needsLog = l.servers.returned()
	if l.version, l.needed = l.servers.next(l.Rand, l.needed), needAny; l.servers.returned() {
		with = agentNow
	}
	l.keepLog = with != agentWithoutLog
	return with
}

func (l *timeline) beginWithChroma0() {
	l.beginWithArchive(pick(l.Rand, "0.4.24-then-0.6.3", "0.4.8-mixed", "0.5.3-mixed", "0.6.3-added", "0.6.3-mixed", "0.6.3-readd"))
}

// beginWithArchive of Chroma 0.x. Only the server can tell the documents and the metadata of such a folder.
func (l *timeline) beginWithArchive(archive string) {
	l.t.Log(archive)
	adopted := adopt(l.t, "testdata/"+archive+".tar.gz")
	adopted.environment = l.environment
	l.history = *adopted
	s := l.serve(l.copyOf(l.folder))
	defer s.stop()
	for _, p := range slices.Sorted(maps.Keys(l.model)) {
		chroma, collection, err := p.open(l.t, s.client())
		must(l.t, err)
		found, err := chroma.Get(l.t.Context(), collection.ID, client.Selection{Include: []string{"documents", "metadatas"}})
		must(l.t, err)
		all := request{place: p, verb: "add", ids: found.IDs, documents: found.Documents, metadatas: found.Metadatas}
		for _, id := range found.IDs {
			all.vectors = append(all.vectors, l.model[p][id])
		}
		l.writer.journal, l.undated[p] = append(l.writer.journal, request{place: p, verb: "create"}, all), true
	}
	l.writer.model, l.oldIndexes, l.needed = l.model, true, needChroma
	l.replaced = true // An unpacked index can be older than the file of the database.
}

// start a server. By chance, an index is damaged, or the agent erases.
func (l *timeline) start(with agent) *served {
	wasProtected := l.protected
	// Earlier agents do not notice an edit of the log.
	if with == agentNow && l.release == "" && !l.needsLog && l.maintain(l.user) {
		l.boots-- // On the same node, the check is quick.
		l.promised, l.erase, wasProtected = present, erase.Erasure{}, false
		l.writer.forgotten.refillLog()
		// A warning about old vectors is no fault: the test compares each vector.
		if status := l.prepare(l.folder); status.State != v1alpha1.VolumeIntact && status.State != v1alpha1.VolumeIndexRebuilt {
			l.t.Fatalf("after an edit of the log, want protected data, got %+v", status)
		}
	}
	damaged := wasProtected && with == agentNow && l.writer.oneIn(3) && l.damageIndexes(l.Rand, l.writer.places(), l.t.TempDir())
	l.protected = with == agentNow
	switch with {
	case agentNone:
		l.promised = present
		return l.serve(l.folder)
	case agentFirst:
		status := l.prepareWithAgentOf(firstRelease, l.folder, "")
		if l.promised = present; status.State != v1alpha1.VolumeEmpty { // Its watch adds nothing to a volume with data.
			s := l.serve(l.folder)
			l.writer.forgotten.noteFirstRepair(s, l.writer.journal, status)
			return s
		}
		return l.serveWithAgent(l.folder)
	default:
		return l.startWithAgent(with, wasProtected, damaged)
	}
}

func (l *timeline) startWithAgent(with agent, wasProtected, damaged bool) *served {
	migrations, _ := immutable.Migrations(l.t.Context(), l.folder)
	if l.erase = (erase.Erasure{}); l.release == "" && !migrations.Python() && l.writer.oneIn(3) {
		l.erase = erase.Erasure{Request: fmt.Sprint(l.Uint64()), RemoveFolders: true}
	}
	if !damaged && l.writer.oneIn(2) {
		l.boots-- // On the same node, the check is quick.
	}
	var status v1alpha1.VolumeStatus
	switch {
	case l.release == "":
		status = l.prepareAndErase()
	case damaged: // The program reads the real boot ID, so the volume must remember another one.
		must(l.t, state.Update(l.folder, func(s *state.State) { s.Host.Boot = strconv.FormatUint(l.Uint64(), 10) }))
		fallthrough
	default:
		status = l.prepareWithAgentOf(l.release, l.folder, "")
	}
	if with == agentNow && !promises(status) {
		l.t.Fatalf("want protected data, got %+v", status)
	}
	if l.erase.Request != "" && (status.Compact == nil || status.Compact.State != v1alpha1.CompactErased) {
		l.t.Fatalf("want erased data, got %+v", status.Compact)
	}
	if l.wantErased(status, l.writer); l.erase.Request != "" {
		l.writer.forgotten.rebuildIndexes()
	}
	if l.oldIndexes = l.oldIndexes && l.erase.Request == ""; with == agentNow && l.release == "" && wasProtected && !l.oldIndexes && l.servers.main == "" {
		l.wantIntactForEarlierAgents(l.folder)
	}
	s := l.serveWithAgent(l.folder)
	if with == agentWithoutLog {
		l.promised = present
	} else if l.promised == present || l.erase.Request != "" {
		l.promised = time.Now().Unix()
	}
	l.erase = erase.Erasure{}
	return s
}

// prepareAndErase, if that is requested. In a new file of the database, the agent takes the index of a deleted collection for that of a lost
// database, and removes it only at the second request.
func (l *timeline) prepareAndErase() v1alpha1.VolumeStatus {
	status := l.prepare(l.folder)
	if l.replaced && l.erase.Request != "" && status.Compact != nil && status.Compact.Folders > 0 {
		excuseReplacedDatabase.use(l.t)
		l.erase.Request += "again"
		return l.prepare(l.folder)
	}
	return status
}

// write in several seconds, and return the new collections.
func (l *timeline) write(with agent) map[place]bool {
	w, before, created := l.writer, maps.Clone(l.writer.model), map[place]bool{}
	for range 2 {
		for len(w.model) == 0 || len(w.model) < 3 && w.oneIn(3) {
			w.create()
		}
		w.changes(2 + l.IntN(8))
		if len(w.model) < 5 && w.oneIn(5) {
			w.create() // It has no records for a while.
		}
		nextSecond()
	}
	for p := range w.model {
		if before[p] == nil {
			l.undated[p], created[p] = with != agentNow, true
		}
	}
	return created
}

func nextSecond() { time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(time.Second))) }

// compact the log. Without a history, each record then has one entry, apart from those that the server still needs.
func (l *timeline) compact(history time.Duration) {
	l.t.Log("compact with a history of", history)
	must(l.t, compact(l.t.Context(), l.folder, history))
	if l.promised = max(l.promised, time.Now().Add(-history).Unix()); history > 0 {
		return
	}
	if repeated := l.count(l.folder, `SELECT count(*) - count(DISTINCT topic || id) FROM embeddings_queue q WHERE seq_id < (
		SELECT min(coalesce(m.seq_id, 0)) FROM segments s LEFT JOIN max_seq_id m ON m.segment_id = s.id WHERE s.collection = substr(q.topic, -36))`); repeated > 0 {
		l.t.Fatalf("%d old entries were not merged", repeated)
	}
}

// count with a query of the database.
func (h *history) count(folder, query string, arguments ...any) (count int) {
	database, err := sql.Open("sqlite", filepath.Join(folder, sqlite.Database)+"?_pragma=busy_timeout(30000)")
	must(h.t, err)
	defer database.Close()
	must(h.t, database.QueryRowContext(h.t.Context(), query, arguments...).Scan(&count))
	return count
}

// certain returns the seconds of a span whose contents the journal knows.
func (l *timeline) certain(from, to int64) (all []int64) {
	for second := max(from, l.first); second <= to; second++ {
		if l.writer.journal.certain(second) && l.writer.certainOfDropped(second) {
			all = append(all, second)
		}
	}
	return all
}

// compareCounts of the writes between two seconds of the history.
func (l *timeline) compareCounts() {
	seconds := l.certain(l.promised, time.Now().Unix())
	for i, after := range seconds[:max(0, len(seconds)-1)] {
		until, got := pick(rand.New(rand.NewPCG(uint64(i), 0)), seconds[i+1:]...), map[place]counts{}
		period := log.Period{Since: time.Unix(after+1, 0), Until: time.Unix(until, 0), Interval: time.Duration(1+i%3) * time.Second}
		must(l.t, keeper.CountWrites(l.t.Context(), l.folder, period, func(a report.Activity) error {
			if a.First.Before(a.Begin) || a.Last.Before(a.First) || !a.Last.Before(a.Begin.Add(period.Interval)) {
				l.t.Errorf("want writes within their interval of %v, got %+v", period.Interval, a)
			}
			if p := place(a.Tenant + "/" + a.Database + "/" + a.Collection); a.Drop == "" {
				got[p] = counts{got[p].Added + a.Added, got[p].Changed + a.Changed, got[p].Deleted + a.Deleted}
			}
			return nil
		}))
		all := l.writer.journal
		for _, d := range l.writer.dropped { // The judge of the restores says which ones the log must keep.
			if _, isCounted := got[d.place]; isCounted {
				all = slices.Concat(all, d.journal)
			}
		}
		if _, want := all.until(until).replay(after); !cmp.Equal(want, got) {
			l.t.Fatalf("the writes from %v to %v: -want, +got:\n%s", period.Since, period.Until, cmp.Diff(want, got))
		}
	}
}

// restore the first time that a backup covers, and any other one. By chance, the timeline continues with the result.
func (l *timeline) restore(with agent, from backup, copied time.Time) {
	rewind := func(at int64) (string, log.Rewound, error) {
		folder := from.unpack(l.t)
		if with == agentFirst {
			asOfFirstAgent(l.t, folder)
		}
		done, err := snapshot.Rewind(l.t.Context(), folder, snapshot.Moment{At: time.Unix(at, 0), Copied: copied})
		return folder, done, err
	}
	_, _, err := rewind(time.Now().Unix())
	if with == agentWithoutLog && errors.Is(err, repair.ErrIncompleteLog) {
		return
	}
	refusal, refused := errors.AsType[log.NotCoveredError](err)
	if !refused {
		l.t.Fatalf("want no restore of a second that has not ended, got %v", err)
	}
	covered := refusal.Covered
	l.t.Logf("%v, promised since %s", refusal, time.Unix(l.promised, 0).UTC().Format(time.TimeOnly))
	if last := copied.Unix() - 1; l.promised <= last && (!covered.Covers(time.Unix(l.promised, 0)) || !covered.Covers(time.Unix(last, 0))) {
		l.t.Fatalf("want the times from %v to %v, but %v", time.Unix(l.promised, 0), time.Unix(last, 0), refusal)
	}
	if _, _, err := rewind(covered.From.Unix() - 1); !errors.As(err, &refusal) {
		l.t.Fatalf("want no restore before %v, got %v", covered.From, err)
	}
	// The clock must not change what the seed decides later.
	random, continues := rand.New(rand.NewPCG(l.Uint64(), 0)), l.writer.oneIn(2)
	seconds := l.certain(covered.From.Unix(), covered.To.Unix())
	if len(seconds) == 0 {
		return
	}
	// Of the seconds without later writes, one is enough.
	last := l.writer.journal[len(l.writer.journal)-1].ended
	earlier := seconds[:max(1, len(slices.DeleteFunc(slices.Clone(seconds), func(second int64) bool { return second >= last })))]
	l.keepLog = true
	folder, at, done := "", int64(0), log.Rewound{}
	sameContents := func(a, b int64) bool { return len(l.writer.journal.until(a)) == len(l.writer.journal.until(b)) }
	for _, at = range slices.CompactFunc([]int64{seconds[0], pick(random, earlier...)}, sameContents) {
		folder, done, err = rewind(at)
		must(l.t, err)
		l.judgeRestore(folder, at, done)
	}
	if continues {
		l.t.Log("continue with the restored volume")
		l.folder, l.protected, l.promised, l.oldIndexes = folder, true, time.Now().Unix(), false
		l.writer.forgotten.rebuildIndexes()
		revived, _ := l.revived(at, done)
		l.writer.journal, l.writer.dropped = slices.Concat(revived, l.writer.journal.until(at)), nil
		for _, c := range done.LeftOut {
			l.writer.journal.forget(place(c.Tenant + "/" + c.Database + "/" + c.Name))
		}
		// An undated collection without writes stays, even if it was created later.
		for _, p := range l.writer.places() {
			if _, known := l.writer.journal.contents()[p]; !known && l.undated[p] && hasPlace(done.Collections, p) {
				l.writer.journal = slices.Insert(l.writer.journal, 0, request{place: p, verb: "create"})
			}
		}
		l.writer.model = l.writer.journal.contents().vectors()
	}
}

// restoreEdited restores a backup whose log has lost entries. Each time that the agent accepts must be right.
func (l *timeline) restoreEdited(from backup) {
	edited := from.unpack(l.t)
	deleteEntries(l.t, l.user, edited)
	l.editedCopy = true
	defer func() { l.editedCopy = false }()
	found, err := snapshot.Verify(l.t.Context(), edited)
	if !errors.Is(err, snapshot.ErrNotRestorable) {
		must(l.t, err)
	}
	for _, at := range l.certain(l.first, time.Now().Unix()) {
		folder := l.copyOf(edited)
		done, err := snapshot.Rewind(l.t.Context(), folder, snapshot.Moment{At: time.Unix(at, 0)})
		if _, refused := errors.AsType[log.NotCoveredError](err); !refused && !errors.Is(err, repair.ErrIncompleteLog) {
			must(l.t, err)
			l.judgeRestore(folder, at, done)
			return
		}
		if !found.History.Empty() && found.History.Covers(time.Unix(at, 0)) {
			l.t.Fatalf("the backup promises %+v, but %v", found.History, err)
		}
	}
}

func (l *timeline) judgeRestore(folder string, at int64, done log.Rewound) {
	when := "restored to " + time.Unix(at, 0).UTC().Format(time.TimeOnly)
	l.t.Logf("%s: %d records, %d collections left out", when, done.Records, len(done.LeftOut))
	if status := l.prepare(folder); !promises(status) {
		l.t.Fatalf("%s: want protected data, got %+v", when, status)
	}
	revived, leftOut := l.revived(at, done)
	written := slices.Concat(revived, l.writer.journal.until(at))
	s, want := l.serveWithAgent(folder), written.contents()
	defer s.stop()
	s.emptied, s.normalized = written.emptied(), l.writer.forgotten.inLog
	for p := range l.writer.model {
		_, existed := want[p]
		has := s.has(p)
		if has != existed {
			if !l.undated[p] || len(want[p]) > 0 {
				l.t.Fatalf("%s: want %s: %t, got %t", when, p, existed, has)
			}
			excuseUndatedCollection.use(l.t)
		}
		switch {
		case !has:
			delete(want, p)
			leftOut++
		case !existed:
			want[p] = map[string]record{}
		}
	}
	if len(done.LeftOut) != leftOut || len(done.Collections) != len(want) {
		l.t.Errorf("%s: want %d collections and %d that are left out, got %+v", when, len(want), leftOut, done)
	}
	s.want(when, want)
	if l.servers.returned() && !l.editedCopy { // Chroma does not show the sparse vectors.
		s.stop()
		main := history{t: l.t, version: l.servers.main, keepLog: true}
		later := main.copyOf(folder)
		main.prepare(later)
		s = main.serveWithAgent(later)
		defer s.stop()
		s.emptied, s.normalized = written.emptied(), l.writer.forgotten.inLog
		s.want(when+", with "+main.version, want)
	}
}
