// Package exact answers a search whose filter has few matches. Chroma would walk its whole vector index for it.
//
// Chroma alone decides what matches: one get returns the matches with their vectors. This package computes their
// distances and sorts them, and a second get returns the contents of the nearest. In any doubt, Chroma gets the search
// unchanged, so each error is its own.
package exact

import (
	"bytes"
	"errors"
	"hash/maphash"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/function-chroma/function-chroma/agent/access/buffer"
)

// The limits of the requests in memory, and of all answers. A search with more vectors waits long for Chroma anyway.
const (
	mostOfRequests, largestRequest = 4 << 20, 1 << 20
	mostOfAnswers                  = 32 << 20
	// mostDistances of one search take 4 MiB.
	mostDistances = 1 << 20
)

// errDoubt leaves a search to Chroma.
var errDoubt = errors.New("only Chroma can answer this search")

// A Searcher answers the searches of one server. It is also the collector of their metric.
type Searcher struct {
	*prometheus.CounterVec

	collections collections
	experience  experience
	seed        maphash.Seed
	requests    buffer.Budget
	answers     *semaphore.Weighted
}

// New returns a Searcher.
func New(describe Describe) *Searcher {
	s := &Searcher{
		CounterVec: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "chroma_filtered_searches_total", Help: "Number of searches with a filter, by who has answered: agent or server.",
		}, []string{"by"}),
		collections: collections{describe: describe}, seed: maphash.MakeSeed(),
		requests: buffer.Budget{Most: mostOfRequests, Largest: largestRequest}, answers: semaphore.NewWeighted(mostOfAnswers),
	}
	s.WithLabelValues("agent")
	s.WithLabelValues("server")
	return s
}

// Before returns a transport that answers searches with the help of the next one. searched returns the ID of the
// collection that a request searches, and nothing for other requests.
func (s *Searcher) Before(next http.RoundTripper, searched func(*http.Request) string) http.RoundTripper {
	return transport{Searcher: s, next: next, searched: searched}
}

type transport struct {
	*Searcher

	next     http.RoundTripper
	searched func(*http.Request) string
}

//nolint:wrapcheck // The caller looks at the errors of the next transport.
func (t transport) RoundTrip(original *http.Request) (*http.Response, error) {
	collection := t.searched(original)
	if collection == "" {
		return t.next.RoundTrip(original)
	}
	body, err := t.requests.Read(original)
	defer t.requests.Release(body)
	if err != nil {
		return nil, err
	}
	original = body.In(original)
	if original.Header.Get("Expect") != "" && body.Size() > 0 { // The client has its 100 Continue already.
		original.Header = original.Header.Clone()
		original.Header.Del("Expect")
	}
	if !body.Whole() {
		return t.next.RoundTrip(original)
	}
	var text strings.Builder
	text.Grow(int(body.Size()))
	_, _ = io.Copy(&text, body.Reader()) // It is in memory.
	sent := split(text.String())
	if !sent.filter().hasFilter() {
		return t.next.RoundTrip(original)
	}
	one := &search{transport: t, original: original}
	response, err := one.answer(sent, collection)
	if err == nil {
		t.WithLabelValues("agent").Inc()
		return response, nil
	}
	one.release()
	t.WithLabelValues("server").Inc()
	if !errors.Is(err, errDoubt) { // The filter may have crashed the server, so the search is not sent again.
		return nil, err
	}
	return t.next.RoundTrip(original)
}

// A search is the work on one request.
type search struct {
	transport

	original *http.Request
	// last is Chroma's last response, without its body.
	last *http.Response
	// taken of the memory for answers.
	taken int64
}

func (s *search) take(size int64) bool {
	isTaken := size >= 0 && s.answers.TryAcquire(size)
	if isTaken {
		s.taken += size
	}
	return isTaken
}

func (s *search) release() {
	s.answers.Release(s.taken)
	s.taken = 0
}

func (s *search) answer(sent request, collection string) (*http.Response, error) {
	in := s.collections.of(s.original.Context(), collection)
	filter, shape := sent.filter().keys(s.seed, collection)
	if in.fewMatches() == 0 || !s.experience.isWorthTrying(filter, shape, time.Now()) {
		return nil, errDoubt
	}
	q, valid := sent.parse(in.Dimension)
	distances := len(q.vectors) * in.fewMatches()
	hasManyIDs := !q.hasConditions() && q.distinctIDs() > in.fewMatches()
	if !valid || hasManyIDs || distances > mostDistances || !s.take(12*int64(distances)) {
		return nil, errDoubt
	}
	// With the length of the search, the request meets the same limit of the server.
	ofMatches := q.getOfMatches(in.fewMatches() + 1)
	matches, err := s.get(ofMatches + strings.Repeat(" ", max(0, len(sent.text)-len(ofMatches))))
	if err != nil {
		return nil, err
	}
	isBroad := matchesIn(matches) > in.fewMatches()
	s.experience.note(filter, shape, isBroad, time.Now())
	if isBroad {
		return nil, errDoubt
	}
	ranked, valid := q.rank(matches, in)
	if !valid {
		return nil, errDoubt
	}
	if len(ranked.contents()) > 0 {
		contents, err := s.get(ranked.getOfContents())
		if err != nil {
			return nil, err
		}
		if !ranked.addContents(contents, in.Dimension) {
			return nil, errDoubt
		}
	}
	return s.respond(ranked)
}

// get records from the same collection, with the headers of the client.
func (s *search) get(body string) (string, error) {
	request := s.original.Clone(s.original.Context())
	request.URL.Path = strings.TrimSuffix(request.URL.Path, "query") + "get"
	if request.URL.RawPath != "" {
		request.URL.RawPath = strings.TrimSuffix(request.URL.RawPath, "query") + "get"
	}
	request.Header.Del("Accept-Encoding")
	request.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(body)), nil }
	request.Body, request.ContentLength = io.NopCloser(strings.NewReader(body)), int64(len(body))
	response, err := s.next.RoundTrip(request)
	if err != nil {
		return "", err //nolint:wrapcheck // The caller of the transport looks at it.
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK || !s.take(response.ContentLength) {
		return "", errDoubt
	}
	var text strings.Builder
	text.Grow(int(response.ContentLength))
	if _, err := io.Copy(&text, response.Body); err != nil {
		return "", errDoubt
	}
	s.last = response
	return text.String(), nil
}

// respond with the headers of Chroma, which browsers need. The memory stays taken until the client has the answer.
func (s *search) respond(ranked ranking) (*http.Response, error) {
	size := 0
	ranked.write(func(piece string) { size += len(piece) })
	if !s.take(int64(size)) {
		return nil, errDoubt
	}
	text := make([]byte, 0, size)
	ranked.write(func(piece string) { text = append(text, piece...) })
	s.answers.Release(s.taken - int64(size))
	s.taken = int64(size)
	response := *s.last
	response.Request, response.ContentLength = s.original, int64(size)
	response.Body = answerBody{Reader: bytes.NewReader(text), search: s}
	response.Header.Set("Content-Length", strconv.Itoa(size))
	return &response, nil
}

type answerBody struct {
	io.Reader

	search *search
}

func (b answerBody) Close() error {
	b.search.release()
	return nil
}
