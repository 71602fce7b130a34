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

// TestHistories has wrong clocks, two owners, backups that overlap, unreadable snapshots, losses and replaced volumes.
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
	for _, outcome := range []string{"answer", "question", "deletion", "loss", "replacement"} {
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
		switch event := h.IntN(26); {
		case event == 0: // A drill, or a successor.
			h.servers = append(h.servers[:h.IntN(2)], h.server(fmt.Sprint("owner", i), 1000))
		case event == 1:
			s.lineage += "+"
		case event < 4:
			h.loseRecords(s)
		case event >= 24:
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
		if !slices.ContainsFunc(all.LossesAt(last), func(l Loss) bool { return l.Before.chain == chain && l.State == LossOpen }) {
			h.failf("the warning about %s has ended at %s", chain, last.lastSnapshot())
		}
	}
}
