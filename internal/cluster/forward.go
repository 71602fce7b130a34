package cluster

import (
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/client-go/tools/portforward"

	"github.com/function-chroma/function-chroma/internal/exit"
)

// Forward serves a local port for other programs, until the context ends or the Pod is lost.
// The address, the ports and the output are those of kubectl port-forward.
func (c *Client) Forward(
	ctx context.Context, pod *unstructured.Unstructured, address, ports string, out, errOut io.Writer,
) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	dialer, err := c.dialer(pod)
	if err != nil {
		return err
	}
	//nolint:reassign // The forwarder has only the handlers of the process, which log "Unhandled Error".
	utilruntime.ErrorHandlers = []utilruntime.ErrorHandler{func(_ context.Context, err error, what string, _ ...any) {
		fmt.Fprintf(errOut, "note: %s: %v\n", strings.ToLower(what), err)
	}}
	ready, end := make(chan struct{}), make(chan error, 1)
	forwarder, err := portforward.NewOnAddressesForStreaming(dialer, []string{address}, []string{ports}, ctx.Done(), ready, out, errOut)
	if err != nil {
		return exit.With(exit.Usage, err)
	}
	go func() { end <- forwarder.ForwardPorts() }()
	select {
	case err = <-end:
		return err
	case <-time.After(c.timeout):
		return exit.Errorf(exit.TimedOut, "no answer within %s", c.timeout)
	case <-ready:
		return <-end
	}
}
