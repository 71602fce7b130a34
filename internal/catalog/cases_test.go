package catalog

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestLatestHasNewestData(t *testing.T) {
	fastStep := func(s *server) {
		s.skew = 8 * time.Hour
		s.stepsTo(20)
		s.skew = 0
	}
	for name, story := range map[string]func(s *server){
		"FastClockInOneStep": func(s *server) { fastStep(s); s.write(130); s.backUp() },
		"NewLineage":         func(s *server) { fastStep(s); s.lineage = "new"; s.write(130); s.backUp() },
		"NewObject":          func(s *server) { fastStep(s); s.server("new", 130).backUp() },
		"SlowClock":          func(s *server) { s.skew = -1000 * time.Hour; s.write(130); s.backUp() },
		"VolumeWentBack":     func(s *server) { s.stepsTo(20, 30, 140); s.writes = 0; s.write(130); s.backUp() },
		"AfterReleasedAgent": func(s *server) {
			s.skew = 8 * time.Hour
			s.backUp()
			s.stepsTo(20)
			for i := range s.stored {
				s.stored[i] = released(s.stored[i])
			}
			s.skew = 0
			s.write(130)
			s.backUp()
		},
		"BackToReleasedAgent": func(s *server) { s.write(130); s.backUp(); s.stored[1] = released(s.stored[1]) },
		"OlderThanUnreadable": func(s *server) { s.unreadable[s.stored[0].ID] = true; s.backUp(); s.stepsTo(130) },
		"SavedAnewAfterStep": func(s *server) {
			draft := s.list().Draft(Request{Of: demo(s.uid)}, Contents{Records: 10, Lineage: s.lineage}, s.clock())
			failed := s.add(draft.Snapshot(), truth{}).ID
			s.stepsTo(20)
			s.forget([]string{failed})
			draft.Replace(failed)
			s.add(draft.Snapshot(), truth{})
			s.stepsTo(130)
		},
		"LaterChainReturns": func(s *server) {
			s.backUp()
			s.stepsTo(20)
			away := slices.Clone(s.stored[1:])
			s.stored = s.stored[:1]
			s.stepsTo(130)
			s.stored = append(s.stored, away...)
		},
		"LaterFullBackupIsLost": func(s *server) {
			lost := s.backUp().Snapshot
			s.stepsTo(20)
			s.forget([]string{lost})
			if s.follow(); s.followed != nil {
				t.Error("want a new full backup after steps have lost theirs")
			}
			s.backUp()
			s.stepsTo(130)
		},
		"FullBackupCopiedTwice": func(s *server) {
			s.stepsTo(130)
			for _, id := range []string{"a", "z"} {
				twin := s.stored[0]
				twin.ID, twin.Original = id, twin.ID
				s.stored = append(s.stored, twin)
			}
		},
		"DeletedOnesReturn": func(s *server) {
			deleted := s.stored
			s.stored = nil
			s.write(130)
			s.backUp()
			s.stored = append(s.stored, deleted...)
		},
	} {
		s := newWorld(t).server("a", 10)
		s.keep = nil
		s.backUp()
		story(s)
		if got, err := s.list().ChooseOwn(Choice{Of: "apps/demo"}); got.Records != 130 {
			t.Errorf("%s: want 130 records, got %d: %v", name, got.Records, err)
		}
	}
}

func TestFastClockCoversNoLaterTime(t *testing.T) {
	s := newWorld(t).server("a", 10)
	s.backUp()
	s.skew = 8 * time.Hour
	s.stepsTo(20)
	s.skew = 0
	s.backUp()
	at := s.clock()
	if _, err := s.list().ChooseAt(Choice{Of: "demo"}, at, nil); !strings.Contains(fmt.Sprint(err), "a clock was wrong") {
		t.Errorf("want a question, got %v", err)
	}
	s.stepsTo(130)
	if got, err := s.list().ChooseAt(Choice{Of: "demo"}, at, nil); got.Records != 130 {
		t.Errorf("want the later steps, got %+v: %v", got, err)
	}
}

