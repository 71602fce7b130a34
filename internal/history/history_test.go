package history

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/report"
)

func TestParseQuery(t *testing.T) {
	at := time.Date(2026, 12, 18, 9, 41, 7, 0, time.UTC)
	cases := map[string]struct {
		query string
		want  Query
		err   string
	}{
		"Default": {want: Query{Interval: time.Hour}},
		"All": {
			query: "since=2026-12-18T10:41:07%2B01:00&until=2026-12-18T09:41:07Z&interval=5m&collection=a%26b",
			want:  Query{Since: at, Until: at, Interval: 5 * time.Minute, Collection: "a&b"},
		},
		"Since":     {query: "since=yesterday", err: "since must be a time like 2026-12-18T09:41:07Z"},
		"Until":     {query: "until=", err: "until must be a time like 2026-12-18T09:41:07Z"},
		"Backwards": {query: "since=2026-12-18T09:41:07Z&until=2026-12-18T09:41:06Z", err: "until must not be before since"},
		"Zero":      {query: "interval=0s", err: "interval must be " + IntervalRule},
		"Fraction":  {query: "interval=1500ms", err: "interval must be " + IntervalRule},
		"Escape":    {query: "collection=%zz", err: `cannot read the query: invalid URL escape "%zz"`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got, err := ParseQuery(tc.query)
			message := ""
			if err != nil {
				message = err.Error()
			}
			if diff := cmp.Diff([]any{tc.want, tc.err}, []any{got, message}); diff != "" {
				t.Errorf("ParseQuery(%q): -want, +got:\n%s", tc.query, diff)
			}
		})
	}
}

func FuzzQuerySurvivesEncoding(f *testing.F) {
	f.Add("since=2026-12-18T10:41:07.5%2B01:00&until=9999-12-31T23:59:59Z&interval=90s&collection=a%26since%3D1+%00")
	f.Add("until=9999-12-31T23:59:59-01:00")
	f.Fuzz(func(t *testing.T, encoded string) {
		want, err := ParseQuery(encoded)
		if err != nil {
			return
		}
		got, err := ParseQuery(want.Encode())
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%q: %v, -want, +got:\n%s", want.Encode(), err, diff)
		}
	})
}

func TestReadNoticesEveryTruncation(t *testing.T) {
	const answer = `{"progress":{"done":0,"total":1}}
{"newer":1}
{"activity":{"collection":"books","deleted":2}}
{"end":{}}`
	for length := range len(answer) {
		if got, err := Read(strings.NewReader(answer[:length]), func(Progress) {}); got != nil || !errors.Is(err, ErrTruncated) {
			t.Errorf("%q: want only an error, got %v, %v", answer[:length], got, err)
		}
	}
	got, err := Read(strings.NewReader(answer), func(Progress) {})
	if diff := cmp.Diff([]report.Activity{{Collection: "books", Deleted: 2}}, got); err != nil || diff != "" {
		t.Errorf("the whole answer: %v, -want, +got:\n%s", err, diff)
	}
}
