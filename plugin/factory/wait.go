package factory

import (
	"context"
	"errors"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Wait for something, and say what for. A timeout of 0 is no limit. A read that fails is repeated if it can succeed later.
func (f Factory) Wait(ctx context.Context, timeout time.Duration, what string, holds func(context.Context) (bool, error)) error {
	return f.Watch(ctx, timeout, what, func(ctx context.Context) (string, bool, error) {
		done, err := holds(ctx)
		return "waiting for " + what, done, err
	})
}

// Watch is Wait, but prints the current state when it changes.
func (f Factory) Watch(ctx context.Context, timeout time.Duration, what string, read func(context.Context) (state string, done bool, err error)) error {
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	progress := terminal.NewProgress(f.Streams.ErrOut, time.Now())
	err := wait.PollUntilContextCancel(ctx, time.Second, true, func(ctx context.Context) (bool, error) {
		state, done, err := read(ctx)
		switch {
		case done, ctx.Err() != nil:
			return done, nil
		case err != nil && !IsTransient(err):
			return false, err
		case err != nil:
			state = "trying again: " + err.Error()
		}
		progress.Tell(time.Now(), state)
		return false, nil
	})
	switch {
	case err == nil || ctx.Err() == nil:
		return err
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return exit.Errorf(exit.TimedOut, "timed out waiting for %s", what)
	}
	return exit.Errorf(exit.Error, "interrupted while waiting for %s", what)
}

// IsTransient tells whether the same request can succeed later: the connection broke, or the API server is busy. After
// such an error it is unknown whether a write was done.
func IsTransient(err error) bool {
	if code := exit.CodeOf(err); code != exit.Error {
		return code == exit.TimedOut
	}
	var status apierrors.APIStatus
	if !errors.As(err, &status) {
		return true
	}
	code := status.Status().Code
	return code >= http.StatusInternalServerError || code == http.StatusTooManyRequests
}
