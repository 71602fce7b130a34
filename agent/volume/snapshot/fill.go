package snapshot

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// Fill an empty volume with the files of a copy, and say whether it was empty. The database comes last, so an
// interrupted restore starts again from the beginning. A volume with data is unchanged.
func Fill(ctx context.Context, folder string, restore func(folder string) error) (empty bool, err error) {
	if !chromadb.IsEmpty(ctx, folder) {
		return false, ctx.Err()
	}
	if err := volume.DiscardFill(folder); err != nil {
		return true, err
	}
	from := filepath.Join(folder, volume.FillFolder)
	if err := restore(from); err != nil {
		return true, err
	}
	// A user's own snapshot of a folder has the receipt of its volume, and would seem to be behind the later backups.
	none := func(receipt.Receipt) receipt.Receipt { return receipt.Receipt{} }
	if _, _, err := state.ChangeReceipt(from, none); err != nil {
		return true, err
	}
	if repair.HasRemains(folder) {
		if err := repair.KeepRemains(folder); err != nil {
			return true, err
		}
	}
	// A server that never wrote data can leave a journal. SQLite would apply it to the restored database.
	for _, journal := range []string{"-wal", "-shm", "-journal"} {
		if err := os.RemoveAll(filepath.Join(folder, sqlite.Database+journal)); err != nil {
			return true, fmt.Errorf("cannot remove an old journal: %w", err)
		}
	}
	if err := place(from, folder); err != nil {
		return true, fmt.Errorf("cannot restore the copy: %w", err)
	}
	if err := os.RemoveAll(from); err != nil {
		return true, fmt.Errorf("cannot remove the folder of the restore: %w", err)
	}
	return true, nil
}

// place files under their final names, the database last. The copy of a stopped server has indexes too. Renaming needs
// no space.
func place(from, to string) error {
	// The files must be on the disk before the database has its name.
	if err := filesystem.Sync(from); err != nil {
		return err
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if slices.Contains([]string{sqlite.Database, volume.LostFound, volume.FillFolder, state.RestoreFile}, entry.Name()) {
			continue
		}
		target := filepath.Join(to, entry.Name())
		if err := errors.Join(os.RemoveAll(target), os.Rename(filepath.Join(from, entry.Name()), target)); err != nil {
			return err
		}
	}
	if err := filesystem.Sync(to); err != nil {
		return err
	}
	if err := os.Rename(filepath.Join(from, sqlite.Database), filepath.Join(to, sqlite.Database)); err != nil {
		return err
	}
	return filesystem.Sync(to)
}
