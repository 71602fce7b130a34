// Package retry repeats an attempt whose failure can end by itself.
package retry

import (
	"cmp"
	"context"
	"errors"
	"math"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// A Policy says how long and how often to retry.
type Policy struct {
	// Timeout begins with the first failure, so that a long attempt gets a retry too. It interrupts no attempt.
	Timeout time.Duration
	// Pause doubles after each failure until it reaches MaxPause. Without MaxPause, it is constant.
	Pause, MaxPause time.Duration
	// Waiting can be nil. It gets each failure once the pause has stopped growing.
	Waiting func(cause error)
}

// A throttledError comes from a server that asks for a longer pause.
type throttledError interface {
	error
	RetryAfter() time.Duration
}

// Do calls attempt at least once, and again while it returns a transient error. It returns the last error, or that of
// the context if its end prevents a retry.
func (p Policy) Do(ctx context.Context, attempt func() (transient bool, err error)) error {
	var last error
	var deadline time.Time
	backoff := wait.Backoff{Duration: p.Pause, Factor: 2, Steps: math.MaxInt, Cap: max(p.Pause, p.MaxPause)}
	pause := wait.DelayFunc(func() time.Duration {
		next := backoff.Step()
		if next == backoff.Cap && p.Waiting != nil {
			p.Waiting(last)
		}
		if throttled, is := errors.AsType[throttledError](last); is {
			return max(next, throttled.RetryAfter())
		}
		return next
	})
	const immediate, sliding = true, true
	ended := pause.Until(ctx, immediate, sliding, func(context.Context) (done bool, _ error) {
		var transient bool
		if transient, last = attempt(); last == nil || !transient {
			return true, nil
		}
		if deadline.IsZero() {
			deadline = time.Now().Add(p.Timeout)
		}
		return !time.Now().Before(deadline), ctx.Err()
	})
	return cmp.Or(ended, last)
}
