package search

import (
	"context"
	"net/http"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/matching"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// A Kind of request.
type Kind int

// The kinds.
const (
	// Unfiltered requests cannot have a filter.
	Unfiltered Kind = iota
	Query
	Get
	Delete
	// CorrectionsOnly requests, like a transaction of VecturaDB, only get their conditions corrected.
	CorrectionsOnly
)

// A Use of a collection by a request.
type Use struct {
	Kind Kind
	// Collection is its ID, in one form.
	Collection string
}

// A Searcher serves the filters of one server. It is also the collector of their metric.
type Searcher struct {
	*prometheus.CounterVec

	volume *matching.Volume
	// fast is false if the agent should only correct the answers.
	fast               bool
	neighbors, answers buffer.Memory
}

// New returns a Searcher. If fast is false, it only corrects wrong answers.
func New(volume *matching.Volume, fast bool) *Searcher {
	s := &Searcher{
		CounterVec: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "chroma_filtered_searches_total",
			Help: "Number of searches with a filter, by who has answered: agent or server.",
		}, []string{"by"}),
		volume: volume, fast: fast, neighbors: buffer.NewMemory(mostOfNeighbors), answers: buffer.NewMemory(mostOfAnswers),
	}
	s.WithLabelValues("agent")
	s.WithLabelValues("server")
	return s
}

// Before returns a transport that serves filters with the help of the next one.
func (s *Searcher) Before(next http.RoundTripper, useOf func(*http.Request) Use) Transport {
	return Transport{Searcher: s, next: next, useOf: useOf}
}

// A Transport of a Searcher.
type Transport struct {
	*Searcher

	next  http.RoundTripper
	useOf func(*http.Request) Use
}

// Watch the collection of a read for package overlap. The request must have GetBody.
func (t Transport) Watch(read *http.Request) (hasChanged func(ids string) bool) {
	use := t.useOf(read)
	if use.Kind != Query && use.Kind != Get {
		return nil
	}
	if use.Kind == Get && read.ContentLength <= buffer.LargestPart {
		body, _ := read.GetBody() // It is in memory.
		if text, _ := buffer.ReadText(body, read.ContentLength); split(text, Get).fields["include"] == "[]" {
			return nil // The IDs alone come from one statement.
		}
	}
	return t.volume.Watch(read.Context(), use.Collection)
}

// RoundTrip implements http.RoundTripper.
//
//nolint:wrapcheck // The caller looks at the errors of the next transport.
func (t Transport) RoundTrip(original *http.Request) (*http.Response, error) {
	use := t.useOf(original)
	if use.Kind == Unfiltered || original.Body == nil || original.Body == http.NoBody {
		return t.next.RoundTrip(original)
	}
	x := &exchange{Transport: t, Use: use, original: original, server: t.volume.Server()}
	x.HasPatterns = x.server.Version.HasPatterns()
	switch {
	case !x.server.Version.Known():
		return t.next.RoundTrip(original)
	case use.Kind == CorrectionsOnly:
		return t.next.RoundTrip(streaming(original, x.Corrected(original.Body)))
	case use.Kind == Delete:
		return x.delete()
	default:
		return x.read()
	}
}

// read serves a get or a query. It copies a large body only if the caller has it in memory, whose budget then limits the copies too.
func (x *exchange) read() (*http.Response, error) {
	if size := x.original.ContentLength; size < 0 || size > buffer.LargestPart && x.original.GetBody == nil {
		return x.next.RoundTrip(streaming(x.original, x.Corrected(x.original.Body))) //nolint:wrapcheck // The caller looks at it.
	}
	text, err := buffer.ReadText(x.original.Body, x.original.ContentLength)
	if err != nil {
		return nil, err
	}
	x.sent = split(text, x.Kind)
	switch {
	case x.Kind == Query && x.sent.hasFilter():
		return x.query()
	case x.Kind == Get && x.sent.hasConditions():
		return x.get()
	default:
		return x.forward()
	}
}

// open the collection, and parse the filter as this server does.
func (x *exchange) open(ctx context.Context) (err error) {
	parseFloat := chromadb.ServerFloat
	if x.server.Version.Format().ExactFloats {
		parseFloat = filter.NearestFloat
	}
	if x.server.Damaged || !x.sent.isValid() {
		return errDoubt
	}
	x.selection.IDs = x.sent.ids
	if x.selection.Filter, err = filter.Parse(x.sent.where, x.sent.whereDocument, parseFloat); err != nil {
		return err
	}
	if x.collection, err = x.volume.Collection(ctx, x.Collection); err != nil || !x.collection.Lags {
		return err
	}
	if x.Kind == Delete {
		return errDoubt
	}
	_, err = x.post(ctx, "get", getOf(nil, nil, "")) // Any read lets the server apply its log.
	return err
}
