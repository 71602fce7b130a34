package repository

import (
	"context"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/agent/volume/graphs"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
)

// Prepare the repository for a backup, and say whether it is damaged. The first backup creates the repository.
func (r Repository) Prepare(ctx context.Context, of catalog.Source) (damaged bool, err error) {
	if err := r.createFor(ctx, of); err != nil {
		return false, err
	}
	// Without a result, the backup fails too: it could rely on data that the store has lost.
	if err := r.Check(ctx); !restic.IsDamage(err) {
		return false, err
	}
	// restic never saves the same data twice. So it must first learn which files the store has lost, for example
	// through a lifecycle rule.
	return true, r.RepairIndex(ctx, 15*time.Minute)
}

func (r Repository) createFor(ctx context.Context, of catalog.Source) error {
	err := r.Create(ctx, of.UID)
	// ChooseOwn can have been interrupted while it created the repository.
	if restic.IsWrongPassword(err) && r.FinishCreation(ctx, of.Of()) == nil {
		return nil
	}
	return err
}

// Save the copy in a folder as a snapshot in a prepared repository, and return its ID.
func (r Repository) Save(ctx context.Context, folder string, draft *catalog.Draft) (string, error) {
	return r.Backup(ctx, filesOf(folder, draft))
}

// SaveUnverified is faster than Save, but ReadBack must follow.
func (r Repository) SaveUnverified(ctx context.Context, folder string, draft *catalog.Draft) (string, error) {
	return r.BackupUnverified(ctx, filesOf(folder, draft))
}

func filesOf(folder string, draft *catalog.Draft) restic.Files {
	names := append(snapshot.Files(), graphs.Names(folder)...)
	if draft.ThroughAPI() {
		names = archive.Files()
	}
	stored := draft.Snapshot()
	return restic.Files{Folder: folder, Names: names, Host: stored.Host, Tags: stored.Tags}
}
