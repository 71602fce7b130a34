package keeper

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/erase"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/leftover"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Changed returns the Message of a volume's present status, and says whether the status has changed since prepare.Run.
// The message is nil if the volume has no status. Changed only reads the state file, so it works on a read-only mount.
func Changed(folder string) (message []byte, changed bool) {
	s, err := state.Read(folder)
	if err != nil {
		return nil, false
	}
	return s.Message(), s.Changed
}

// Describe the volume of a running server.
func Describe(ctx context.Context, folder string) (found report.Volume, err error) {
	s, err := state.Read(folder)
	if err != nil {
		return found, err
	}
	disk, err := filesystem.Read(folder)
	if err != nil {
		return found, err
	}
	found.Size, found.Free = int64(disk.Size), int64(disk.Free)
	found.Prepared, found.Checked, found.BackedUp = s.Status(), s.Checked, s.BackedUp
	running := s.Record.Running()
	found.Product, found.Version = running.Product, running.String()
	found.NotCompacted = whyNotCompacted(s)
	if s.CompactionFailure != "" {
		found.NotCompacted = strings.TrimSpace(found.NotCompacted + " The last try failed: " + s.CompactionFailure + ".")
	}
	v, err := chromadb.Open(ctx, folder, sqlite.OpenRunning)
	if errors.Is(err, chromadb.ErrEmpty) || errors.Is(err, chromadb.ErrUnknownFormat) {
		found.ContentUnknown = errors.Is(err, chromadb.ErrUnknownFormat)
		return found, nil
	}
	if err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	// These queries need no cache. SQLite's default has 2 MB, which the agent would keep.
	if err := v.Local(ctx, `PRAGMA cache_size = -200`); err != nil {
		return found, fmt.Errorf("cannot limit the cache: %w", err)
	}
	found.LogKept, err = chromadb.KeepsLog(ctx, v)
	if err != nil && !errors.Is(err, chromadb.ErrEmpty) {
		return found, err
	}
	u, err := erase.ReadUsage(ctx, v)
	if err != nil {
		return found, err
	}
	left, err := leftover.Read(ctx, v)
	if err != nil {
		return found, err
	}
	found.Collections, found.Records, found.VectorSize = u.Collections, u.Records, u.Vectors
	found.LogSize, found.FreePages, found.Largest = u.Log, u.FreePages, u.Largest
	found.IndexMemory, found.DeletedIndexMemory = u.Memory+left.Memory, left.Memory
	found.Settings = describeSettings(ctx, v)
	if found.Tenants, err = u.Tenants(ctx, v); err != nil {
		return found, err
	}
	if unsaved, err := brake.Unsaved(ctx, v); err == nil && s.MayAddTables() { // Data of Chroma 0.4 has other columns.
		disk.FreePages = float64(u.FreePages)
		found.Room = new(max(0, brake.Room(disk, unsaved)))
	}
	if running.Known() {
		found.Compact = new(u.Erasure())
		found.Compact.Folders = repair.AsideFolders(folder)
	}
	found.HistorySince, err = log.TrustedHistory(ctx, v, s)
	return found, err
}

// Unbuilt returns the collections whose index was deleted. The server builds it again at the first request to the
// collection.
func Unbuilt(ctx context.Context, folder string) (unbuilt []chromadb.Collection, err error) {
	v, err := chromadb.Open(ctx, folder, sqlite.OpenRunning)
	if errors.Is(err, chromadb.ErrUnknownFormat) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	collections, err := chromadb.Collections(ctx, v)
	for _, c := range collections {
		if _, missing := os.Stat(chromadb.IndexFolder(v, &c)); c.Indexed != 0 && errors.Is(missing, fs.ErrNotExist) {
			unbuilt = append(unbuilt, c)
		}
	}
	return unbuilt, err
}

// describeSettings that some version would refuse. Nil: they cannot be read, as in some data of Chroma 0.4.
func describeSettings(ctx context.Context, db sqlite.Reader) *report.Settings {
	const most = 100
	outside, err := chromadb.SettingsOutside(ctx, db, compatibility.AllLimits())
	if err != nil {
		return nil
	}
	return &report.Settings{Outside: slices.Clone(outside[:min(most, len(outside))])}
}

// HasUnknownFormat says whether only the running server can read the data.
func HasUnknownFormat(ctx context.Context, folder string) bool {
	v, err := chromadb.Open(ctx, folder, sqlite.OpenRunning)
	if err == nil {
		_ = v.Close() // It was only read.
	}
	return errors.Is(err, chromadb.ErrUnknownFormat)
}

// Tenants in data of any format that still has their table.
func Tenants(ctx context.Context, folder string) (names []string, err error) {
	v, err := chromadb.OpenAny(ctx, folder, sqlite.OpenRunning)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	err = v.Each(ctx, func(row sqlite.Scanner) error {
		names = append(names, "")
		return row.Scan(&names[len(names)-1])
	}, `SELECT id FROM tenants`)
	return names, err
}
