package cluster

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net/http"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/transport/spdy"

	"github.com/function-chroma/function-chroma/internal/exit"
)

// A Forwarding of a local port to a port of a Pod.
type Forwarding struct {
	Pod *unstructured.Unstructured
	// Address to listen on.
	Address string
	// Local port. 0: a free one.
	Local, Remote int
	// Out and ErrOut get the lines that kubectl port-forward prints.
	Out, ErrOut io.Writer
}

// Forward a port until the context ends. It returns the local port as soon as that is open. The channel gets the reason why the forwarding ends.
func (c *Client) Forward(ctx context.Context, to Forwarding) (port int, ended <-chan error, err error) {
	address, _, err := rest.DefaultServerUrlFor(c.config)
	if err != nil {
		return 0, nil, err
	}
	address = address.JoinPath("api", "v1", "namespaces", to.Pod.GetNamespace(), "pods", to.Pod.GetName(), "portforward")
	transport, upgrader, err := spdy.RoundTripperFor(c.Config())
	if err != nil {
		return 0, nil, err
	}
	ready, end := make(chan struct{}), make(chan error, 1)
	forwarder, err := portforward.NewOnAddresses(spdy.NewDialer(upgrader, &http.Client{Transport: transport}, http.MethodPost, address),
		[]string{to.Address}, []string{fmt.Sprintf("%d:%d", to.Local, to.Remote)}, ctx.Done(), ready, to.Out, to.ErrOut)
	if err != nil {
		return 0, nil, exit.With(exit.Usage, err)
	}
	go func() { end <- forwarder.ForwardPorts() }()
	select {
	case err = <-end:
		return 0, nil, cmp.Or(err, ctx.Err())
	case <-time.After(c.patience):
		return 0, nil, exit.Errorf(exit.TimedOut, "no answer within %s", c.patience)
	case <-ready:
	}
	ports, err := forwarder.GetPorts()
	if err != nil {
		return 0, nil, err
	}
	return int(ports[0].Local), end, nil
}

// Tunnel returns a client whose Call reaches a port of a Pod until the context ends. A NetworkPolicy can block the API server's proxy, but
// not a forwarded port. The client has no credentials of the API server.
func (c *Client) Tunnel(ctx context.Context, pod *unstructured.Unstructured, scheme string, port int) (*Client, error) {
	const loopback = "127.0.0.1"
	local, _, err := c.Forward(ctx, Forwarding{Pod: pod, Address: loopback, Remote: port, Out: io.Discard, ErrOut: io.Discard})
	if err != nil {
		return nil, fmt.Errorf("cannot forward a port: %w", err)
	}
	transport := &http.Transport{
		DisableKeepAlives: true,
		TLSClientConfig:   &tls.Config{InsecureSkipVerify: true}, //nolint:gosec // The API server and the kubelet prove which Pod answers.
	}
	return &Client{
		http: &http.Client{Transport: transport}, config: &rest.Config{Host: fmt.Sprintf("%s://%s:%d", scheme, loopback, local)}, patience: c.patience,
	}, nil
}
