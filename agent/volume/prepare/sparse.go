package prepare

import (
	"context"
	"fmt"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/repair"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// applySparse entries that a killed server has left, and return a message if there were any. A server without sparse
// vectors would crash on them, and then fail the writes to all collections.
func applySparse(ctx context.Context, db sqlite.Writer) (message string, err error) {
	lags, err := chromadb.Lags(ctx, db)
	if err != nil || len(lags) == 0 {
		return "", err
	}
	tables, err := chromadb.OpenTables(ctx, db)
	if err != nil {
		return "", err
	}
	var names []string
	for i := range lags {
		sparse := false
		if err := eachUnapplied(ctx, db, &lags[i], func(_ int64, m chromadb.Metadata) {
			sparse = sparse || m.HasSparse()
		}); err != nil {
			return "", err
		}
		if !sparse {
			continue
		}
		if err := tables.ApplyLog(ctx, &lags[i].Collection); err != nil {
			return "", fmt.Errorf("cannot finish the last writes to %q: %w", lags[i].Name, err)
		}
		names = append(names, lags[i].Name)
	}
	return finishedWrites(names), nil
}

// finishedWrites is one short sentence for any number of collections, because the report has 1,024 bytes.
func finishedWrites(names []string) string {
	if len(names) == 0 {
		return ""
	}
	const longest = 64
	name, others := names[0], ""
	if len(name) > longest { // The names of collections are ASCII.
		name = name[:longest] + "…"
	}
	if len(names) > 1 {
		others = fmt.Sprintf(" and %d more", len(names)-1)
	}
	return fmt.Sprintf(
		"The agent finished the last writes to %q%s, because this server cannot write their sparse vectors.", name, others)
}

// reconcileSparse vectors between a server that has them and one that does not, in either direction. An erasure counts
// as a server that has them, because it must remove the overwritten ones.
func reconcileSparse(
	ctx context.Context, db *sqlite.Stopped, last, next compatibility.Format, erases bool, found *repair.Report,
) error {
	if !last.Migrations.Sparse && (next.Migrations.Sparse || next.Name == compatibility.FormatUnknown || erases) {
		if err := chromadb.RemoveReplacedSparse(ctx, db, found.Log.HasHistory()); err != nil {
			return fmt.Errorf("cannot remove overwritten sparse vectors: %w", err)
		}
	}
	if next.Migrations.Sparse {
		return nil
	}
	message, err := applySparse(ctx, db)
	if message != "" {
		found.Unblocked = append(found.Unblocked, message)
	}
	return err
}
