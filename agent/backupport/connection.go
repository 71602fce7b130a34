package backupport

import (
	"context"
	"crypto/hmac"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/restic"
)

// A Connection to the agent carries one request at a time. Both sides prove that they know the password.
type Connection struct {
	address   string
	socket    net.Conn
	transport *http.Transport
	// ownToken and agentToken are valid only on this socket.
	ownToken, agentToken string
}

func dial(ctx context.Context, address string) (*Connection, error) {
	//nolint:gosec // The tokens replace the certificate.
	dialer := tls.Dialer{Config: &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true}}
	// The server can start on another Node long before the kernel gives up the lost one.
	dialer.NetDialer = &net.Dialer{
		Timeout: 10 * time.Second, KeepAliveConfig: net.KeepAliveConfig{Enable: true, Interval: 5 * time.Second, Count: 4},
	}
	socket, err := dialer.DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, fmt.Errorf("cannot reach the agent of the server, which is down or older than this backup: %w", err)
	}
	secure := socket.(*tls.Conn) //nolint:forcetypeassert // A tls.Dialer returns no other type.
	c := &Connection{address: address, socket: socket}
	c.ownToken, c.agentToken, err = tokens(os.Getenv(restic.PasswordVariable), secure.ConnectionState())
	if err != nil {
		return nil, errors.Join(err, socket.Close())
	}
	var used atomic.Bool
	// A proxy in the Secret of the repository is only for restic.
	c.transport = &http.Transport{
		MaxConnsPerHost: 1,
		DialTLSContext: func(context.Context, string, string) (net.Conn, error) {
			if used.Swap(true) {
				return nil, errors.New("the connection has ended")
			}
			return socket, nil
		},
	}
	return c, nil
}

// RoundTrip sends a request to the agent.
func (c *Connection) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Set("Authorization", c.ownToken)
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, fmt.Errorf("cannot read the answer of the agent: %w", err)
	}
	isAgent := hmac.Equal([]byte(c.agentToken), []byte(response.Header.Get(headerAgent)))
	if response.StatusCode == http.StatusOK && !isAgent {
		return nil, errors.Join(errors.New("another program answers instead of the agent"), response.Body.Close())
	}
	return response, nil
}

// Post a value to the agent, and return its answer.
func (c *Connection) Post(ctx context.Context, path string, value any) (io.ReadCloser, error) {
	answer, err := post(ctx, c, "https://"+c.address+path, value)
	if err != nil {
		return nil, err
	}
	return drained{answer}, nil
}

// Close the connection.
func (c *Connection) Close() error { return c.socket.Close() } //nolint:wrapcheck // It names the address.

// A drained answer is read to its end when it is closed. Otherwise the transport would end the connection.
type drained struct{ io.ReadCloser }

func (d drained) Close() error {
	_, err := io.Copy(io.Discard, d.ReadCloser)
	return errors.Join(err, d.ReadCloser.Close())
}
