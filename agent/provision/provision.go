// Package provision creates the tenant and the database that a limited token names.
package provision

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/internal/token"
)

const (
	// memoryTime is how long a scope counts as existing. Another frontend can delete a database unnoticed.
	memoryTime = time.Minute
	// pauseTime is longer than the gaps between the writes of a restore.
	pauseTime = time.Minute
	// requestTimeout keeps a stalled server from holding a client for ever.
	requestTimeout = 10 * time.Second
	// longestAnswer that is read.
	longestAnswer = 4 << 10
)

// A Provisioner works for one server.
type Provisioner struct {
	api    string
	client *http.Client
	// creating lets one request at a time create, because SQLite can refuse a second one.
	creating sync.Mutex

	mutex       sync.RWMutex
	existsUntil map[token.Scope]time.Time
	pausedUntil time.Time
}

// New Provisioner for a server that needs no token.
func New(server *url.URL, transport http.RoundTripper) *Provisioner {
	return &Provisioner{
		api:         server.Scheme + "://" + server.Host + "/api/v2",
		client:      &http.Client{Transport: transport, Timeout: requestTimeout},
		existsUntil: map[token.Scope]time.Time{},
	}
}

// Pause the creation for a request of a restore, which brings its own tenants and databases.
func (p *Provisioner) Pause() {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.pausedUntil = time.Now().Add(pauseTime)
}

// A RefusedError says that the server has refused to create a tenant or a database.
type RefusedError struct {
	// Status and Message are those of the server.
	Status  int
	Message string
}

func (e *RefusedError) Error() string { return e.Message }

// Ensure that the tenant of a scope exists, and its database if it has one. It creates only what the server reports
// as missing.
func (p *Provisioner) Ensure(ctx context.Context, scope token.Scope) error {
	if !p.isDue(scope) {
		return nil
	}
	if err := p.ensure(ctx, "/tenants", scope.Tenant); err != nil {
		return err
	}
	if scope.Database != "" {
		if err := p.ensure(ctx, "/tenants/"+url.PathEscape(scope.Tenant)+"/databases", scope.Database); err != nil {
			return err
		}
	}
	p.mutex.Lock()
	defer p.mutex.Unlock()
	p.existsUntil[scope] = time.Now().Add(memoryTime)
	return nil
}

func (p *Provisioner) isDue(scope token.Scope) bool {
	p.mutex.RLock()
	defer p.mutex.RUnlock()
	now := time.Now()
	return !now.Before(p.pausedUntil) && !now.Before(p.existsUntil[scope])
}

// ensure that the list with a path has a name.
func (p *Provisioner) ensure(ctx context.Context, list, name string) error {
	status, _, err := p.call(ctx, http.MethodGet, list+"/"+url.PathEscape(name), nil)
	switch {
	case err != nil, status == http.StatusOK:
		return err
	case status != http.StatusNotFound:
		return fmt.Errorf("cannot tell whether %q exists: the status is %d", name, status)
	}
	body, err := json.Marshal(map[string]string{"name": name})
	if err != nil {
		return fmt.Errorf("cannot encode the name %q: %w", name, err)
	}
	p.creating.Lock()
	defer p.creating.Unlock()
	status, message, err := p.call(ctx, http.MethodPost, list, body)
	if err != nil || status == http.StatusOK || status == http.StatusConflict { // Another request can be faster.
		return err
	}
	return &RefusedError{Status: status, Message: message}
}

// call the server, and return the status and the message of its answer.
func (p *Provisioner) call(ctx context.Context, method, path string, body []byte) (int, string, error) {
	request, err := http.NewRequestWithContext(ctx, method, p.api+path, bytes.NewReader(body))
	if err != nil {
		return 0, "", fmt.Errorf("cannot create a request: %w", err)
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := p.client.Do(request)
	if err != nil {
		return 0, "", fmt.Errorf("cannot reach the server: %w", err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, longestAnswer))
	if err != nil {
		return 0, "", fmt.Errorf("cannot read the answer of the server: %w", err)
	}
	var failure struct {
		Message string `json:"message"`
	}
	if json.Unmarshal(text, &failure) != nil {
		failure.Message = string(text)
	}
	return response.StatusCode, failure.Message, nil
}
