package catalog

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// TestHistories has wrong clocks, two owners, backups that overlap, unreadable snapshots, losses, replaced volumes,
// volumes that go back, and clients that rebuild their data.
func TestHistories(t *testing.T) {
	count, err := strconv.Atoi(os.Getenv("CATALOG_HISTORIES"))
	if err != nil {
		count = 200
	}
	first, _ := strconv.Atoi(os.Getenv("HISTORY_SEED"))
	seen := map[string]int{}
	for seed := first; seed < first+count; seed++ {
		h := &history{world: newWorld(t), Rand: rand.New(rand.NewPCG(uint64(seed), 1)), seed: seed, seen: seen}
		h.play()
	}
	t.Log(seen)
	for _, outcome := range []string{"answer", "question", "deletion", "loss", "replacement", "revert", "rebuild"} {
		if seen[outcome] < count {
			t.Errorf("want each outcome once in a history on average, got %v", seen)
		}
	}
}

type history struct {
	*world
	*rand.Rand

	seed    int
	seen    map[string]int
	servers []*server
	// losses are the chains after which most records were missing, with their owners. No history lasts a week.
	losses map[string]string
	// abandoned has the chains of replaced volumes.
	abandoned []string
}

func (h *history) failf(format string, arguments ...any) {
	h.t.Helper()
	h.t.Fatalf("HISTORY_SEED=%d: %s\n%s", h.seed, fmt.Sprintf(format, arguments...), strings.Join(h.story, "\n"))
}

func (h *history) play() {
	h.keep = []map[string]int{{"last": 1}, {"last": 2}, {"daily": 2}, nil}[h.IntN(4)]
	h.servers, h.losses, h.deleting = []*server{h.server("a", 1000)}, map[string]string{}, h.checkDeletion
	for i := range 16 {
		s := h.servers[h.IntN(len(h.servers))]
		switch event := h.IntN(32); {
		case event == 0: // A drill, or a successor.
			h.servers = append(h.servers[:h.IntN(2)], h.server(fmt.Sprint("owner", i), 1000))
		case event == 1:
			s.lineage += "+"
		case event < 5:
			h.loseRecords(s)
		case event >= 29:
			h.rebuild(s)
		case event >= 26:
			h.revertVolume(s)
		case event >= 23:
			h.replaceVolume(s)
		case event < 12:
			h.backUp(s, h.IntN(4) == 0)
		default:
			h.smallEvent()
		}
		h.checkLatest()
	}
	clear(h.unreadable)
	h.checkLatest()
	h.checkWarnings()
}

func (h *history) smallEvent() {
	s := h.servers[h.IntN(len(h.servers))]
	switch event := h.IntN(12); {
	case event < 2:
		h.skew = []time.Duration{0, 8 * time.Hour, -8 * time.Hour, 48 * time.Hour, -30 * 24 * time.Hour}[h.IntN(5)]
	case event == 2 && len(h.stored) > 0:
		id := h.stored[len(h.stored)-1-h.IntN(min(3, len(h.stored)))].ID
		h.unreadable[id] = true
		h.tellf("%s is unreadable", id)
	case event < 5:
		clear(h.unreadable)
		h.tellf("all are readable")
	case event < 7:
		s.write(s.records + h.IntN(400))
	default:
		s.write(s.records + 1)
		s.step()
	}
}

// backUp with other events in between. A scheduled backup and one of the continuous backup can overlap.
func (h *history) backUp(s *server, withSecond bool) {
	read, upload := s.beginBackup("")
	secondBefore := h.IntN(2)
	for i, part := range []func(){read, func() { upload() }} {
		h.smallEvent()
		if withSecond && i == secondBefore {
			h.backUp(h.servers[h.IntN(len(h.servers))], false)
		}
		part()
	}
	h.smallEvent()
	h.checkLatest()
	s.follow()
}

// loseRecords that a full backup has, or that only a step has.
func (h *history) loseRecords(s *server) {
	h.skew = max(h.skew, -8*time.Hour) // The week itself is measured by the clocks.
	s.write(max(s.records, 100))
	chain := s.backUp().Snapshot
	s.stepsTo([][]int{nil, {100_000}, {100_000, s.records}}[h.IntN(3)]...)
	if s.last.Peak.Records == 0 {
		s.write(1)
	}
	if h.IntN(3) == 0 {
		h.unreadable[chain] = true
	}
	h.tellf("%s loses the records of %s. Unreadable: %v", s.uid, chain, h.unreadable)
	h.losses[chain] = s.uid
	h.seen["loss"]++
	s.backUp()
	s.follow()
}

// replaceVolume with so few records that it repairs no loss. A step and a backup of the old volume can land late.
func (h *history) replaceVolume(s *server) {
	h.seen["replacement"]++
	chain := s.backUp().Snapshot
	s.stepsTo(s.records + 1)
	read, upload := s.beginBackup("")
	read()
	h.smallEvent()
	old := s.replace(h.IntN(2))
	h.abandoned = append(h.abandoned, chain)
	s.backUp()
	h.checkLatest()
	s.write(s.records + 1)
	s.follow()
	for _, i := range h.Perm(4)[:h.IntN(5)] {
		[]func(){old.step, s.step, func() { s.backUp(); s.follow() }, func() { upload() }}[i]()
		h.checkLatest()
	}
}

