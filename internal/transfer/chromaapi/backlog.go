package chromaapi

import (
	"context"
	"errors"
	"fmt"

	"github.com/function-chroma/function-chroma/internal/intake"
	"github.com/function-chroma/function-chroma/internal/transfer"
)

// afterCompactor holds a write of large records as the gateway does, because a copy or a restore can bypass it.
func (r records) afterCompactor(ctx context.Context, all []transfer.Record, write func() error) error {
	done, err := r.admit(ctx, all)
	switch {
	case errors.Is(err, intake.ErrBacklog):
		return fmt.Errorf("%w. To see why, run kubectl chroma status", err)
	case errors.As(err, new(intake.BatchError)): // The engine then sends fewer records.
		return fmt.Errorf("%w: %w", transfer.ErrTooLarge, err)
	case err != nil:
		return err
	}
	outcome := intake.Stored
	switch err = write(); {
	case errors.Is(err, transfer.ErrTooLarge):
		outcome = intake.Refused
	case err != nil:
		outcome = intake.Unknown
	}
	done(outcome)
	return err
}

func (r records) admit(ctx context.Context, all []transfer.Record) (done func(intake.Outcome), err error) {
	text := 0
	for _, record := range all {
		text += textSize(record)
	}
	r.server.admitting.Lock()
	defer r.server.admitting.Unlock()
	if err := r.pace(ctx, len(all)); err != nil {
		return nil, err
	}
	err = r.server.retry(ctx, r.server.config.RetryTimeout, func() (transient bool, err error) {
		done, err = r.server.backlogs.Admit(r.path, intake.WriteOf(len(all), text), progressReader{ctx, r})
		return errors.Is(err, intake.ErrBacklog), err
	})
	return done, err
}

// A progressReader answers about the collection of one write.
type progressReader struct {
	ctx     context.Context //nolint:containedctx // It lives for one call.
	records records
}

func (p progressReader) Progress() (progress intake.Progress, _ error) {
	ask := get(p.records.path + "/indexing_status")
	answer, err := p.records.server.send(p.ctx, ask)
	switch {
	case isAbsent(err):
		return progress, intake.ErrGone
	case err == nil:
		err = decode(ask, answer, &progress)
	}
	return progress, err
}

// Description is only for writes with keys.
func (progressReader) Description() (intake.Description, error) {
	return intake.Description{}, errors.ErrUnsupported
}
