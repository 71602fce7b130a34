package check

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi/filters"
	"github.com/function-chroma/function-chroma/plugin/live"
)

const (
	// A sample has pages from the oldest to the newest records.
	samplePages, samplePage = 5, 200
	// mostKeys that are named for a collection.
	mostKeys = 20
)

// filters names the keys whose values distributed Chroma filters wrongly.
func (c *checker) filters(ctx context.Context, collection live.Collection) {
	name := "Filters " + collection.Name
	var survey filters.Survey
	if err := c.sample(ctx, collection.Path, &survey); err != nil {
		c.addf(name, skipped, "%v", err)
	}
	affected := survey.Affected()
	for _, text := range affected[:min(len(affected), mostKeys)] {
		c.addf(name, warning, "%s", text)
	}
	if len(affected) > mostKeys {
		c.addf(name, warning, "%d more keys are affected", len(affected)-mostKeys)
	}
}

func (c *checker) sample(ctx context.Context, collection string, survey *filters.Survey) error {
	var count int
	if err := c.server.Call(ctx, http.MethodGet, collection+"/count", nil, &count); err != nil {
		return fmt.Errorf("cannot count the records: %w", err)
	}
	for page, size := 0, samplePage; page < samplePages && page*size < count; {
		offset := max(page*size, page*(count-size)/(samplePages-1))
		var found struct {
			Metadatas []transfer.Metadata `json:"metadatas"`
		}
		ask := map[string]any{"offset": offset, "limit": size, "include": []string{"metadatas"}}
		err := c.server.Call(ctx, http.MethodPost, collection+"/get", ask, &found)
		switch _, isAnswer := errors.AsType[cluster.ServerError](err); {
		case err == nil:
			page++
		case size > 1 && isAnswer: // Chroma has no status of its own for a page that is too large.
			size = max(1, size/8)
		default:
			return fmt.Errorf("cannot read a sample: %w", err)
		}
		for _, metadata := range found.Metadatas {
			survey.Add(transfer.Record{Metadata: metadata})
		}
	}
	return nil
}