// rebuild a collection beside the old one, with a step or a full backup at the peak.
func (h *history) rebuild(s *server) {
	h.seen["rebuild"]++
	clear(h.unreadable)
	old := max(s.records, 100)
	s.write(old)
	s.backUp()
	known, built := h.lossesOf(s), old/2+1+h.IntN(old/2)
	s.stepsTo(old+built/2, old+built)
	if h.IntN(2) == 0 {
		s.backUp()
	}
	s.stepsTo(built)
	s.backUp()
	s.follow()
	for _, loss := range h.lossesOf(s) {
		if loss.State == LossOpen && !known.needs(loss.Before) {
			h.failf("a rebuild counts as a loss after %s", loss.Before.ID)
		}
	}
}

func (h *history) lossesOf(s *server) Losses {
	last, _ := h.list().Previous(demo(s.uid))
	return h.list().LossesAt(last)
}

// revertVolume to a state from before a full backup or a step. Clients then write more than the volume has lost.
func (h *history) revertVolume(s *server) {
	h.seen["revert"]++
	defer s.follow()
	clear(h.unreadable)
	s.backUp()
	s.stepsTo(s.records + 1)
	snapshot, isIdle := *s, h.IntN(4) == 0
	if !isIdle {
		s.stepsTo(s.records + 1)
	}
	if isIdle || h.IntN(2) == 0 {
		s.backUp()
	}
	newest, _ := h.list().Previous(demo(s.uid))
	hasLost := h.truth[newest.lastSnapshot()].writes > snapshot.writes // A clock that goes back stops the steps.
	s.goBack(snapshot)
	for range 1 + h.IntN(3) {
		s.stepsTo(s.records+1, s.records+2)
		if got := s.backUp(); (got.Behind != nil) != hasLost {
			h.failf("the volume has lost writes: %v, but the backup is %+v", hasLost, got)
		}
		if last, _ := h.list().Previous(demo(s.uid)); hasLost && last.lastSnapshot() != newest.lastSnapshot() {
			h.failf("the last backup is %s instead of %s", last.lastSnapshot(), newest.lastSnapshot())
		}
	}
	if !hasLost {
		return
	}
	s.write(s.records) // The choice counts as the newest write.
	read, upload := s.beginBackup(newest.ID)
	read()
	if got := upload(); got.Behind != nil || got.ConfirmedLoss != newest.ID {
		h.failf("want a confirmation of %s, got %+v", newest.ID, got)
	}
}

// newerThan returns a stored snapshot that certainly has newer data.
func (h *history) newerThan(is truth, except []string) string {
	for _, s := range h.stored {
		other := h.truth[s.ID]
		isNewer := other.uid == is.uid && other.writes > is.writes || other.uid != is.uid && other.began.After(is.saved)
		if isNewer && !slices.Contains(except, s.ID) {
			return s.ID
		}
	}
	return ""
}

func (h *history) checkLatest() {
	if len(h.stored) == 0 {
		return
	}
	latest, err := h.list().ChooseOwn(Choice{Of: "apps/demo"})
	if err != nil {
		h.seen["question"]++
		_, isProof := errors.AsType[*NoBackupError](err)
		if isProof || len(h.unreadable) == 0 && !h.hadRivals() {
			h.failf("want a backup, got: %v", err)
		}
		return
	}
	h.seen["answer"]++
	if newer := h.newerThan(h.truth[latest.lastSnapshot()], nil); newer != "" {
		h.failf("latest is %s, but %s is newer", latest.lastSnapshot(), newer)
	}
	if latest.Full() == nil {
		h.failf("latest is %s, without its full backup", latest.lastSnapshot())
	}
}

// hadRivals says whether two owners were at work in the same period.
func (h *history) hadRivals() bool {
	beganBeforeEnd := map[[2]string]bool{}
	for _, a := range h.truth {
		for _, b := range h.truth {
			if a.uid != b.uid && a.began.Before(b.saved) {
				beganBeforeEnd[[2]string{a.uid, b.uid}] = true
				if beganBeforeEnd[[2]string{b.uid, a.uid}] {
					return true
				}
			}
		}
	}
	return false
}

func (h *history) checkDeletion(ids []string) {
	h.seen["deletion"]++
	if len(h.unreadable) > 0 {
		h.failf("a deletion follows an incomplete listing")
	}
	for _, id := range ids {
		gone := h.truth[id]
		stays := func(s Snapshot) bool {
			other := h.truth[s.ID]
			isNeeded := h.losses[gone.chain] != "" || slices.Contains(h.abandoned, gone.chain)
			return other.uid == gone.uid && other.writes >= gone.writes && (!isNeeded || other.chain == gone.chain) &&
				!slices.Contains(ids, s.ID) && !slices.Contains(ids, other.chain)
		}
		if !slices.ContainsFunc(h.stored, stays) {
			h.failf("%s has the newest writes, or lost records", id)
		}
	}
}

func (h *history) checkWarnings() {
	all := h.list()
	for chain, uid := range h.losses {
		last, _ := all.Previous(demo(uid))
		if !slices.ContainsFunc(all.LossesAt(last), func(l Loss) bool {
			return l.Before.chain == chain && (l.State == LossOpen || h.hasRecordsAgain(l, uid))
		}) {
			h.failf("the warning about %s has ended at %s", chain, last.lastSnapshot())
		}
	}
}

// hasRecordsAgain says whether a backup after a loss had nine tenths of the missing records.
func (h *history) hasRecordsAgain(l Loss, uid string) bool {
	before := h.truth[l.Before.lastSnapshot()]
	for _, is := range h.truth {
		if is.uid == uid && is.began.After(before.saved) && 10*is.records >= 9*l.remedy().Records {
			return true
		}
	}
	return false
}
