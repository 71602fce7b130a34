package chromaapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/function-chroma/function-chroma/internal/transfer"
)

// Chroma answers 500 for a damaged record, for a damaged collection, and while a component restarts. Only the last
// is worth the wait. These timeouts say how long one collection may fail while the server works.
const singleNodeTimeout, distributedTimeout = 500 * time.Millisecond, 30 * time.Second

// overload matches the errors of a single node that end by themselves.
var overload = regexp.MustCompile(`(?i)locked|busy|timed out`)

// ask sends a request about the whole collection. It gives up early if only this collection fails.
func (r records) ask(ctx context.Context, ask request, into any) error {
	var answer []byte
	var since time.Time
	timeout := singleNodeTimeout
	if r.can.distributed() {
		timeout = distributedTimeout
	}
	if err := r.server.retry(ctx, r.server.config.RetryTimeout, func() (transient bool, err error) {
		if answer, err = r.server.send(ctx, ask); !r.failsAlone(ctx, err) {
			since = time.Time{}
		} else if since.IsZero() {
			since = time.Now()
		}
		return isTransient(err) && (since.IsZero() || time.Since(since) < timeout), err
	}); err != nil {
		return err
	}
	return decode(ask, answer, into)
}

// failsAlone says whether an error comes from a server that works for other collections.
func (r records) failsAlone(ctx context.Context, err error) bool {
	answer, answered := errors.AsType[*statusError](err)
	switch {
	case !answered || answer.status != http.StatusInternalServerError || answer.kind == "":
		return false
	case !r.can.distributed():
		return !overload.MatchString(answer.message)
	}
	r.server.mutex.Lock()
	witnesses := r.server.witnesses
	r.server.mutex.Unlock()
	return slices.ContainsFunc(witnesses, func(other transfer.Collection) bool {
		_, err := r.server.send(ctx, get(pathByID(other)+"/count"))
		return err == nil
	})
}

func (r records) count(ctx context.Context) (count int, err error) {
	err = r.ask(ctx, get(r.path+"/count"), &count)
	return count, err
}

// call sends a request about some records. They are at fault if it fails again between two successful counts.
func (r records) call(ctx context.Context, ask request) (answer json.RawMessage, err error) {
	counted := false
	err = r.server.retry(ctx, r.server.config.RetryTimeout, func() (transient bool, err error) {
		answer, err = r.server.send(ctx, ask)
		if statusOf(err) == http.StatusInternalServerError && isTransient(err) {
			if _, err := r.count(ctx); err != nil {
				return false, err
			}
			answer, err = r.server.send(ctx, ask)
			_, failed := r.server.send(ctx, get(r.path+"/count"))
			counted = failed == nil && statusOf(err) == http.StatusInternalServerError
		}
		return isTransient(err) && !counted, err
	})
	if status := statusOf(err); counted || status == http.StatusBadRequest || status == http.StatusUnprocessableEntity ||
		status == http.StatusNotImplemented {
		return nil, transfer.RecordError{Cause: err}
	}
	return answer, err
}
