package catalog

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// The data of a replaced volume becomes the latest backup, and the abandoned backups stay for a week.
func TestReplacementIsLatestWithoutWarning(t *testing.T) {
	lateBackup := func(s *server) func() {
		s.skew = 8 * time.Hour
		read, upload := s.beginBackup("")
		read()
		s.skew = 0
		return func() { upload() }
	}
	for name, story := range map[string]func(s *server, records int){
		"Rollback": func(s *server, records int) { s.replace(records); s.backUp() },
		"LateStep": func(s *server, records int) {
			old := s.replace(records)
			s.lineage = old.lineage
			s.backUp()
			old.step()
		},
		"LateBackup": func(s *server, records int) {
			land := lateBackup(s)
			s.replace(records)
			s.backUp()
			s.backUp()
			land()
		},
		"LateBackupOfFirstReplacement": func(s *server, records int) {
			s.replace(500)
			land := lateBackup(s)
			s.replace(records)
			s.backUp()
			land()
		},
		"IDIsGone": func(s *server, records int) {
			land := lateBackup(s)
			s.replace(records)
			s.backUp()
			s.replacement = ""
			s.backUp()
			land()
		},
		"NewObject": func(s *server, records int) { s.uid = "b"; s.replace(records); s.backUp() },
		"IncompleteFirst": func(s *server, records int) {
			s.replace(records)
			draft := s.list().Draft(Request{Of: demo(s.uid), Replacement: s.replacement}, Contents{Incomplete: []string{"docs"}}, s.clock())
			s.add(draft.Snapshot(), truth{})
			s.backUp()
		},
	} {
		for _, records := range []int{0, 10} {
			s := newWorld(t).server("a", 100)
			s.backUp()
			s.stepsTo(1000)
			story(s, records)
			own, ownErr := s.list().ChooseOwn(Choice{Of: "apps/demo"})
			list, listErr := s.list().List("apps/demo", "")
			listed, listedErr := FromList("apps/demo", list).Choose(Choice{Of: "demo", Owner: s.uid})
			got := []any{own.Records, listed.Records, ownErr, listErr, listedErr, s.backUp().Message, s.server("next", records).backUp().Message}
			if diff := cmp.Diff([]any{records, records, nil, nil, nil, "", ""}, got); diff != "" {
				t.Errorf("%s with %d records: -want, +got:\n%s", name, records, diff)
			}
		}
	}
}

func TestReplacementEndsOnlyRepairedWarning(t *testing.T) {
	for records, warns := range map[int]bool{963: false, 0: true} {
		s := newWorld(t).server("a", 1608)
		s.backUp()
		s.stepsTo(963)
		s.skew = 8 * time.Hour
		s.write(0)
		s.backUp()
		s.replace(records)
		if diff := cmp.Diff([]bool{warns, warns}, []bool{s.backUp().Loss != nil, s.backUp().Loss != nil}); diff != "" {
			t.Errorf("with %d records: -want, +got:\n%s", records, diff)
		}
		s.write(0)
		if s.backUp().Loss == nil {
			t.Error("want a warning about a loss after the replacement")
		}
	}
}

func TestAbandonedChainStaysForAWeek(t *testing.T) {
	for _, replacesDaily := range []bool{false, true} {
		s := newWorld(t).server("a", 100)
		id := idWithSteps(s.backUp().Snapshot)
		s.stepsTo(110)
		s.replace(100)
		for day := range 9 {
			s.backUp()
			if _, err := s.list().Choose(Choice{Of: "demo", Snapshot: id}); (err == nil) != (day < 8) {
				t.Errorf("on day %d, with daily replacements %t: got %v", day, replacesDaily, err)
			}
			s.now = s.now.Add(24 * time.Hour)
			if replacesDaily {
				s.replace(100)
			}
		}
	}
}

func TestTimesAndFallbacksAcrossReplacement(t *testing.T) {
	s := newWorld(t).server("a", 100)
	s.backUp()
	before := s.clock()
	s.stepsTo(1000)
	s.replace(10)
	s.backUp()
	after := s.clock()
	s.stepsTo(20)
	all := s.list()
	for at, want := range map[time.Time]int{before: 1000, after: 20} {
		if got, err := all.ChooseAt(Choice{Of: "demo"}, at, nil); got.Records != want {
			t.Errorf("at %s: want the backup with %d records, got %d: %v", at, want, got.Records, err)
		}
	}
	s.server("next", 30).backUp()
	all = s.list()
	damaged, _ := all.Previous(demo("next"))
	got := map[int]bool{}
	for _, b := range all.Fallbacks(damaged) {
		got[b.Records] = all.WasReplacedBetween(b, damaged)
	}
	if diff := cmp.Diff(map[int]bool{20: false, 10: false, 1000: true, 100: true}, got); diff != "" {
		t.Errorf("abandoned fallbacks by their records: -want, +got:\n%s", diff)
	}
}
