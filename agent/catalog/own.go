package catalog

import (
	"fmt"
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
func ChooseOwn(all []Snapshot, choice Choice) (Snapshot, error) {
	_, name, _ := strings.Cut(choice.Of, "/")
	var own []Snapshot
	var namespaces []string
	for _, s := range all {
		if (Choice{Of: choice.Of}).matches(s) {
			own = append(own, s)
		} else if namespace, same := strings.CutSuffix(s.Of(), "/"+name); same {
			namespaces = append(namespaces, namespace)
		}
	}
	if len(own) == 0 {
		slices.Sort(namespaces)
		return Snapshot{}, &NoBackupError{Of: choice.Of, Namespaces: slices.Compact(namespaces)}
	}
	chosen, err := Choose(own, choice)
	if err != nil || choice.byID() || !chosen.empty() {
		return chosen, err
	}
	own = slices.DeleteFunc(own, func(s Snapshot) bool { return s.Contents().Records == 0 })
	if len(own) > 0 {
		return Snapshot{}, fmt.Errorf("%w: only incomplete ones of %s have records. "+
			"To restore the last one, name its ID: %.8s", ErrNoChoice, choice.Of, slices.MaxFunc(own, byTime).ID)
	}
	return chosen, nil
}
