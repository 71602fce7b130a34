package search

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/volume/matching"
	"github.com/function-chroma/function-chroma/internal/filter"
)

// errDoubt leaves a request to Chroma. So does each error of the database.
var errDoubt = errors.New("only Chroma can answer this request")

// A brokenError is that of a connection to Chroma. The filter may have crashed the server, so it is not sent again.
type brokenError struct{ error }

// The limits of the memory for the neighbors of all running searches, and for all answers.
const mostOfNeighbors, mostOfAnswers = 24 << 20, 32 << 20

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
	x.releaseAnswer, isTaken = x.answers.Take(ctx, size)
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
	return x.next.RoundTrip(buffer.WithText(x.original, text)) //nolint:wrapcheck // The caller looks at it.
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
	request := buffer.Sibling(x.original, http.MethodPost, operation, body)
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
	return buffer.ReadText(response.Body, response.ContentLength)
}
