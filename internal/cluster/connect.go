package cluster

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilnet "k8s.io/apimachinery/pkg/util/net"
)

// An Endpoint is an HTTP server in a Pod.
type Endpoint struct {
	Pod  *unstructured.Unstructured
	Port int
	// Scheme is http by default. Path comes before the path of each request.
	Scheme, Path string
	// Service replaces the Pod in the API server's proxy, for commands whose users have services/proxy.
	Service string
}

// Connect returns a client whose Call and Stream reach an endpoint. It forwards a port, which no NetworkPolicy blocks.
// If that fails, the client uses the API server's proxy, and the error only says why. The choice comes before the first
// request, so no write is sent twice.
func (c *Client) Connect(ctx context.Context, to Endpoint) (_ *Client, unforwarded error) {
	out, port := *c, strconv.Itoa(to.Port)
	address := url.URL{Scheme: cmp.Or(to.Scheme, "http"), Host: net.JoinHostPort(to.Pod.GetName(), port)}
	var opened atomic.Bool
	transport := &http.Transport{
		DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
			connection, err := c.Dial(ctx, to.Pod, to.Port)
			opened.Store(err == nil)
			return connection, err
		},
		TLSClientConfig: &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // The kubelet proves which Pod answers.
		IdleConnTimeout: time.Second,                           // Callers then have nothing to close.
	}
	context.AfterFunc(ctx, transport.CloseIdleConnections)
	timeout := c.timeout
	if deadline, limited := ctx.Deadline(); limited {
		timeout = min(timeout, time.Until(deadline)/2) // The proxy needs time too.
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	// The kubelet accepts a port before it connects to it, so only an answer is proof. This request reaches no handler.
	probe := http.Request{Method: http.MethodOptions, URL: new(address), Header: http.Header{}}
	probe.URL.Opaque = "*"
	response, err := transport.RoundTrip(probe.WithContext(ctx))
	if err == nil {
		_ = response.Body.Close()
	}
	// A server that is silent behind an open port would be just as silent behind the proxy.
	if isSlow := opened.Load() && ctx.Err() != nil; err == nil || isSlow {
		out.http, out.base = &http.Client{Transport: transport}, address.String()+to.Path
		return &out, nil
	}
	target := "pods/" + utilnet.JoinSchemeNamePort(to.Scheme, to.Pod.GetName(), port)
	if to.Service != "" {
		target = "services/" + utilnet.JoinSchemeNamePort(to.Scheme, to.Service, port)
	}
	out.base += fmt.Sprintf("/api/v1/namespaces/%s/%s/proxy%s", to.Pod.GetNamespace(), target, to.Path)
	return &out, err //nolint:wrapcheck // Dial says what has failed.
}
