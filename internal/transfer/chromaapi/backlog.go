package chromaapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	"github.com/function-chroma/function-chroma/internal/intake"
	"github.com/function-chroma/function-chroma/internal/transfer"
)

// awaitCompactor holds a write of large records as the gateway does, because a copy or a restore can bypass it. Without
// an error, the caller must call done with the result of the write.
func (r records) awaitCompactor(ctx context.Context, all []transfer.Record) (done func(error), err error) {
	text := 0
	for _, record := range all {
		text += textSize(record)
	}
	r.server.admitting.Lock()
	defer r.server.admitting.Unlock()
	var finish func(intake.Outcome)
	if err := r.server.retry(ctx, r.server.config.RetryTimeout, func() (transient bool, err error) {
		finish, err = r.server.backlogs.Admit(r.path, intake.WriteOf(len(all), text), indexing{ctx, r})
		return true, err
	}); errors.Is(err, intake.ErrBacklog) {
		return nil, fmt.Errorf("%w. To see why the compactor does not index it, run kubectl chroma status", err)
	} else if err != nil {
		return nil, err
	}
	return func(failure error) {
		switch status := statusOf(failure); {
		case failure == nil:
			finish(intake.Stored)
		case status > 0 && status < http.StatusInternalServerError:
			finish(intake.Refused)
		default:
			finish(intake.Unknown)
		}
	}, nil
}

// indexing answers about the collection of one write.
type indexing struct {
	ctx context.Context //nolint:containedctx // It lives for one call.
	of  records
}

func (i indexing) Progress() (progress intake.Progress, _ error) {
	ask := get(i.of.path + "/indexing_status")
	answer, err := i.of.server.send(i.ctx, ask)
	switch {
	case isAbsent(err):
		return progress, intake.ErrGone
	case err == nil:
		err = decode(ask, answer, &progress)
	}
	return progress, err
}

// Description is only for writes with keys.
func (indexing) Description() (intake.Description, error) {
	return intake.Description{}, errors.ErrUnsupported
}
