package volume

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/volume/hnsw"
	"github.com/function-chroma/function-chroma/function/volume/report"
	"github.com/function-chroma/function-chroma/function/volume/versions"
)

// Options of Prepare.
type Options struct {
	versions.Request

	// KeepLog, so that a damaged index can be built again.
	KeepLog bool
	// Host of the next server.
	Host Host
	// Progress is called often, and by one goroutine at a time. It can be nil.
	Progress func(report.Progress)
}

// understood says whether this package knows the data format of the wanted version.
func (o Options) understood() bool {
	return compatibility.FormatOf(o.Wanted) != compatibility.FormatUnknown
}

// Prepare the data in a folder for the next server: judge its version, keep the log, complete it, and build damaged indexes again. The
// server may start unless the state is Refused.
func Prepare(ctx context.Context, folder string, options Options) (v1alpha1.VolumeStatus, error) {
	before, err := readState(folder)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	next := state{Host: options.Host, KeepLog: options.KeepLog && options.understood(), Checked: before.Checked}
	if next.Host.PVC == before.Host.PVC { // A clone has no backup yet.
		next.BackedUp = before.BackedUp
	}
	v, err := open(ctx, folder)
	if other := otherFile(folder); errors.Is(err, ErrEmpty) && options.Unknown && other != "" {
		return v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeRefused, Message: fmt.Sprintf("The volume has no %s in its top folder, but other files, such as %q.", Database, other),
		}, nil
	}
	if errors.Is(err, ErrEmpty) {
		next.Record = versions.Record{}.Allow(options.Wanted)
		next.Prepared = &v1alpha1.VolumeStatus{State: v1alpha1.VolumeEmpty}
		err = keepIndexes(folder)
		withoutWAL, failed := create(ctx, folder, options)
		next.Prepared.WithoutWAL = withoutWAL
		return *next.Prepared, errors.Join(err, failed, writeState(folder, next))
	}
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	defer v.Close()
	starts, err := v.starts(ctx)
	if err != nil {
		return v1alpha1.VolumeStatus{}, err
	}
	migrations, _ := read(ctx, v.database) // An unknown format is reported below.
	opened := before.Record.After(starts).Written(migrations.Formats(), options.Request)
	if verdict := opened.Judge(options.Request); !verdict.Allowed {
		return opened.Refused(verdict), nil
	}
	status := v1alpha1.VolumeStatus{}
	if report, err := v.prepare(ctx, options, before, starts); err != nil {
		status.State, status.Message, next.OnlyInLog = v1alpha1.VolumeNotChecked, err.Error(), true
	} else {
		status, next.LogComplete, next.OnlyInLog, next.Checked = report.status(), report.logComplete(), report.OnlyInLog, time.Now()
		status.WithoutWAL = report.WithoutWAL
	}
	status = opened.Report(status)
	next.Record, next.Prepared = opened.Allow(options.Wanted), &status
	return status, writeState(folder, next)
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

// prepare data that the wanted version may open. If the page cache can be trusted, the sizes of the files are enough.
func (v *Volume) prepare(ctx context.Context, options Options, before state, starts int) (*Report, error) {
	if !options.understood() {
		return nil, fmt.Errorf("cannot check the volume: the data format of %s is unknown", options.Wanted.Title())
	}
	if err := v.known(ctx); err != nil {
		return nil, err
	}
	if err := v.clean(ctx); err != nil {
		return nil, err
	}
	kept, err := v.keepsLog(ctx)
	if err != nil && !errors.Is(err, ErrEmpty) {
		return nil, err
	}
	disk, err := readDisk(v.folder)
	if err != nil {
		return nil, err
	}
	if !kept {
		if err := before.distrustLog(v.folder); err != nil {
			return nil, err
		}
	}
	report := &Report{Kept: options.KeepLog && !disk.full(), Full: disk.full()}
	if report.Kept {
		if err := v.KeepLog(ctx, true); err != nil {
			return nil, err
		}
	}
	collections, err := v.Collections(ctx)
	if err != nil {
		return nil, err
	}
	logged := before.LogComplete || !report.Kept
	if !logged || !before.trusted(options.Host, starts) || !v.sizesFit(collections) {
		if err := v.repair(ctx, collections, options.Host, report); err != nil {
			return nil, err
		}
	}
	if !report.Kept {
		if err := v.setPurge(ctx, !report.OnlyInLog); err != nil {
			return nil, err
		}
	}
	report.WithoutWAL, err = v.setJournal(ctx, disk)
	return report, err
}

// repair checks each collection, and does what its check asks for. An error with one collection does not stop the others.
func (v *Volume) repair(ctx context.Context, collections []Collection, host Host, report *Report) (err error) {
	for _, collection := range collections {
		c, failed := v.connected(ctx, collection, host)
		disk, unreadable := readDisk(v.folder)
		if failed == nil {
			failed = v.apply(ctx, c, c.remedy(report.Kept && unreadable == nil && disk.fits(c)), host)
		}
		if failed == nil {
			report.add(c)
		}
		err = errors.Join(err, failed)
	}
	return err
}

func (v *Volume) apply(ctx context.Context, c *Check, remedy remedy, host Host) error {
	switch remedy {
	case remedyRebuild:
		return v.rebuild(ctx, c, host)
	case remedySetAside:
		return hnsw.SetAside(v.indexFolder(&c.Collection))
	case remedyCompleteLog:
		written, err := v.CompleteLog(ctx, c)
		c.MissingInLog -= written
		if err != nil || c.Index != IndexDamaged || !c.Rebuildable() {
			return err
		}
		completed, err := v.Check(ctx, c.Collection)
		if err != nil {
			return err
		}
		*c = *completed
		return v.rebuild(ctx, c, host)
	default:
		if c.Index != IndexIntact || c.MissingInLog > 0 {
			return nil
		}
		return hnsw.RemoveAside(v.indexFolder(&c.Collection))
	}
}

// sizesFit is the quick check: the server has written all files of each index, and they have the sizes that their header says.
func (v *Volume) sizesFit(collections []Collection) bool {
	for i := range collections {
		index, err := v.openIndex(&collections[i])
		if !errors.Is(err, hnsw.ErrNone) && (err != nil || !index.Finished()) {
			return false
		}
	}
	return true
}
