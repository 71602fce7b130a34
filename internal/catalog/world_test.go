package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// A world has a repository, and servers that do what the agent does with a catalog. It knows the true age of all data.
type world struct {
	t *testing.T
	// now is the true time, and skew the error of all clocks.
	now  time.Time
	skew time.Duration
	keep map[string]int

	stored     []Snapshot
	unreadable map[string]bool
	truth      map[string]truth
	// deleting is called before retention deletes snapshots.
	deleting func(ids []string)
	story    []string
}

// The truth about a snapshot.
type truth struct {
	uid, chain string
	// writes of the server that it has.
	writes, records int
	began, saved    time.Time
}

type server struct {
	*world

	uid, lineage    string
	writes, records int
	// volume has the last receipt.
	volume receipt.Receipt
	// followed is the full backup that the steps continue, and last their end.
	followed *Backup
	last     LastStep
	// replacement, restored and origin are what the function passes to backups.
	replacement string
	restored    Restore
	origin      arguments.Origin
	// undone writes are missing in the log since a replacement.
	undone int
}

func newWorld(t *testing.T) *world {
	return &world{
		t: t, now: oclock(0), keep: map[string]int{"last": 1}, unreadable: map[string]bool{}, truth: map[string]truth{},
		deleting: func([]string) {},
	}
}

func (w *world) server(uid string, records int) *server {
	return &server{world: w, uid: uid, lineage: uid, records: records, volume: receipt.Receipt{Volume: uid}}
}

func (w *world) clock() time.Time {
	w.now = w.now.Add(time.Minute)
	return w.now.Add(w.skew)
}

func (w *world) tellf(format string, arguments ...any) {
	w.story = append(w.story, fmt.Sprintf(format, arguments...))
}

func (w *world) list() Catalog {
	readable := slices.DeleteFunc(slices.Clone(w.stored), func(s Snapshot) bool { return w.unreadable[s.ID] })
	return New(Listing{Snapshots: readable, Unreadable: slices.Collect(maps.Keys(w.unreadable))})
}

func (w *world) add(s Snapshot, is truth) Snapshot {
	s.ID = fmt.Sprintf("%c%d.", 'g'+len(w.truth)*7%20, len(w.truth)) // IDs have no order.
	w.clock()
	is.saved, is.chain = w.now, cmp.Or(is.chain, s.ID)
	w.stored, w.truth[s.ID] = append(w.stored, s), is
	w.tellf("%s saves %s of the chain %s, with %d writes and %d records", is.uid, s.ID, is.chain, is.writes, is.records)
	return s
}

func (w *world) forget(ids []string) {
	if len(ids) > 0 {
		w.tellf("delete %v", ids)
		w.deleting(ids)
		w.stored = slices.DeleteFunc(w.stored, func(s Snapshot) bool { return slices.Contains(ids, s.ID) })
	}
}

// write until the server has a number of records.
func (s *server) write(records int) { s.writes, s.records = s.writes+1, records }

func (s *server) content() string { return fmt.Sprint(s.writes) }

// goBack to an earlier state of the same volume, and start.
func (s *server) goBack(to server) {
	s.writes, s.records, s.lineage, s.followed = to.writes, to.records, to.lineage, nil
	s.volume = to.volume.With(s.content())
	s.tellf("%s goes back to %d writes", s.uid, s.writes)
}

// replace the volume with older data, and return the server of the old one. The choice counts as the newest write.
func (s *server) replace(records int) (old *server) {
	old = new(*s)
	s.clock()
	s.write(records)
	s.replacement, s.restored = fmt.Sprint("restore", s.writes), Restore{Time: s.now}
	s.lineage, s.undone, s.followed = s.uid+s.replacement, s.writes, nil
	s.volume = receipt.Receipt{Volume: s.lineage}
	s.tellf("%s gets a new volume with %d records", s.uid, records)
	return old
}

// beginBackup lists the repository. Other events can come between its remaining parts.
func (s *server) beginBackup(confirm string) (read func(), upload func() v1alpha1.BackupStatus) {
	s.tellf("%s lists", s.uid)
	s.clock()
	earlier, is := s.list(), truth{uid: s.uid, began: s.now}
	var draft Draft
	read = func() {
		at := s.clock()
		is.writes, is.records = s.writes, s.records
		s.tellf("%s reads %d writes with the skew %s", s.uid, s.writes, s.skew)
		request := Request{Of: demo(s.uid), ConfirmLoss: confirm, Replacement: s.replacement, Restored: s.restored, Origin: s.origin}
		newest, _ := earlier.Previous(request.Of)
		request.Volume, s.volume = s.volume, s.volume.Next(newest.Receipt, earlier.GivenUp(request))
		draft = earlier.Draft(request, Contents{
			Receipt: s.volume.With(s.content()),
			Image:   "chroma", Records: s.records, Copied: at, Lineage: s.lineage, Position: int64(s.writes - s.undone),
			History: coverage.Span{From: at.Add(-time.Hour), To: at},
		}, at)
	}
	return read, func() v1alpha1.BackupStatus {
		saved := s.add(draft.Snapshot(), is)
		s.forget(s.list().Retain(saved.backup(), s.keep).Expired())
		return draft.Status(saved.ID)
	}
}

func (s *server) backUp() v1alpha1.BackupStatus {
	read, upload := s.beginBackup("")
	read()
	return upload()
}

// follow the newest full backup, as a continuous backup does after each listing.
func (s *server) follow() {
	all := s.list()
	newest, found := all.ToContinue(demo(s.uid), s.lineage)
	if _, isBehind := all.Ahead(demo(s.uid), s.volume); isBehind || !found || all.Doubt(newest) != nil {
		s.followed = nil
		return
	}
	steps := ptr.Deref(newest.Steps, Steps{})
	s.followed, s.last = newest.Full(), LastStep{Number: steps.Count, Time: newest.Time, Peak: steps.Peak, Receipt: newest.Receipt}
	if newest.Steps != nil {
		s.last.Records = newest.Records
	}
	s.forget(all.RepeatedSteps(demo(s.uid)))
	if all.IsOvertaken(newest) {
		s.step()
	}
}

func (s *server) step() {
	at := s.clock()
	if s.followed == nil || s.followed.Lineage != s.lineage || !at.After(s.last.Time) {
		return
	}
	peak := s.last.PeakAfter(*s.followed, s.records, at.Add(-time.Second))
	s.volume = s.volume.Next(s.last.Receipt, receipt.Receipt{})
	s.last = LastStep{
		Number: s.last.Number + 1, Time: at, Position: int64(s.writes - s.undone), Records: s.records, Peak: peak,
		Receipt: s.volume.With(s.content()),
	}
	s.add(s.last.SnapshotAfter(*s.followed), truth{uid: s.uid, chain: s.followed.ID, writes: s.writes, records: s.records, began: s.now})
}

// stepsTo saves one step for each number of records.
func (s *server) stepsTo(records ...int) {
	s.follow()
	for _, count := range records {
		s.write(count)
		s.step()
	}
}
