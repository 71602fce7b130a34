package valdstore

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// An entry says where the newest replica of a vector is.
type entry struct {
	id        string
	timestamp int64
	// holder has the newest replica, and last is the agent that has listed the ID most recently.
	holder, last uint16
	// copies counts the agents that have the ID, if each agent was listed once.
	copies uint16
	// digest is that of all these replicas, or mixed.
	digest digest
}

// A digest of a vector is so short that an entry does not grow. It misses one difference in 65,535.
type digest uint16

const mixed digest = 0

func digestOf(vector []float32) digest {
	const prime = 1099511628211
	var sum uint64
	for _, value := range vector {
		sum = (sum + uint64(math.Float32bits(value))) * prime
	}
	return digest(sum%math.MaxUint16) + 1
}

// A listing has an entry for each ID, in their order. A map would need twice the memory.
type listing struct {
	entries []entry
	// fresh has the IDs that only the current agent has listed so far.
	fresh []entry
}

func (l *listing) find(id string) *entry {
	i, found := slices.BinarySearchFunc(l.entries, id, func(e entry, id string) int { return strings.Compare(e.id, id) })
	if !found {
		return nil
	}
	return &l.entries[i]
}

// add notes a replica. Call merge before you add those of another agent.
func (l *listing) add(agent uint16, id string, timestamp int64, sum digest) {
	known := l.find(id)
	if known == nil {
		l.fresh = append(l.fresh, entry{id: id, timestamp: timestamp, holder: agent, last: agent, copies: 1, digest: sum})
		return
	}
	if timestamp > known.timestamp {
		known.timestamp, known.holder = timestamp, agent
	}
	if known.copies == 0 {
		known.digest = sum
	} else if known.digest != sum {
		known.digest = mixed
	}
	if known.last != agent || known.copies == 0 {
		known.last = agent
		known.copies++
	}
}

// recount prepares for another listing of all agents.
func (l *listing) recount() {
	for i := range l.entries {
		l.entries[i].copies = 0
	}
}

func (l *listing) merge() {
	// An agent lists an ID twice if it indexes the vector meanwhile.
	slices.SortFunc(l.fresh, func(a, b entry) int {
		return cmp.Or(strings.Compare(a.id, b.id), cmp.Compare(b.timestamp, a.timestamp))
	})
	fresh := slices.CompactFunc(l.fresh, func(a, b entry) bool { return a.id == b.id })
	l.fresh = nil
	if len(l.entries) == 0 {
		l.entries = fresh
		return
	}
	old := len(l.entries)
	l.entries = append(l.entries, fresh...)
	for to := len(l.entries) - 1; len(fresh) > 0; to-- {
		if next := fresh[len(fresh)-1]; old == 0 || next.id > l.entries[old-1].id {
			l.entries[to], fresh = next, fresh[:len(fresh)-1]
		} else {
			old--
			l.entries[to] = l.entries[old]
		}
	}
}

// has says whether the newest listed replica of a vector has this timestamp.
func (l *listing) has(id string, timestamp int64) bool {
	e := l.find(id)
	return e != nil && e.timestamp == timestamp
}

// An idSet has only the keys of IDs, which need less memory.
type idSet struct {
	lock sync.Mutex
	keys map[transfer.Key]struct{}
}

func (s *idSet) add(ids []string) {
	s.lock.Lock()
	defer s.lock.Unlock()
	if s.keys == nil {
		s.keys = map[transfer.Key]struct{}{}
	}
	for _, id := range ids {
		s.keys[transfer.KeyOf(id)] = struct{}{}
	}
}

func (s *idSet) has(id string) bool {
	s.lock.Lock()
	defer s.lock.Unlock()
	_, has := s.keys[transfer.KeyOf(id)]
	return has
}
