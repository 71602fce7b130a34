package cluster

import (
	"context"
	"errors"
	"net/http"

	_ "k8s.io/client-go/plugin/pkg/client/auth" // These are the providers that kubectl has, like oidc.
	"k8s.io/client-go/rest"
)

// nowhere ends a request after the credentials were added to it.
type nowhere struct{}

func (nowhere) RoundTrip(*http.Request) (*http.Response, error) { return nil, errors.ErrUnsupported }

// newLogin returns a function that gets the user's credentials, unless client-go has valid ones. It sends nothing to the API server.
func newLogin(config *rest.Config) func(context.Context) {
	if config.ExecProvider == nil && config.AuthProvider == nil {
		return func(context.Context) {}
	}
	transport, err := rest.HTTPWrappersForConfig(config, nowhere{})
	return func(ctx context.Context) {
		request, invalid := http.NewRequestWithContext(ctx, http.MethodGet, "https://login.invalid", nil)
		if err == nil && invalid == nil {
			_, _ = transport.RoundTrip(request) //nolint:bodyclose // There is no response. The next request reports a failed login.
		}
	}
}

// limited returns the context for one request. A login does not count towards its time limit, because it can wait for a browser.
func (c *Client) limited(ctx context.Context) (context.Context, context.CancelFunc) {
	c.login(ctx)
	return context.WithTimeout(ctx, c.timeout)
}
