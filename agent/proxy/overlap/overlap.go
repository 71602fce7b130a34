// Package overlap repeats a read that a concurrent write has made fail.
//
// A single node first reads the IDs that match from SQLite, and then looks each one up in the vector index. A write
// changes SQLite first, and then the index. No lock covers both steps, so a read can miss an ID that was deleted or
// added in between. SQLite's WAL mode makes that likely, because a write no longer waits for the running reads.
package overlap

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// A Kind of request.
type Kind int

// The kinds.
const (
	// Other requests neither read nor write records.
	Other Kind = iota
	Read
	Write
)

// A Use of a collection by a request.
type Use struct {
	Kind Kind
	// Collection is its ID, in one form.
	Collection string
}

// The limits of the bodies that wait for a repetition. A search with 100 vectors of 1,536 dimensions has 3 MiB.
const mostBytes, largestBody = 16 << 20, 4 << 20

// A read that always fails, for example because it names a missing ID, must not keep the writes waiting for long. So
// only the first attempts can begin later than longestRepetition.
const firstAttempts, longestRepetition = 3, 2 * time.Second

// A Transport sends a failed read again while the writes to its collection wait. So it succeeds however many writes
// there are. Reads that succeed at once, and other collections, wait for nothing.
type Transport struct {
	next     http.RoundTripper
	useOf    func(*http.Request) Use
	attempts int
	turns    turns
	memory   buffer.Budget
}

// NewTransport sends a read up to a number of times. The second attempt can fail only because of a write that takes
// another way to the server, or whose client has left.
func NewTransport(next http.RoundTripper, useOf func(*http.Request) Use, attempts int) *Transport {
	return &Transport{
		next: next, useOf: useOf, attempts: attempts, memory: buffer.Budget{Most: mostBytes, Largest: largestBody},
	}
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	use := t.useOf(request)
	if use.Kind == Other {
		return t.next.RoundTrip(request) //nolint:wrapcheck // The caller looks at it.
	}
	// Chroma has done all its work when the response begins.
	turn, endTurn := context.WithCancel(request.Context())
	defer endTurn()
	awaitTurn := sync.OnceValue(func() error { return t.turns.await(turn, use) })
	if use.Kind == Read && request.GetBody == nil {
		body, err := t.memory.Read(request)
		defer t.memory.Release(body)
		if err != nil {
			return nil, err
		}
		request = body.In(request)
		if request.Header.Get("Expect") != "" { // The client has its 100 Continue already.
			request.Header = request.Header.Clone()
			request.Header.Del("Expect")
		}
	}
	if use.Kind == Read && request.GetBody != nil {
		return t.repeat(request, awaitTurn)
	}
	// A read that cannot be repeated takes its turn at once, like a write.
	if request.Body != nil && request.Body != http.NoBody {
		request = request.WithContext(request.Context())
		request.Body = &gatedBody{ReadCloser: request.Body, left: request.ContentLength, awaitTurn: awaitTurn}
	}
	return t.next.RoundTrip(request) //nolint:wrapcheck // The caller looks at it.
}

func (t *Transport) repeat(request *http.Request, awaitTurn func() error) (*http.Response, error) {
	for attempt, began := 1, time.Now(); ; attempt++ {
		response, err := t.next.RoundTrip(request)
		isLast := attempt >= t.attempts || attempt >= firstAttempts && time.Since(began) > longestRepetition
		if err != nil || isLast || !missesRecord(response) {
			return response, err //nolint:wrapcheck // The caller looks at it.
		}
		_ = response.Body.Close()
		if err := awaitTurn(); err != nil {
			return nil, err
		}
		request = request.WithContext(request.Context())
		if request.Body, err = request.GetBody(); err != nil {
			return nil, err //nolint:wrapcheck // A body in memory does not fail.
		}
	}
}

// missesRecord says whether the index lacked something that SQLite had. A damaged index gives the same errors.
func missesRecord(response *http.Response) bool {
	if response.StatusCode != http.StatusInternalServerError {
		return false
	}
	text := buffer.PeekError(response)
	errors := []string{"Error finding id", "Error getting embedding", "Error querying knn", "Nothing found on disk"}
	return slices.ContainsFunc(errors, func(message string) bool { return bytes.Contains(text, []byte(message)) })
}

// A gatedBody keeps its last bytes until its turn has come. The server does nothing without them, so a slow client
// keeps no other request waiting.
type gatedBody struct {
	io.ReadCloser

	// left is negative if the length is unknown.
	left      int64
	awaitTurn func() error
}

func (b *gatedBody) Read(part []byte) (int, error) {
	n, err := b.ReadCloser.Read(part)
	if b.left -= int64(n); b.left == 0 || err == io.EOF {
		if err := b.awaitTurn(); err != nil {
			return 0, err
		}
	}
	return n, err //nolint:wrapcheck // It is the error of the client.
}
