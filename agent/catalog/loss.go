package catalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"
)

// lossPeriod is how long retention keeps the backup from before a loss.
const lossPeriod = 7 * 24 * time.Hour

// A LossState says whether users are warned of a loss.
type LossState string

const (
	// LossOpen is a loss whose records are still missing.
	LossOpen LossState = "open"
	// LossRefilled has no warning. The backup is still kept, because new records count like restored ones.
	LossRefilled LossState = "refilled"
)

// A Loss of records between two backups.
type Loss struct {
	// Before is the last backup with the records.
	Before Snapshot
	// Seen and Left are the time and the records of the first backup without them.
	Seen time.Time
	Left int
	// Agent of Vald that has become empty, or the first of several.
	Agent string
	State LossState
}

func (l Loss) until() time.Time { return l.Seen.Add(lossPeriod) }

// Losses that count at one backup, the oldest first. Each backup has them in its tags, because retention can delete
// the backup that saw them first.
type Losses []Loss

// Draft returns a full backup before it is saved. Its ID is empty.
func Draft(of Source, contents Contents, now time.Time) Snapshot {
	series := of.seriesFor(contents)
	return Snapshot{
		Time: cmp.Or(contents.Copied, now), Host: series.host, Tags: append([]string{series.tag}, contents.tags()...),
	}
}

// LossesAt a snapshot of the repository, or at a draft. An incomplete one has none: it lacks records for other reasons.
func LossesAt(all []Snapshot, at Snapshot) Losses {
	full := at.full()
	if full == nil || !full.counted() {
		return nil
	}
	earlier := slices.DeleteFunc(slices.Clone(all), func(s Snapshot) bool {
		return s.Host != at.Host || !s.counted()
	})
	slices.SortStableFunc(earlier, byTime)
	if i := slices.IndexFunc(earlier, func(s Snapshot) bool { return s.ID == full.ID }); i >= 0 {
		earlier = earlier[:i]
	}
	if at.Steps != nil {
		earlier = append(earlier, *full)
	}
	return lossesAfter(all, earlier, at)
}

// Last returns the snapshot of a host that has the current losses. Zero: there is none.
func Last(all []Snapshot, host string) (last Snapshot) {
	for _, s := range all {
		if s.Host == host && s.counted() && !s.Time.Before(last.Time) {
			last = s
		}
	}
	return last
}

// counted says that it is a full backup whose tags have the number of all records.
func (s Snapshot) counted() bool { return s.Steps == nil && !s.incomplete() && s.UID() != "" }

// lossesAfter the earlier snapshots of a host. Those of older agents have no tags for them, so it compares these too.
func lossesAfter(all, earlier []Snapshot, at Snapshot) Losses {
	if tagged := at.Contents().Losses; len(tagged) > 0 {
		return parseLosses(all, tagged)
	}
	i := previous(all, earlier, at)
	if i < 0 {
		return nil
	}
	before, left := largestBefore(all, earlier[i], at), at.Contents().Records
	losses := lossesAfter(all, earlier[:i], earlier[i])
	if agent := emptiedAgent(before, at); agent != "" || 2*left < before.Contents().Records {
		losses = append(losses, Loss{Before: before, Seen: at.Time, Left: left, Agent: agent, State: LossOpen})
	}
	for i := range losses {
		if losses[i].refilledAt(at) {
			losses[i].State = LossRefilled
		}
	}
	return slices.DeleteFunc(losses, func(l Loss) bool {
		if l.Before.UID() != at.UID() { // No retention deletes it, so it can be named for ever.
			return l.State == LossRefilled
		}
		return !at.Time.Before(l.until())
	})
}

// previous returns the index of the object's last backup, or -1. For a new object, it is what latest has restored, or
// would have restored.
func previous(all, earlier []Snapshot, at Snapshot) int {
	latest := -1
	for i, s := range slices.Backward(earlier) {
		if s.UID() == at.UID() {
			return i
		}
		if latest < 0 && largestBefore(all, s, at).Contents().Records > 0 {
			latest = i
		}
	}
	return latest
}

// largestBefore returns a full backup with its steps, if they add records and end before another backup.
func largestBefore(all []Snapshot, full, at Snapshot) Snapshot {
	if s := continued(all, full); s.Time.Before(at.Time) && s.Contents().Records > full.Contents().Records {
		return s
	}
	return full
}

// emptiedAgent has less than a tenth of its vectors: clients can have written some since it was empty. The agents of
// another Vald only have the same names.
func emptiedAgent(before, at Snapshot) string {
	had, has := before.Contents().Agents, at.Contents().Agents
	for _, name := range slices.Sorted(maps.Keys(has)) {
		if before.UID() == at.UID() && 10*has[name] < had[name] {
			return name
		}
	}
	return ""
}

// refilledAt needs nine tenths of the missing records, because clients also delete some. An agent may stay empty if
// the others have its share: the gateway chooses where a restore writes.
func (l Loss) refilledAt(at Snapshot) bool {
	had, has := l.Before.Contents(), at.Contents()
	return has.Records >= had.Records-max(0, had.Records-l.Left)/10 &&
		(emptiedAgent(l.Before, at) == "" || has.replicas() >= had.replicas())
}

func (c Contents) replicas() (sum int64) {
	for _, count := range c.Agents {
		sum += count
	}
	return sum
}

// Confirm the loss whose earlier backup has this ID, or begins with it. It returns the other losses and the whole ID,
// which is empty unless exactly one loss matches.
func (l Losses) Confirm(id string) (others Losses, confirmed string) {
	matches := func(one Loss) bool { return id != "" && strings.HasPrefix(one.Before.ID, id) }
	others = slices.DeleteFunc(slices.Clone(l), matches)
	if len(others) != len(l)-1 {
		return l, ""
	}
	return others, l[slices.IndexFunc(l, matches)].Before.ID
}

// keeps says whether retention must leave a snapshot.
func (l Losses) keeps(s Snapshot) bool {
	return slices.ContainsFunc(l, func(one Loss) bool {
		return one.Before.ID == s.ID || one.Before.Steps != nil && one.Before.Steps.FullID == s.firstID()
	})
}
