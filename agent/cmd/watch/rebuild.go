package watch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/keeper"
)

// rebuild the indexes that prepare deleted. The server builds an index at the first request to its collection. To save
// memory, the agent requests one collection after the other.
func (s *sidecar) rebuild(ctx context.Context, log func(error)) {
	answers := func(ctx context.Context) (bool, error) { return s.get(ctx, proxy.Heartbeat) == nil, nil }
	if wait.PollUntilContextCancel(ctx, time.Second, true, answers) != nil {
		return
	}
	collections, err := keeper.Unbuilt(ctx, s.Folder)
	for _, c := range collections {
		if err != nil {
			break // The server ended. It must not end again because of the next request.
		}
		err = s.get(ctx, pathOf(&c)+"/count")
	}
	if err != nil && ctx.Err() == nil {
		log(fmt.Errorf("cannot rebuild the indexes: %w", err))
	}
}

// answers says whether the server answers its heartbeat within a second.
func (s *sidecar) answers(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	return s.get(ctx, proxy.Heartbeat) == nil
}

// hangs says whether the server listens, but does not answer its heartbeat. A server that starts does not listen yet.
func (s *sidecar) hangs(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return s.get(ctx, proxy.Heartbeat) != nil && errors.Is(ctx.Err(), context.DeadlineExceeded)
}

// pathOf a collection in the server's API.
func pathOf(c *chromadb.Collection) string {
	return "/api/v2/tenants/" + url.PathEscape(c.Tenant) + "/databases/" + url.PathEscape(c.Database) +
		"/collections/" + c.ID
}

// get an answer of the server.
func (s *sidecar) get(ctx context.Context, path string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.Server+path, nil)
	if err != nil {
		return fmt.Errorf("cannot request %s: %w", path, err)
	}
	response, err := s.commits.RoundTrip(request)
	if err != nil {
		return fmt.Errorf("cannot reach the server: %w", err)
	}
	_, err = io.Copy(io.Discard, response.Body)
	return errors.Join(err, response.Body.Close())
}
