// Package indexable refuses the writes that distributed Chroma would acknowledge, but could not index or read afterwards.
//
// It measures a body on its way to the frontend, and keeps only its last bytes back. The frontend does nothing without them.
package indexable

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"path"
	"sync/atomic"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/internal/intake"
)

const (
	// longestWait for the compactor, and the time between two questions about its progress.
	longestWait, untilNextAttempt = 30 * time.Second, time.Second
	// mostWaiting bytes of writes are in the memory of the frontend.
	mostWaiting = 64 << 20
)

// A Kind of request.
type Kind int

// The kinds.
const (
	Unchecked Kind = iota
	// Description creates or changes a collection.
	Description
	// Add writes new records, and Merge joins the parts of an ID, as update and upsert do.
	Add
	Merge
)

// An Error is the answer to a write that has changed nothing.
type Error struct {
	error

	status int
}

// HTTPStatus of the answer. Chroma's Python client raises another exception for each.
func (e Error) HTTPStatus() int { return e.status }

func (e Error) Unwrap() error { return e.error }

// A Transport checks the writes to a frontend.
type Transport struct {
	next   http.RoundTripper
	kindOf func(*http.Request) Kind
	// backlog returns the current value of intake.Collections.Backlog.
	backlog     func() int
	collections intake.Collections
	waiting     atomic.Int64
}

// NewTransport returns a transport that sends all requests through the next one.
func NewTransport(next http.RoundTripper, kindOf func(*http.Request) Kind, backlog func() int) *Transport {
	return &Transport{next: next, kindOf: kindOf, backlog: backlog}
}

// RoundTrip implements http.RoundTripper.
//
//nolint:wrapcheck // The caller looks at the errors of the next transport.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	kind := t.kindOf(request)
	if kind == Unchecked || request.Body == nil || request.Body == http.NoBody {
		return t.next.RoundTrip(request)
	}
	ctx, cancel := context.WithCancel(request.Context())
	defer cancel()
	w := newWrite(request, kind)
	defer w.copied.Close()
	gated, _ := buffer.Gated(w.request, func() error { return w.open(func() (func(intake.Outcome), error) { return t.admit(ctx, w) }) })
	response, err := t.next.RoundTrip(gated)
	cancel() // The frontend can answer before it has read everything.
	outcome := intake.Stored
	switch {
	case err != nil, response.StatusCode >= http.StatusInternalServerError:
		outcome = intake.Unknown
	case response.StatusCode >= http.StatusMultipleChoices:
		outcome = intake.Refused
	}
	if refusal := w.end(outcome); err != nil && refusal != nil {
		return nil, refusal
	}
	return response, err
}

// admit holds a write of records until the compactor can take it.
func (t *Transport) admit(ctx context.Context, w *write) (done func(intake.Outcome), err error) {
	found, size, err := w.measured()
	if err != nil || t.kindOf(w.request) == Description {
		return nil, explained(err, 0)
	}
	backlog := t.backlog()
	t.collections.SetBacklog(backlog)
	about := frontend{next: t.next, write: w.request.WithContext(ctx), id: path.Base(path.Dir(w.request.URL.Path))}
	for began := time.Now(); ; {
		done, err = t.collections.Admit(about.id, found, about)
		if !errors.Is(err, intake.ErrBacklog) || time.Since(began) > longestWait || !t.wait(ctx, size) {
			return done, explained(err, backlog)
		}
	}
}

// wait until the next attempt, unless too many writes do.
func (t *Transport) wait(ctx context.Context, size int64) (waited bool) {
	defer t.waiting.Add(-size)
	if t.waiting.Add(size) > mostWaiting {
		return false
	}
	select {
	case <-time.After(untilNextAttempt):
		return true
	case <-ctx.Done():
		return false
	}
}

func explained(err error, backlog int) error {
	switch _, isLargeBatch := errors.AsType[intake.BatchError](err); {
	case err == nil:
		return nil
	case isLargeBatch:
		return Error{err, http.StatusRequestEntityTooLarge}
	case errors.Is(err, intake.ErrBacklog):
		return Error{intake.Error(fmt.Sprintf("More than %d MiB of this collection would wait for the compactor, which could run out of memory. "+
			"The request changed nothing. Try again later. If this lasts, run kubectl chroma status, or raise the memory limits in spec.distributed.",
			backlog>>20)), http.StatusTooManyRequests}
	}
	return Error{err, http.StatusBadRequest}
}

// A frontend answers about the collection of a write.
type frontend struct {
	next  http.RoundTripper
	write *http.Request
	id    string
}

func (f frontend) Progress() (intake.Progress, error) {
	return ask[intake.Progress](f, "indexing_status")
}

func (f frontend) Description() (intake.Description, error) {
	return ask[intake.Description](f, "../by-id/"+f.id)
}

func ask[T any](f frontend, relative string) (answer T, _ error) {
	response, err := f.next.RoundTrip(buffer.Sibling(f.write, http.MethodGet, relative, ""))
	if err != nil {
		return answer, fmt.Errorf("cannot ask the frontend: %w", err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusOK:
	case http.StatusNotFound:
		return answer, intake.ErrGone
	default:
		return answer, errors.New(response.Status)
	}
	err = json.NewDecoder(io.LimitReader(response.Body, 2*intake.LargestDescription)).Decode(&answer)
	return answer, err
}
