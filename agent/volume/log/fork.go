package log

import (
	"context"
	"math"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// forkPage is the number of records that VecturaDB copies into a fork with one transaction.
const forkPage = 1000

// A forkProgress compares a fork at a cut with its source.
type forkProgress struct {
	// wanted records are those of the source when the fork began.
	wanted int64
	// copied records are in the fork at the cut. The next page has some more of the wanted ones.
	copied, next int64
}

// unfinished says whether the server was still copying. Without a first page, the fork can also be one of an empty collection, which clients
// have filled in that same second. So a whole page must follow.
func (p forkProgress) unfinished() bool {
	return p.wanted > p.copied && p.next > 0 && (p.copied > 0 || p.next == min(p.wanted, forkPage))
}

// unfinishedFork says whether a cut, which keeps the entries up to a number, lies within the request that forked a collection. VecturaDB
// creates the collection first, and then adds the records in pages. In doubt, the collection stays.
func unfinishedFork(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, kept int64) (bool, error) {
	source, err := chromadb.SourceOfFork(ctx, db, c.ID)
	if err != nil || source == "" {
		return false, err
	}
	p, created, began := forkProgress{}, int64(0), int64(0)
	// The query returns a row only if the fork has nothing but whole pages, which no compaction has touched.
	if err := db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&created, &began, &p.copied) }, `
		SELECT created, coalesce(first, ?2), entries FROM function_chroma_collections, (SELECT min(seq_id) AS first, count(*) AS entries,
			total(operation != ?4) AS others FROM embeddings_queue WHERE topic = ?1 AND seq_id <= ?2)
		WHERE id = ?3 AND others = 0 AND entries % ?5 = 0 AND merged < coalesce(first, 1)`,
		c.Topic(), kept, c.ID, chromadb.OpAdd, forkPage); err != nil || created == 0 {
		return false, err
	}
	if p.copied > 0 { // The first page shows when the copy began, more exactly than the second.
		created = math.MaxInt64
	}
	page, err := addedAfter(ctx, db, c, kept)
	if err != nil || len(page) == 0 {
		return false, err
	}
	err = chromadb.EachRecord(ctx, db, &chromadb.Collection{ID: source}, func(id string, changes []chromadb.Change) error {
		changes, _ = chromadb.UpTo(changes, began)
		if life := chromadb.LifeOf(changes); len(life) > 0 && life[0].Written <= created {
			p.wanted++
			if page[id] {
				p.next++
			}
		}
		return nil
	})
	return p.unfinished(), err
}

// addedAfter returns the IDs that the page of entries after a cut adds.
func addedAfter(ctx context.Context, db sqlite.Reader, c *chromadb.Collection, kept int64) (map[string]bool, error) {
	page := map[string]bool{}
	err := db.Each(ctx, func(row sqlite.Scanner) error {
		id := ""
		err := row.Scan(&id)
		page[id] = true
		return err
	}, `SELECT id FROM (SELECT id, operation FROM embeddings_queue WHERE topic = ? AND seq_id > ? ORDER BY seq_id LIMIT ?) WHERE operation = ?`,
		c.Topic(), kept, forkPage, chromadb.OpAdd)
	return page, err
}
