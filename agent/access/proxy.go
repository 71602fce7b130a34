// Package access is the proxy in front of a Chroma server. Chroma 1.x has no authentication: the server listens on localhost only, and the
// proxy lets clients with a token through.
package access

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// A Request of a client, as observers see it. It has no data and no token.
type Request struct {
	// Client is the key of its token in the Secret. Empty: the request had no valid token.
	Client string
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

// heartbeat is the path of the kubelet's probes, which have no token. Without a token, a request must have no body: sending it slowly would
// keep the server busy.
const heartbeat = "/api/v2/heartbeat"

// statusLeft is the status in the log when a client disconnects before the response. nginx uses the same.
const statusLeft = 499

// slowest is how long a client can take to send its headers, or the rest of a refused request.
const slowest = 10 * time.Second

// Serve clients through a proxy until the context ends, and then finish open requests, as the server does. With the folder of a certificate,
// the proxy accepts only TLS.
func Serve(ctx context.Context, listener net.Listener, certificate string, proxy http.Handler) error {
	limited := &connections{authenticated: map[net.Conn]bool{}}
	server := &http.Server{
		Handler: proxy, ReadHeaderTimeout: slowest, IdleTimeout: 5 * time.Minute, MaxHeaderBytes: 4 << 10,
		ConnState: limited.changed, ConnContext: limited.remember,
		Protocols: &http.Protocols{}, // HTTP/2 lets a client take much more memory for each connection.
	}
	server.Protocols.SetHTTP1(true)
	finished := make(chan error, 1)
	context.AfterFunc(ctx, func() { finished <- server.Shutdown(context.WithoutCancel(ctx)) })
	serve := server.Serve
	if certificate != "" {
		server.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: certificates(certificate)}
		serve = func(listener net.Listener) error { return server.ServeTLS(listener, "", "") }
	}
	if err := serve(listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return <-finished
}

// New returns a proxy for a server. It accepts the tokens in a folder, and tells the observers about each request.
func New(server *url.URL, tokens string, observers ...func(Request)) http.Handler {
	forward := &httputil.ReverseProxy{
		Rewrite: func(request *httputil.ProxyRequest) {
			request.SetURL(server)
			// With a key for idempotency, http.Transport would send a write again after a lost connection. Chroma does not read the key.
			for _, header := range []string{authorization, v1alpha1.TokenHeader, "Upgrade", "Connection", "Expect", "Idempotency-Key", "X-Idempotency-Key"} {
				request.Out.Header.Del(header)
			}
			if request.Out.Body != nil {
				request.Out.Body = &clientBody{ReadCloser: request.Out.Body}
			}
		},
		Transport:  newTransport(),
		BufferPool: &buffers{},
		ErrorHandler: func(response http.ResponseWriter, request *http.Request, err error) {
			if request.Context().Err() != nil || errors.Is(err, errLeft) {
				response.WriteHeader(statusLeft)
				return
			}
			refuse(response, http.StatusBadGateway, "InternalError", "The Chroma server does not answer. It may be starting.")
		},
	}
	p := proxy{forward: forward, routes: routesOfChroma(), tokens: newReloaded(func() (tokenSet, error) { return readTokens(tokens) })}
	return http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		if request.URL.EscapedPath() == heartbeat && request.Method == http.MethodGet && request.ContentLength == 0 {
			forward.ServeHTTP(response, request)
			return
		}
		began, recorder, seen := time.Now(), &recorder{ResponseWriter: response}, Request{}
		defer func() { // If the client disconnects, the handler panics.
			seen.Status, seen.Duration = recorder.status, time.Since(began)
			for _, observe := range observers {
				observe(seen)
			}
		}()
		p.serve(recorder, request, &seen)
		_ = http.NewResponseController(response).Flush() // The client need not wait for the observers.
	})
}

type proxy struct {
	forward http.Handler
	routes  []route
	tokens  *reloaded[tokenSet]
}

// serve a request, and describe it.
func (p proxy) serve(response http.ResponseWriter, request *http.Request, seen *Request) {
	path := request.URL.EscapedPath()
	operation, collection := operationOf(p.routes, request.Method, path)
	tokens, _ := p.tokens.get() // Without tokens, every client is refused.
	client, found := tokens.client(request.Header)
	seen.Client, seen.Operation = client.name, operation.name
	if found { // Otherwise, everybody could fill the log with long names.
		seen.Collection = collection
	}
	// Browsers send no token when they ask whether a page may call the server. Chroma answers this itself.
	preflight := request.Method == http.MethodOptions && request.Header.Get("Access-Control-Request-Method") != "" && request.ContentLength == 0
	switch {
	case !canonical(path):
		refuse(response, http.StatusBadRequest, "InvalidArgumentError", "The path must not have empty segments, dots or encoded slashes.")
	case preflight:
		p.forward.ServeHTTP(response, request)
	case !found:
		response.Header().Set("WWW-Authenticate", "Bearer")
		refuse(response, http.StatusUnauthorized, "AuthorizationError",
			"This Chroma needs a valid token: send one header, Authorization: Bearer <token> or X-Chroma-Token: <token>.")
	case !admitted(request):
		response.Header().Set("Connection", "close")
		refuse(response, http.StatusServiceUnavailable, "InternalError", "The server has too many connections. Close idle ones.")
	case client.readOnly && !operation.reads:
		refuse(response, http.StatusForbidden, "AuthorizationError", "The token of "+client.name+" is read-only: it cannot change anything.")
	default:
		p.forward.ServeHTTP(response, request)
	}
}

// refuse a request with an error that Chroma's client libraries show.
func refuse(response http.ResponseWriter, status int, kind, message string) {
	// The server still reads the rest of a small request. A slow client must not hold the connection.
	_ = http.NewResponseController(response).SetReadDeadline(time.Now().Add(slowest))
	response.Header().Set("Content-Type", "application/json")
	response.WriteHeader(status)
	fmt.Fprintf(response, `{"error":%q,"message":%q}`, kind, message)
}

// A recorder keeps the status of a response.
type recorder struct {
	http.ResponseWriter

	status int
}

func (r *recorder) WriteHeader(status int) {
	r.status = status
	r.ResponseWriter.WriteHeader(status)
}

// Unwrap is for http.ResponseController.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }

// buffers for copying responses.
type buffers struct{ sync.Pool }

func (b *buffers) Get() []byte {
	if buffer, ok := b.Pool.Get().([]byte); ok {
		return buffer
	}
	return make([]byte, 32<<10)
}

func (b *buffers) Put(buffer []byte) { b.Pool.Put(buffer) } //nolint:staticcheck // A slice header is small.
