package volume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/report"
	"github.com/function-chroma/function-chroma/agent/volume/versions"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
)

// Options of Prepare.
type Options struct {
	versions.Request

	// KeepLog, so that a damaged index can be built again.
	KeepLog bool
	// Erase deleted data, and give its space back.
	Erase Erasure
	// Host of the next server.
	Host Host
	// Progress is called often, and by one goroutine at a time. It can be nil.
	Progress func(report.Progress)
}

// chroma says whether the wanted server is Chroma. VecturaDB has formats of its own.
func (o Options) chroma() bool { return o.Wanted.Product == v1alpha1.ProductChroma }

// doubt says why the data may not be protected from the next start on, whatever its files are now. Empty: there is no doubt.
func (o Options) doubt(last compatibility.Version) string {
	switch {
	case !o.chroma():
		return fmt.Sprintf("The agent does not know the data format of %s.", o.Wanted.Title())
	case untested(o.Wanted) && (last.IsZero() || !last.Equal(o.Wanted)):
		return fmt.Sprintf("The agent does not know %s. It protects the data if the server keeps a known data format.", o.Wanted.Title())
	}
	return ""
}

// untested says whether only the files can show the data format of a version.
func untested(version compatibility.Version) bool {
	return compatibility.FormatOf(version) == compatibility.FormatUnknown
}

// knownChroma says whether the agent knows what a version does with its log.
func knownChroma(version compatibility.Version) bool {
	return version.Product == v1alpha1.ProductChroma && !untested(version)
}

// Prepare the data in a folder for the next server: judge its version, keep the log, complete it, and build damaged indexes again. The
// server may start unless the state is Refused.
func Prepare(ctx context.Context, folder string, options Options) (v1alpha1.VolumeStatus, error) {
	before, err := readState(folder)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	if before.Stall != nil { // Even if the rest fails, the new Pod must not repeat the request for a restart.
		before.Stall = nil
		if err := writeState(folder, before); err != nil {
			return v1alpha1.VolumeStatus{}, err
		}
	}
	options.Erase.seen = asideFolders(folder)
	next := state{Host: options.Host, KeepLog: options.KeepLog && options.chroma(), Checked: before.Checked, Erased: before.Erased}
	if next.Host.PVC == before.Host.PVC { // A clone has had no backup and no restart yet.
		next.BackedUp, next.RestartedFor = before.BackedUp, before.RestartedFor
	}
	v, err := open(ctx, folder)
	if errors.Is(err, ErrEmpty) {
		return prepareEmpty(ctx, folder, options, next)
	}
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	defer v.Close()
	v.progress = options.Progress
	starts, err := v.starts(ctx)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	migrations, _ := read(ctx, v.database) // An unknown format is reported below.
	request := options.Request
	first := migrations.Python() && options.chroma() && request.Unknown // Every release of 1.x can be the first one to open this data.
	request.Unknown = request.Unknown && !first
	opened := before.Record.After(starts).Written(migrations.Formats(), request)
	if verdict := opened.Judge(request); !verdict.Allowed {
		return opened.Refused(verdict), nil
	}
	next.Record, next.Doubt = opened.Allow(options.Wanted), options.doubt(opened.Last)
	status := v.protect(ctx, options, before, starts, &next)
	if before.isCopy(options.Host) && !next.WholeLog { // Its history has yet to begin.
		next.Copied = time.Now().UTC()
	}
	if options.Erase.pending(before.Erased) {
		if err := v.eraseIfKnown(ctx, options, opened.Last, status, &next); err != nil {
			return v1alpha1.VolumeStatus{}, err
		}
	}
	if first { // The function starts no server without a version.
		opened = opened.With(versions.Request{Known: []compatibility.Version{options.Wanted}})
	}
	status = opened.Report(status)
	next.Prepared = &status
	return *next.status(), writeState(folder, next)
}

// prepareEmpty prepares a volume that no server has opened.
func prepareEmpty(ctx context.Context, folder string, options Options, next state) (v1alpha1.VolumeStatus, error) {
	if other := otherFile(folder); options.Unknown && other != "" {
		return v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeRefused, Message: fmt.Sprintf("The volume has no %s in its top folder, but other files, such as %q.", Database, other),
		}, nil
	}
	next.Record, next.Doubt = versions.Record{}.Allow(options.Wanted), options.doubt(compatibility.Version{})
	// The setting does not apply to VecturaDB.
	next.Prepared = new(report.UnlessAtRisk(v1alpha1.VolumeStatus{State: v1alpha1.VolumeEmpty}, report.UnkeptLog(options.KeepLog || !options.chroma())))
	err := keepIndexes(folder)
	if options.Erase.pending(next.Erased) {
		next.Erased = options.Erase.finish(folder, nil, nil)
	}
	withoutWAL, failed := create(ctx, folder, options)
	next.Prepared.WithoutWAL = withoutWAL
	return *next.status(), errors.Join(err, failed, writeState(folder, next))
}

