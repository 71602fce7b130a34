package prepare

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/loss"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// isEmptied says whether the volume lacks its data. It returns no error, because the server starts after one.
func isEmptied(ctx context.Context, folder string) bool {
	return loss.SetNewDatabaseAside(ctx, folder) != nil || chromadb.IsEmpty(ctx, folder)
}

// prepareEmpty prepares a volume that no server has opened.
func prepareEmpty(
	ctx context.Context, folder string, options Options, lasting state.Lasting,
) (v1alpha1.VolumeStatus, error) {
	if other := otherFile(folder); options.Unknown && other != "" {
		return v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeRefused,
			Message: fmt.Sprintf(
				"The volume has no %s in its top folder, but other files, such as %q.", sqlite.Database, other),
		}, nil
	}
	indexErr := repair.KeepIndexes(folder)
	if options.Erase.Pending(lasting.Erased) {
		lasting.Erased = options.Erase.RunEmpty(folder)
	}
	withoutWAL, createErr := create(ctx, folder)
	status := report.UnlessAtRisk(v1alpha1.VolumeStatus{State: v1alpha1.VolumeEmpty}, report.UnkeptLog(options.KeepLog))
	status.WithoutWAL, status.SparseReady = withoutWAL, options.Wanted.Format().Migrations.Sparse
	next := state.State{
		Lasting: lasting,
		Record:  versions.Record{}.Allow(options.Wanted),
		Start:   options.newStart(0, compatibility.Version{}, status),
	}
	return *next.Status(), errors.Join(indexErr, createErr, state.Write(folder, next))
}

// otherFile returns the name of a file that a new volume does not have. A user may have put the data into another
// folder.
func otherFile(folder string) string {
	entries, _ := os.ReadDir(folder) // An unreadable folder is reported when the database is created.
	for _, entry := range entries {
		name := entry.Name()
		if name != volume.LostFound && !strings.HasPrefix(name, ".") &&
			!strings.HasPrefix(name, sqlite.Database) && !strings.HasPrefix(name, state.File) {
			return name
		}
	}
	return ""
}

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
