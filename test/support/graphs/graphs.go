// Package graphs saves the graph of each index of a volume, so that tests with few records restore from graphs too.
package graphs

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// Read the graphs of a volume, by segment. Like a backup, it leaves out what it cannot read.
func Read(ctx context.Context, volume string) map[string][]byte {
	db, err := chromadb.Open(ctx, volume, sqlite.OpenRunning)
	if err != nil {
		return nil
	}
	defer db.Close()
	collections, _ := chromadb.Collections(ctx, db)
	all := map[string][]byte{}
	for _, c := range collections {
		if graph := (&bytes.Buffer{}); hnsw.SaveGraph(graph, filepath.Join(volume, c.VectorSegment), c.Dimension) == nil {
			all[c.VectorSegment] = graph.Bytes()
		}
	}
	return all
}

// Write graphs to where a restore puts them.
func Write(volume string, graphs map[string][]byte) (err error) {
	for segment, graph := range graphs {
		path := hnsw.SavedGraph(filepath.Join(volume, segment))
		err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, graph, 0o600))
	}
	return err
}
