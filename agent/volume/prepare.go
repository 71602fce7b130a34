package volume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// create the database of a new volume, so that its journal mode is right from the start. The server creates the tables.
func create(ctx context.Context, folder string) (withoutWAL bool, err error) {
	disk, err := filesystem.Read(folder)
	if err != nil {
		return false, err
	}
	v, err := sqlite.Create(ctx, folder)
	if err != nil {
		return false, err
	}
	withoutWAL, err = v.SetJournal(ctx, disk.Local)
	return withoutWAL, errors.Join(err, v.Close())
}

// Options of Prepare.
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

// whyUnprotected says why the data may not be protected from the next start on, whatever its files are now. Empty: it is.
func (o Options) whyUnprotected(last compatibility.Version) string {
	if !o.Wanted.Known() && (last.IsZero() || !last.Equal(o.Wanted)) {
		return fmt.Sprintf("The agent does not know %s. It protects the data if the server keeps a known data format.", o.Wanted.Title())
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

// serverOf a version says how it loads an index.
func serverOf(version compatibility.Version) hnsw.Server {
	switch {
	case !version.Known():
		return hnsw.ServerUnknown
	case version.Format().NeedsIndex:
		return hnsw.ServerStrict
	}
	return hnsw.ServerLenient
}

// Prepare the data in a folder for the next server: judge its version, keep the log, complete it, and build damaged indexes again. The
// server may start unless the state is Refused.
func Prepare(ctx context.Context, folder string, options Options) (v1alpha1.VolumeStatus, error) {
	_ = DiscardFill(folder) // A cancelled restore leaves its download. The server also works beside it.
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
	next := state.State{Host: options.Host, KeepLog: options.KeepLog, Checked: before.Checked, Erased: before.Erased, FirstStart: 1}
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

// openedBy returns the versions that have opened the data, as far as the record, the migrations and the function show them.
func openedBy(record versions.Record, migrations chromadb.Migrations, request versions.Request) versions.Record {
	if migrations.Python() {
		return record.WrittenByPython(request)
	}
	if migrations.Sparse && len(migrations.Formats()) == 0 {
		return record.WrittenByLaterVecturaDB(request)
	}
	return record.Written(migrations.Formats(), request)
}

// prepareEmpty prepares a volume that no server has opened.
func prepareEmpty(ctx context.Context, folder string, options Options, next state.State) (v1alpha1.VolumeStatus, error) {
	if other := otherFile(folder); options.Unknown && other != "" {
		return v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeRefused, Message: fmt.Sprintf("The volume has no %s in its top folder, but other files, such as %q.", sqlite.Database, other),
		}, nil
	}
	next.Record, next.Unprotected = versions.Record{}.Allow(options.Wanted), options.whyUnprotected(compatibility.Version{})
	next.Prepared = new(report.UnlessAtRisk(v1alpha1.VolumeStatus{State: v1alpha1.VolumeEmpty}, report.UnkeptLog(options.KeepLog)))
	err := repair.KeepIndexes(folder)
	if options.Erase.Pending(next.Erased) {
		next.Erased = options.Erase.RunEmpty(folder)
	}
	withoutWAL, failed := create(ctx, folder)
	next.Prepared.WithoutWAL, next.Prepared.SparseReady = withoutWAL, options.Wanted.Format().Migrations.Sparse
	return *next.Status(), errors.Join(err, failed, state.Write(folder, next))
}

// protect the data if its files are known, and note in the next state what the agent beside the server has to know.
func protect(ctx context.Context, db *sqlite.Stopped, options Options, before state.State, starts int, next *state.State) v1alpha1.VolumeStatus {
	if err := chromadb.CheckMigrations(ctx, db); err != nil {
		next.OnlyInLog, next.Suspicion = before.StillOnlyInLog(), state.UntilNextStart(before.Warns(starts), starts)
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: err.Error()}
	}
	found, err := prepare(ctx, db, options, before, starts)
	if err != nil {
		left, unread := state.Read(db.Folder())
		next.SuspectVectors = unread != nil || left.Warns(starts)
		// The next start checks the database again, until a user has replaced it.
		next.OnlyInLog, next.CheckAll = true, before.CheckAll
		if errors.Is(err, sqlite.ErrDatabaseDamaged) {
			next.KeepLog = false // The agent beside the server must not write to this database either.
			return v1alpha1.VolumeStatus{State: v1alpha1.VolumeDatabaseDamaged, Message: err.Error()}
		}
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: err.Error()}
	}
	// After a failure, the agent beside the server tries again, and logs the error. Lists that stay are out of reach until the next start.
	if chromadb.PreventReuse(ctx, db) == nil && !found.Full {
		_ = chromadb.RemoveLeftLists(ctx, db)
	}
	next.Log, next.OnlyInLog, next.CompactionFailure, next.Checked = found.Log, found.OnlyInLog, found.CompactionFailure, time.Now()
	next.Suspicion = state.UntilNextStart(found.SuspectVectors, starts)
	return found.Status()
}

