package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// A NoBackupError is the proof that a repository has no backup of an object.
type NoBackupError struct {
	// Of is the object, as NAMESPACE/NAME.
	Of string
	// Namespaces have backups of an object with the same name.
	Namespaces []string
}

func (e *NoBackupError) Error() string {
	text := fmt.Sprintf("The repository has no backup of %s.", e.Of)
	if len(e.Namespaces) > 0 {
		text += fmt.Sprintf(" It has backups with this name from other namespaces: %.400s. "+
			"kubectl chroma restore takes them with --of NAMESPACE/NAME.", transfer.Quoted(e.Namespaces, len(e.Namespaces)))
	}
	return text
}

// ChooseOwn chooses the backup for a new object. Each error except a NoBackupError is a doubt.
func (c Catalog) ChooseOwn(choice Choice) (Backup, error) {
	_, name, _ := strings.Cut(choice.Of, "/")
	hasBackups := false
	var namespaces []string
	for _, of := range slices.Sorted(maps.Keys(c.byName)) {
		hasBackups = hasBackups || of == choice.Of || strings.HasSuffix(of, "/"+choice.Of)
		if namespace, same := strings.CutSuffix(of, "/"+name); same {
			namespaces = append(namespaces, namespace)
		}
	}
	if !hasBackups {
		return Backup{}, cmp.Or[error](c.errIfAnyUnreadable(), &NoBackupError{Of: choice.Of, Namespaces: namespaces})
	}
	return c.Choose(choice)
}
