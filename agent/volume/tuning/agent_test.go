package tuning

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// An explainer notes how its queries would read the records, and does not run them.
type explainer struct {
	sqlite.Writer

	paths []string
}

func (e *explainer) Number(ctx context.Context, query string, arguments ...any) (int64, error) {
	return 0, e.Each(ctx, func(row sqlite.Scanner) error {
		var ignored int
		var step string
		err := row.Scan(&ignored, &ignored, &ignored, &step)
		if _, path, found := strings.Cut(step, chromaIndex+" "); found {
			e.paths = append(e.paths, path)
		}
		return err
	}, `EXPLAIN QUERY PLAN `+query, arguments...)
}

// With another plan, the time of these functions grows with the square of the number of records.
func TestAgentUsesIndex(t *testing.T) {
	// A stored volume can have statistics that make the first look tiny, and the second huge.
	other, main := chromadb.Collection{MetadataSegment: segment(0)}, chromadb.Collection{MetadataSegment: segment(1)}
	for name, tc := range map[string]struct {
		run  func(ctx context.Context, db sqlite.Writer) error
		want string
	}{
		"ProvenSince": {func(ctx context.Context, db sqlite.Writer) error {
			_, err := chromadb.ProvenSince(ctx, db, []chromadb.Collection{other, main}, time.Time{})
			return err
		}, "(segment_id=? AND embedding_id=?)"},
		"DeleteAll": {func(ctx context.Context, db sqlite.Writer) error {
			tables := chromadb.Tables{Writer: db}
			return errors.Join(tables.DeleteAll(ctx, &other), tables.DeleteAll(ctx, &main))
		}, "(segment_id=?)"},
	} {
		t.Run(name, func(t *testing.T) {
			db := newDatabase(t, 100, records)
			run(t, db, `ALTER TABLE embeddings ADD created_at;
				CREATE TABLE embeddings_queue (seq_id INTEGER PRIMARY KEY, created_at, topic TEXT, id TEXT)`)
			must(t, chromadb.IndexLog(t.Context(), db))
			inventStatistics(t, db, 1)
			must(t, db.Reconnect(t.Context()))
			explained := &explainer{Writer: db}
			must(t, tc.run(t.Context(), explained))
			if diff := cmp.Diff([]string{tc.want, tc.want}, explained.paths); diff != "" {
				t.Errorf("searches in the index: -want, +got:\n%s", diff)
			}
		})
	}
}
