package restore

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

func TestOnlyLaterRunsOutlastStore(t *testing.T) {
	internal, password := errors.New("internal error"), errors.New("wrong password")
	type run struct {
		Took time.Duration
		Err  error
	}
	for name, tc := range map[string]struct {
		cause error
		lasts time.Duration
		want  []run
	}{
		"Works":         {want: []run{{}}},
		"ShortOutage":   {internal, time.Minute, []run{{0, internal}, {time.Minute, nil}}},
		"LongOutage":    {internal, 5 * time.Minute, []run{{0, internal}, {longestOutage, internal}, {time.Minute, nil}}},
		"WrongPassword": {password, time.Hour, []run{{0, password}, {0, password}}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				folder, end := t.TempDir(), time.Now().Add(tc.lasts)
				request := func() error {
					if time.Now().Before(end) {
						return tc.cause
					}
					return nil
				}
				var got []run
				for range tc.want {
					began := time.Now()
					err := outlastStore(t.Context(), folder, request, func(err error) bool { return errors.Is(err, internal) })
					got = append(got, run{time.Since(began), err})
				}
				if diff := cmp.Diff(tc.want, got, cmpopts.EquateErrors()); diff != "" {
					t.Errorf("-want, +got:\n%s", diff)
				}
			})
		})
	}
}
