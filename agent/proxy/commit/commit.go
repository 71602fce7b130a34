// Package commit passes the success of a write on only when SQLite has committed it.
//
// A write that the server has acknowledged without a commit is in an open transaction, which keeps SQLite's write lock.
// So after the server's answer, the write waits until the lock is free or has had another commit. A commit before the
// answer proves nothing, because it can be another client's. A write that changes nothing finds the lock free.
//
// The lock is also freed by a rollback. That takes an error of the disk, which fails another request first. So no write
// is confirmed once such a fault has begun, and the writes go one at a time while a failure is unexplained.
package commit

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"sync/atomic"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/function-chroma/function-chroma/agent/fault"
	"github.com/function-chroma/function-chroma/agent/proxy/buffer"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

// The time between two looks at a taken lock doubles within these bounds. Most transactions take a millisecond.
const shortestPause, longestPause = 100 * time.Microsecond, 4 * time.Millisecond

// everyPlace is the weight of a write that goes alone.
const everyPlace = math.MaxInt32

// A Use of the server by a request.
type Use struct {
	Writes bool
	// Collection is the ID of the collection whose records the request reads or writes. It can be empty.
	Collection string
}

// A Transport must carry all requests to a server, because any of them can meet the error that breaks it.
type Transport struct {
	next    http.RoundTripper
	useOf   func(*http.Request) Use
	folder  string
	monitor *fault.Monitor
	running *semaphore.Weighted
}

// NewTransport for the server whose database is in a folder. A write that it refuses fails with a fault.Error.
func NewTransport(
	next http.RoundTripper, useOf func(*http.Request) Use, folder string, monitor *fault.Monitor,
) *Transport {
	return &Transport{
		next: next, useOf: useOf, folder: folder, monitor: monitor, running: semaphore.NewWeighted(everyPlace),
	}
}

// Refusal returns the error that a write would get now, or nil.
func (t *Transport) Refusal() error {
	_, err := t.monitor.Admit()
	return err
}

// RoundTrip implements http.RoundTripper.
func (t *Transport) RoundTrip(request *http.Request) (*http.Response, error) {
	use := t.useOf(request)
	if use.Writes {
		return t.write(request, use.Collection)
	}
	response, err := t.next.RoundTrip(request)
	if err == nil && response.StatusCode == http.StatusInternalServerError { // A first read applies the log.
		_ = t.monitor.Failed(use.Collection, false, buffer.PeekError(response)) // Its client gets the server's own error.
	}
	return response, err //nolint:wrapcheck // The caller looks at it.
}

// write until the client leaves or a fault begins.
//
//nolint:contextcheck // The context of the monitor is a second signal beside that of the request.
func (t *Transport) write(request *http.Request, collection string) (*http.Response, error) {
	began := time.Now()
	admitted, err := t.monitor.Admit()
	if err != nil {
		if request.Body != nil { // A client reads no answer before it has sent its request.
			_, _ = io.Copy(io.Discard, request.Body)
			_ = request.Body.Close()
		}
		return nil, err
	}
	// Once the server has the whole request, the proxy must hear its result, even if the client leaves.
	ctx, cancel := context.WithCancelCause(context.WithoutCancel(request.Context()))
	detach := context.AfterFunc(request.Context(), func() { cancel(context.Cause(request.Context())) })
	defer context.AfterFunc(admitted, func() { cancel(context.Cause(admitted)) })()
	turn, endTurn := context.WithCancel(ctx)
	defer endTurn()
	var sent atomic.Bool
	gated, err := buffer.Gated(request.WithContext(ctx), func() error {
		err := t.awaitTurn(turn)
		sent.Store(err == nil && admitted.Err() == nil && detach())
		if err == nil && !sent.Load() {
			return context.Canceled
		}
		return err
	})
	var response *http.Response
	if err == nil {
		response, err = t.next.RoundTrip(gated)
	}
	if err == nil {
		if err = t.judge(admitted, began, collection, response); err == nil {
			response.Body = closeThen{response.Body, func() { detach(); cancel(nil) }}
			return response, nil
		}
		_ = response.Body.Close()
	} else if refusal, isFault := errors.AsType[fault.Error](context.Cause(admitted)); isFault {
		refusal.Sent = sent.Load() // The monitor does not know how far each write has got.
		err = refusal
	}
	detach()
	cancel(nil)
	return nil, err
}

// awaitTurn of a write, which lasts until the context ends.
func (t *Transport) awaitTurn(ctx context.Context) error {
	weight := int64(1)
	if t.monitor.InDoubt() {
		weight = everyPlace
	}
	if err := t.running.Acquire(ctx, weight); err != nil {
		return err //nolint:wrapcheck // It is the error of the context.
	}
	context.AfterFunc(ctx, func() { t.running.Release(weight) })
	return nil
}

// judge the answer to a write. With an error, the client must not get it.
func (t *Transport) judge(admitted context.Context, began time.Time, collection string, response *http.Response) error {
	switch {
	case response.StatusCode == http.StatusInternalServerError:
		return t.monitor.Failed(collection, true, buffer.PeekError(response))
	case response.StatusCode >= http.StatusMultipleChoices:
		return nil
	}
	if err := t.awaitEnd(admitted); err != nil {
		return err
	}
	return t.monitor.Confirm(admitted, began, collection)
}

// awaitEnd of the transaction that has the write lock now. If it never ends, the monitor ends the context.
func (t *Transport) awaitEnd(ctx context.Context) error {
	first, err := sqlite.LookAt(t.folder)
	for now, pause := first, shortestPause; err == nil && now.Locked && now.Commits == first.Commits; {
		select {
		case <-ctx.Done():
			return context.Cause(ctx) //nolint:wrapcheck // It is the answer.
		case <-time.After(pause):
		}
		now, err = sqlite.LookAt(t.folder)
		pause = min(2*pause, longestPause)
	}
	if err != nil {
		return fmt.Errorf("cannot confirm the write: %w", err)
	}
	return nil
}

// closeThen is a body that calls a function when it is closed.
type closeThen struct {
	io.ReadCloser

	closed func()
}

func (c closeThen) Close() error {
	defer c.closed()
	return c.ReadCloser.Close() //nolint:wrapcheck // It is the error of the body.
}
