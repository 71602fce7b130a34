package log

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/deleted"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/report"
)

// Rewound is what Rewind has done.
type Rewound struct {
	// Covered are the times that the copy could restore.
	Covered coverage.Span
	// Records that were changed, brought back or removed.
	Records int
	// Collections that the copy has now, and those that were left out, because they did not exist yet.
	Collections, LeftOut []chromadb.Collection
	// Unfinished are the forks among those left out that the server was still copying. The others were created later.
	Unfinished []chromadb.Collection
	// Revived are those of the collections that had been deleted. Lost ones were deleted too, but the log lacks their entries.
	Revived, Lost []chromadb.Collection
	// Misplaced counts the writes whose time is on the other side of the cut than their position, because a clock has jumped.
	Misplaced int
}

// cutAt returns the last entry that had taken effect at the end of a second.
func cutAt(ctx context.Context, db sqlite.Reader, notes chromadb.Notes, collections []chromadb.Collection, at int64, done *Rewound) (int64, error) {
	// The log is cut before its first later entry, whatever the times of the entries after that one are. An entry that is dated after the
	// copy stays only if an earlier time follows it. Merged entries cannot be undone.
	kept, err := db.Number(ctx, `
		WITH floor AS (SELECT coalesce(max(merged), 0) AS merged FROM function_chroma_collections WHERE id IN (SELECT id FROM collections)),
		later AS (SELECT coalesce((SELECT seq_id FROM embeddings_queue WHERE seq_id > merged AND unixepoch(created_at) BETWEEN ?1 + 1 AND ?2 + 1
			ORDER BY seq_id LIMIT 1), ?3) AS first FROM floor)
		SELECT max(merged, coalesce((SELECT seq_id FROM embeddings_queue WHERE seq_id < first AND unixepoch(created_at) <= ?1
			ORDER BY seq_id DESC LIMIT 1), 0)) FROM floor, later`, at, done.Covered.To.Unix(), int64(math.MaxInt64))
	if err != nil {
		return 0, err
	}
	misplaced, err := db.Number(ctx, `SELECT count(*) FROM embeddings_queue WHERE (seq_id <= ?) != (unixepoch(created_at) <= ?)`, kept, at)
	if err != nil {
		return 0, err
	}
	done.Misplaced = int(misplaced)
	return beforeBatch(ctx, db, notes, collections, kept, at)
}

// Rewind a copy to the end of a second, with the collections that were deleted after it. It runs in the open transaction.
func Rewind(ctx context.Context, db sqlite.Writer, gone deleted.Found, at int64, done *Rewound) error {
	notes, err := chromadb.FreezeNotes(ctx, db)
	if err != nil {
		return err
	}
	collections, err := revive(ctx, db, gone)
	if err != nil {
		return err
	}
	done.Lost = gone.Lost
	kept, err := cutAt(ctx, db, notes, collections, at, done)
	// The server will use the numbers after the cut again.
	if err := errors.Join(err, chromadb.RemoveNotes(ctx, db)); err != nil {
		return err
	}
	tables, err := chromadb.OpenTables(ctx, db)
	if err != nil {
		return err
	}
	for i := range collections {
		c := &collections[i]
		was, cut, err := cutOf(ctx, db, c, kept, at)
		if err != nil {
			return err
		}
		records, err := rewindCollection(ctx, tables, c, cut, indexOf(gone.Kept, c.ID) >= 0)
		if err != nil {
			return fmt.Errorf("cannot restore an earlier time of %q: %w", c.Name, err)
		}
		done.Records += records
		if was == stageWhole {
			done.Collections = append(done.Collections, *c)
			continue
		}
		done.LeftOut = append(done.LeftOut, *c)
		if was == stageCopying {
			done.Unfinished = append(done.Unfinished, *c)
		}
		if err := errors.Join(db.Exec(ctx, `DELETE FROM collections WHERE id = ?`, c.ID), chromadb.ForgetFork(ctx, db, c.ID)); err != nil {
			return err
		}
	}
	if err := nameRevived(ctx, db, gone.Kept, done); err != nil || len(done.LeftOut) == 0 && !gone.Any {
		return err
	}
	return deleted.Forget(ctx, tables)
}

// A stage of a collection at a cut.
type stage int

const (
	stageAbsent stage = iota
	// stageCopying is a fork that does not have all its records yet.
	stageCopying
	stageWhole
)

// cutOf a collection returns its stage, and the last entry that stays.
func cutOf(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, kept, at int64) (was stage, cut int64, err error) {
	if later, err := createdLater(ctx, db, c, kept, at); err != nil || later {
		return stageAbsent, 0, err
	}
	if unfinished, err := unfinishedFork(ctx, db, c, kept); err != nil || unfinished {
		return stageCopying, 0, err
	}
	return stageWhole, kept, nil
}

