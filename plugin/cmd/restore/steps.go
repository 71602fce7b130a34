package restore

import (
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// ownerUID of an object's backups in the repository. A claim has that of its composite.
func ownerUID(v *live.View) string {
	if v.XR == nil {
		return ""
	}
	return string(v.XR.GetUID())
}

// stepsLeftOut warns if the list has the chosen backup also with steps.
func stepsLeftOut(all []chroma.BackupStatus, chosen *chroma.BackupStatus) string {
	for _, one := range all {
		if one.Continues == chosen.Snapshot {
			return fmt.Sprintf("Warning: this leaves out the steps of the continuous backup, which have the writes until %s. "+
				"To restore them too, name the backup %.8s.", live.Timestamp(one.Time.Time), one.Snapshot)
		}
	}
	return ""
}

// stepsNotes are for a command that has no list, and so knows only the last full backup. The original can be nil.
func stepsNotes(original *unstructured.Unstructured, snapshot string) []string {
	if all := live.BackupsOf(original); !all.IsContinuous() || snapshot == latest || !matches(all.Complete, snapshot) {
		return nil
	}
	return []string{"the ID of a full backup leaves out the steps of the continuous backup. " +
		"To restore them too, name latest, or the ID with steps from: kubectl chroma backup list " +
		change.Arguments(original)}
}
