package catalog

import (
	"cmp"
	"net/url"
	"slices"
	"strings"
	"time"
)

const (
	// tagBranch has ID/SINCE.
	tagBranch = "branch"
	// tagDeclared marks the first backup of a branch.
	tagDeclared = "declared"
)

// A branch has the backups of one object since a user replaced its volume. Zero: no user has.
type branch struct {
	// id is that of the restore.
	id string
	// since is when that restore ended, but always later than the branch before.
	since time.Time
}

func (b branch) tags() []string {
	if b.id == "" {
		return nil
	}
	return []string{tag(tagBranch, url.QueryEscape(b.id)+"/"+exactly(b.since))}
}

func (s Snapshot) branch() branch {
	id, since, _ := strings.Cut(s.text(tagBranch), "/")
	return branch{id: unescaped(id), since: moment(since)}
}

// nextBranch returns the branch of a new backup, and whether the backup begins it. An incomplete backup does not count
// as a beginning, because latest skips it.
func (c Catalog) nextBranch(request Request, clock time.Time) (_ branch, begins bool) {
	current, isKnown := branch{}, request.Replacement == ""
	for _, b := range c.byName[request.Of.Of()] {
		if b.UID != request.Of.UID || !b.isComparable() {
			continue
		}
		isKnown = isKnown || b.branch.id == request.Replacement
		if b.branch.since.After(current.since) {
			current = b.branch
		}
	}
	if isKnown {
		return current, false
	}
	since := later(cmp.Or(request.Restored.Time, clock), current.since.Add(time.Nanosecond))
	return branch{id: request.Replacement, since: since}, true
}

// abandons says whether a user has replaced the data of an earlier backup with that of this one.
func (b Backup) abandons(earlier *Backup) bool {
	return b.branch.id != "" && b.branch.id != earlier.branch.id &&
		(b.UID != earlier.UID || b.branch.since.After(earlier.branch.since))
}

// WasReplacedBetween says whether a user has replaced the volume between two backups. The older one can then have
// writes that the user has given up.
func (c Catalog) WasReplacedBetween(older, newer Backup) bool {
	upToNewer := append(slices.Clone(c.before(newer)), newer)
	between := upToNewer[min(len(c.before(older)), len(upToNewer)):]
	return slices.ContainsFunc(between, func(b Backup) bool { return b.abandons(&older) })
}

// abandonedChains returns the chains of an object that a user has replaced less than a week before a time.
func (c Catalog) abandonedChains(of Backup, now time.Time) map[string]bool {
	chains := map[string]bool{}
	var next Backup
	var replaced time.Time
	for _, b := range slices.Backward(c.byName[of.Of]) {
		if b.UID != of.UID {
			continue
		}
		if next.abandons(&b) {
			replaced = next.branch.since
		}
		if now.Before(replaced.Add(lossPeriod)) {
			chains[b.chain] = true
		}
		next = b
	}
	return chains
}
