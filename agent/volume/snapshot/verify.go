package snapshot

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/graphs"
	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
	"github.com/function-chroma/function-chroma/internal/coverage"
)

// ErrNotRestorable says that a copy of the database alone does not restore all records.
var ErrNotRestorable = errors.New("the copy cannot be restored")

// Contents of a copy.
type Contents struct {
	// Size of the database in bytes.
	Size int64
	// Formats that the data can have.
	Formats []string
	// Collections is their number.
	Collections int
	// Records of all collections.
	Records int
	// Incomplete collections have records whose vectors the copy does not restore.
	Incomplete []string
	// All collections.
	All []chromadb.Collection
	// Large indexes are worth saving their graphs.
	Large []graphs.Index
	// History are the times that the copy restores. Empty: only Rewind can find them out.
	History coverage.Span
	// Copied is a time before which the copy has all writes. Zero: its agent was too old to say.
	Copied time.Time
}

// Verify that a copy restores all records: the database is intact, and its log is complete. It removes
// the brake from the copy.
func Verify(ctx context.Context, folder string) (found Contents, err error) {
	info, err := os.Stat(filepath.Join(folder, sqlite.Database))
	if err != nil {
		return found, fmt.Errorf("cannot find the copy: %w", err)
	}
	v, err := chromadb.Open(ctx, folder, sqlite.OpenStopped)
	if err != nil {
		return found, err
	}
	defer func() { err = errors.Join(err, v.Close()) }()
	if err := sqlite.CheckDatabase(ctx, v); errors.Is(err, sqlite.ErrDatabaseDamaged) {
		return found, fmt.Errorf("%w: %w", ErrNotRestorable, err)
	} else if err != nil {
		return found, err
	}
	if err := brake.Remove(ctx, v); err != nil {
		return found, err
	}
	s, err := state.Read(folder)
	if err != nil {
		return found, err
	}
	// An unknown server can have other scripts.
	if server := s.Record.Running(); server.IsZero() || server.Known() {
		if _, err := chromadb.CheckApplied(ctx, v); err != nil {
			return found, fmt.Errorf("%w: %w", ErrNotRestorable, err)
		}
	}
	inspection, err := volume.Inspect(ctx, v)
	if err != nil {
		return found, err
	}
	edits, err := chromadb.ReadEdits(ctx, v)
	if err != nil {
		return found, err
	}
	found = Contents{Size: info.Size(), Formats: inspection.Formats, Collections: len(inspection.Collections)}
	found.Copied = s.Copied
	for _, c := range inspection.Collections {
		found.Records, found.All = found.Records+c.Records, append(found.All, c.Collection)
		if index := (graphs.Index{Segment: c.VectorSegment, Records: c.Records, Dimension: c.Dimension}); index.IsWorthSaving() {
			found.Large = append(found.Large, index)
		}
		if complete, err := restores(ctx, v, c, edits); err != nil {
			return found, err
		} else if !complete {
			found.Incomplete = append(found.Incomplete, c.Name)
		}
	}
	if len(found.Incomplete) > 0 {
		return found, fmt.Errorf("%w: the log lacks records of %s", ErrNotRestorable, strings.Join(found.Incomplete, ", "))
	}
	if s.Copied.IsZero() || edits.Any() {
		return found, nil
	}
	found.History.From, err = log.TrustedHistory(ctx, v, s)
	if !found.History.From.IsZero() {
		found.History.To = secondBefore(s.Copied)
		found.History.From, err = chromadb.ProvenSince(ctx, v, found.All, found.History.From)
	}
	return found, err
}

// restores says whether the log of a copy restores all records of a collection.
func restores(ctx context.Context, db sqlite.Reader, c *repair.Check, edits chromadb.Edits) (bool, error) {
	highest, edited := edits.Of(c.ID)
	if !edited || !c.Rebuildable() {
		return c.Rebuildable(), nil
	}
	mayBeOld, err := repair.MayHaveOldVectors(ctx, db, c.Collection, highest)
	return !mayBeOld, err
}
