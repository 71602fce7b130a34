// Package catalog turns one listing of a repository into chains of backups. It alone decides what latest is, what
// covers a time, what retention keeps, and whether records were lost. It does no I/O.
package catalog

import (
	"fmt"
	"slices"
)

// A Listing is what restic shows of a repository.
type Listing struct {
	Snapshots []Snapshot
	// Unreadable has the IDs of the snapshots whose files restic cannot read. They can be of any object.
	Unreadable []string
}

// A Catalog has the backups of all objects in a repository. The zero value has none.
type Catalog struct {
	// byName has the backups of each NAMESPACE/NAME, the oldest data first.
	byName     map[string][]Backup
	unreadable []string
}

// New returns the catalog of a listing.
func New(listing Listing) Catalog {
	c := Catalog{byName: map[string][]Backup{}, unreadable: slices.Sorted(slices.Values(listing.Unreadable))}
	stored := map[string][]Snapshot{}
	for _, s := range listing.Snapshots {
		name, _ := s.series()
		stored[name] = append(stored[name], s)
	}
	for name, snapshots := range stored {
		c.byName[name] = inOrder(chainsOf(snapshots))
	}
	return c
}

// IsZero says that the catalog is from no listing.
func (c Catalog) IsZero() bool { return c.byName == nil }

// Backups of all objects with a NAMESPACE/NAME, the oldest data first.
func (c Catalog) Backups(of string) []Backup { return slices.Clone(c.byName[of]) }

// Without returns a catalog that lacks some backups.
func (c Catalog) Without(isLeftOut func(Backup) bool) Catalog {
	rest := Catalog{byName: map[string][]Backup{}, unreadable: c.unreadable}
	for name := range c.byName {
		rest.byName[name] = slices.DeleteFunc(c.Backups(name), isLeftOut)
	}
	return rest
}

// Unreadable returns an error with the way out if the listing is incomplete.
func (c Catalog) Unreadable() error {
	if len(c.unreadable) == 0 {
		return nil
	}
	return fmt.Errorf("restic cannot read %s. Nothing is deleted until you bring each such file back, "+
		"or move it out of the repository", filesOf(c.unreadable))
}

func filesOf(snapshots []string) string {
	text := fmt.Sprintf("the file snapshots/%s of the repository", snapshots[0])
	if len(snapshots) > 1 {
		text += fmt.Sprintf(" (and %d more)", len(snapshots)-1)
	}
	return text
}

// before returns the backups of the same name that have older data. For a draft, these are all.
func (c Catalog) before(b Backup) []Backup {
	named := c.byName[b.Of]
	i := slices.IndexFunc(named, b.sameEntry)
	if i < 0 {
		return named
	}
	return named[:i]
}

// after returns the backups of the same name that have newer data.
func (c Catalog) after(b Backup) []Backup {
	named := c.byName[b.Of]
	return named[min(len(c.before(b))+1, len(named)):]
}

// WithSteps returns a backup with all steps of its chain. Without steps, that is the backup itself.
func (c Catalog) WithSteps(b Backup) Backup {
	continues := func(one Backup) bool { return one.Steps != nil && one.chain == b.chain }
	continued, found := lastWhere(c.byName[b.Of], continues)
	if !found {
		return b
	}
	return continued
}

func lastWhere(all []Backup, matches func(Backup) bool) (_ Backup, found bool) {
	for _, b := range slices.Backward(all) {
		if matches(b) {
			return b, true
		}
	}
	return Backup{}, false
}

func where(all []Backup, matches func(Backup) bool) []Backup {
	return slices.DeleteFunc(slices.Clone(all), func(b Backup) bool { return !matches(b) })
}
