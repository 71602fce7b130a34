// Package prepare works on a volume while the server is stopped. It decides whether the next version may open the data,
// completes the log, and builds damaged indexes again. Every step can be interrupted and repeated.
package prepare

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/graphs"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/needs"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// Options of Run.
type Options struct {
	versions.Request

	// KeepLog, so that a damaged index can be built again.
	KeepLog bool
	// Tuning of the database. Empty: Standard.
	Tuning v1alpha1.Tuning
	// NeedsData refuses an empty volume.
	NeedsData bool
	// Erase deleted data, and give its space back.
	Erase erase.Erasure
	// Name of the volume, for the errors of clients.
	Name string
	// MemoryLimit of the server in bytes. 0: unknown.
	MemoryLimit int64
	// Host of the next server.
	Host state.Host
	// Progress is called often, and by one goroutine at a time. It can be nil.
	Progress func(report.Progress)
}

// Run prepares the data in a folder for the next server: judge its version, keep the log, complete it, and build
// damaged indexes again. The server may start unless the state is Refused.
func Run(ctx context.Context, folder string, options Options) (v1alpha1.VolumeStatus, error) {
	_ = volume.DiscardFill(folder) // A cancelled restore leaves its download. The server also works beside it.
	if options.NeedsData && isEmptied(ctx, folder) {
		return report.Emptied(), nil
	}
	if err := loss.Unmark(folder); err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	last, err := state.Read(folder)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	if last.Stall != nil { // Even if the rest fails, the new Pod must not repeat the request for a restart.
		last.EndStall()
		if err := state.Write(folder, last); err != nil {
			return v1alpha1.VolumeStatus{}, err
		}
	}
	options.Erase.Seen = repair.AsideFolders(folder)
	db, err := chromadb.OpenAny(ctx, folder, sqlite.OpenStopped)
	if errors.Is(err, chromadb.ErrEmpty) {
		return prepareEmpty(ctx, folder, options, last.LastingOn(options.Host))
	}
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	defer db.Close()
	return prepareData(report.WithProgress(ctx, options.Progress), db, options, last)
}

// prepareData prepares a volume that a server has opened. Only its last step writes the next state. The other steps
// just take promises out of the stored state, so an interrupted start can be repeated.
func prepareData(
	ctx context.Context, db *sqlite.Stopped, options Options, last state.State,
) (v1alpha1.VolumeStatus, error) {
	starts, err := chromadb.Starts(ctx, db)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	admitted, refusal := admit(ctx, db, options.Request, last.Record.After(starts))
	if refusal != nil {
		return *refusal, nil
	}
	if last.Lineage != "" && options.endsLineage(last) {
		last.Lineage = ""
		if err := state.Write(db.Folder(), last); err != nil {
			return v1alpha1.VolumeStatus{}, err
		}
	}

	_ = brake.Remove(ctx, db)               // It would also stop the repairs.
	edits, _ := chromadb.ReadEdits(ctx, db) // The check reports a damaged database.
	checked := check(ctx, db, options, last, starts)
	if ctx.Err() == nil { // Otherwise the next start needs them.
		graphs.Discard(db.Folder())
	}
	switch stillTuned := tune(ctx, db, options.tuningLevel(), checked); {
	case ctx.Err() != nil:
		return v1alpha1.VolumeStatus{}, ctx.Err()
	case stillTuned == nil:
	case !options.Wanted.Known() && !admitted.opened.Last.Equal(options.Wanted): // It must find Chroma's own tables at its first start.
		return admitted.opened.RefusedTuned(stillTuned), nil
	default:
		checked.status.Message = strings.TrimSpace(checked.status.Message + " " + versions.StaysTuned(stillTuned))
	}
	next := state.State{
		Lasting: last.LastingOn(options.Host),
		Record:  admitted.opened.Allow(options.Wanted), Lineage: storedLineage(db.Folder()),
		Findings: checked.findings,
		Start:    options.newStart(starts, admitted.opened.Last, admitted.reported.Report(checked.status)),
	}
	if checked.finished {
		next.Checked = time.Now()
	}
	if last.IsCopy(options.Host) && !next.Log.HasHistory() { // Its history has yet to begin.
		next.Copied = time.Now().UTC()
	}

	if options.Erase.Pending(last.Erased) {
		next.Erased, next.Log = eraseIfKnown(ctx, db, options, admitted.opened.Last, checked)
		if err := ctx.Err(); err != nil { // The state gets no result, so the next start continues the erasure.
			return v1alpha1.VolumeStatus{}, err
		}
	}
	if checked.finished {
		_ = watchEdits(ctx, db, edits, next)   // After a failure, the agent's own writes count as edits.
		_ = watchBatches(ctx, db, edits, next) // The agent beside the server tries again. So it does for the next two.
		_ = prepareCapacity(ctx, db, options, checked.lacking, &next.Start)
		if last.Needs.Full {
			_, next.Unshrunk, _ = needs.Shrinkable(ctx, db)
		}
	}
	return *next.Status(), handOver(ctx, db, options.Wanted, last.Migration, next)
}

// endsLineage says whether this start changes the data in a way that the log does not show.
func (o Options) endsLineage(last state.State) bool {
	return last.IsCopy(o.Host) || o.Erase.Pending(last.Erased) || !last.Record.Running().Equal(o.Wanted)
}

// storedLineage reads the lineage again, because each repair of the log ends it in the file.
func storedLineage(folder string) string {
	stored, _ := state.Read(folder) // In doubt, the lineage ends.
	return stored.Lineage
}

// newStart returns the facts of this Pod, given the number of earlier server starts and the version of the last one.
func (o Options) newStart(starts int, last compatibility.Version, status v1alpha1.VolumeStatus) state.Start {
	return state.Start{
		Host: o.Host,
		// The agent beside the server must not write to a damaged database either.
		KeepLog:     o.KeepLog && status.State != v1alpha1.VolumeDatabaseDamaged,
		Tuning:      o.tuningLevel(),
		FirstStart:  starts + 1,
		Prepared:    &status,
		Unprotected: o.whyUnprotected(last),
	}
}

// whyUnprotected says why the data may not be protected from the next start on, whatever its files are now. Empty: it
// is protected.
func (o Options) whyUnprotected(last compatibility.Version) string {
	if !o.Wanted.Known() && (last.IsZero() || !last.Equal(o.Wanted)) {
		return fmt.Sprintf("The agent does not know %s. It protects the data if the server keeps a known data format.",
			o.Wanted.Title())
	}
	return ""
}
