package retry

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestOnlyTimeoutsAreRepeated gives run.sh this test program, in which each case plays a cluster test.
func TestOnlyTimeoutsAreRepeated(t *testing.T) {
	type steps []func(*testing.T)
	type result struct {
		// Attempts has the arguments of each attempt.
		Attempts []string
		Passed   bool
	}
	endsWith := func(err error) func(*testing.T) { return func(t *testing.T) { Fatal(t, err) } }
	inCase := func(step func(*testing.T)) func(*testing.T) { return func(t *testing.T) { t.Run("case", step) } }
	timeout := endsWith(fmt.Errorf("%w: no Pod", ErrTimeout))
	wrong := func(t *testing.T) { t.Error("49 of 50 records") }
	wrongLater := func(t *testing.T) { t.Cleanup(func() { wrong(t) }) }
	noCluster := func(*testing.T) { Schedule(All, ErrTimeout) }
	noList := func(t *testing.T) { t.Setenv("E2E_TIMEOUTS", t.TempDir()) }
	once, twice := []string{""}, []string{"", "E2E_CI=" + t.Name()}
	cases := map[string]struct {
		first, second steps
		want          result
	}{
		"Passes":             {nil, nil, result{once, true}},
		"Timeout":            {steps{timeout}, nil, result{twice, true}},
		"TimeoutsInCases":    {steps{inCase(timeout), inCase(timeout)}, nil, result{twice, true}},
		"TimeoutOfStart":     {steps{noCluster}, nil, result{[]string{"", ""}, true}},
		"TimeoutTwice":       {steps{timeout}, steps{timeout}, result{twice, false}},
		"WrongSecondAttempt": {steps{timeout}, steps{wrong}, result{twice, false}},
		"WrongData":          {steps{wrong}, nil, result{once, false}},
		"RequestTimesOut":    {steps{endsWith(context.DeadlineExceeded)}, nil, result{once, false}},
		"OnlySameWords":      {steps{endsWith(errors.New(ErrTimeout.Error()))}, nil, result{once, false}},
		"WrongBeforeTimeout": {steps{wrong, timeout}, nil, result{once, false}},
		"WrongInCleanup":     {steps{wrongLater, timeout}, nil, result{once, false}},
		"WrongInParent":      {steps{inCase(timeout), wrong}, nil, result{once, false}},
		"WrongInOtherCase":   {steps{inCase(timeout), inCase(wrong)}, nil, result{once, false}},
		"Crash":              {steps{inCase(timeout), func(*testing.T) { panic("crash") }}, nil, result{once, false}},
		"ListIsNotWritable":  {steps{noList, timeout}, nil, result{once, false}},
	}
	const variable, attempt = "RETRY_CASE", "attempt:"
	if tc, plays := cases[os.Getenv(variable)]; plays {
		fmt.Fprintln(os.Stdout, attempt, strings.Join(flag.Args(), " "))
		all := tc.first
		if os.Getenv("E2E_TIMEOUTS") == "" {
			all = tc.second
		}
		for _, step := range all {
			step(t)
		}
		return
	}
	only := "-test.run=^" + t.Name() + "$"
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			t.Setenv(variable, name)
			output, err := exec.CommandContext(t.Context(), "./run.sh", os.Args[0], only).CombinedOutput()
			got := result{Passed: err == nil}
			for line := range strings.Lines(string(output)) {
				if arguments, found := strings.CutPrefix(line, attempt); found {
					got.Attempts = append(got.Attempts, strings.TrimSpace(arguments))
				}
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s", diff, output)
			}
		})
	}
}
