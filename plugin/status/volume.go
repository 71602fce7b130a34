package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// usualOpenFiles is the soft limit that a container can have if no agent has raised it.
const usualOpenFiles = 1024

// volumeOf an answer of the agent. The function's status of the volume can withdraw a promise: the agent does not know the image of the server.
func volumeOf(volume *report.Volume, status *chroma.VolumeStatus, memoryLimit int64) *v1.Volume {
	if volume == nil {
		return nil
	}
	out := &v1.Volume{
		Size: volume.Size, Free: volume.Free, Collections: volume.Collections, Records: volume.Records,
		LogSize: volume.LogSize, LogKept: volume.LogKept, FreePages: volume.FreePages,
		HistorySince: live.Timestamp(volume.HistorySince), NotCompacted: volume.NotCompacted, OnlyTotals: volume.OnlyTotals,
		IndexMemory: volume.IndexMemory, MemoryLimit: memoryLimit, ContentUnknown: volume.LacksFigures(),
		NearMemoryLimit: volume.IndexMemory > 0 && sizing.NearLimit(sizing.ServerMemory+volume.IndexMemory, memoryLimit),
		OpenFilesLimit:  volume.OpenFilesLimit,
		NearOpenFilesLimit: sizing.NearLimit(
			sizing.OpenFiles(volume.Collections), cmp.Or(volume.OpenFilesLimit, usualOpenFiles)),
		// The agent hides its messages from a caller without a token.
		SuspectVectors: status != nil && report.HasSuspectVectors(*status) ||
			volume.Prepared != nil && report.HasSuspectVectors(*volume.Prepared),
	}
	out.DeletedIndexMemory, out.Room = volume.DeletedIndexMemory, volume.Room
	for _, collection := range volume.Largest {
		out.Largest = append(out.Largest, v1.CollectionSize(collection))
	}
	for _, tenant := range volume.Tenants {
		out.Tenants = append(out.Tenants, v1.TenantSize(tenant))
	}
	if estimate := volume.Compact; estimate != nil {
		out.Compact = &v1.CompactEstimate{Frees: estimate.Frees, Needs: estimate.Needs, Folders: estimate.Folders}
	}
	if volume.Prepared != nil {
		out.State, out.Affected = string(volume.Prepared.State), volume.Prepared.Collections
		out.Fault = string(volume.Prepared.Fault)
		out.WasEmpty, out.WithoutWAL, out.HistoryShortened = volume.Prepared.HadNoData(), volume.Prepared.WithoutWAL, volume.Prepared.HistoryShortened
	}
	promises := []chroma.VolumeState{chroma.VolumeEmpty, chroma.VolumeIntact, chroma.VolumeIndexRebuilt}
	withdrawn := out.ContentUnknown || status != nil && status.State == chroma.VolumeNotChecked
	if withdrawn && slices.Contains(promises, chroma.VolumeState(out.State)) {
		out.State, out.Affected = string(chroma.VolumeNotChecked), nil
	}
	return out
}

func (p printer) volume(volume *v1.Volume, pvc *v1.PVC) {
	if volume != nil {
		p.section("Volume")
		p.volumeLines(volume, pvc)
		p.tenants(volume.Tenants)
		p.largest(*volume)
	}
}

func (p printer) tenants(all []v1.TenantSize) {
	if len(all) == 0 {
		return
	}
	rows := [][]terminal.Cell{terminal.Plain("TENANT", "COLLECTIONS", "RECORDS", "MEMORY", "DISK")}
	for _, t := range all {
		rows = append(rows, terminal.Plain(printable(t.Name), words.Number(t.Collections), words.Number(t.Records), words.Size(t.Memory), words.Size(t.Disk)))
	}
	p.table("Tenants, with estimated sizes", rows)
}

func (p printer) largest(volume v1.Volume) {
	const title = "Largest collections, by memory"
	if volume.OnlyTotals && volume.Collections > 0 {
		p.section(title)
		p.text("  ", "The agent names them only for a user who can reach all data of the server.")
	}
	if len(volume.Largest) == 0 {
		return
	}
	rows := [][]terminal.Cell{terminal.Plain("TENANT", "DATABASE", "COLLECTION", "RECORDS", "MEMORY")}
	for _, c := range volume.Largest {
		rows = append(rows, terminal.Plain(
			printable(c.Tenant), printable(c.Database), printable(c.Name), words.Number(c.Records), words.Size(c.Memory)))
	}
	p.table(title, rows)
}

// printable quotes a name that a client has chosen, if it could control the terminal.
func printable(name string) string {
	if strings.ContainsFunc(name, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(name)
	}
	return name
}

func (p printer) volumeLines(volume *v1.Volume, pvc *v1.PVC) {
	if volume == nil {
		return
	}
	p.space(*volume, pvc)
	content := words.Count(volume.Collections, "collection") + ", " + words.Count(volume.Records, "record")
	if volume.ContentUnknown {
		content = p.palette.Warn("unknown: the agent cannot read this data format")
	}
	p.line("Content", content)
	if volume.Collections > 0 || !volume.WasEmpty || volume.ContentUnknown {
		p.line("Indexes", p.indexes(*volume))
	}
	if volume.Fault != "" {
		p.line("Writes", p.palette.Bad("refused: "+volume.Fault))
	}
	if volume.SuspectVectors {
		p.line("", p.palette.Warn(report.MessageSuspectVectors))
	}
	switch {
	case volume.State == string(chroma.VolumeDatabaseDamaged):
		p.line("Database", p.palette.Bad("damaged"))
	case volume.WithoutWAL:
		p.line("Database", p.palette.Warn("without WAL mode: a power failure can undo the creation of a collection"))
	}
	p.history(*volume)
	if p.isVerbose() {
		p.line("Compact", p.compact(*volume))
	}
	p.memory(*volume)
	p.openFiles(*volume)
}

