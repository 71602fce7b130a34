package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/function-chroma/function-chroma/agent/volume/report"
	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
)

// volumeOf an answer of the agent. The function's status of the volume can withdraw a promise: the agent does not know the image of the server.
func volumeOf(volume *report.Volume, status *chroma.VolumeStatus) *v1.Volume {
	if volume == nil {
		return nil
	}
	out := &v1.Volume{
		Size: volume.Size, Free: volume.Free, Collections: volume.Collections, Records: volume.Records,
		LogSize: volume.LogSize, LogKept: volume.LogKept,
	}
	if volume.Prepared != nil {
		out.State, out.Affected = string(volume.Prepared.State), volume.Prepared.Collections
		out.WasEmpty, out.WithoutWAL = volume.Prepared.HadNoData(), volume.Prepared.WithoutWAL
	}
	promises := []chroma.VolumeState{chroma.VolumeEmpty, chroma.VolumeIntact, chroma.VolumeIndexRebuilt}
	if status != nil && status.State == chroma.VolumeNotChecked && slices.Contains(promises, chroma.VolumeState(out.State)) {
		out.State, out.Affected = string(status.State), nil
	}
	return out
}

func (p printer) volume(volume *v1.Volume) {
	if volume == nil {
		return
	}
	p.section("Volume")
	p.line("Space", fmt.Sprintf("%s used, %s free", size(volume.Size-volume.Free), size(volume.Free)))
	p.line("Content", number(volume.Collections, "collection")+", "+number(volume.Records, "record"))
	if volume.Collections > 0 || !volume.WasEmpty {
		p.line("Indexes", p.indexes(*volume))
	}
	switch {
	case volume.State == string(chroma.VolumeDatabaseDamaged):
		p.line("Database", p.palette.Bad("damaged"))
	case volume.WithoutWAL:
		p.line("Database", p.palette.Warn("without WAL mode: a power failure can undo the creation of a collection"))
	}
}

// indexes as the agent found them before the server started, and the log that can restore them.
func (p printer) indexes(volume v1.Volume) string {
	log := "log complete, " + size(volume.LogSize)
	switch {
	case volume.LogKept:
	case float64(volume.Free) < report.LeastFree*float64(volume.Size):
		log = p.palette.Warn(fmt.Sprintf("log not kept: less than %.0f %% of the volume is free", 100*report.LeastFree))
	default:
		log = p.palette.Warn("log not kept")
	}
	affected := strings.Join(volume.Affected, ", ") + "; "
	switch chroma.VolumeState(volume.State) {
	case chroma.VolumeEmpty, chroma.VolumeIntact:
		return p.palette.Good("intact") + ", " + log
	case chroma.VolumeIndexRebuilt:
		return p.palette.Good("rebuilt") + ": " + affected + log
	case chroma.VolumeIndexDamaged:
		return p.palette.Bad("damaged") + ": " + affected + p.palette.Warn("log incomplete")
	case chroma.VolumeIndexNotBuilt:
		return p.palette.Bad("not built") + ": " + affected + log
	case chroma.VolumeLogIncomplete:
		return p.palette.Good("intact") + ", " + p.palette.Warn("log incomplete")
	default:
		return p.palette.Warn("not checked")
	}
}

func size(of int64) string { return humanize.IBytes(uint64(max(0, of))) }

func number(of int64, noun string) string {
	return humanize.Comma(of) + " " + english.PluralWord(int(of), noun, "")
}
