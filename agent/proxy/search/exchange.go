package search

import (
	"context"
	"errors"
	"io"
	"net/http"
	"path"
	"strings"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sync/semaphore"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/volume/matching"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// errDoubt leaves a request to Chroma. So does each error of the database.
var errDoubt = errors.New("only Chroma can answer this request")

// A brokenError is that of a connection to Chroma. The filter may have crashed the server, so it is not sent again.
type brokenError struct{ error }

const (
	// The limits of the memory for the neighbors of all running searches, and for all answers.
	mostOfNeighbors, mostOfAnswers = 24 << 20, 32 << 20
	// largestUnbudgeted needs no share of them, so no other client can keep it waiting. Its connection already uses more memory.
	largestUnbudgeted = buffer.LargestPart
	// longestWait for a share is longer than the longestStall, after which the agent ends an answer that its client has stopped reading.
	longestWait, longestStall = 30 * time.Second, 20 * time.Second
)

// memory limits the bytes of large items.
type memory struct {
	free *semaphore.Weighted
	most int64
}

func newMemory(most int64) memory {
	most = buffer.Scaled(most)
	return memory{free: semaphore.NewWeighted(most), most: most}
}

// take some bytes. A second release does nothing.
func (m memory) take(ctx context.Context, size int64) (release func(), isTaken bool) {
	if size < 0 || size > m.most {
		return func() {}, false
	}
	if size <= largestUnbudgeted {
		return func() {}, true
	}
	ctx, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	if m.free.Acquire(ctx, size) != nil {
		return func() {}, false
	}
	return sync.OnceFunc(func() { m.free.Release(size) }), true
}

// An exchange is the work on one request.
type exchange struct {
	Transport
	Use
	filter.Server

	original *http.Request
	sent     request
	server   matching.Server

	// open sets the collection and the selection.
	collection *matching.Collection
	selection  matching.Selection

	// last is Chroma's last response, without its body.
	last *http.Response
	// releaseAnswer is nil, or releases the memory of the one answer that an exchange has at a time.
	releaseAnswer func()
}

func (x *exchange) release() {
	if x.releaseAnswer != nil {
		x.releaseAnswer()
	}
}

// holdAnswer takes memory for another answer.
func (x *exchange) holdAnswer(ctx context.Context, size int64) (isTaken bool) {
	x.release()
	x.releaseAnswer, isTaken = x.answers.take(ctx, size)
	return isTaken
}

// forwardAfter an error, which can be nil.
func (x *exchange) forwardAfter(err error) (*http.Response, error) {
	if broken, isBroken := errors.AsType[brokenError](err); isBroken {
		return nil, broken.error
	}
	x.release()
	return x.forward()
}

// forward the client's request, with corrected conditions.
func (x *exchange) forward() (*http.Response, error) {
	text := x.sent.text
	if x.sent.hasConditions() {
		text = x.correctBody(text)
	}
	return x.next.RoundTrip(x.with(text)) //nolint:wrapcheck // The caller looks at it.
}

func (x *exchange) correctBody(body string) string {
	var text strings.Builder
	_, _ = io.Copy(&text, x.Corrected(strings.NewReader(body))) // Both are in memory.
	return text.String()
}

// correctedConditions returns the conditions in the form that Chroma answers rightly.
func (x *exchange) correctedConditions() string { return x.correctBody(x.sent.conditions("", "")) }

// checkOnlyConditions returns the conditions for a get of some IDs that are known to match. Chroma checks them as it would have done,
// for example against the collection's schema. But it does not compute them, because an empty $and is true.
func (x *exchange) checkOnlyConditions(ids int) string {
	if ids == 0 { // A server could take an empty list for all records.
		return x.correctedConditions()
	}
	return x.sent.conditions(`{"$or":[{"$and":[]},`, `]}`)
}

// with returns the client's request with another body, which may be sent twice.
func (x *exchange) with(body string) *http.Request {
	request := x.original.Clone(x.original.Context())
	request.Header.Del("Expect") // The client has its 100 Continue already.
	request.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(body)), nil }
	request.Body, request.ContentLength, request.TransferEncoding = io.NopCloser(strings.NewReader(body)), int64(len(body)), nil
	return request
}

// streaming returns a request with a body of unknown length.
func streaming(original *http.Request, body io.Reader) *http.Request {
	request := original.WithContext(original.Context())
	request.ContentLength, request.GetBody = -1, nil
	request.Body = struct {
		io.Reader
		io.Closer
	}{body, original.Body}
	return request
}

// A lazyReader asks for its bytes at the first read.
type lazyReader func() (io.Reader, error)

func (l lazyReader) Read(part []byte) (int, error) {
	from, err := l()
	if err != nil {
		return 0, err
	}
	return from.Read(part) //nolint:wrapcheck // It is the error of the client.
}

// post a get or a query to the same collection, with the headers of the client, and return the answer.
func (x *exchange) post(ctx context.Context, operation, body string) (string, error) {
	request := x.with(body) //nolint:contextcheck // It has the context of the client.
	request.URL.Path, request.URL.RawPath = strings.TrimSuffix(request.URL.Path, path.Base(request.URL.Path))+operation, ""
	request.Header.Del("Accept-Encoding")
	x.release()
	response, err := x.next.RoundTrip(request)
	if err != nil {
		return "", brokenError{err}
	}
	defer response.Body.Close()
	if response.StatusCode == http.StatusInternalServerError {
		return "", errStale
	}
	if response.StatusCode != http.StatusOK || !x.holdAnswer(ctx, response.ContentLength) {
		return "", errDoubt
	}
	x.last = response
	return readText(response.Body, response.ContentLength)
}

// readText of a known size without a second copy. The garbage collector would otherwise double the time of a search.
func readText(from io.Reader, size int64) (string, error) {
	text := make([]byte, size)
	_, err := io.ReadFull(from, text)
	return unsafe.String(unsafe.SliceData(text), len(text)), err //nolint:gosec // Nothing changes the bytes.
}
