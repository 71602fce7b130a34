// Package proxy is the proxy in front of a Chroma server. Chroma 1.x has no authentication: the server listens on localhost only, and the
// proxy lets clients with a token through, to the data that their token opens. The gateway uses its server, its gate and its transport.
package proxy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strconv"

	"github.com/function-chroma/function-chroma/agent/provision"
	"github.com/function-chroma/function-chroma/agent/proxy/cors"
	"github.com/function-chroma/function-chroma/agent/proxy/exact"
	"github.com/function-chroma/function-chroma/agent/proxy/harm"
	"github.com/function-chroma/function-chroma/agent/proxy/overlap"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/token"
)

// The headers that tell a gateway more about a response with the status 502.
const (
	// HeaderUnchanged says that the request has changed nothing. A gateway can send it again.
	HeaderUnchanged = "X-Chroma-Unchanged"
	// HeaderEnded stands for ErrEnded. A gateway must not send the request again.
	HeaderEnded = "X-Chroma-Ended"
)

// mostAttempts of a read that overlaps with writes. The proxy sees all writes, so the second one normally succeeds.
const mostAttempts = 3

// New returns a proxy for a single node. It tells the observers about each request.
func New(server *url.URL, tokens *Tokens, find FindOwners, observers ...func(Request)) http.Handler {
	return NewWithSearcher(server, tokens, find, nil, observers...)
}

// NewWithSearcher is New with a searcher for filters with few matches. It can be nil.
func NewWithSearcher(
	server *url.URL, tokens *Tokens, find FindOwners, searcher *exact.Searcher, observers ...func(Request),
) http.Handler {
	transport := http.RoundTripper(overlap.NewTransport(NoticingEnds(NewTransport(&net.Dialer{})), UseOf, mostAttempts))
	if searcher != nil { // It sees only requests that a token permits, and reads only their collection.
		transport = searcher.Before(transport, searchedBy)
	}
	return newProxy(server, harm.SingleNode, transport, tokens, func(token.Scope) FindOwners { return find }, observers)
}

func newProxy(
	server *url.URL, kind harm.Server, transport http.RoundTripper,
	tokens *Tokens, find func(token.Scope) FindOwners, observers []func(Request),
) http.Handler {
	p := handler{
		forward: NewForwarder(server, kind, transport, refuseUnanswered, authorization, v1alpha1.TokenHeader),
		owners:  newOwners(), find: find, tokens: tokens, provisioner: provision.New(server, NewTransport(&net.Dialer{})),
	}
	return ForBrowsers(server, gate{tokens: tokens, observers: observers, authenticated: p.serve, anonymous: p.forward})
}

// ForBrowsers lets the pages that a server allows read the answers of a handler.
func ForBrowsers(server *url.URL, handler http.Handler) http.Handler {
	return cors.New(HeartbeatOf(server), NewTransport(&net.Dialer{})).Complete(handler)
}

// HeartbeatOf returns the URL of a server's heartbeat.
func HeartbeatOf(server *url.URL) string {
	return server.ResolveReference(&url.URL{Path: Heartbeat}).String()
}

// MessageEnded is the answer to ErrEnded.
const MessageEnded = "The Chroma server crashed or was killed while it worked on this request. The request may be the cause, " +
	"for example if it reads more records than fit into the server's memory. Run kubectl chroma status before you send it again."

func refuseUnanswered(response http.ResponseWriter, err error) {
	message := "The connection to the Chroma server ended before its answer. If this was a write, check whether it took effect."
	switch {
	case errors.Is(err, ErrEnded):
		response.Header().Set(HeaderEnded, "true")
		message = MessageEnded
	case errors.Is(err, errNotConnected):
		response.Header().Set(HeaderUnchanged, "true")
		message = "The Chroma server does not answer. It may be starting. The request changed nothing. Try again later."
	}
	Refuse(response, http.StatusBadGateway, message)
}

type handler struct {
	forward *httputil.ReverseProxy
	owners  *owners
	// find returns how to find the owner of a collection that a request expects in a database.
	find        func(expected token.Scope) FindOwners
	tokens      *Tokens
	provisioner *provision.Provisioner
}