// protect the data if its files are known, and note in the next state what the agent beside the server has to know.
func (v *Volume) protect(ctx context.Context, options Options, before state, starts int, next *state) v1alpha1.VolumeStatus {
	if err := v.checkMigrations(ctx); err != nil || !options.chroma() {
		next.OnlyInLog = before.onlyInLog()
		if err == nil {
			err = v.allowReuse(ctx)
		}
		if err != nil {
			return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: err.Error()}
		}
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: next.Doubt}
	}
	found, err := v.prepare(ctx, options, before, starts)
	if err != nil {
		// The next start checks the database again, until a user has replaced it.
		next.OnlyInLog, next.CheckAll = true, before.CheckAll
		if errors.Is(err, errDatabaseDamaged) {
			next.KeepLog = false // The agent beside the server must not write to this database either.
			return v1alpha1.VolumeStatus{State: v1alpha1.VolumeDatabaseDamaged, Message: err.Error()}
		}
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: err.Error()}
	}
	// After a failure, the agent beside the server tries again, and logs the error. Lists that stay are out of reach until the next start.
	if v.preventReuse(ctx) == nil && !found.Full {
		_ = v.removeLeftLists(ctx)
	}
	next.LogComplete, next.OnlyInLog, next.Checked = found.logComplete(), found.OnlyInLog, time.Now()
	next.WholeLog, next.CompactionFailure = next.LogComplete && found.WholeLog, found.CompactionFailure
	next.HistoryShortened = next.WholeLog && (found.HistoryShortened || before.HistoryShortened && !before.isCopy(options.Host))
	return found.status()
}

// eraseIfKnown erases deleted data if the agent has checked the volume, and knows the last and the next server. It notes the result in the
// next state. After an interruption there is no result, so the next start continues.
func (v *Volume) eraseIfKnown(ctx context.Context, options Options, last compatibility.Version, status v1alpha1.VolumeStatus, next *state) error {
	migrations, _ := read(ctx, v.database)
	unsupported := func(format string, arguments ...any) {
		next.Erased = options.Erase.result(v1alpha1.CompactUnsupported, fmt.Sprintf(format, arguments...))
	}
	switch {
	case !knownChroma(options.Wanted):
		unsupported("The agent does not know %s.", options.Wanted.Title())
	case !last.IsZero() && !knownChroma(last):
		unsupported("The agent does not know %s, which opened the data last.", last.Title())
	case len(migrations.Formats()) == 0:
		unsupported("No known release of Chroma 1.x has written the data.")
	case status.State == v1alpha1.VolumeDatabaseDamaged, status.State == v1alpha1.VolumeNotChecked && len(status.Collections) == 0:
		next.Erased = options.Erase.result(v1alpha1.CompactFailed, "The agent changed nothing, because the check of the volume failed.")
	default:
		kept, _ := v.keepsLog(ctx) // In doubt, the log stays complete.
		if result := v.erase(ctx, options.Erase, options.Host, kept || next.LogComplete); ctx.Err() == nil {
			next.Erased, next.HistoryShortened = result, next.HistoryShortened && result.State == v1alpha1.CompactNoSpace
		}
	}
	return ctx.Err()
}

// otherFile returns the name of a file that a new volume does not have. A user may have put the data into another folder.
func otherFile(folder string) string {
	entries, _ := os.ReadDir(folder) // An unreadable folder is reported when the database is created.
	for _, entry := range entries {
		name := entry.Name()
		if name != lostFound && !strings.HasPrefix(name, ".") && !strings.HasPrefix(name, Database) && !strings.HasPrefix(name, fileState) {
			return name
		}
	}
	return ""
}

// prepare data of a known format. If the page cache can be trusted, the sizes of the files are enough.
func (v *Volume) prepare(ctx context.Context, options Options, before state, starts int) (*Report, error) {
	if before.CheckAll {
		if err := v.checkDatabase(ctx); err != nil {
			return nil, err
		}
	}
	if err := v.clean(ctx); err != nil {
		return nil, err
	}
	kept, err := v.keepsLog(ctx)
	if err != nil && !errors.Is(err, ErrEmpty) {
		return nil, err
	}
	if !kept {
		if err := before.distrustLog(v.folder); err != nil {
			return nil, err
		}
	}
	disk, err := v.disk(ctx)
	if err != nil {
		return nil, err
	}
	found := &Report{WholeLog: before.WholeLog, MayCompact: options.KeepLog && knownChroma(options.Wanted), SuspectVectors: before.SuspectVectors}
	if disk.full() {
		v.makeRoom(ctx, found)
		if disk, err = v.disk(ctx); err != nil {
			return nil, err
		}
	}
	if found.Kept, found.Full = options.KeepLog && !disk.full(), disk.full(); !found.Kept {
		if err := before.distrustLog(v.folder); err != nil {
			return nil, err
		}
	}
	if found.WithoutWAL, err = v.setJournal(ctx, disk); err != nil {
		return nil, err
	}
	if found.Kept {
		err = v.KeepLog(ctx, true)
	} else if !found.Full {
		err = v.indexLog(ctx) // Otherwise the check reads the whole log for each collection.
	}
	if err != nil {
		return nil, err
	}
	found.Unblocked, err = v.removeObstacles(ctx)
	collections, failed := v.Collections(ctx)
	if err := errors.Join(err, failed); err != nil {
		return nil, err
	}
	logged := !found.Kept || before.LogComplete && v.hasEntryForEachRecord(ctx, collections)
	if !logged || !before.trusted(options.Host, starts) || !v.sizesFit(collections) {
		if err := v.repair(ctx, collections, options.Host, found); err != nil {
			return nil, err
		}
	}
	switch {
	case !found.Kept:
		err = v.setPurge(ctx, !found.OnlyInLog)
	case found.logComplete():
		v.prepareHistory(ctx, collections, before.isCopy(options.Host), found)
		err = ctx.Err()
	}
	return found, err
}

// sizesFit is the quick check: the server has written all files of each index, and they have the sizes that their header says.
func (v *Volume) sizesFit(collections []Collection) bool {
	for i := range collections {
		c := &collections[i]
		index, err := hnsw.Open(v.indexFolder(c), c.dimension, c.indexed != 0)
		if c.vectorType != localIndex || !errors.Is(err, hnsw.ErrNone) && (err != nil || !index.Finished()) {
			return false
		}
	}
	return true
}
