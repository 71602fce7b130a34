package cluster

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/exit"
)

// Call a path with a JSON body, and decode the JSON answer into out unless it is nil.
func (c *Client) Call(ctx context.Context, method, path string, in, out any) error {
	ctx, cancel := c.limited(ctx)
	defer cancel()
	response, err := c.send(ctx, method, path, in)
	if err == nil {
		defer func() { _ = response.Body.Close() }()
		if out != nil {
			err = json.NewDecoder(response.Body).Decode(out)
		}
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return exit.Errorf(exit.TimedOut, "no answer within %s", c.timeout)
	}
	return err
}

func (c *Client) send(ctx context.Context, method, path string, in any) (*http.Response, error) {
	var content []byte
	if in != nil {
		var err error
		if content, err = json.Marshal(in); err != nil {
			return nil, fmt.Errorf("cannot encode the request: %w", err)
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, c.base+path, bytes.NewReader(content))
	if err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	maps.Copy(request.Header, c.header)
	request.Header.Set("Content-Type", "application/json")
	response, err := c.http.Do(request)
	if err != nil || response.StatusCode < http.StatusBadRequest {
		return response, err //nolint:wrapcheck // It names the request.
	}
	defer func() { _ = response.Body.Close() }()
	text, refusal := readFailure(response)
	if refusal != nil {
		return nil, refusal
	}
	return nil, ServerError{Code: response.StatusCode, text: fmt.Sprintf("%s: %s", response.Status, strings.TrimSpace(string(text)))}
}

// readFailure returns the beginning of a body, and the status in it if the API server has answered.
func readFailure(response *http.Response) ([]byte, *apierrors.StatusError) {
	const enough = 4096
	text, _ := io.ReadAll(io.LimitReader(response.Body, enough))
	status := metav1.Status{}
	if json.Unmarshal(text, &status) != nil || status.Kind != "Status" || status.Message == "" {
		return text, nil
	}
	return text, &apierrors.StatusError{ErrStatus: status}
}

// A ServerError comes from a server in a Pod.
type ServerError struct {
	Code int
	text string
}

func (r ServerError) Error() string { return r.text }