// eraseIfKnown erases deleted data if the agent has checked the volume, and knows the last and the next server. It notes the result in the
// next state. After an interruption there is no result, so the next start continues.
func eraseIfKnown(ctx context.Context, db *sqlite.Stopped, options Options, last compatibility.Version, status v1alpha1.VolumeStatus, next *state.State) error {
	migrations, _ := chromadb.ReadMigrations(ctx, db)
	unsupported := func(format string, arguments ...any) {
		next.Erased = options.Erase.Result(v1alpha1.CompactUnsupported, fmt.Sprintf(format, arguments...))
	}
	switch {
	case !options.Wanted.Known():
		unsupported("The agent does not know %s.", options.Wanted.Title())
	case !last.IsZero() && !last.Known():
		unsupported("The agent does not know %s, which opened the data last.", last.Title())
	case len(migrations.Formats()) == 0:
		unsupported("No known release since Chroma 1.0 has written the data.")
	case status.State == v1alpha1.VolumeDatabaseDamaged, status.State == v1alpha1.VolumeNotChecked && len(status.Collections) == 0:
		next.Erased = options.Erase.Result(v1alpha1.CompactFailed, "The agent changed nothing, because the check of the volume failed.")
	default:
		kept, _ := chromadb.KeepsLog(ctx, db) // In doubt, the log stays complete.
		if result := erase.Run(ctx, db, options.Erase, options.Host, kept || next.Log.HasVectors()); ctx.Err() == nil {
			next.Erased = result
			if result.State != v1alpha1.CompactNoSpace {
				next.Log = next.Log.After(state.HistoryRegained)
			}
		}
	}
	return ctx.Err()
}

// otherFile returns the name of a file that a new volume does not have. A user may have put the data into another folder.
func otherFile(folder string) string {
	entries, _ := os.ReadDir(folder) // An unreadable folder is reported when the database is created.
	for _, entry := range entries {
		name := entry.Name()
		if name != lostFound && !strings.HasPrefix(name, ".") && !strings.HasPrefix(name, sqlite.Database) && !strings.HasPrefix(name, state.File) {
			return name
		}
	}
	return ""
}