// CreatedLater are the collections that were left out, without the unfinished forks.
func (r Rewound) CreatedLater() []chromadb.Collection {
	return slices.DeleteFunc(slices.Clone(r.LeftOut), func(c chromadb.Collection) bool { return indexOf(r.Unfinished, c.ID) >= 0 })
}

// createdLater says whether a collection was created after a second. If no agent has seen its creation, its first write decides.
func createdLater(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, kept, at int64) (later bool, err error) {
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&later) }, `
		SELECT coalesce(first > ?2, true) AND coalesce((SELECT created > ?3 FROM function_chroma_collections WHERE id = ?4), first IS NOT NULL)
		FROM (SELECT min(seq_id) AS first FROM embeddings_queue WHERE topic = ?1)`, c.Topic(), kept, at, c.ID)
	return later, err
}

// A pastRecord was written after the cut.
type pastRecord struct {
	id string
	// life before the cut.
	life []chromadb.Change
}

// rewindCollection removes the writes after an entry, and returns the number of their records. If the collection was deleted, it writes
// all records.
func rewindCollection(ctx context.Context, t chromadb.Tables, c *chromadb.Collection, kept int64, wasDeleted bool) (int, error) {
	if newest, err := chromadb.NewestEntry(ctx, t, c); err != nil || newest <= kept && !wasDeleted {
		return 0, err
	}
	var records []pastRecord
	var added []addition
	if err := chromadb.EachRecord(ctx, t, c, func(id string, changes []chromadb.Change) error {
		changes, _ = chromadb.UpTo(changes, c.Applied)
		earlier, later := chromadb.UpTo(changes, kept)
		r := pastRecord{id: id, life: chromadb.LifeOf(earlier)}
		if len(r.life) > 0 && r.life[0].Operation == chromadb.OpAdd {
			added = append(added, addition{number: r.life[0].Number, last: r.life[len(r.life)-1].Number})
		}
		if len(later) > 0 || wasDeleted {
			records = append(records, r)
		}
		return nil
	}); err != nil {
		return 0, err
	}
	slices.SortFunc(records, func(a, b pastRecord) int { return cmp.Compare(a.created(), b.created()) })
	for i, r := range records {
		report.Advance(ctx, report.StepRewind, c.Name, i, len(records))
		if err := errors.Join(rewindRecord(context.WithoutCancel(ctx), t, c, r), ctx.Err()); err != nil {
			return 0, err
		}
	}
	if err := upsertOvertaken(context.WithoutCancel(ctx), t, c, added); err != nil {
		return 0, err
	}
	return len(records), cutLog(ctx, t, c, kept)
}

// created is the number of the entry that created the record, 0 if it did not exist.
func (r pastRecord) created() int64 {
	if len(r.life) == 0 {
		return 0
	}
	return r.life[0].Number
}

// rewindRecord writes a record into the tables as it was.
func rewindRecord(ctx context.Context, t chromadb.Tables, c *chromadb.Collection, r pastRecord) error {
	if len(r.life) == 0 {
		stored, err := chromadb.FindRecord(ctx, t, c, r.id)
		if err != nil || stored.Row == 0 {
			return err
		}
		return t.Delete(ctx, stored.Row)
	}
	wanted, err := chromadb.MetadataAfter(ctx, t, r.life)
	if err != nil {
		return err
	}
	row, err := t.Put(ctx, c, r.id, r.life[len(r.life)-1].Number)
	if err != nil {
		return err
	}
	return t.Write(ctx, row, wanted)
}

// cutLog of a collection after an entry. No position may stay above the last entry, because the server would skip the next writes.
func cutLog(ctx context.Context, db sqlite.Writer, c *chromadb.Collection, kept int64) error {
	if err := db.Exec(ctx, `DELETE FROM embeddings_queue WHERE topic = ? AND seq_id > ?`, c.Topic(), kept); err != nil {
		return err
	}
	last, err := chromadb.NewestEntry(ctx, db, c)
	if err != nil {
		return err
	}
	for _, segment := range []struct {
		id       string
		position int64
	}{{c.MetadataSegment, c.Applied}, {c.VectorSegment, c.Indexed}} {
		if segment.position > last {
			err = errors.Join(err, chromadb.SetPosition(ctx, db, segment.id, last))
		}
	}
	return errors.Join(err, db.Exec(ctx, `UPDATE function_chroma_collections SET merged = min(merged, ?) WHERE id = ?`, last, c.ID),
		os.RemoveAll(chromadb.IndexFolder(db, c))) // The copy of a stopped server has indexes.
}
