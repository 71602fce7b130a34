package check

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// collections are counted and searched. The heartbeat also succeeds when their indexes are damaged.
func (c *checker) collections(ctx context.Context, v *live.View) {
	const name = "Collections"
	if err := v.RequireServer(); err != nil {
		c.addf(name, skipped, "%v", err)
		return
	}
	all, err := live.Collections(ctx, c.server)
	if err != nil {
		c.addf(name, skipped, "cannot list them: %v", err)
		return
	}
	bad := 0
	for _, collection := range all {
		err := c.search(ctx, collection.Path)
		refusal := cluster.ServerError{}
		isRefusal := errors.As(err, &refusal)
		switch {
		case ctx.Err() != nil:
			c.addf(name, skipped, "interrupted")
			return
		case err == nil, isRefusal && refusal.Code == http.StatusNotFound: // Deleted in the meantime.
			continue
		case exit.CodeOf(err) == exit.TimedOut:
			c.addf("Collection "+collection.Name, warning, "%v. The server may be loading or rebuilding the index. Check again later", err)
			continue
		}
		bad++
		c.addf("Collection "+collection.Name, failed, "%v", err)
		if !isRefusal {
			break // A damaged index can stop the server.
		}
	}
	if bad > 0 && v.Distributed() {
		c.addf(name, failed, "%d of %d do not work. To see why: kubectl chroma status %s", bad, len(all),
			change.Arguments(v.Object))
		return
	}
	if bad > 0 {
		c.addf(name, failed, "%d of %d do not work. To check and repair their indexes: kubectl chroma repair %s", bad, len(all), change.Arguments(v.Object))
		return
	}
	c.addf(name, passed, "searched %d of %d in tenant default_tenant", len(all), len(all))
}

// search a collection for the vector of one of its records.
func (c *checker) search(ctx context.Context, collection string) error {
	if err := c.server.Call(ctx, http.MethodGet, collection+"/count", nil, nil); err != nil {
		return fmt.Errorf("cannot count the records: %w", err)
	}
	record := struct {
		Embeddings [][]float32 `json:"embeddings"`
	}{}
	if err := c.server.Call(ctx, http.MethodPost, collection+"/get", map[string]any{"limit": 1, "include": []any{"embeddings"}}, &record); err != nil {
		return fmt.Errorf("cannot read a record: %w", err)
	}
	if len(record.Embeddings) == 0 {
		return nil
	}
	query := map[string]any{"query_embeddings": record.Embeddings, "n_results": 1, "include": []any{}}
	if err := c.server.Call(ctx, http.MethodPost, collection+"/query", query, nil); err != nil {
		return fmt.Errorf("cannot search: %w", err)
	}
	return nil
}
