package retry

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

type slowDownError struct{ error }

func (slowDownError) RetryAfter() time.Duration { return 7 * time.Second }

func TestDo(t *testing.T) {
	const s = time.Second
	down, refused := errors.New("down"), errors.New("refused")
	growing := Policy{Timeout: 10 * s, Pause: s, MaxPause: 4 * s}
	type result struct {
		// Attempts has the second in which each began.
		Attempts []int
		Notices  int
		Err      error
	}
	for name, tc := range map[string]struct {
		policy         Policy
		takes, context time.Duration
		// The last of the answers repeats.
		answers []error
		want    result
	}{
		"Success":     {growing, 0, time.Hour, []error{down, nil}, result{[]int{0, 1}, 0, nil}},
		"Permanent":   {growing, 0, time.Hour, []error{down, refused}, result{[]int{0, 1}, 0, refused}},
		"Timeout":     {growing, 0, time.Hour, []error{down}, result{[]int{0, 1, 3, 7, 11}, 2, down}},
		"NoTimeout":   {Policy{Pause: s}, 0, time.Hour, []error{down}, result{[]int{0}, 0, down}},
		"Constant":    {Policy{Timeout: 3 * s, Pause: s}, 0, time.Hour, []error{down}, result{[]int{0, 1, 2, 3}, 3, down}},
		"LongAttempt": {growing, 60 * s, time.Hour, []error{down}, result{[]int{0, 61}, 0, down}},
		"RetryAfter":  {growing, 0, time.Hour, []error{fmt.Errorf("%w", slowDownError{down}), down, nil}, result{[]int{0, 7, 9}, 0, nil}},
		"EndInPause":  {growing, 0, 2 * s, []error{down}, result{[]int{0, 1}, 0, context.DeadlineExceeded}},
		"EndBefore":   {growing, 0, 0, []error{down}, result{[]int{0}, 0, context.DeadlineExceeded}},
		"LateSuccess": {growing, 2 * s, s, []error{nil}, result{[]int{0}, 0, nil}},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), tc.context)
			defer cancel()
			got, began := result{}, time.Now()
			tc.policy.Waiting = func(error) { got.Notices++ }
			got.Err = tc.policy.Do(ctx, func() (bool, error) {
				err := tc.answers[min(len(got.Attempts), len(tc.answers)-1)]
				got.Attempts = append(got.Attempts, int(time.Since(began)/s))
				time.Sleep(tc.takes)
				return !errors.Is(err, refused), err
			})
			if diff := cmp.Diff(tc.want, got, cmpopts.EquateErrors()); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", name, diff)
			}
		})
	}
}
