package catalog

import (
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"
)

// lossPeriod is how long retention keeps the backup from before a loss.
const lossPeriod = 7 * 24 * time.Hour

// A LossState says whether users are warned of a loss.
type LossState string

const (
	// LossOpen is not confirmed, and its records are not back.
	LossOpen LossState = "open"
	// LossRefilled has no warning. The backup is still kept, because the records can be other ones.
	LossRefilled LossState = "refilled"
)

// A Loss of records between two backups, or within the steps of one.
type Loss struct {
	// Before is the last backup with the records. It has all its steps, which can include the deletion.
	Before Backup
	// Seen and Left are the time and the records of the first backup without them.
	Seen time.Time
	Left int
	// Agent of Vald that has lost its index, or a list of several.
	Agent string
	State LossState
}

// until is at least a week after the larger backup, even if the clock of the smaller one was behind.
func (l Loss) until() time.Time {
	return later(l.Seen, l.Before.Full().Time).Add(lossPeriod)
}

func isLoss(had, has int) bool { return 2*has < had }

// mostRecords that a backup had at any of its steps.
func (b Backup) mostRecords() int {
	return max(b.Records, b.Full().Records, ptr.Deref(b.Steps, Steps{}).Peak.Records)
}

// recordsLeft is the number of records, or that after a fall within the steps that has not been made up for.
func (b Backup) recordsLeft() int {
	return min(b.Records, b.mostRecords()-ptr.Deref(b.Steps, Steps{}).Peak.Lost)
}

// A remedy is the newest state that has the lost records.
type remedy struct {
	Backup

	// at is the second to restore. Zero: the whole backup.
	at time.Time
}

func (l Loss) remedy() remedy {
	b := l.Before
	hasThem := func(records int) bool { return isLoss(records, l.Left) && !isLoss(b.mostRecords(), records) }
	switch {
	case b.Steps == nil, b.Records == b.mostRecords(), hasThem(b.recordsLeft()):
		return remedy{Backup: b}
	case hasThem(b.Steps.Peak.Records):
		b.Records, b.Time = b.Steps.Peak.Records, b.Steps.Peak.Until.Add(-time.Second)
		return remedy{Backup: b, at: b.Time}
	}
	return remedy{Backup: *b.Steps.Full}
}

// isRestoredBy says whether the restore of an ID, or of the beginning of one, brings the records back.
func (r remedy) isRestoredBy(id string) bool {
	return id != "" && r.at.IsZero() && strings.HasPrefix(r.ID, id)
}

// isRefilledAt needs nine tenths of the missing records, because clients also delete some.
func (l Loss) isRefilledAt(b Backup) bool {
	had := l.remedy().Records
	return b.Records >= had-max(0, had-l.Left)/10 && hasReplicasAgain(l.Before, b)
}

// Losses that count at one backup, the oldest first.
type Losses []Loss

func (l Losses) needs(b Backup) bool {
	return slices.ContainsFunc(l, func(one Loss) bool { return one.Before.chain == b.chain })
}

// isComparable is false for an incomplete backup, which lacks records for other reasons.
func (b Backup) isComparable() bool { return b.isComplete() && b.UID != "" && b.Full() != nil }

// Previous returns the backup that the next one of an object is compared with.
func (c Catalog) Previous(of Source) (_ Backup, found bool) {
	return previous(c.byName[of.Of()], of.UID)
}

// previous is the last backup of an object. For a new object, it is what latest has restored, or would have restored.
func previous(earlier []Backup, uid string) (_ Backup, found bool) {
	if own, found := lastWhere(earlier, func(b Backup) bool { return b.isComparable() && b.UID == uid }); found {
		return own, true
	}
	return lastWhere(earlier, func(b Backup) bool { return b.isComparable() && (b.mostRecords() > 0 || b.isMeantEmpty) })
}

// lastFull returns the last full backup of the same object, up to a comparable backup.
func (c Catalog) lastFull(upTo Backup) Backup {
	if upTo.Steps == nil {
		return upTo
	}
	full, _ := lastWhere(c.before(upTo), func(b Backup) bool {
		return b.Steps == nil && b.isComparable() && b.UID == upTo.UID
	})
	return full
}

// LossesAt a backup. A full backup records them, because retention can delete the backup that saw them first. Where it
// has not, or has not seen the backup before it, they follow from the earlier backups.
func (c Catalog) LossesAt(b Backup) Losses {
	if !b.isComparable() {
		return nil
	}
	if b.Steps != nil {
		return c.lossesAfter(b, b)
	}
	recorded := parseLosses(c, b)
	last, found := previous(c.before(b), b.UID)
	if !found || len(b.recordedLosses) > 0 && (!b.overlapped(last.Full()) || b.abandons(&last)) {
		return recorded
	}
	derived := c.lossesAfter(last, b)
	return append(recorded, slices.DeleteFunc(derived, func(l Loss) bool { return recorded.needs(l.Before) })...)
}

// lossesAfter returns the losses that count after one more comparison.
func (c Catalog) lossesAfter(last, b Backup) Losses {
	l := c.LossesAt(c.lastFull(last))
	next := Loss{Before: last, Seen: b.Time, Left: min(last.recordsLeft(), b.Records)}
	if last.Steps != nil && last.UID == b.UID && (chain{last.Steps.Full, &last}).outlasts(&b) {
		next.Left = last.recordsLeft() // The steps can have added records after the backup.
	}
	next.Agent, next.State = lostAgent(last, b)
	if next.Agent == "" && last.isRebuiltTo(next.Left) {
		next.State = LossRefilled
	}
	if (next.Agent != "" || isLoss(last.mostRecords(), next.Left)) && !l.needs(last) && !b.abandons(&last) {
		l = append(l, next)
	}
	for i := range l { // Numbers prove nothing about a lost index: the other agents can have its vectors.
		if l[i].Agent == "" && l[i].isRefilledAt(b) {
			l[i].State = LossRefilled
		}
	}
	return slices.DeleteFunc(l, func(one Loss) bool {
		// The backup of an earlier object stays for ever, so it is named until its records are back.
		isNamed := one.Before.UID != b.UID && one.State == LossOpen && !one.isRefilledAt(b)
		// Two full backups must agree that the week is over, because one clock can be ahead.
		isOver := b.Steps == nil && !b.Time.Before(one.until()) && !last.Full().Time.Before(one.until())
		return one.Before.chain == b.confirmed || isOver && !isNamed
	})
}
