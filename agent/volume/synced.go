package volume

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// SyncIndexes of a server that has ended, and note that in the state. Another Node can then trust them as this one does,
// and need not read all vectors twice before its server starts.
func SyncIndexes(ctx context.Context, folder, boot string) error {
	s, err := state.Read(folder)
	// If prepare has failed, the state is from another boot, and nobody has checked what its end did to the indexes.
	if err != nil || boot == "" || s.Host.Boot != boot {
		return err
	}
	s.Synced, err = digestIndexes(folder, s.Record.Starts, func(path string) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		file, err := os.Open(path)
		if err != nil {
			return err
		}
		return errors.Join(file.Sync(), file.Close())
	})
	if err != nil {
		return fmt.Errorf("another Node will compare every vector: %w", err)
	}
	return state.Write(folder, s)
}

// digestIndexes hashes the names, sizes and times of the files in the folders of a volume, after it has visited each.
// The starts of the server are a part, because a power failure can keep a later write, and lose the file's new time.
func digestIndexes(folder string, starts int, visit func(path string) error) (string, error) {
	digest := sha256.New()
	fmt.Fprintln(digest, starts)
	err := fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == lostFound && entry.IsDir():
			return fs.SkipDir
		case err != nil:
			return err
		case entry.IsDir():
			return visit(filepath.Join(folder, name))
		case !entry.Type().IsRegular(): // A link can lead to an index.
			return fmt.Errorf("%s is no regular file", name)
		case filepath.Dir(name) == ".": // SQLite and the state sync themselves.
			return nil
		}
		if err := visit(filepath.Join(folder, name)); err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return fmt.Errorf("cannot read the size: %w", err)
		}
		fmt.Fprintf(digest, "%q %d %d\n", name, info.Size(), info.ModTime().UnixNano())
		return nil
	})
	if err != nil {
		return "", fmt.Errorf("cannot go through the indexes: %w", err)
	}
	return hex.EncodeToString(digest.Sum(nil)), nil
}

// isTrusted says whether the indexes have all writes of the last server, so that the quick check is enough.
func isTrusted(folder string, s state.State, host state.Host, starts int) bool {
	digest := ""
	if s.Synced != "" {
		digest, _ = digestIndexes(folder, starts, func(string) error { return nil }) // Then it is empty.
	}
	return s.Trusted(host, starts, digest)
}
