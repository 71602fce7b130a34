package repository

import (
	"context"
	"io"
	"slices"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/agent/volume/graphs"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A restore needs no graph. So a download that has failed is repeated without the graphs.

// restoreNeeded restores the files of a snapshot, if need be without its graphs.
func (r Repository) restoreNeeded(ctx context.Context, id, folder string, progress func(report.Progress)) error {
	err := r.Restore(ctx, id, folder, progress)
	if err == nil || !r.hasGraphs(ctx, id) {
		return err
	}
	graphs.Discard(folder)
	return r.RestoreExcept(ctx, id, folder, hnsw.GraphsFolder, progress)
}

// readNeeded proves that the store returns all that a restore needs of a snapshot.
func (r Repository) readNeeded(ctx context.Context, id string) error {
	if err := r.Dump(ctx, id, io.Discard); err == nil || !r.hasGraphs(ctx, id) {
		return err
	}
	for _, name := range snapshot.Files() {
		if err := r.DumpFile(ctx, id, name, io.Discard); err != nil {
			return err
		}
	}
	return nil
}

func (r Repository) hasGraphs(ctx context.Context, id string) bool {
	found, _ := r.Find(restic.WithConnectTimeout(ctx, ConnectTimeout), id, hnsw.GraphsFolder) // The error of the download says more.
	return slices.Contains(found, "/"+hnsw.GraphsFolder)
}
