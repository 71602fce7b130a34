package erase

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/report"
)

type collectionUsage struct {
	*chromadb.Collection

	records, memory, index int64
}

// Tenants by their memory. All tenants share the tables of the database, so each gets a part of its used pages by an estimate of its rows.
// What is left belongs to deleted collections.
func (u Usage) Tenants(ctx context.Context, db sqlite.Reader) ([]report.Tenant, error) {
	tenants, rows := map[string]report.Tenant{}, map[string]float64{}
	unowned, err := db.Number(ctx, `SELECT count(*) FROM embeddings_queue`)
	all, usualEntry := 0.0, float64(u.Log)/float64(max(1, unowned))
	for i := 0; i < len(u.each) && err == nil; i++ {
		c := u.each[i]
		var entries int64
		var bytes float64
		entries, bytes, err = c.rows(ctx, db)
		t := tenants[c.Tenant]
		tenants[c.Tenant] = report.Tenant{
			Name: c.Tenant, Collections: t.Collections + 1, Records: t.Records + c.records, Memory: t.Memory + c.memory, Disk: t.Disk + c.index,
		}
		rows[c.Tenant], all, unowned = rows[c.Tenant]+bytes, all+bytes, unowned-entries
	}
	all += float64(max(0, unowned)) * usualEntry
	found := slices.SortedFunc(maps.Values(tenants), func(a, b report.Tenant) int {
		return cmp.Or(cmp.Compare(b.Memory, a.Memory), cmp.Compare(a.Name, b.Name))
	})
	for i, t := range found {
		found[i].Disk += int64(float64(u.database-u.FreePages) * rows[t.Name] / max(1, all))
	}
	return found, err
}

// rows returns the entries of a collection in the log, and estimates the bytes of all its rows. The samples are spread over its entries.
func (c collectionUsage) rows(ctx context.Context, db sqlite.Reader) (entries int64, bytes float64, err error) {
	// A text is in a table and in an SQL index, and a document also in the table for searches.
	const copiesInTables, perRecord = 3, 200
	var text float64
	err = db.Each(ctx, func(row sqlite.Scanner) error { return row.Scan(&entries, &text) }, `
		WITH RECURSIVE steps (step) AS (SELECT 0 UNION ALL SELECT step + 1 FROM steps WHERE step < 15),
		ends AS MATERIALIZED (SELECT count(*) AS entries, min(seq_id) AS first, max(seq_id) AS last FROM embeddings_queue WHERE topic = ?1)
		SELECT entries, coalesce((SELECT avg(octet_length(metadata)) FROM embeddings_queue WHERE seq_id IN (
			SELECT (SELECT min(seq_id) FROM embeddings_queue WHERE topic = ?1 AND seq_id >= first + (last - first) * step / 15) FROM steps, ends)), 0) FROM ends`,
		c.Topic())
	return entries, float64(entries)*(chromadb.EntryOverhead+float64(4*c.Dimension)+text) + float64(c.records)*(perRecord+copiesInTables*text), err
}
