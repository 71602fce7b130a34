package continuous

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A chain is a full backup with its steps, in a local folder. Each snapshot of that folder has all of them, so a
// restore reads only one, and two writers cannot mix their steps.
type chain struct {
	full   catalog.Backup
	folder folder
	cursor cursor
	// last step in the folder, and the last one in the repository.
	last, saved catalog.LastStep
	// snapshot has the saved steps. Empty: restic reads all files.
	snapshot string
	// size of the folder, and of the part that restic has yet to read.
	size, unsavedSize int64
	// overtaken says that an earlier chain has the latest data until this one has a step.
	overtaken bool
}

// errUnusable says that only a new full backup helps.
var errUnusable = errors.New("cannot continue the last backup")

// openChain continues a full backup, or one with steps.
func openChain(ctx context.Context, repo Repository, from catalog.Backup, in folder) (*chain, error) {
	c := &chain{full: from, folder: in}
	if err := in.reset(); err != nil {
		return nil, fmt.Errorf("cannot create a folder for the steps: %w", err)
	}
	if from.Steps != nil {
		c.full, c.snapshot = *from.Steps.Full, from.Steps.Snapshot
	}
	ctx, cancel := context.WithTimeout(ctx, timeFor(from.Size-c.full.Size))
	defer cancel()
	if err := repo.ReadState(ctx, c.full.ID, keyCursor, &c.cursor); err != nil {
		return nil, fmt.Errorf("%w: %w", errUnusable, err)
	}
	c.cursor.Receipt = c.full.Receipt
	if from.Steps == nil {
		return c, nil
	}
	if err := repo.Restore(ctx, c.snapshot, string(in), func(report.Progress) {}); err != nil {
		return nil, fmt.Errorf("%w: %w", errUnusable, err)
	}
	files := in.open()
	defer files.close()
	for steps := newDecoder(files); c.last.Number < from.Steps.Count; {
		s, err := steps.verify(c.cursor.Checksum)
		if err != nil {
			return nil, fmt.Errorf("%w: step %d: %w", errUnusable, c.last.Number+1, err)
		}
		c.advance(&s)
	}
	c.saved, c.size, c.unsavedSize = c.last, files.size, files.size
	return c, nil
}

func (c *chain) advance(s *step) {
	c.cursor.advance(s)
	peak := c.last.PeakAfter(c.full, s.Records, s.Unchanged)
	c.last = catalog.LastStep{
		Peak: peak, Position: max(c.last.Position, c.cursor.lastEntry()), Receipt: s.Receipt,
		Format: Version, Number: c.last.Number + 1, Time: s.Time, Collections: s.Collections, Records: s.Records,
	}
}

// receive an answer of the agent. It becomes a step only if it changes what a restore of latest shows to clients.
func (c *chain) receive(answer io.Reader) (header, error) {
	file, err := os.Create(c.folder.path("new"))
	if err != nil {
		return header{}, err
	}
	defer os.Remove(file.Name())
	s, err := newDecoder(io.TeeReader(answer, file)).verify(c.cursor.Checksum)
	size, seekErr := file.Seek(0, io.SeekCurrent)
	if err := cmp.Or(err, seekErr, file.Close()); err != nil {
		return header{}, err
	}
	if !s.isVisible() && !c.overtaken {
		c.cursor.Time, c.cursor.Reading = s.Time, s.Reading
		return s.header, nil
	}
	if err := os.Rename(file.Name(), c.folder.path(folderRecent, fmt.Sprintf("%010d", c.last.Number+1))); err != nil {
		return header{}, err
	}
	c.advance(&s)
	c.size, c.unsavedSize, c.overtaken = c.size+size, c.unsavedSize+size, false
	return s.header, nil
}

func (c *chain) isSaved() bool { return c.saved.Number == c.last.Number }

// sizeLimit is where a new full backup pays off: a restore applies steps more slowly than it downloads a database.
func (c *chain) sizeLimit() int64 { return max(c.full.Size/2, 256<<20) }

// timeFor some bytes to reach or leave the store. restic would wait a quarter of an hour for a silent one.
func timeFor(size int64) time.Duration {
	const slowest = 100 << 10 // Bytes in a second.
	return time.Minute + time.Duration(size/slowest)*time.Second
}

func (c *chain) save(ctx context.Context, repo Repository) error {
	ctx, cancel := context.WithTimeout(ctx, timeFor(c.unsavedSize))
	defer cancel()
	draft := c.last.SnapshotAfter(c.full)
	id, err := repo.BackupQuickly(ctx, restic.Files{
		Folder: string(c.folder), Names: []string{folderEarlier, folderRecent}, Host: draft.Host, Tags: draft.Tags,
	}, c.snapshot)
	if err != nil {
		return err
	}
	c.snapshot, c.saved, c.unsavedSize = id, c.last, 0
	return nil
}
