package catalog

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"
)

// A NoBackupError is the proof that a repository has no backup of an object.
type NoBackupError struct {
	// Of is the object, as NAMESPACE/NAME.
	Of string
	// Others has the last complete backup with records of each other object. Those with the same name come first, and
	// then the newest.
	Others []Backup
}

func (e *NoBackupError) Error() string {
	return fmt.Sprintf("The repository has no backup of %s.", e.Of)
}

// ChooseOwn chooses the backup for a new object. Each error except a NoBackupError is a doubt.
func (c Catalog) ChooseOwn(choice Choice) (Backup, error) {
	for of := range c.byName {
		if of == choice.Of || strings.HasSuffix(of, "/"+choice.Of) {
			return c.Choose(choice)
		}
	}
	return Backup{}, cmp.Or[error](c.errIfAnyUnreadable(), &NoBackupError{Of: choice.Of, Others: c.others(choice.Of)})
}

func (c Catalog) others(of string) []Backup {
	var all []Backup
	for _, named := range c.byName {
		if last, found := lastWhere(named, func(b Backup) bool { return b.isComplete() && !b.isEmpty() }); found {
			all = append(all, last)
		}
	}
	slices.SortFunc(all, func(a, b Backup) int { return cmp.Or(b.Time.Compare(a.Time), cmp.Compare(a.Of, b.Of)) })
	hasName := func(b Backup) bool { return path.Base(b.Of) == path.Base(of) }
	namesakes := where(all, hasName)
	return append(namesakes, slices.DeleteFunc(all, hasName)...)
}
