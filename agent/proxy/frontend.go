package proxy

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/harm"
	"github.com/function-chroma/function-chroma/agent/proxy/indexable"
	"github.com/function-chroma/function-chroma/agent/proxy/recheck"
	"github.com/function-chroma/function-chroma/internal/token"
)

// longestLookup of a collection's owner. Other lookups wait for it.
const longestLookup = 10 * time.Second

// NewForFrontend returns a proxy for a frontend of distributed Chroma. It has no database to read, so it asks the
// frontend who owns a collection. Backlog returns how many bytes of large records may wait for the compactor in a collection.
func NewForFrontend(frontend *url.URL, tokens *Tokens, backlog func() int, observers ...func(Request)) http.Handler {
	client := &http.Client{Transport: NewTransport(&net.Dialer{}), Timeout: longestLookup}
	find := func(expected token.Scope) FindOwners {
		return func(ctx context.Context, id string, found func(id, tenant, database string)) error {
			if id == "" {
				return nil // The API cannot list the collections of all tenants.
			}
			address := fmt.Sprintf("%s://%s/api/v2/tenants/%s/databases/%s/collections/by-id/%s", frontend.Scheme, frontend.Host,
				url.PathEscape(expected.Tenant), url.PathEscape(expected.Database), url.PathEscape(id))
			return lookUp(ctx, client, address, found)
		}
	}
	transport := indexable.NewTransport(NoticingEnds(NewTransport(&net.Dialer{})), writeKindOf, backlog)
	return newProxy(frontend, backend{
		kind: harm.Distributed, transport: recheck.NewTransport(transport, filterKindOf), find: find,
		refusal: func() error { return nil },
	}, tokens, observers)
}

func writeKindOf(request *http.Request) indexable.Kind {
	switch callIn(request).name {
	case "create_collection", "update_collection":
		return indexable.Description
	case "collection_add":
		return indexable.Add
	case "collection_update", "collection_upsert":
		return indexable.Merge
	}
	return indexable.Unchecked
}

func filterKindOf(request *http.Request) recheck.Kind {
	switch callIn(request).name {
	case "collection_get":
		return recheck.Get
	case "collection_query":
		return recheck.Query
	case "collection_delete":
		return recheck.Delete
	case "collection_search":
		return recheck.Search
	case "collection_conditional_get":
		return recheck.TransactionGet
	}
	return recheck.Unfiltered
}

// lookUp reports the owner that the answer names, not the one that the request expects.
//
//nolint:gosec // The host is the frontend, and each part of the path is escaped.
func lookUp(ctx context.Context, client *http.Client, address string, found func(id, tenant, database string)) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return fmt.Errorf("cannot ask for a collection: %w", err)
	}
	response, err := client.Do(request)
	if err != nil {
		return fmt.Errorf("cannot ask for a collection: %w", err)
	}
	defer response.Body.Close()
	var collection struct {
		ID       string `json:"id"`
		Tenant   string `json:"tenant"`
		Database string `json:"database"`
	}
	switch {
	case response.StatusCode == http.StatusNotFound, response.StatusCode == http.StatusBadRequest:
		return nil
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("cannot ask for a collection: the status is %d", response.StatusCode)
	}
	if err := json.NewDecoder(response.Body).Decode(&collection); err != nil {
		return fmt.Errorf("cannot read a collection: %w", err)
	}
	found(collection.ID, collection.Tenant, collection.Database)
	return nil
}
