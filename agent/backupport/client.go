package backupport

import (
	"bytes"
	"context"
	"crypto/hmac"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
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
	text, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.URL+path, bytes.NewReader(text))
	if err != nil {
		return nil, fmt.Errorf("cannot create the request: %w", err)
	}
	response, err := c.RoundTrip(request)
	if err != nil {
		return nil, err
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

// RoundTrip sends a request to the agent, on a connection of its own. Both sides prove that they know the password.
func (c Client) RoundTrip(request *http.Request) (*http.Response, error) {
	ctx := request.Context()
	request = request.Clone(ctx)
	//nolint:gosec // The tokens replace the certificate.
	dialer := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true}}
	// The server can start on another Node long before the kernel gives up the lost one.
	dialer.NetDialer = &net.Dialer{
		Timeout: 10 * time.Second, KeepAliveConfig: net.KeepAliveConfig{Enable: true, Interval: 5 * time.Second, Count: 4},
	}
	connection, err := dialer.DialContext(ctx, "tcp", request.URL.Host)
	if err != nil {
		return nil, fmt.Errorf("cannot reach the agent of the server, which is down or older than this backup: %w", err)
	}
	secure := connection.(*tls.Conn) //nolint:forcetypeassert // A tls.Dialer returns no other type.
	own, agent, err := tokens(os.Getenv(restic.PasswordVariable), secure.ConnectionState())
	if err != nil {
		return nil, errors.Join(err, connection.Close())
	}
	request.Header.Set("Authorization", own)
	// A proxy in the Secret of the repository is only for restic.
	transport := &http.Transport{
		DisableKeepAlives: true,
		DialTLSContext:    func(context.Context, string, string) (net.Conn, error) { return connection, nil },
	}
	if request.URL.Path == report.PathStep { // No keep-alive probe follows a request that the Node has not acknowledged.
		transport.ResponseHeaderTimeout = time.Minute
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, fmt.Errorf("cannot read the answer of the agent: %w", err)
	}
	if response.StatusCode == http.StatusOK && !hmac.Equal([]byte(agent), []byte(response.Header.Get(headerAgent))) {
		return nil, errors.Join(errors.New("another program answers instead of the agent"), response.Body.Close())
	}
	return response, nil
}

// TextOf returns the beginning of a refusal.
func TextOf(response *http.Response) string {
	text, _ := io.ReadAll(io.LimitReader(response.Body, 1000))
	return strings.TrimSpace(string(text))
}
