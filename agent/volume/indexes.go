package volume

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// DigestIndexes hashes the names, sizes and times of the files in the folders of a volume, after it has visited each.
// The starts of the server are a part, because a power failure can keep a later write, and lose the file's new time.
func DigestIndexes(folder string, starts int, visit func(path string) error) (string, error) {
	digest := sha256.New()
	fmt.Fprintln(digest, starts)
	err := fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case name == LostFound && entry.IsDir():
			return fs.SkipDir
		case err != nil:
			return err
		case name == state.RestoreFile: // It is a link, but leads nowhere.
			return nil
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

// ServerOf a version says how it loads an index.
func ServerOf(version compatibility.Version) hnsw.Server {
	switch {
	case !version.Known():
		return hnsw.ServerUnknown
	case version.Format().NeedsIndex:
		return hnsw.ServerStrict
	}
	return hnsw.ServerLenient
}
