package backupport

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
	"github.com/function-chroma/function-chroma/internal/report"
)

// A Client of the agent beside a server. It takes the password from restic's variable.
type Client struct {
	URL string
}

// ErrUnknownFormat says that the agent gives no copy of the database, because it could not verify or restore one.
var ErrUnknownFormat = errors.New("the agent does not know the format of the data")

// HeaderDamaged marks the refusal to copy a damaged database.
const HeaderDamaged = "Database-Damaged"

// Request something of the agent.
func (c Client) Request(ctx context.Context, method, path string) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, c.URL+path, nil)
	if err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	return c.RoundTrip(request)
}

// Post a value to the agent, and return its answer.
func (c Client) Post(ctx context.Context, path string, value any) (io.ReadCloser, error) {
	return post(ctx, c, c.URL+path, value)
}

func post(ctx context.Context, via http.RoundTripper, url string, value any) (io.ReadCloser, error) {
	text, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	response, err := via.RoundTrip(request)
	if err != nil {
		return nil, err //nolint:wrapcheck // It is from this package.
	}
	if response.StatusCode != http.StatusOK {
		defer response.Body.Close()
		if response.StatusCode == http.StatusUnauthorized {
			return nil, errors.New("the Secret has no " + restic.PasswordVariable + ", or the server has yet to get it")
		}
		return nil, fmt.Errorf("the agent of the server refuses: %s", TextOf(response))
	}
	return response.Body, nil
}

// RoundTrip sends a request to the agent, on a connection of its own.
func (c Client) RoundTrip(request *http.Request) (*http.Response, error) {
	connection, err := dial(request.Context(), request.URL.Host)
	if err != nil {
		return nil, err
	}
	connection.transport.DisableKeepAlives = true
	if request.URL.Path == report.PathStep { // No keep-alive probe follows a request that the Node has not acknowledged.
		connection.transport.ResponseHeaderTimeout = time.Minute
	}
	return connection.RoundTrip(request)
}

// Connect to the agent for several requests.
func (c Client) Connect(ctx context.Context) (*Connection, error) {
	return dial(ctx, strings.TrimPrefix(c.URL, "https://"))
}

// TextOf returns the beginning of a refusal.
func TextOf(response *http.Response) string {
	text, _ := io.ReadAll(io.LimitReader(response.Body, 1000))
	return strings.TrimSpace(string(text))
}