func TestLossNamesNewestStateWithRecords(t *testing.T) {
	type advice struct {
		Records           int64
		WithSteps, AtTime bool
	}
	for name, tc := range map[string]struct {
		full  int
		steps []int
		want  advice
	}{
		"OnlyStepsHadThem":    {10, []int{1000, 10}, advice{1000, true, true}},
		"FirstStepDeletes":    {1000, []int{10}, advice{1000, false, false}},
		"OtherRecordsFollow":  {10, []int{1000, 10, 600}, advice{1000, true, true}},
		"RefilledByClients":   {1000, []int{10, 950}, advice{950, true, false}},
		"UserHadDeletedSome":  {1608, []int{963}, advice{963, true, false}},
		"DeletionAfterWrites": {1000, []int{990, 10}, advice{990, true, true}},
	} {
		s := newWorld(t).server("a", tc.full)
		full := s.backUp().Snapshot
		s.stepsTo(tc.steps...)
		for _, records := range []int{10, 10, 600} {
			s.write(records)
			loss := ptr.Deref(s.backUp().Loss, v1alpha1.BackupLoss{})
			if diff := cmp.Diff(tc.want, advice{loss.Records, loss.Snapshot != full, loss.At != nil}); diff != "" {
				t.Errorf("%s, with %d records: -want, +got:\n%s", name, records, diff)
			}
			for _, id := range []string{full, idWithSteps(full)} {
				draft := s.list().Draft(Request{Of: demo("a"), Restored: Restore{id, s.clock()}}, Contents{Records: 10}, s.clock())
				isBack := id == loss.Snapshot && loss.At == nil
				if got := draft.Status("next").Loss; records == 10 && (got == nil) != isBack {
					t.Errorf("%s, with %d records after a restore of %.8s: got %+v", name, records, id, got)
				}
			}
			if _, err := s.list().Choose(Choice{Of: "demo", Snapshot: loss.Snapshot}); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

func TestRebuildIsNoLoss(t *testing.T) {
	const week = 0
	// Each state gets a full backup. A negative one gets only a step, and after a week without writes comes a full backup.
	for name, tc := range map[string]struct {
		records []int
		loss    bool
	}{
		"BetweenTwoBackups":   {[]int{100_000, -150_000, -199_999, -99_999, 99_999}, false},
		"FewerRecords":        {[]int{1000, -1600, -600, 700}, false},
		"BackupsAtPeak":       {[]int{1, 1000, 1999, 1999, 999}, false},
		"ManyBackups":         {[]int{1000, 1030, 1060, 1100, 1200, 1300, 1500, 1800, 1800, -800, 800}, false},
		"TwoCollections":      {[]int{1000, 1499, 1998, 998}, false},
		"TooFewRecords":       {[]int{1000, -1400, -400, 400}, true},
		"NewCollectionGone":   {[]int{1000, -6000, -1000, 1000}, true},
		"OldCollectionGone":   {[]int{1000, 1600, week, 1600, 600}, true},
		"DeletionAfterImport": {[]int{1, -1000, -400, 400}, true},
	} {
		s := newWorld(t).server("a", 0)
		var last v1alpha1.BackupStatus
		for _, records := range tc.records {
			switch {
			case records < 0:
				s.stepsTo(-records)
				continue
			case records == week:
				s.now = s.now.Add(lossPeriod)
			default:
				s.write(records)
			}
			last = s.backUp()
		}
		if got := last.Loss != nil; got != tc.loss {
			t.Errorf("%s: want a loss: %v, got %+v", name, tc.loss, last)
		}
	}
}

func TestConfirmationBesideUnreadableSnapshot(t *testing.T) {
	s := newWorld(t).server("a", 100)
	s.unreadable["torn"] = true
	larger := s.backUp().Snapshot
	s.write(1)
	read, upload := s.beginBackup(larger)
	read()
	if confirmed, next := upload(), s.backUp(); confirmed.ConfirmedLoss != larger || next.Loss != nil {
		t.Errorf("want a confirmation that lasts, got %+v and %+v", confirmed, next)
	}
}
