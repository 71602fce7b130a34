// Package proxy stands in front of a Chroma server, which listens on localhost only. It confirms each write, refuses
// what would break the server, and repeats a read that a write has made fail. Chroma 1.x has no authentication, so the
// proxy also checks tokens, if the Chroma has any. The gateway uses its server, its gate and its transport.
package proxy

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strconv"

	"github.com/function-chroma/function-chroma/agent/fault"
	"github.com/function-chroma/function-chroma/agent/provision"
	"github.com/function-chroma/function-chroma/agent/proxy/cors"
	"github.com/function-chroma/function-chroma/agent/proxy/harm"
	"github.com/function-chroma/function-chroma/agent/volume/brake"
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

// HeaderProxy is in the heartbeat of a proxy without tokens. A gateway then knows that the proxy notices a crash.
const HeaderProxy = "X-Chroma-Proxy"

// A backend has what differs between a single node and a frontend of distributed Chroma.
type backend struct {
	kind      harm.Server
	transport http.RoundTripper
	// find returns how to find the owner of a collection that a request expects in a database.
	find func(expected token.Scope) FindOwners
	// refusal returns the fault.Error that a write would get now, or nil.
	refusal func() error
	// refusalOfDrop returns the message for a deletion that the volume has no room for. It can be nil.
	refusalOfDrop func(context.Context, brake.Drop) string
}

func newProxy(server *url.URL, to backend, tokens *Tokens, observers []func(Request)) http.Handler {
	p := handler{
		backend: to, owners: newOwners(), tokens: tokens, provisioner: provision.New(server, to.transport),
		forward: NewForwarder(server, to.kind, to.transport, refuseUnanswered, authorization, v1alpha1.TokenHeader),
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

// A refusal is an error of a transport that has its own answer.
type refusal interface {
	error
	HTTPStatus() int
}

func refuseUnanswered(response http.ResponseWriter, err error) {
	if refused, is := errors.AsType[refusal](err); is {
		Refuse(response, refused.HTTPStatus(), refused.Error())
		return
	}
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
	backend

	forward     *httputil.ReverseProxy
	owners      *owners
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
		p.serveExisting(response, request, http.StatusForbidden, readOnly(client))
	case called.name == "heartbeat" && p.tokens == nil:
		response.Header().Set(HeaderProxy, "true")
		p.forward.ServeHTTP(response, request)
	case called.name == "create_collection":
		p.serveCreation(response, request)
	case called.name == "get_user_identity" && client.Limited():
		p.replacing(http.StatusOK, http.StatusOK, identityOf(client)).ServeHTTP(response, request)
	case p.refusesDrop(response, request, called):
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

// serveCreation lets applications start during a fault, because most open their collections with get_or_create.
func (p handler) serveCreation(response http.ResponseWriter, request *http.Request) {
	if refused, isFault := errors.AsType[fault.Error](p.refusal()); isFault {
		p.serveExisting(response, request, refused.HTTPStatus(), refused.Error())
		return
	}
	p.forward.ServeHTTP(response, request)
}

// refusesDrop answers the deletion of a collection or a database itself, if that deletion would fill the disk.
func (p handler) refusesDrop(response http.ResponseWriter, request *http.Request, called call) bool {
	if called.effect != Deletes || p.refusalOfDrop == nil || p.refusal() != nil { // A fault has the better message.
		return false
	}
	name, err := url.PathUnescape(called.collection)
	if err != nil {
		return false
	}
	drop := brake.Drop{Tenant: called.scope.Tenant, Database: called.scope.Database, Collection: name}
	message := p.refusalOfDrop(request.Context(), drop)
	if message != "" {
		Refuse(response, http.StatusInsufficientStorage, message)
	}
	return message != ""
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
