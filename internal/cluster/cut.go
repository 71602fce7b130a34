package cluster

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
)

// cut reports a broken connection at once. client-go would retry until the time limit, and then report only a timeout.
type cut struct{ next http.RoundTripper }

func (c cut) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := c.next.RoundTrip(request)
	if err != nil && context.Cause(request.Context()) == nil {
		// client-go does not retry after this type of error.
		return nil, broken{cause: err}
	}
	return response, err //nolint:wrapcheck // A RoundTripper between two others passes errors on.
}

type broken struct{ cause error }

func (b broken) Error() string {
	if dial := (*net.OpError)(nil); errors.As(b.cause, &dial) && dial.Op == "dial" {
		return fmt.Sprintf("no connection: %v. Check the kubeconfig and --context", b.cause)
	}
	return fmt.Sprintf("the connection broke: %v", b.cause)
}
