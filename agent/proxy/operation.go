package proxy

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"uuid"

	"github.com/function-chroma/function-chroma/internal/token"
)

// An Effect of an operation on the data.
type Effect string

// The effects.
const (
	// Reads changes nothing.
	Reads Effect = "reads"
	// Writes changes nothing until the server has the whole body.
	Writes Effect = "writes"
	// Deletes what a GET of the same path returns.
	Deletes Effect = "deletes"
	// Anything can change, even before the server has read a body.
	Anything Effect = "any"
)

// A reach is the data that an operation reads or changes.
type reach string

const (
	reachNothing    reach = "nothing"
	reachServer     reach = "server"
	reachTenantName reach = "tenant-name"
	reachTenant     reach = "tenant"
	reachDatabase   reach = "database"
	// reachDatabases are some databases of a tenant, which the path does not name.
	reachDatabases reach = "databases"
	// reachCollection is the collection with the ID in the path. Chroma does not check that it is in the database of the path.
	reachCollection reach = "collection"
	// reachRecords is reachCollection for an operation that reads or writes records.
	reachRecords reach = "records"
	// reachUnknown is that of a route that is in no table, and reachRemoved that of version 1 of the API.
	reachUnknown, reachRemoved reach = "unknown", "removed"
)

// An operation of Chroma's API.
type operation struct {
	// name in Chroma's OpenAPI document.
	name   string
	effect Effect
	reach  reach
}

// A call of an operation, with the parameters in its path.
type call struct {
	operation

	scope token.Scope
	// collection is an ID or a name, still escaped.
	collection string
	// records is the ID of the collection whose records the call reads or writes, in the form that Chroma returns.
	records string
}

// collectionID in the form that Chroma returns. Chroma also reads other forms, for example without hyphens.
func (c call) collectionID() (_ string, valid bool) {
	text, _ := url.PathUnescape(c.collection)
	id, err := uuid.Parse(text)
	return id.String(), err == nil
}

// A classified request has its call in its context, so that no later step searches the routes again.
type classified struct {
	call

	method, path, rawPath string
}

type classifiedKey struct{}

// classify a request.
func classify(request *http.Request) (*http.Request, call) {
	called := callOf(request.Method, request.URL.EscapedPath())
	known := &classified{call: called, method: request.Method, path: request.URL.Path, rawPath: request.URL.RawPath}
	return request.WithContext(context.WithValue(request.Context(), classifiedKey{}, known)), called
}

// callIn a request. A request that the agent makes itself can have the context of another one, like the get of an
// exact search.
func callIn(request *http.Request) call {
	if known, found := request.Context().Value(classifiedKey{}).(*classified); found &&
		known.method == request.Method && known.path == request.URL.Path && known.rawPath == request.URL.RawPath {
		return known.call
	}
	return callOf(request.Method, request.URL.EscapedPath())
}

// EffectOf a request.
func EffectOf(request *http.Request) Effect { return callIn(request).effect }

// OperationOf returns the name of a request in Chroma's OpenAPI document.
func OperationOf(request *http.Request) string { return callIn(request).name }

// callOf a request. A route that is not known can change all data. Chroma compares the path as the client sent it, and decodes only the
// parameters. So the path here must be the escaped one.
func callOf(method, path string) call {
	if method == http.MethodHead {
		method = http.MethodGet
	}
	segments := strings.Split(path, "/")
	for i := range routesOfChroma {
		if route := &routesOfChroma[i]; route.method == method && route.matches(segments) {
			return route.call(segments)
		}
	}
	unknown := operation{name: "unknown", effect: Anything, reach: reachUnknown}
	if strings.HasPrefix(path+"/", "/api/v1/") {
		unknown.reach = reachRemoved
	}
	return call{operation: unknown}
}

// matches an empty parameter too, except at the end of the path. Chroma serves a collection with an empty tenant.
func (r *route) matches(path []string) bool {
	return slices.EqualFunc(r.segments, path, func(wanted, segment string) bool {
		return wanted == segment || strings.HasPrefix(wanted, "{") && path[len(path)-1] != ""
	})
}

// call of the route with a path that matches. A parameter that cannot be decoded is empty, and no token has such a name.
func (r *route) call(path []string) call {
	found := call{operation: r.operation}
	for i, parameter := range r.segments {
		switch parameter {
		case "{tenant}", "{tenant_name}":
			found.scope.Tenant, _ = url.PathUnescape(path[i])
		case "{database}":
			found.scope.Database, _ = url.PathUnescape(path[i])
		case "{collection_id}":
			found.collection = path[i]
		}
	}
	if id, valid := found.collectionID(); valid && r.reach == reachRecords {
		found.records = id
	}
	return found
}

// canonical says whether all readers of a path agree on its segments.
func canonical(path string) bool {
	if !strings.HasPrefix(path, "/") || strings.Contains(path, `\`) {
		return false
	}
	for segment := range strings.SplitSeq(strings.ToLower(path[1:]), "/") {
		dots := strings.ReplaceAll(segment, "%2e", ".")
		if segment == "" && path != "/" && path != "/docs/" || dots == "." || dots == ".." || strings.Contains(segment, "%2f") || strings.Contains(segment, "%5c") {
			return false
		}
	}
	return true
}
