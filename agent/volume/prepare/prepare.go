// Package prepare works on a volume while the server is stopped. It decides whether the next version may open the data,
// completes the log, and builds damaged indexes again. Every step can be interrupted and repeated.
package prepare

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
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
	// Erase deleted data, and give its space back.
	Erase erase.Erasure
	// Host of the next server.
	Host state.Host
	// Progress is called often, and by one goroutine at a time. It can be nil.
	Progress func(report.Progress)
}

// whyUnprotected says why the data may not be protected from the next start on, whatever its files are now. Empty: it
// is.
func (o Options) whyUnprotected(last compatibility.Version) string {
	if !o.Wanted.Known() && (last.IsZero() || !last.Equal(o.Wanted)) {
		return fmt.Sprintf("The agent does not know %s. It protects the data if the server keeps a known data format.",
			o.Wanted.Title())
	}
	return ""
}

// endLineage before the data changes in a way that the log does not show.
func (o Options) endLineage(folder string, s *state.State) error {
	if s.Lineage == "" || !s.IsCopy(o.Host) && !o.Erase.Pending(s.Erased) && s.Record.Running().Equal(o.Wanted) {
		return nil
	}
	s.Lineage = ""
	return state.Write(folder, *s)
}

// Run prepares the data in a folder for the next server: judge its version, keep the log, complete it, and build
// damaged indexes again. The server may start unless the state is Refused.
func Run(ctx context.Context, folder string, options Options) (v1alpha1.VolumeStatus, error) {
	_ = volume.DiscardFill(folder) // A cancelled restore leaves its download. The server also works beside it.
	before, err := state.Read(folder)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	if before.Stall != nil { // Even if the rest fails, the new Pod must not repeat the request for a restart.
		before.EndStall()
		if err := state.Write(folder, before); err != nil {
			return v1alpha1.VolumeStatus{}, err
		}
	}
	options.Erase.Seen = repair.AsideFolders(folder)
	next := state.State{
		Host: options.Host, KeepLog: options.KeepLog, Checked: before.Checked, Erased: before.Erased, FirstStart: 1,
	}
	if next.Host.PVC == before.Host.PVC { // A clone has had no backup and no restart yet.
		next.BackedUp, next.RestartedFor = before.BackedUp, before.RestartedFor
	}
	v, err := chromadb.OpenAny(ctx, folder, sqlite.OpenStopped)
	if errors.Is(err, chromadb.ErrEmpty) {
		return prepareEmpty(ctx, folder, options, next)
	}
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	defer v.Close()
	ctx = report.WithProgress(ctx, options.Progress)
	starts, err := chromadb.Starts(ctx, v)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	next.FirstStart = starts + 1
	migrations, _ := chromadb.ReadMigrations(ctx, v) // An unknown format is reported below.
	if layout, err := chromadb.Layout(ctx, v); err == nil && options.Wanted.Known() && !layout.Sparse {
		migrations = layout // Later migrations must not hide that the data is too new for this server.
	}
	request := options.Request
	// Every release of Chroma 1.x can be the first one to open this data.
	first := migrations.Python() && options.Wanted.Product == v1alpha1.ProductChroma && request.Unknown
	request.Unknown = request.Unknown && !first
	opened := openedBy(before.Record.After(starts), migrations, request)
	if refusal, refused := judge(ctx, v, opened, request, migrations); refused {
		return refusal, nil
	}
	if names := unfinishedWrites(ctx, v, opened, options.Wanted); len(names) > 0 {
		return opened.RefusedWrites(names), nil
	}
	next.Record, next.Unprotected = opened.Allow(options.Wanted), options.whyUnprotected(opened.Last)
	if err := options.endLineage(folder, &before); err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	edits, _ := chromadb.ReadEdits(ctx, v) // The check reports a damaged database.
	status := protect(ctx, v, options, before, starts, &next)
	left, _ := state.Read(folder) // Each repair of the log has ended the lineage there.
	next.Lineage = left.Lineage
	if before.IsCopy(options.Host) && !next.Log.HasHistory() { // Its history has yet to begin.
		next.Copied = time.Now().UTC()
	}
	if options.Erase.Pending(before.Erased) {
		if err := eraseIfKnown(ctx, v, options, opened.Last, status, &next); err != nil {
			return v1alpha1.VolumeStatus{}, err
		}
	}
	if !next.Checked.Equal(before.Checked) {
		_ = watchEdits(ctx, v, edits, next)   // After a failure, the agent's own writes count as edits.
		_ = watchBatches(ctx, v, edits, next) // The agent beside the server tries again.
	}
	if first { // The function starts no server without a version.
		opened = opened.With(versions.Request{Known: []compatibility.Version{options.Wanted}})
	}
	status = opened.Report(status)
	next.Prepared = &status
	return *next.Status(), handOver(ctx, v, options.Wanted, before.Migration, next)
}
