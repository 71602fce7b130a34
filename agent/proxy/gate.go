package proxy

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/cors"
	"github.com/function-chroma/function-chroma/internal/token"
)

// A Request of a client, as observers see it. It has no data and no token.
type Request struct {
	// Client is the key of its token in the Secret. Empty: the request had no valid token.
	Client string
	// Limited says that its token opens only a tenant or a database.
	Limited bool
	// Collection is the ID or name in the path. Empty: the operation concerns no collection, or the request had no valid token.
	Collection string
	// Operation has the name in Chroma's OpenAPI document, like collection_query. It is "unknown" for other requests.
	Operation string
	Status    int
	Duration  time.Duration
}

// Log each request.
func Log(logger *slog.Logger) func(Request) {
	return func(r Request) {
		logger.Info("request",
			slog.String("client", r.Client), slog.String("collection", r.Collection), slog.String("operation", r.Operation),
			slog.Int("status", r.Status), slog.Duration("duration", r.Duration))
	}
}

// Heartbeat is the path of the kubelet's probes, which have no token. Without a token, a request must have no body: sending it slowly would
// keep the server busy.
const Heartbeat = "/api/v2/heartbeat"

// A gate lets requests with a valid token through, and the few that need none.
type gate struct {
	// tokens is nil if the server is open to everyone.
	tokens    *Tokens
	observers []func(Request)
	// authenticated serves a client, anonymous a request that needs no token and has none.
	authenticated func(http.ResponseWriter, *http.Request, token.Client, call)
	anonymous     http.Handler
}

type clientKey struct{}

// Authenticate requests before a handler gets them, and tell the observers about each. It leaves the permissions of a token to the proxy.
// Without tokens, it admits everyone.
func Authenticate(tokens *Tokens, next http.Handler, observers ...func(Request)) http.Handler {
	return gate{
		tokens: tokens, observers: observers,
		authenticated: func(response http.ResponseWriter, request *http.Request, client token.Client, _ call) {
			next.ServeHTTP(response, request.WithContext(context.WithValue(request.Context(), clientKey{}, nameOf(client, request))))
		},
		anonymous: next,
	}
}

// ClientOf a request that Authenticate has let through. Without a valid token, the request has none.
func ClientOf(ctx context.Context) (name string, authenticated bool) {
	name, authenticated = ctx.Value(clientKey{}).(string)
	return name, authenticated
}

// nameOf a client, for its share of the connections. Without tokens, each address is a client.
func nameOf(client token.Client, request *http.Request) string {
	if client.Name != "" {
		return client.Name
	}
	host, _, _ := net.SplitHostPort(request.RemoteAddr)
	return host
}

func (g gate) ServeHTTP(response http.ResponseWriter, request *http.Request) {
	began, recorder, seen := time.Now(), &recorder{ResponseWriter: response}, Request{}
	isProbe := request.URL.EscapedPath() == Heartbeat && request.Method == http.MethodGet && request.ContentLength == 0
	if !isProbe {
		defer func() { // If the client disconnects, the handler panics.
			seen.Status, seen.Duration = recorder.status, time.Since(began)
			for _, observe := range g.observers {
				observe(seen)
			}
		}()
	}
	g.serve(recorder, request, isProbe, &seen)
	_ = http.NewResponseController(response).Flush() // The client need not wait for the observers.
}

// serve a request, and describe it.
func (g gate) serve(response http.ResponseWriter, request *http.Request, isProbe bool, seen *Request) {
	path := request.URL.EscapedPath()
	request, called := classify(request)
	client, found := token.Client{}, true
	if g.tokens != nil {
		if g.tokens.revokeIfAsked(request) {
			seen.Operation = called.name
			Refuse(response, http.StatusGone, "This Pod now refuses the token.")
			return
		}
		client, found = g.tokens.current().client(request.Header)
	}
	seen.Client, seen.Limited, seen.Operation = client.Name, client.Limited(), called.name
	if found { // Otherwise, everybody could fill the log with long names.
		seen.Collection = called.collection
	}
	switch {
	case !canonical(path) && (!found || client.Limited() || client.ReadOnly): // The path decides nothing for other clients.
		Refuse(response, http.StatusBadRequest, "The path must not have empty segments, dots or encoded slashes.")
	case cors.IsPreflight(request) && g.tokens != nil, isProbe && !found: // Chroma answers these itself.
		g.anonymous.ServeHTTP(response, request)
	case !found:
		response.Header().Set("WWW-Authenticate", "Bearer")
		Refuse(response, http.StatusUnauthorized, g.tokens.whyRefused(request.Header))
	case !admitted(request, nameOf(client, request)):
		response.Header().Set("Connection", "close")
		Refuse(response, http.StatusServiceUnavailable, "All connections to this Chroma are busy, and your token or address has the most. "+
			"The request changed nothing. Send fewer requests at the same time.")
	default:
		g.authenticated(response, request, client, called)
	}
}

// A recorder keeps the status of a response.
type recorder struct {
	http.ResponseWriter

	status int
}

// WriteHeader drops the server's 100 Continue. A client that waits for it gets it when its body is read, and other clients can fail with it.
func (r *recorder) WriteHeader(status int) {
	if status != http.StatusContinue {
		r.status = status
		r.ResponseWriter.WriteHeader(status)
	}
}

// Unwrap is for http.ResponseController.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }
