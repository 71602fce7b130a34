package prepare

import (
	"cmp"
	"context"
	"slices"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/hnsw"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/agent/volume/state"
)

// afterQuickCheck of the indexes, and of the log if it is kept, returns the collections that still get the full check.
// After any fault, it returns all of them.
func afterQuickCheck(
	ctx context.Context, db sqlite.Reader, all []chromadb.Collection, found *repair.Report,
) []chromadb.Collection {
	var candidates []candidate
	for i := range all {
		c := &all[i]
		if c.VectorType != chromadb.LocalIndex {
			return all
		}
		switch fit, size := found.Server.Fit(chromadb.IndexFolder(db, c), c.Dimension, c.Indexed); fit {
		case hnsw.FitFaulty:
			return all
		case hnsw.FitMayLackUpdates:
			entries, err := chromadb.CountEntries(ctx, db, c)
			if err != nil {
				return all
			}
			candidates = append(candidates, candidate{Collection: c, Size: size, entries: entries})
		case hnsw.FitFinished:
		}
	}
	if found.Kept && !hasEntryForEachRecord(ctx, db, all) {
		return all
	}
	return withinBudget(candidates)
}

// A candidate for the full check has an index that may lack updates.
type candidate struct {
	*chromadb.Collection
	hnsw.Size

	// entries of the collection in the log.
	entries int64
}

// Estimated costs of the full check, in dimensions that it compares in the same time.
const (
	vectorCost     = 256
	collectionCost = 64 * (384 + vectorCost)
	// budget of a start with trusted indexes. With the default settings, two cores build an index of this size within the
	// gateway's timeout.
	budget = collectionCost + 100_000*(384+vectorCost)
)

func (c candidate) cost() int64 {
	// The server never saves an update of the only record, so a long log must not exclude that collection.
	if c.Records == 1 {
		return collectionCost
	}
	const deletedPerVector = 10 // A deleted element needs no query of the database.
	return collectionCost + (max(c.Records, c.entries)+c.Deleted/deletedPerVector)*int64(c.Dimension+vectorCost)
}

// withinBudget returns the cheapest candidates, in their given order.
func withinBudget(candidates []candidate) (chosen []chromadb.Collection) {
	affordable, spent := map[candidate]bool{}, int64(0)
	byCost := func(a, b candidate) int { return cmp.Compare(a.cost(), b.cost()) }
	for _, c := range slices.SortedStableFunc(slices.Values(candidates), byCost) {
		spent += c.cost()
		affordable[c] = spent <= budget
	}
	for _, c := range candidates {
		if affordable[c] {
			chosen = append(chosen, *c.Collection)
		}
	}
	return chosen
}

// isTrusted says whether the indexes have all writes of the last server, so that the quick check is enough.
func isTrusted(folder string, s state.State, host state.Host, starts int) bool {
	digest := ""
	if s.Synced != "" {
		digest, _ = volume.DigestIndexes(folder, starts, func(string) error { return nil }) // Then it is empty.
	}
	return s.Trusted(host, starts, digest)
}

// hasEntryForEachRecord is the quick check of a log that was complete. Tools like chromadb-ops delete the oldest
// entries of the log, and the state of the volume does not show that. The tables do.
func hasEntryForEachRecord(ctx context.Context, db sqlite.Reader, collections []chromadb.Collection) bool {
	short, err := chromadb.ShortOfEntries(ctx, db)
	return err == nil && !slices.ContainsFunc(collections, func(c chromadb.Collection) bool {
		return short[c.MetadataSegment]
	})
}
