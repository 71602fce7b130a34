package compact

import (
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/duration"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/words"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// What the downtime of compact consists of.
const (
	// compactIndexed is the bytes of vectors that the agent puts into new indexes in a second.
	compactIndexed = 5 << 20
	// compactCopied is the bytes of the remaining database that the agent cleans and copies in a second.
	compactCopied = 30 << 20
)

const whatRemains = "Earlier backups keep the deleted data until spec.backup.keep removes them, " +
	"and in a versioned bucket until their old versions expire. The free blocks of the disk are not overwritten."

// whyNotCompact says why a restart would compact nothing. Nil: no obstacle is known.
func whyNotCompact(v *live.View, volume report.Volume, isFixed bool) error {
	refuse := func(why string) error {
		return exit.Errorf(exit.Refused, "cannot compact %s, so nothing was changed. %s", change.Name(v.Object), why)
	}
	if volume.Prepared != nil && volume.Prepared.State == chroma.VolumeDatabaseDamaged {
		return refuse("The database is damaged. To see what to do: kubectl chroma explain " + change.Arguments(v.Object))
	}
	if estimate := volume.Compact; estimate != nil {
		if estimate.Needs <= volume.Free { // The copy of the database cannot use the free pages of the old one.
			return nil
		}
		return refuse(fmt.Sprintf("It needs %s of free space, and the volume has %s.\n%s",
			words.Size(estimate.Needs), words.Size(volume.Free), enlarge(v, volume, estimate.Needs, isFixed)))
	}
	product, number := volume.Product, volume.Version
	if product == "" {
		product, number = v.Chroma.Status.DataProduct, v.Chroma.Status.DataVersion
	}
	switch version, err := compatibility.ParseVersion(product, number); {
	case err == nil && !version.Known():
		return refuse(fmt.Sprintf("The agent does not know how %s stores its data.", version.Title()))
	case volume.NotCompacted != "":
		return refuse(volume.NotCompacted)
	}
	return nil
}

// enlarge says how the volume gets this much free space.
func enlarge(v *live.View, volume report.Volume, needed int64, isFixed bool) string {
	const gibibyte = 1 << 30
	switch {
	case live.SharesDisk(volume.Size, live.Text(v.PVC, "spec", "resources", "requests", "storage"), live.Text(v.PVC, "status", "capacity", "storage")):
		return "The volume shares its disk, so a larger PVC would change nothing. Make room on that disk, and then try again."
	case isFixed:
		return "Its StorageClass cannot expand it. Move the data to a larger volume, and then try again. For the steps: kubectl chroma explain VolumeCannotGrow"
	}
	present, _ := live.VolumeSizes(v.Chroma)
	now := max(volume.Size, present.Value())
	for _, text := range []string{
		live.Text(v.PVC, "spec", "resources", "requests", "storage"), live.Text(v.PVC, "status", "capacity", "storage"),
	} {
		if quantity, err := resource.ParseQuantity(text); err == nil {
			now = max(now, quantity.Value())
		}
	}
	missing := max(1, needed-volume.Free)
	missing += missing / 10 // The file system keeps a part of the new space.
	return fmt.Sprintf(`Enlarge the volume, and then try again: kubectl patch chroma %s --type=merge -p '{"spec":{"storage":{"size":"%dGi"}}}'`,
		change.Arguments(v.Object), (now+missing+gibibyte-1)/gibibyte)
}

// explainCompact says what the user gains and loses.
func explainCompact(v *live.View, volume report.Volume, removeFolders bool) string {
	lines := []string{"The agent gives no estimate, so the freed space, the downtime and the folders *.damaged and lost-* are unknown."}
	var folders []string
	var downtime time.Duration
	if estimate := volume.Compact; estimate != nil {
		downtime = change.RestartTime + time.Duration(volume.VectorSize/compactIndexed+estimate.Database/compactCopied)*time.Second
		lines[0], folders = fmt.Sprintf("This frees about %s. The server is down for about %s.",
			words.Size(estimate.Frees), duration.HumanDuration(downtime)), estimate.Folders
	}
	history := "The history ends"
	if since := volume.HistorySince; !since.IsZero() {
		history = "The history since " + live.Timestamp(since) + " ends"
	}
	if v.Chroma.Spec.Backup != nil {
		history += ": only earlier backups can then restore an earlier time."
	} else {
		history += ", and this Chroma has no spec.backup: you cannot go back to an earlier time."
	}
	lines = append(lines, v.ClientsDuring(downtime).Message, history, whatRemains)
	switch {
	case volume.OnlyTotals && removeFolders:
		lines = append(lines, "All folders *.damaged and lost-* are removed. They can have the only copy of vectors that a damaged index has lost. "+
			"The agent lists them only for a user who can reach all data of the server.")
	case volume.OnlyTotals:
		lines = append(lines,
			"Folders *.damaged and lost-* can have deleted vectors, and stay. The agent lists them only for a user who can reach all data of the server.")
	case len(folders) == 0:
	case removeFolders:
		lines = append(lines, "These folders are removed. They can have the only copy of vectors that a damaged index has lost:")
	default:
		lines = append(lines, "These folders can have deleted vectors. Without --remove-folders they stay, and the erasure is incomplete:")
	}
	return strings.Join(append(lines, folderLines(folders)...), "\n")
}

func folderLines(folders []string) []string {
	lines := make([]string, 0, len(folders))
	for _, folder := range folders {
		lines = append(lines, "- "+terminal.Escape(folder))
	}
	return lines
}
