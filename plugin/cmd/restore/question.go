package restore

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job/backups"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/replace"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// question before a replacement.
func (r *replacement) question() string {
	name := change.Name(r.view.Object)
	if !r.replace || r.chosen == nil {
		return fmt.Sprintf("Fill a new volume of %s from this backup?", name)
	}
	if r.canGrow() {
		return fmt.Sprintf("Replace the volume of %s, and fill the new one with the latest data?", name)
	}
	when := live.Timestamp(ptr.Deref(r.request.At, r.chosen.Time).Time)
	return fmt.Sprintf("Replace the volume of %s, and return to the data of %s?", name, when)
}

// canGrow says whether the ID of the chosen backup can get more steps until the server stops.
func (r *replacement) canGrow() bool {
	return r.request.At == nil && r.chosen.Continues != "" && r.chosen.isLast && isOwn(r.view, r.request) &&
		live.BackupsOf(r.view.Object).IsContinuous() && replace.Serves(r.view)
}

// explanation says what the user gets, and what the user gives up.
func (r *replacement) explanation(warnings []string) string {
	lines := []string{r.loss}
	if r.chosen == nil {
		lines = append(lines, "Without --dry-run, the command first chooses and checks the backup, and says its time.")
	} else {
		lines = append(lines, r.returningData(), r.chosen.aboutSteps)
		if r.chosen.isRead {
			lines = append(lines, "The backup was read from the store, and is whole.")
		}
		lines = append(lines, r.chosen.warnings()...)
	}
	lines = append(lines, warnings...)
	current := currentRequest(r.view).ID
	if current != "" && current != chroma.RestoreEmptied && !r.isSent {
		lines = append(lines, fmt.Sprintf("This stops the running restore (%s).", current))
	}
	if r.replace {
		lines = append(lines, replace.LastWritesOf(r.view).String())
	}
	if r.view.Chroma.Spec.Hibernate {
		lines = append(lines, "A server runs for the restore, without clients. The Chroma then hibernates again.")
	}
	lines = append(lines, r.old.Fate()...)
	if r.old.IsStatic() {
		lines = append(lines, "No provisioner creates the new volume, so make sure that a PersistentVolume is free: kubectl get pv")
	}
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return line == "" }), "\n")
}

func (r *replacement) returningData() string {
	chosen := r.chosen
	if r.request.At != nil {
		return fmt.Sprintf("A new volume gets the records as they were at %s, from the backup %.8s.\n"+
			"The later writes of all clients are left out.",
			live.Timestamp(r.request.At.Time), chosen.Snapshot)
	}
	text := fmt.Sprintf("A new volume gets the backup %.8s, which has %s.\n",
		chosen.Snapshot, backups.Contents(backups.OwnerOf(r.view.Object), *chosen.BackupStatus))
	switch {
	case r.canGrow():
		return text + "That backup is continuous, so it keeps saving new writes until the server stops. To undo writes, use --at."
	case r.replace:
		text += "All writes after " + live.Timestamp(chosen.Time.Time) + " are left out."
	default:
		text += "All writes after " + live.Timestamp(chosen.Time.Time) + " are lost."
	}
	if chosen.Continues != "" {
		return text + fmt.Sprintf(" That is the time of the last step after the full backup %.8s.", chosen.Continues)
	}
	// A stored backup can have a time from after its data was read.
	if !chosen.wasReported {
		text += " Writes during that backup can be lost too."
	}
	return text
}

func (c *chosenBackup) warnings() (lines []string) {
	if len(c.IncompleteCollections()) > 0 {
		lines = append(lines, "Warning: the backup "+backups.Lacks(c.BackupStatus)+".")
	}
	for _, text := range slices.Compact([]string{c.Warnings(), c.full.Warnings()}) {
		if text != "" {
			lines = append(lines, "Warning: "+terminal.Escape(text))
		}
	}
	return lines
}
