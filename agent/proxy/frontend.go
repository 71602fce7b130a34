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
	"github.com/function-chroma/function-chroma/internal/token"
)

// longestLookup of a collection's owner. Other lookups wait for it.
const longestLookup = 10 * time.Second

// NewForFrontend returns a proxy for a frontend of distributed Chroma. It has no database to read, so it asks the
// frontend who owns a collection.
func NewForFrontend(frontend *url.URL, tokens *Tokens, observers ...func(Request)) http.Handler {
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
	return newProxy(frontend, backend{
		kind: harm.Distributed, transport: NoticingEnds(NewTransport(&net.Dialer{})), find: find,
		refusal: func() error { return nil },
	}, tokens, observers)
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
