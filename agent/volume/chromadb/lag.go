package chromadb

import (
	"context"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// A Lag is a collection whose log has entries that the server has not applied.
type Lag struct {
	Collection

	// Entry is the number of the first one.
	Entry int64
}

// Lags returns the collections whose writes are not all applied.
func Lags(ctx context.Context, db sqlite.Reader) (found []Lag, err error) {
	first := map[string]int64{}
	if err := db.Each(ctx, func(row sqlite.Scanner) error {
		id, entry := "", int64(0)
		err := row.Scan(&id, &entry)
		first[id] = entry
		return err
	}, `SELECT collection, entry FROM (SELECT collection, (SELECT min(seq_id) FROM embeddings_queue WHERE topic = ? || collection
			AND seq_id > coalesce((SELECT seq_id FROM max_seq_id WHERE segment_id = s.id), 0)) AS entry
		FROM segments s WHERE scope = 'METADATA') WHERE entry IS NOT NULL`, (&Collection{}).Topic()); err != nil || len(first) == 0 {
		return nil, err
	}
	collections, err := Positions(ctx, db)
	for _, c := range collections {
		if entry := first[c.ID]; entry != 0 {
			found = append(found, Lag{Collection: c, Entry: entry})
		}
	}
	return found, err
}