// prepare data of a known format. If the indexes can be trusted, the quick check is enough for most of them.
func prepare(ctx context.Context, db *sqlite.Stopped, options Options, before state.State, starts int) (*repair.Report, error) {
	if before.CheckAll {
		if err := sqlite.CheckDatabase(ctx, db); err != nil {
			return nil, err
		}
	}
	if err := repair.Clean(ctx, db); err != nil {
		return nil, err
	}
	edits, err := noticeLosses(ctx, db, &before)
	if err != nil {
		return nil, err
	}
	_ = deleted.MakeRoom(ctx, db) // After a failure, the agent beside the server tries again, and logs the error.
	disk, err := sqlite.Space(ctx, db)
	if err != nil {
		return nil, err
	}
	next := options.Wanted.Format()
	found := &repair.Report{
		Log: before.Log, MayCompact: options.KeepLog && options.Wanted.Known(), Server: serverOf(options.Wanted),
		SuspectVectors: before.Warns(starts),
	}
	// Nothing may merge, or add to, a log that has wrong entries or has lost its last number.
	if err := correctEdits(ctx, db, edits, &before, found); err != nil {
		return nil, err
	}
	if disk.Full() {
		repair.MakeRoom(ctx, db, found)
		if disk, err = sqlite.Space(ctx, db); err != nil {
			return nil, err
		}
	}
	found.Kept, found.Full = options.KeepLog && !disk.Full(), disk.Full()
	if !found.Kept {
		if err := before.Announce(db.Folder(), state.EntriesLost); err != nil {
			return nil, err
		}
	}
	found.Converted, err = convertMigrations(ctx, db, before, options.Wanted)
	if err != nil {
		return nil, err
	}
	found.WithoutWAL, err = db.SetJournal(ctx, disk.Local)
	if err != nil {
		return nil, err
	}
	err = prepareLog(ctx, db, edits, found)
	if err == nil {
		err = reconcileSparse(ctx, db, before.Record.After(starts).Last.Format(), next, options.Erase.Pending(before.Erased), found)
	}
	collections, failed := chromadb.Collections(ctx, db)
	if err := errors.Join(err, failed); err != nil {
		return nil, err
	}
	// Only the full check finds what an edit has lost, and completes a log that is to be kept.
	logAsExpected := !edits.Any() && (!found.Kept || before.Log.HasVectors() && edits.Watched)
	// Only the full check knows all rules by which a stricter server refuses an index.
	stricter := next.NeedsIndex && !before.Record.After(starts).Last.Format().NeedsIndex
	unchecked := collections
	if logAsExpected && !stricter && isTrusted(db.Folder(), before, options.Host, starts) {
		unchecked = afterQuickCheck(ctx, db, collections, found)
	}
	if err := repair.Collections(ctx, db, unchecked, options.Host, found); err != nil {
		return nil, err
	}
	return found, finishLog(ctx, db, collections, before.IsCopy(options.Host) || edits.Any(), found)
}

// finishLog lets the server purge a log that is not kept, and prepares the history of a complete one.
func finishLog(ctx context.Context, db *sqlite.Stopped, all []chromadb.Collection, foreign bool, found *repair.Report) error {
	if !found.LogComplete() {
		found.Log = found.Log.After(state.EntriesLost)
	}
	switch {
	case !found.Kept:
		return chromadb.SetPurge(ctx, db, !found.OnlyInLog)
	case found.LogComplete():
		repair.PrepareHistory(ctx, db, all, foreign, found)
		return ctx.Err()
	}
	return nil
}

// noticeLosses of entries since the last start, through the server or through other programs.
func noticeLosses(ctx context.Context, db sqlite.Writer, before *state.State) (chromadb.Edits, error) {
	kept, err := chromadb.KeepsLog(ctx, db)
	if !kept && (err == nil || errors.Is(err, chromadb.ErrEmpty)) {
		err = before.Announce(db.Folder(), state.EntriesLost)
	}
	if err != nil {
		return chromadb.Edits{}, err
	}
	edits, err := noticeEdits(ctx, db, before)
	if err == nil && !edits.Watched && before.Checked.IsZero() && before.Prepared == nil {
		edits, err = noticeEarlierEdits(ctx, db, before)
	}
	if err == nil && edits.Blocking {
		err = chromadb.UnblockLog(ctx, db)
	}
	if err == nil {
		err = errors.Join(chromadb.RestoreTables(ctx, db), chromadb.EndBrokenNotes(ctx, db))
	}
	return edits, err
}

// prepareLog for the check.
func prepareLog(ctx context.Context, db *sqlite.Stopped, edits chromadb.Edits, found *repair.Report) (err error) {
	switch {
	case found.Kept:
		err = chromadb.KeepLog(ctx, db, true)
	case !found.Full:
		err = chromadb.IndexLog(ctx, db) // Otherwise the check reads the whole log for each collection.
	}
	if err == nil {
		found.Unblocked, err = removeObstacles(ctx, db)
	}
	if err != nil || !edits.Watched || edits.Any() {
		return err
	}
	// The check can take long. If it is interrupted, the next start must not take the agent's writes for edits.
	return chromadb.ForgetEdits(ctx, db)
}
