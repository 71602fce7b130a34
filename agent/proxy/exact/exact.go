// Package exact answers a search whose filter has few matches. Chroma would walk its whole vector index for it.
//
// Chroma alone decides what matches: one get returns their IDs. This package reads their vectors from Chroma's log,
// computes the distances and sorts them. A second get returns the contents of the nearest, and confirms their vectors.
// In any doubt, Chroma gets the search unchanged, so each error is its own.
package exact

import (
	"bytes"
	"cmp"
	"errors"
	"hash/maphash"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/semaphore"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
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
			Name: "chroma_filtered_searches_total",
			Help: "Number of searches with a filter, by who has answered: agent or server.",
		}, []string{"by"}),
		collections: collections{describe: describe}, seed: maphash.MakeSeed(),
		requests: buffer.Budget{Most: mostOfRequests, Largest: largestRequest},
		answers:  semaphore.NewWeighted(mostOfAnswers),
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
	text, _ := readText(body.Reader(), body.Size()) // It is in memory.
	sent := split(text)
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
	// The get is padded to the length of the search, so that Chroma's limit for a body applies equally.
	ofMatches := q.getOfMatches(in.fewMatches() + 1)
	matches, err := s.get(ofMatches + strings.Repeat(" ", max(0, len(sent.text)-len(ofMatches))))
	if err != nil {
		return nil, err
	}
	found, valid := readRecords(matches, nil, in.Dimension, nil)
	// Without conditions, Chroma's search fails for an ID that does not exist.
	if !valid || !q.hasConditions() && len(found.ids) != q.distinctIDs() {
		return nil, errDoubt
	}
	ranked, isBroad := q.newRanking(found.ids, in.Space), len(found.ids) > in.fewMatches()
	if !isBroad && len(found.ids) > 0 {
		in.Vectors(s.original.Context(), found.list, ranked.add)
		isBroad = len(ranked.unmeasured()) > in.fewMatches()/2 // As JSON, a vector takes several times as long.
	}
	if s.experience.note(filter, shape, isBroad, time.Now()); isBroad {
		return nil, errDoubt
	}
	if err := s.complete(ranked); err != nil {
		return nil, err
	}
	return s.respond(ranked)
}

// complete a ranking with the vectors that the log lacks, and with the contents of the nearest matches.
func (s *search) complete(ranked *ranking) error {
	if ids := ranked.unmeasured(); len(ids) > 0 {
		vectors, err := s.get(getOf(ids, []string{columnEmbeddings}))
		if err != nil || !ranked.addVectors(vectors) {
			return cmp.Or(err, errDoubt)
		}
	}
	chosen, valid := ranked.choose()
	if !valid {
		return errDoubt
	}
	if len(chosen) == 0 {
		return nil
	}
	contents, err := s.get(ranked.getOfContents(chosen))
	if err != nil || !ranked.addContents(contents, chosen) {
		return cmp.Or(err, errDoubt)
	}
	return nil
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
	text, err := readText(response.Body, response.ContentLength)
	if err != nil {
		return "", errDoubt
	}
	s.last = response
	return text, nil
}

// readText of a known size without a second copy. The garbage collector would otherwise double the time of a search.
func readText(from io.Reader, size int64) (string, error) {
	text := make([]byte, size)
	_, err := io.ReadFull(from, text)
	return unsafe.String(unsafe.SliceData(text), len(text)), err //nolint:gosec // Nothing changes the bytes.
}

// respond with the headers of Chroma, which browsers need. The memory stays taken until the client has the answer.
func (s *search) respond(ranked *ranking) (*http.Response, error) {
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
