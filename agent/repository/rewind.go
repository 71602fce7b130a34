package repository

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/snapshot"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/coverage"
)

// fileExamined in the scratch folder has the examined snapshots. The kubelet repeats a refused restore for ever, and
// keeps this folder.
const fileExamined = "examined.json"

// A Download restores the files of a backup with all writes up to a moment.
type Download func(
	ctx context.Context, from catalog.Backup, folder string, to snapshot.Moment,
) (warnings []string, err error)

// RestoreAt restores the records of a time into a folder, from one of all snapshots. After an error, discard the
// folder.
func (r Repository) RestoreAt(
	ctx context.Context, all catalog.Catalog, choice catalog.Choice, to snapshot.Moment, folder string,
	download Download,
) (Result, error) {
	examined, path := catalog.Examined{}, filepath.Join(r.Scratch, fileExamined)
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &examined) != nil {
		examined = catalog.Examined{}
	}
	var damageErr error
	for {
		chosen, err := all.ChooseAt(choice, to.At, examined)
		if err != nil {
			return Result{}, cmp.Or(damageErr, err)
		}
		result, err := r.rewind(ctx, all, chosen, to, folder, download)
		if errors.Is(err, ErrDamaged) { // A later backup can have the same second.
			damageErr = cmp.Or(damageErr, err)
			all = all.Without(func(b catalog.Backup) bool { return slices.Contains(b.Snapshots(), chosen.Snapshots()[0]) })
			continue
		}
		refusal := log.NotCoveredError{}
		if !errors.As(err, &refusal) && !errors.Is(err, repair.ErrIncompleteLog) &&
			!errors.Is(err, chromadb.ErrUnknownFormat) {
			return result, err
		}
		examined[chosen.ID] = refusal.Covered
		text, err := json.Marshal(examined)
		if err := errors.Join(err, os.WriteFile(path, text, 0o600), os.RemoveAll(folder)); err != nil {
			return Result{}, fmt.Errorf("cannot discard the snapshot %.8s: %w", chosen.ID, err)
		}
	}
}

// rewind one snapshot. It searches the earlier ones meanwhile.
func (r Repository) rewind(
	ctx context.Context, all catalog.Catalog, chosen catalog.Backup,
	to snapshot.Moment, folder string,
	download Download,
) (_ Result, err error) {
	result, searching := Result{Snapshot: chosen, At: to.At}, sync.WaitGroup{}
	defer searching.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var saved []Saved
	searching.Go(func() { saved, result.Unsearched = r.search(ctx, all, chosen) })
	err = r.Fetch(ctx, chosen, folder, func() (err error) {
		result.Warnings, err = download(ctx, chosen, folder, to)
		return err
	})
	if err != nil {
		return Result{}, err
	}
	if info, err := os.Stat(filepath.Join(folder, fileState)); err == nil {
		to.Copied = copiedAt(info.ModTime(), chosen.Time)
	}
	rewound, err := snapshot.Rewind(ctx, folder, to)
	if err != nil {
		return Result{}, fmt.Errorf("cannot restore %s from the backup %.8s: %w", coverage.Text(to.At), chosen.ID, err)
	}
	searching.Wait()
	result.Rewound, result.Lacking = rewound, lacking(saved, rewound)
	return result, ctx.Err()
}

// lacking are the saved collections that the rewound snapshot did not have.
func lacking(saved []Saved, rewound log.Rewound) []Saved {
	has := map[string]bool{}
	for _, c := range slices.Concat(rewound.Collections, rewound.LeftOut) {
		has[c.ID] = true
	}
	return slices.DeleteFunc(saved, func(s Saved) bool { return has[s.Collection.ID] })
}
