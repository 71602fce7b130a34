package catalog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/utils/ptr"
)

// Tags with the place of a backup.
const (
	tagOrder = "order"
	tagAfter = "after"
	// tagFollows appears once for each link, with ID/STEPS.
	tagFollows = "follows"
)

const (
	// linkLength is the part of an ID that a link has.
	linkLength = 12
	// chainsPerOwner can still get steps, because a continuous backup needs a moment to notice a new full backup.
	chainsPerOwner = 3
	// mostChains keeps the tags short in a repository that has seen many objects with one name.
	mostChains = 4 * chainsPerOwner
)

// The place of a chain says what the repository had just before its full backup read the data.
type place struct {
	// after is the highest order that the backup has seen. Its own order is its time, but always higher than that. So
	// the chains stay sorted when retention has deleted the links between them.
	after, order time.Time
	// follows has the predecessor first, then other chains that could still get steps, then unreadable snapshots.
	follows []link
	// byClock says that the snapshot has no place, like one that a user has saved with restic.
	byClock bool
}

// A link names a chain with the number of steps that it had.
type link struct {
	id    string
	steps int
}

func linkTo(id string, steps int) link { return link{id: id[:min(len(id), linkLength)], steps: steps} }

func (p place) tags() []string {
	tags := []string{tag(tagOrder, exactly(p.order)), tag(tagAfter, exactly(p.after))}
	for _, l := range p.follows {
		tags = append(tags, tag(tagFollows, fmt.Sprintf("%s/%d", l.id, l.steps)))
	}
	return tags
}

func (s Snapshot) place(clock time.Time) place {
	p := place{order: moment(s.text(tagOrder)), after: moment(s.text(tagAfter))}
	if p.order.IsZero() {
		return place{order: clock, byClock: true}
	}
	for _, value := range s.values(tagFollows) {
		id, steps, _ := strings.Cut(value, "/")
		p.follows = append(p.follows, linkTo(id, number(steps)))
	}
	return p
}

// nextPlace is after all that the catalog has of a name, and after all that it cannot read.
func (c Catalog) nextPlace(of string, clock time.Time) place {
	type group struct {
		uid      string
		complete bool
	}
	next, linked := place{}, map[group]int{}
	for _, b := range slices.Backward(c.byName[of]) {
		next.after = later(next.after, b.place.order)
		in := group{b.UID, b.isComplete()}
		if b.Steps == nil && linked[in] < chainsPerOwner && len(next.follows) < mostChains || b.Full() == nil {
			linked[in]++
			next.follows = append(next.follows, linkTo(b.chain, ptr.Deref(c.WithSteps(b).Steps, Steps{}).Count))
		}
	}
	for _, id := range c.unreadable {
		if !next.names(id) {
			next.follows = append(next.follows, linkTo(id, 0))
		}
	}
	next.order = later(clock, next.after.Add(time.Nanosecond))
	return next
}

func later(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

// seenSteps of the chain or snapshot with an ID.
func (p place) seenSteps(id string) (steps int, named bool) {
	for _, l := range p.follows {
		if l.id == linkTo(id, 0).id {
			return l.steps, true
		}
	}
	return 0, false
}

func (p place) names(id string) bool {
	_, named := p.seenSteps(id)
	return named
}

// follows says whether a backup names another one as older.
func (b Backup) follows(other *Backup) bool {
	return b.place.names(other.chain) || b.place.names(other.ID)
}

// overlapped says whether each of two full backups began before the other one was saved.
func (b Backup) overlapped(other *Backup) bool {
	return b.chain != other.chain && b.missed(other) && other.missed(&b)
}

// missed says whether another backup is later than all that this one has seen.
func (b Backup) missed(other *Backup) bool {
	if b.place.byClock || b.follows(other) {
		return false
	}
	return other.place.order.After(b.place.after) || other.place.names(cmp.Or(b.place.follows...).id)
}

// inOrder returns the backups of some chains, the oldest data first.
func inOrder(chains []chain) []Backup {
	slices.SortFunc(chains, func(a, b chain) int {
		x, y := a.first(), b.first()
		return cmp.Or(x.place.order.Compare(y.place.order), x.Time.Compare(y.Time), cmp.Compare(x.ID, y.ID))
	})
	slices.SortStableFunc(chains, func(a, b chain) int { return compareFull(a.first(), b.first()) })
	// Steps come after the last chain that they have outlasted, and otherwise after their own full backup.
	stepsAfter := make([][]Backup, len(chains))
	for i, one := range slices.Backward(chains) {
		if one.withSteps != nil {
			last := i + one.outlasted(chains[i+1:])
			stepsAfter[last] = append(stepsAfter[last], *one.withSteps)
		}
	}
	all := make([]Backup, 0, len(chains)+1)
	for i, one := range chains {
		if one.full != nil {
			all = append(all, *one.full)
		}
		all = append(all, stepsAfter[i]...)
	}
	return all
}

// compareFull needs the links because a backup cannot know the order of a snapshot that it could not read.
func compareFull(a, b *Backup) int {
	switch {
	case b.follows(a):
		return -1
	case a.follows(b):
		return 1
	case a.UID == b.UID && a.branch.id != b.branch.id && a.overlapped(b):
		return a.branch.since.Compare(b.branch.since)
	case a.Lineage != "" && a.Lineage == b.Lineage && a.overlapped(b):
		return cmp.Compare(a.Position, b.Position)
	}
	return a.place.order.Compare(b.place.order)
}

// outlasted returns how many of the later chains began before the last step of this one.
func (c chain) outlasted(newer []chain) (count int) {
	for i, next := range newer {
		if c.hasMovedOnTo(next) {
			break
		}
		if c.outlasts(next.first()) {
			count = i + 1
		}
	}
	return count
}

// hasMovedOnTo says whether the continuous backup has left this chain for a later one. It returns to this one while
// the repository lacks the later one.
func (c chain) hasMovedOnTo(next chain) bool {
	own, other := c.withSteps, next.withSteps
	return other != nil && other.UID == own.UID && (other.place.byClock || own.Position <= other.Position)
}

// outlasts says whether the steps of a chain can have newer data than a later full backup.
func (c chain) outlasts(full *Backup) bool {
	steps := c.withSteps
	isOwn := steps.UID == full.UID
	if isOwn && (full.abandons(steps) || c.full != nil && c.full.Lineage != full.Lineage) {
		return false
	}
	if full.place.byClock {
		return steps.Time.After(full.Time)
	}
	seen, named := full.place.seenSteps(steps.chain)
	wentOn := named && steps.Steps.Count > seen && !full.place.names(steps.Steps.Snapshot) || full.overlapped(c.first())
	switch {
	case !wentOn || !isOwn:
		return wentOn
	case steps.place.byClock:
		return steps.Time.After(full.Time)
	}
	return steps.Position >= full.Position
}

// Doubt returns an error if an unreadable snapshot can be newer than a backup.
func (c Catalog) Doubt(about Backup) error {
	unknown := slices.DeleteFunc(slices.Clone(c.unreadable), cmp.Or(about.Full(), &about).place.names)
	if len(unknown) == 0 {
		return nil
	}
	return fmt.Errorf("restic cannot read %s, which may be the latest backup", filesOf(unknown))
}
