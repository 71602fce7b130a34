package valdstore

import (
	"context"
	"errors"
	"time"
)

// A finalError is not cured by waiting.
type finalError struct{ error }

func (e finalError) Unwrap() error { return e.error }

// repeat calls a function until it succeeds. The patience begins with the first failure.
func repeat(ctx context.Context, patience, pause time.Duration, try func() error) error {
	var deadline time.Time
	for {
		err := try()
		if final, is := errors.AsType[finalError](err); is {
			return final.error
		}
		if deadline.IsZero() {
			deadline = time.Now().Add(patience)
		}
		if err == nil || time.Now().After(deadline) {
			return err
		}
		if err := sleep(ctx, pause); err != nil {
			return err
		}
	}
}

func sleep(ctx context.Context, duration time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(duration):
		return nil
	}
}
