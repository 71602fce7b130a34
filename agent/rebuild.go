package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/access"
	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
)

// rebuild the indexes that prepare deleted. The server builds an index at the first request to its collection. To save memory, the agent
// requests one collection after the other.
func (w Watch) rebuild(ctx context.Context, log func(error)) {
	answers := func(ctx context.Context) (bool, error) { return w.get(ctx, access.Heartbeat) == nil, nil }
	if wait.PollUntilContextCancel(ctx, time.Second, true, answers) != nil {
		return
	}
	collections, err := volume.Unbuilt(ctx, w.Folder)
	for _, c := range collections {
		if err != nil {
			break // The server ended. It must not end again because of the next request.
		}
		err = w.get(ctx, pathOf(&c)+"/count")
	}
	if err != nil && ctx.Err() == nil {
		log(fmt.Errorf("cannot rebuild the indexes: %w", err))
	}
}

// answers says whether the server answers its heartbeat within a second.
func (w Watch) answers(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return w.get(ctx, access.Heartbeat) == nil
}

// pathOf a collection in the server's API.
func pathOf(c *chromadb.Collection) string {
	return "/api/v2/tenants/" + url.PathEscape(c.Tenant) + "/databases/" + url.PathEscape(c.Database) + "/collections/" + c.ID
}

// get an answer of the server.
func (w Watch) get(ctx context.Context, path string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, w.Server+path, nil)
	if err != nil {
		return fmt.Errorf("cannot request %s: %w", path, err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return fmt.Errorf("cannot reach the server: %w", err)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return errors.Join(err, response.Body.Close())
}
