package cluster

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/function-chroma/function-chroma/internal/exit"
)

// Dial a port of a Pod. Unlike Forward, it opens no local port, and a connection that breaks ends no other.
func (c *Client) Dial(ctx context.Context, pod *unstructured.Unstructured, port int) (net.Conn, error) {
	ctx, cancel := c.limited(ctx)
	defer cancel()
	type result struct {
		connection net.Conn
		err        error
	}
	// The upgrade of the connection does not notice the end of the context.
	done := make(chan result)
	go func() {
		connection, err := c.dial(pod, port)
		select {
		case done <- result{connection, err}:
		case <-ctx.Done():
			if err == nil {
				_ = connection.Close()
			}
		}
	}()
	select {
	case got := <-done:
		if got.err != nil {
			return nil, fmt.Errorf("cannot forward a port: %w", got.err)
		}
		return got.connection, nil
	case <-ctx.Done():
		return nil, exit.Errorf(exit.TimedOut, "cannot forward a port: no answer within %s", c.timeout)
	}
}

func (c *Client) dialer(pod *unstructured.Unstructured) (httpstream.Dialer, error) {
	address, _, _ := rest.DefaultServerUrlFor(c.config) // New has accepted it.
	address = address.JoinPath("api", "v1", "namespaces", url.PathEscape(pod.GetNamespace()), "pods", url.PathEscape(pod.GetName()), "portforward")
	transport, upgrader, err := spdy.RoundTripperFor(c.Config())
	d := &statusDialer{transport: transport}
	d.dialer = spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: d}, http.MethodPost, address)
	return d, err
}

// statusDialer dials once, and keeps the status of a refusal, such as Forbidden. The dialer of client-go keeps only the text.
type statusDialer struct {
	dialer    httpstream.Dialer
	transport http.RoundTripper
	refusal   *apierrors.StatusError
}

func (d *statusDialer) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := d.transport.RoundTrip(request)
	if err == nil && response.StatusCode >= http.StatusBadRequest {
		var text []byte
		text, d.refusal = readFailure(response)
		response.Body = io.NopCloser(bytes.NewReader(text)) // The dialer closes the connection.
	}
	return response, err //nolint:wrapcheck // The dialer adds the context.
}

func (d *statusDialer) Dial(protocols ...string) (httpstream.Connection, string, error) {
	connection, protocol, err := d.dialer.Dial(protocols...)
	if d.refusal != nil {
		err = d.refusal
	}
	return connection, protocol, err
}

func (c *Client) dial(pod *unstructured.Unstructured, port int) (net.Conn, error) {
	dialer, err := c.dialer(pod)
	if err != nil {
		return nil, err
	}
	upgraded, _, err := dialer.Dial(portforward.PortForwardProtocolV1Name)
	if err != nil {
		return nil, err
	}
	// The kubelet waits for both streams.
	var streams [2]io.ReadWriter
	for i, kind := range []string{corev1.StreamTypeError, corev1.StreamTypeData} {
		header := http.Header{}
		header.Set(corev1.StreamType, kind)
		header.Set(corev1.PortHeader, strconv.Itoa(port))
		header.Set(corev1.PortForwardRequestIDHeader, "0")
		if streams[i], err = upgraded.CreateStream(header); err != nil {
			_ = upgraded.Close()
			return nil, err
		}
	}
	failures, data := streams[0], streams[1]
	// A pipe has the deadlines that the streams lack.
	near, far := net.Pipe()
	go func() {
		if count, _ := io.Copy(io.Discard, failures); count > 0 {
			_ = far.Close()
		}
	}()
	go func() {
		_, _ = io.Copy(far, data)
		_ = far.Close()
	}()
	go func() {
		_, _ = io.Copy(data, far)
		_ = upgraded.Close()
	}()
	return near, nil
}
