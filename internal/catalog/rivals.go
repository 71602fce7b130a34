package catalog

import (
	"fmt"
	"slices"
)

// rivals returns the last backup of each other object that has saved backups in the same period as the one with a UID.
// A restored Chroma only continues the backups of a lost one, but a drill in another cluster is a rival.
func rivals(named []Backup, uid string) []Backup {
	first, last := map[string]int{}, map[string]int{}
	for i := range named {
		owner := named[i].UID
		if _, seen := first[owner]; !seen {
			first[owner] = i
		}
		last[owner] = i
	}
	var others []Backup
	for i := range named {
		owner := named[i].UID
		overlaps := first[owner] < last[uid] && i > first[uid] || named[i].overlapped(&named[first[uid]])
		if owner != uid && i == last[owner] && overlaps {
			others = append(others, named[i])
		}
	}
	return others
}

// ancestors returns the earlier backups of the same object, and of the objects that it continues.
func (c Catalog) ancestors(of Backup) []Backup {
	others := rivals(c.byName[of.Of], of.UID)
	return where(c.before(of), func(b Backup) bool {
		return !slices.ContainsFunc(others, func(other Backup) bool { return other.UID == b.UID })
	})
}

// Rivalry says that a new object would not get the data of a running one, because another one has saved backups
// meanwhile. It advises no deletion: in a drill, the other one is production.
func (c Catalog) Rivalry(of Source) error {
	named := where(c.byName[of.Of()], func(b Backup) bool {
		return b.isComplete() && (b.UID == of.UID || b.UID != "" && !b.isEmpty())
	})
	next := Backup{UID: of.UID, place: place{byClock: true}}
	others := rivals(append(named, next), of.UID)
	if len(others) == 0 {
		return nil
	}
	return fmt.Errorf("another Chroma with this name has used the repository, so restoreOnCreate cannot tell them "+
		"apart. This Chroma has the UID %s, and the other one %s. Give each Chroma its own repository",
		of.UID, others[0].UID)
}
