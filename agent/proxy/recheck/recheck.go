// Package recheck makes the filters of distributed Chroma right. docs/development/distributed.md has the design.
//
// The frontend gets a wider filter, and each record that it returns is tested. If too few pass, the package lists all candidates,
// and tests one part after the other. The contents of an answer always come from the frontend.
package recheck

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/tidwall/gjson"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
)

// A Kind of request.
type Kind int

// The kinds.
const (
	// Unfiltered requests cannot have a filter.
	Unfiltered Kind = iota
	Get
	Query
	Delete
	Search
	// TransactionGet is the read of a transaction. Chroma refuses filters in its writes.
	TransactionGet
)

const (
	// The limits of the memory for the bodies of clients, for the IDs of candidates, and for all other answers. A request takes its
	// shares in this order.
	mostOfBodies, mostOfLists, mostOfAnswers = 41 << 20, 40 << 20, 56 << 20
	// longest is the time for testing. It is also the frontend's limit for a read.
	longest = time.Minute
)

// An Error is the answer to a request that has changed nothing.
type Error struct {
	Status  int
	Message string
}

func (e Error) Error() string { return e.Message }

// HTTPStatus of the answer.
func (e Error) HTTPStatus() int { return e.Status }

func refusal(cause string) error {
	return Error{Status: http.StatusBadRequest, Message: cause + " The request changed nothing."}
}

var (
	errBusy     = Error{http.StatusServiceUnavailable, "The proxy of this frontend has no memory left. The request changed nothing. Try again later."}
	errTooLarge = refusal("The answer is too large to test it against the filter. Set a lower limit or n_results, or include fewer fields.")
)

// A failure is an answer of the frontend other than 200. The client gets it, unless there is another way.
type failure struct {
	*http.Response

	// isTooLarge says that a message between the components had more than their 40 MiB. That has no status of its own.
	isTooLarge bool
	// unindexedKey is the one for which the schema forbids a filter.
	unindexedKey string
}

func (f failure) Error() string { return "the frontend has answered " + f.Status }

// A Transport serves the filters with the help of a frontend.
type Transport struct {
	next                   http.RoundTripper
	kindOf                 func(*http.Request) Kind
	bodies, lists, answers buffer.Memory
	paused                 pausedScans
	yields                 yields
}

// NewTransport returns a transport that sends all requests through the next one.
func NewTransport(next http.RoundTripper, kindOf func(*http.Request) Kind) *Transport {
	return &Transport{
		next: next, kindOf: kindOf,
		bodies: buffer.NewMemory(mostOfBodies), lists: buffer.NewMemory(mostOfLists), answers: buffer.NewMemory(mostOfAnswers),
	}
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(original *http.Request) (*http.Response, error) {
	kind := t.kindOf(original)
	// The frontend refuses a body of that size itself.
	if kind == Unfiltered || original.Body == nil || original.ContentLength > mostOfBodies {
		return t.next.RoundTrip(original) //nolint:wrapcheck // The caller looks at it.
	}
	body, release, err := read(original.Context(), t.bodies, original.Body, original.ContentLength)
	defer release()
	if errors.Is(err, errTooLarge) {
		return nil, Error{http.StatusRequestEntityTooLarge, "The request is too large for the proxy of this frontend. Send fewer IDs or vectors."}
	} else if err != nil {
		return nil, err
	}
	x := &exchange{Transport: t, original: original, deadline: time.Now().Add(longest)}
	for {
		response, err := x.serve(kind, body)
		failed, isFailure := errors.AsType[failure](err)
		switch {
		case !isFailure:
			return response, err
		case failed.unindexedKey == "" || slices.Contains(x.keysWithOneIndex, failed.unindexedKey):
			return failed.Response, nil
		}
		x.keysWithOneIndex = append(x.keysWithOneIndex, failed.unindexedKey)
	}
}

// serve a request. Only its last step can change anything, and that step returns no failure.
func (x *exchange) serve(kind Kind, body string) (*http.Response, error) {
	if kind == Search {
		return x.search(body)
	}
	if !hasFilter(body, kind) {
		return x.forward(body)
	}
	sent, err := parseRequest(body, x.keysWithOneIndex)
	if err != nil {
		return nil, x.refuseUnclear(kind, body)
	}
	switch {
	case kind == Query:
		return x.query(sent)
	case kind == Delete:
		return x.delete(sent)
	case sent.isExact():
		return x.forward(sent.with(fields{}))
	case kind == TransactionGet:
		return x.getInTransaction(sent)
	}
	return x.get(sent)
}

// refuseUnclear prefers the frontend's own error. A filter that only the frontend can read could return and delete any record.
func (x *exchange) refuseUnclear(kind Kind, body string) error {
	operation := x.operation()
	if kind == Delete {
		operation = "get"
	}
	found, err := x.post(operation, body, x.answers)
	if found.release(); err != nil && !errors.Is(err, errTooLarge) {
		return err
	}
	return refusal("The filter is ambiguous or too large. Name each key of an object once, and use at most 32,766 values.")
}

var unindexedKey = regexp.MustCompile(`(?s)metadata key '(.+)' with type '\w+' because indexing is disabled`)

// keepFailure reads the body of an answer, so that its connection is free again.
func keepFailure(response *http.Response) error {
	const largest = 1 << 20
	text, err := io.ReadAll(io.LimitReader(response.Body, largest))
	if err != nil {
		return fmt.Errorf("cannot read the error of the frontend: %w", err)
	}
	response.Body = io.NopCloser(bytes.NewReader(text))
	failed := failure{
		Response:   withLength(response, len(text)), //nolint:bodyclose // The body is in memory.
		isTooLarge: bytes.Contains(text, []byte("message length too large")),
	}
	if found := unindexedKey.FindStringSubmatch(gjson.GetBytes(text, "message").Str); found != nil {
		failed.unindexedKey = found[1]
	}
	return failed
}
