package log

import (
	"context"
	"errors"
	"fmt"
	"maps"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A complete log has the vector of each record. A whole log also has the documents and the metadata. If Chroma has deleted a part of the log,
// the two differ: entries that were written back from an index have only a vector, and an upsert has only the keys that it changed.

// ErrNoRoom says that MakeWhole has changed no entry.
var ErrNoRoom = errors.New("the volume has too little space to write the documents into the log")

// MakeWhole completes the entries of a complete log from the tables, and stores since when the log restores all records.
func MakeWhole(ctx context.Context, db *sqlite.Stopped, collections []chromadb.Collection) error {
	tables, err := chromadb.OpenTables(ctx, db)
	if err != nil {
		return err
	}
	since, err := chromadb.SecondBeforeLog(ctx, db)
	if err != nil {
		return err
	}
	surveys, size := make([]survey, len(collections)), 0
	for i := range collections {
		report.Advance(ctx, report.StepCompleteHistory, "", i, len(collections))
		surveys[i], err = surveyOf(ctx, tables, &collections[i])
		if err != nil {
			return err
		}
		since, size = max(since, surveys[i].since()), size+surveys[i].size
	}
	// Completing the entries removes the signs from which the time was computed.
	if err := chromadb.BeginHistory(ctx, db, since); err != nil {
		return err
	}
	if disk, err := sqlite.Space(ctx, db); err != nil {
		return err
	} else if size > 0 && !disk.Fits(float64(size)) {
		return fmt.Errorf("%w: they need %d MiB", ErrNoRoom, 1+size>>20)
	}
	return db.InBatches(ctx, func(next func() error) error {
		for i := range surveys {
			for _, partial := range surveys[i].partial {
				if err := errors.Join(complete(ctx, tables, partial), next()); err != nil {
					return err
				}
			}
		}
		return nil
	})
}

// A completion is what the log lacks of a record.
type completion struct {
	// entries that get other metadata, by their numbers.
	entries map[int64]chromadb.Metadata
	// unknownUntil is the second from which on the completed entries have the whole record, if the record is older than them.
	unknownUntil int64
}

func (c completion) size() (size int) {
	for _, entry := range c.entries {
		for key, value := range entry {
			size += len(key) + len(value)
		}
	}
	return size
}

// completionOf a record with this life. The metadata is that of each change, and that of the tables.
//
// A key that no entry has was the same all the time, so the first entry gets it. What a key had before its first entry is lost.
func completionOf(life []chromadb.Change, logged []chromadb.Metadata, stored chromadb.Metadata) completion {
	found, after, mentioned := completion{entries: map[int64]chromadb.Metadata{}, unknownUntil: life[0].Written}, chromadb.Metadata{}, map[string]bool{}
	for i, entry := range logged {
		after.Apply(entry)
		for key := range entry {
			if !mentioned[key] {
				mentioned[key], found.unknownUntil = true, max(found.unknownUntil, life[i].Written)
			}
		}
	}
	first := maps.Clone(logged[0])
	for key, value := range stored {
		if !mentioned[key] {
			first[key], after[key] = value, value
			found.entries[life[0].Number] = first
		}
	}
	if maps.EqualFunc(after, stored, chromadb.NearValue) {
		return found
	}
	// The server has ignored an entry that seems to create the record. Only the present is known.
	for _, c := range life {
		found.entries[c.Number], found.unknownUntil = chromadb.Metadata{}, max(found.unknownUntil, c.Written)
	}
	found.entries[life[len(life)-1].Number] = stored
	return found
}

func readCompletion(ctx context.Context, t chromadb.Tables, r partialRecord) (completion, error) {
	logged := make([]chromadb.Metadata, len(r.life))
	for i, c := range r.life {
		var err error
		logged[i], err = chromadb.LoggedMetadata(ctx, t, c)
		if errors.Is(err, chromadb.ErrMetadata) {
			logged[i] = chromadb.Metadata{"": []byte("0")} // No record has this key, so the tables replace the entry.
		} else if err != nil {
			return completion{}, err
		}
	}
	stored, err := t.Read(ctx, r.row)
	return completionOf(r.life, logged, stored), err
}

// complete the entries of a record.
func complete(ctx context.Context, t chromadb.Tables, r partialRecord) error {
	lacks, err := readCompletion(ctx, t, r)
	for number, entry := range lacks.entries {
		if err == nil {
			err = t.Exec(ctx, `UPDATE embeddings_queue SET metadata = ? WHERE seq_id = ?`, entry.Text(), number)
		}
	}
	return err
}
