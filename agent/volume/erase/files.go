package erase

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// cleanFiles in the top folder have no deleted record after an erasure.
func cleanFiles() []string {
	return []string{
		sqlite.Database, sqlite.Database + "-wal", sqlite.Database + "-shm", sqlite.Database + "-journal", state.File, state.File + ".new",
		state.RestoreFile, state.RestoreFile + ".new",
	}
}

// foreignFiles returns the files and folders of a volume that can have deleted data, and belong neither to these collections nor to the agent.
// Users can have created them, so they stay.
func foreignFiles(folder string, collections []chromadb.Collection) (foreign []string) {
	known, indexes := map[string]bool{}, map[string]bool{}
	for _, name := range slices.Concat(cleanFiles(), repair.AsideFolders(folder)) { // The result counts the latter.
		known[name] = true
	}
	for i := range collections {
		indexes[collections[i].VectorSegment], known[collections[i].VectorSegment+repair.Attempted] = true, true
	}
	entries, err := os.ReadDir(folder)
	if err != nil {
		return []string{"."}
	}
	for _, entry := range entries {
		switch name := entry.Name(); {
		case known[name], name == "lost+found" && !readable(filepath.Join(folder, name)): // Each ext4 has it, usually only for root.
		case indexes[name]:
			foreign = append(foreign, foreignInIndex(filepath.Join(folder, name))...)
		case canHaveData(filepath.Join(folder, name)):
			foreign = append(foreign, name)
		}
	}
	return foreign
}

// foreignInIndex returns what else has data in the folder of an index, with paths that begin at the volume.
func foreignInIndex(index string) (foreign []string) {
	entries, _ := os.ReadDir(index) // A new collection has no folder, and the check reports an unreadable one.
	for _, entry := range entries {
		if !hnsw.IsFile(entry.Name()) && canHaveData(filepath.Join(index, entry.Name())) {
			foreign = append(foreign, filepath.Join(filepath.Base(index), entry.Name()))
		}
	}
	return foreign
}

// canHaveData says whether a path is or contains a file that is not empty, or something unreadable. It follows no link.
func canHaveData(path string) (found bool) {
	_ = filepath.WalkDir(path, func(_ string, entry fs.DirEntry, err error) error {
		if found = err != nil; !found && entry.Type().IsRegular() {
			info, err := entry.Info()
			found = err != nil || info.Size() > 0
		}
		if found {
			return fs.SkipAll
		}
		return nil
	})
	return found
}

func readable(folder string) bool {
	_, err := os.ReadDir(folder)
	return err == nil
}
