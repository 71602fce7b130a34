package catalog

import (
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// A user deletes all collections on purpose, and confirms that with --confirm-loss.
func TestConfirmedDeletionOfAllRecordsStays(t *testing.T) {
	w := newWorld(t)
	w.keep = map[string]int{"last": 3}
	s := w.server("u", 1000)
	larger := s.backUp().Snapshot
	s.write(0)
	s.backUp()
	read, upload := s.beginBackup(larger)
	read()
	if confirmed := upload(); confirmed.ConfirmedLoss != larger || confirmed.Loss != nil {
		t.Fatalf("want a confirmed loss, got %+v", confirmed)
	}
	for range 60 {
		w.now = w.now.Add(24 * time.Hour)
		s.backUp()
	}
	if got := len(w.stored); got > 4 {
		t.Errorf("keep has last: 3, and the repository has %d backups after 60 days", got)
	}
	if latest, err := w.list().ChooseOwn(Choice{Of: demo("u").Of()}); err != nil || latest.Records > 0 {
		t.Errorf("want the confirmed deletion as latest, got %d records: %v", latest.Records, err)
	}
}

// One collection has lacked a vector for a month, so each backup has been incomplete.
func TestLatestNamesNewerIncompleteBackups(t *testing.T) {
	w := newWorld(t)
	w.server("u", 1000).backUp()
	for day := range 30 {
		w.now = w.now.Add(24 * time.Hour)
		at := w.clock()
		has := Contents{Image: "chroma", Records: 2000 + 1000*day, Copied: at, Incomplete: []string{"scratch"}}
		draft := w.list().Draft(Request{Of: demo("u")}, has, at)
		saved := w.add(draft.Snapshot(), truth{})
		w.forget(w.list().Retain(saved.backup(), w.keep).Expired())
	}
	all := w.list()
	latest, err := all.ChooseOwn(Choice{Of: demo("u").Of()})
	if warnings := strings.Join(all.Warnings(latest), " "); err != nil || !strings.Contains(warnings, "is incomplete, and has 31,000 records") {
		backups := all.Backups(demo("u").Of())
		t.Errorf("restoreOnCreate restores %d records from %s without a question or a warning, and the newest backup has %d from %s",
			latest.Records, coverage.Text(latest.Time), backups[len(backups)-1].Records, coverage.Text(backups[len(backups)-1].Time))
	}
}
