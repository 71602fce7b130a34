package harm

import (
	"fmt"
	"io"
	"net/http"
	"strconv"
)

// storedDefaults are the HNSW settings that a request can change and that Chroma stores, with their defaults.
var storedDefaults = map[string]float64{ //nolint:gochecknoglobals // They never change.
	"ef_search": 100, "max_neighbors": 16, "resize_factor": 1.2, "sync_threshold": 1000,
}

// A SpaceGuard refuses the changes after which Chroma would search a collection with another distance. Chroma 0.x stored the distance in
// a place that Chroma 1.x reads only while all HNSW settings have their defaults.
type SpaceGuard struct {
	Next http.RoundTripper
	// SpaceAtRisk returns the distance of such a collection, if the request changes one. Otherwise it returns the empty string.
	SpaceAtRisk func(*http.Request) string
}

// RoundTrip implements http.RoundTripper.
func (g SpaceGuard) RoundTrip(request *http.Request) (*http.Response, error) {
	if space := g.SpaceAtRisk(request); space != "" && request.Body != nil {
		request = request.WithContext(request.Context()) // A transport must not change the request of its caller.
		request.Body = struct {
			io.Reader
			io.Closer
		}{&guarded{body: request.Body, scanner: scanner{rules: &legacySettings{space: space}}}, request.Body}
	}
	return g.Next.RoundTrip(request) //nolint:wrapcheck // The caller looks at the errors of the next transport.
}

// legacySettings are the rules for changing a collection whose distance is at risk.
type legacySettings struct {
	space string
	found error
}

func (l *legacySettings) see(path []step, token []byte) (skip bool) {
	if l.found != nil || len(path) != 3 || path[0].key != "new_configuration" || path[1].key != "hnsw" {
		return false
	}
	usual, isStored := storedDefaults[path[2].key]
	if number, err := strconv.ParseFloat(string(token), 64); isStored && err == nil && number != usual {
		l.found = Error(fmt.Sprintf("Chroma 0.x has created this collection, so a change of %s would make Chroma search it with l2 instead of %s. "+
			"Change a copy instead. To make one: kubectl chroma copy SOURCE TARGET --collection OLD --to-collection NEW", path[2].key, l.space))
	}
	return false
}

func (l *legacySettings) harm() error { return l.found }