// space that new data can really use. In a format without the brake, only the free space of the file system is known.
func (p printer) space(volume v1.Volume, pvc *v1.PVC) {
	text := words.Size(volume.Size-volume.Free) + " used, "
	switch {
	case volume.Room == nil:
		text += words.Size(volume.Free) + " free"
	case *volume.Room > 0:
		text += words.Size(*volume.Room) + " free for new data"
	default:
		text += p.palette.Bad("no room for new data")
	}
	if sharesDisk(volume, pvc) {
		text += ", on a disk that the volume shares"
	}
	p.line("Space", text)
	if volume.Room != nil && volume.Free > *volume.Room && p.isVerbose() {
		p.line("", "Another "+words.Size(volume.Free-*volume.Room)+" is reserved for deletions and for saving the indexes.")
	}
	if volume.FreePages > 0 && (p.isVerbose() || volume.FreePages > volume.Free) {
		p.line("", "The database can reuse "+words.Size(volume.FreePages)+" of the used space, but an index cannot.")
	}
}

func sharesDisk(volume v1.Volume, pvc *v1.PVC) bool {
	return pvc != nil && live.SharesDisk(volume.Size, pvc.Requested, pvc.Capacity)
}

// history in the log.
func (p printer) history(volume v1.Volume) {
	switch since := volume.HistorySince; {
	case since != "" && volume.HistoryShortened:
		p.line("History", fmt.Sprintf("since %s (%s), %s", since, p.age(since), p.palette.Warn("shortened: the volume was short of space")))
	case since != "":
		p.line("History", fmt.Sprintf("since %s (%s)", since, p.age(since)))
	case volume.NotCompacted != "":
		p.line("History", p.palette.Warn("none")+". "+volume.NotCompacted)
		return
	}
	p.line("", p.palette.Warn(volume.NotCompacted))
}

func (p printer) compact(volume v1.Volume) string {
	if volume.Compact == nil {
		return ""
	}
	text := "would free " + words.Size(volume.Compact.Frees)
	if volume.Compact.Needs > volume.Free {
		text += ", " + p.palette.Warn("but needs "+words.Size(volume.Compact.Needs)+" of free space outside the database")
	}
	if folders := len(volume.Compact.Folders); folders > 0 {
		text += "; " + words.Count(int64(folders), "folder") + " with old indexes can have deleted vectors"
	}
	return text
}

// memory that the server needs. Chroma loads an index only at the first query, so the present use shows no danger.
func (p printer) memory(volume v1.Volume) {
	if volume.IndexMemory == 0 || (!volume.NearMemoryLimit || p.memoryGrows) && !p.isVerbose() {
		return
	}
	text := "about " + words.Size(volume.IndexMemory) + " for all indexes"
	if volume.MemoryLimit > 0 {
		text += ", limit " + words.Size(volume.MemoryLimit)
	}
	p.line("Memory", text)
	if volume.DeletedIndexMemory > 0 {
		p.line("", "Deleted collections hold "+words.Size(volume.DeletedIndexMemory)+" of it until a restart.")
	}
	if volume.NearMemoryLimit && !p.memoryGrows {
		p.line("", p.palette.Warn("The server can be killed when queries load the indexes. Raise spec.resources.limits.memory."))
	}
}

// openFiles are shown only near their limit, which few servers reach.
func (p printer) openFiles(volume v1.Volume) {
	if !volume.NearOpenFilesLimit {
		return
	}
	limit, fix := words.Number(volume.OpenFilesLimit), "Raise LimitNOFILE of the node's container runtime."
	if volume.OpenFilesLimit == 0 {
		limit = "unknown, and can be " + words.Number(usualOpenFiles)
		fix = "The agent raises it in a new Pod: see kubectl chroma restart."
	}
	p.line("Open files", "about "+words.Number(sizing.OpenFiles(volume.Collections))+" for all indexes, limit "+limit)
	p.line("", p.palette.Warn("At the limit, the server stops answering. "+fix))
}

// indexes as the agent found them before the server started, and the log that can restore them.
func (p printer) indexes(volume v1.Volume) string {
	log := "log complete, " + words.Size(volume.LogSize)
	switch {
	case volume.LogKept:
	case float64(volume.Free+volume.FreePages) < report.LeastFree*float64(volume.Size):
		log = p.palette.Warn(fmt.Sprintf("log not kept: completing it needs %.0f %% of the volume free", 100*report.LeastFree))
	default:
		log = p.palette.Warn("log not kept")
	}
	affected := "; "
	if len(volume.Affected) > 0 {
		affected = ": " + strings.Join(volume.Affected, ", ") + affected
	}
	intact := p.palette.Good("intact")
	if volume.Fault != "" {
		intact = "checked before the fault"
	}
	switch chroma.VolumeState(volume.State) {
	case chroma.VolumeEmpty, chroma.VolumeIntact:
		return intact + ", " + log
	case chroma.VolumeIndexRebuilt:
		return p.palette.Good("rebuilt") + affected + log
	case chroma.VolumeIndexDamaged:
		return p.palette.Bad("damaged") + affected + p.palette.Warn("log incomplete")
	case chroma.VolumeIndexNotBuilt:
		return p.palette.Bad("not built") + affected + log
	case chroma.VolumeServerStalled:
		return p.palette.Bad("stalled, so requests can fail") + affected + log
	case chroma.VolumeLogIncomplete:
		return intact + ", " + p.palette.Warn("log incomplete")
	default:
		return p.palette.Warn("not checked")
	}
}