// serve a client with a valid token.
func (p handler) serve(response http.ResponseWriter, request *http.Request, client token.Client, called call) {
	permission, message := permit(client, called)
	switch {
	case permission == forbidden:
		Refuse(response, http.StatusForbidden, message)
	case permission == gone:
		Refuse(response, http.StatusGone, message)
	case !p.provisionFor(response, request, client, called):
	case permission == allowedIfOwned:
		p.serveIfOwned(response, request, client, called)
	case permission == allowedForOwnDatabase:
		p.serveOwnDatabase(response, request, client.Scope, called)
	case permission == allowedIfExisting:
		p.serveExisting(response, request, client)
	case called.name == "get_user_identity" && client.Limited():
		p.replacing(http.StatusOK, http.StatusOK, identityOf(client)).ServeHTTP(response, request)
	case called.name == "delete_database", called.name == "reset":
		defer p.owners.forget(called.scope)
		fallthrough
	default:
		p.forward.ServeHTTP(response, request)
	}
}

// serveIfOwned gives the same answer for a collection of others as for one that does not exist.
func (p handler) serveIfOwned(response http.ResponseWriter, request *http.Request, client token.Client, called call) {
	id, valid := called.collectionID()
	if !valid {
		Refuse(response, http.StatusBadRequest, "Collection ID is not a valid UUIDv4. This path needs the ID of the collection, not its name.")
		return
	}
	switch owner, exists, err := p.owners.of(request.Context(), id, p.find(called.scope)); {
	case err != nil:
		Refuse(response, http.StatusServiceUnavailable, "The agent cannot read which database has this collection. Try again, or run kubectl chroma status.")
	case !exists || !client.Contains(owner):
		Refuse(response, http.StatusNotFound, fmt.Sprintf("Collection [%s] does not exist.", id))
	default:
		p.forward.ServeHTTP(response, request)
	}
}

// largestCreation of a collection that the proxy reads. Its schema has a few kilobytes.
const largestCreation = 128 << 10

// collectionName is wider than Chroma's rule, but no such name can be another part of a path.
var collectionName = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]*$`)

// serveExisting turns get_or_create into a GET. The server never sees the body, so it cannot create or change a collection.
func (p handler) serveExisting(response http.ResponseWriter, request *http.Request, client token.Client) {
	var creation struct {
		Name        string `json:"name"`
		GetOrCreate bool   `json:"get_or_create"` //nolint:tagliatelle // It is Chroma's name.
	}
	body, err := io.ReadAll(http.MaxBytesReader(response, request.Body, largestCreation))
	if _, isLarge := errors.AsType[*http.MaxBytesError](err); isLarge {
		Refuse(response, http.StatusForbidden, fmt.Sprintf("%s With this token, get_or_create_collection can send at most %d KiB. Use get_collection.",
			readOnly(client), largestCreation>>10))
		return
	}
	if err != nil || json.Unmarshal(body, &creation) != nil || !creation.GetOrCreate || !collectionName.MatchString(creation.Name) {
		Refuse(response, http.StatusForbidden, readOnly(client))
		return
	}
	get := request.Clone(request.Context())
	get.Method, get.Body, get.ContentLength, get.TransferEncoding = http.MethodGet, http.NoBody, 0, nil
	get.URL = &url.URL{Path: request.URL.Path + "/" + creation.Name, RawPath: request.URL.EscapedPath() + "/" + creation.Name}
	get.Header.Del("Expect")
	missing := errorBody(http.StatusForbidden, fmt.Sprintf("Collection [%s] does not exist. %s", creation.Name, readOnly(client)))
	forward := p.replacing(http.StatusNotFound, http.StatusForbidden, missing)
	forward.ErrorHandler = func(response http.ResponseWriter, request *http.Request, err error) {
		response.Header().Set(HeaderUnchanged, "true") // To a gateway, this request is a write whose body was read.
		p.forward.ErrorHandler(response, request, err)
	}
	forward.ServeHTTP(response, get)
}

// replacing forwards a request, and replaces a response with one status. The server's headers for browsers stay.
func (p handler) replacing(status, with int, body []byte) *httputil.ReverseProxy {
	forward := *p.forward
	forward.ModifyResponse = func(response *http.Response) error {
		if response.StatusCode != status {
			return nil
		}
		_, _ = io.Copy(io.Discard, response.Body) // The connection can then be used again.
		replace(response, with, body)
		return nil
	}
	return &forward
}

func replace(response *http.Response, status int, body []byte) {
	_ = response.Body.Close()
	response.StatusCode, response.Body, response.ContentLength = status, io.NopCloser(bytes.NewReader(body)), int64(len(body))
	response.Header.Set("Content-Length", strconv.Itoa(len(body)))
}

// identityOf a limited client, in the form of Chroma.
func identityOf(client token.Client) []byte {
	databases := []string{}
	if client.Database != "" {
		databases = append(databases, client.Database)
	}
	body, _ := json.Marshal(map[string]any{"user_id": client.Name, "tenant": client.Tenant, "databases": databases}) //nolint:errchkjson // Strings always encode.
	return body
}
