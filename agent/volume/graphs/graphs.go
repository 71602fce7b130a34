// Package graphs lets a backup keep the links of its large vector indexes, so that a restore need not compute them again.
//
// A graph is only a shortcut. The log has the vectors, and package hnsw builds an index from them in any doubt. So nothing here fails.
package graphs

import (
	"io"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
)

// leastRecords of an index whose build takes longer than a few seconds.
const leastRecords = 10_000

// An Index of a collection.
type Index struct {
	Segment            string
	Records, Dimension int
}

// budget of its graph in bytes. Vectors hardly shrink in a backup, so a backup grows by at most a tenth.
func (i Index) budget() int64 { return int64(i.Records) * 4 * int64(i.Dimension) / 10 }

// IsWorthSaving says whether an index is large, and whether its graph can fit into the budget.
func (i Index) IsWorthSaving() bool {
	const leastBytesOfRecord = 25
	return i.Records >= leastRecords && i.budget() >= leastBytesOfRecord*int64(i.Records)
}

// Keep the graph of an index in the folder of a backup, if it arrives whole and within the budget.
func Keep(folder string, of Index, graph io.Reader) {
	path := hnsw.SavedGraph(filepath.Join(folder, of.Segment))
	_ = os.Mkdir(filepath.Dir(path), 0o700) // It can exist.
	if file, err := os.Create(path); err == nil {
		size, err := io.Copy(file, io.LimitReader(graph, of.budget()+1))
		if file.Close() == nil && err == nil && size <= of.budget() {
			return
		}
	}
	_ = os.Remove(path)
	_ = os.Remove(filepath.Dir(path)) // It stays if it has another graph.
}

// Names returns the folder of the graphs, if a backup has it.
func Names(folder string) []string {
	if _, err := os.Stat(filepath.Join(folder, hnsw.GraphsFolder)); err != nil {
		return nil
	}
	return []string{hnsw.GraphsFolder}
}

// Discard the graphs in a folder, and say whether they are gone. If they are not, an erasure reports their folder.
func Discard(folder string) bool {
	return os.RemoveAll(filepath.Join(folder, hnsw.GraphsFolder)) == nil
}
