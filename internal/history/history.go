// Package history has the request and the answer of the agent's route /history, which the agent and the plugin share.
//
// The answer has one Line of JSON after another. Counting can take minutes, so lines with the progress keep the connection alive. The
// status of the response is sent first, so only the last line tells whether the answer is complete.
package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"time"

	"github.com/function-chroma/function-chroma/internal/report"
)

// A Query says which writes to count.
type Query struct {
	// Since and Until include their seconds. Zero: no limit.
	Since, Until time.Time
	// Interval has whole seconds. Intervals begin at multiples of it since 1970.
	Interval time.Duration
	// Tenant and Collection are names. Empty: all of them.
	Tenant, Collection string
}

// Encode the query for a URL.
func (q Query) Encode() string {
	values := url.Values{"interval": {q.Interval.String()}}
	for name, at := range map[string]time.Time{"since": q.Since, "until": q.Until} {
		if !at.IsZero() {
			values.Set(name, at.UTC().Format(time.RFC3339))
		}
	}
	for name, value := range map[string]string{"tenant": q.Tenant, "collection": q.Collection} {
		if value != "" {
			values.Set(name, value)
		}
	}
	return values.Encode()
}

// ParseQuery of a URL. The default interval is an hour.
func ParseQuery(encoded string) (Query, error) {
	values, err := url.ParseQuery(encoded)
	if err != nil {
		return Query{}, fmt.Errorf("cannot read the query: %w", err)
	}
	q := Query{Interval: time.Hour, Tenant: values.Get("tenant"), Collection: values.Get("collection")}
	q.Since, err = parseTime(values, "since")
	if err != nil {
		return Query{}, err
	}
	q.Until, err = parseTime(values, "until")
	if err != nil {
		return Query{}, err
	}
	if values.Has("interval") {
		q.Interval, err = time.ParseDuration(values.Get("interval"))
		if err != nil || !IsInterval(q.Interval) {
			return Query{}, errors.New("interval must be " + IntervalRule)
		}
	}
	if !q.Until.IsZero() && q.Until.Before(q.Since) {
		return Query{}, errors.New("until must not be before since")
	}
	return q, nil
}

func parseTime(values url.Values, name string) (time.Time, error) {
	if !values.Has(name) {
		return time.Time{}, nil
	}
	at, err := time.Parse(time.RFC3339, values.Get(name))
	if at = at.UTC().Truncate(time.Second); err != nil || at.Year() < 0 || at.Year() > 9999 {
		return time.Time{}, fmt.Errorf("%s must be a time like 2026-12-18T09:41:07Z", name)
	}
	return at, nil
}

// IntervalRule says which durations IsInterval accepts.
const IntervalRule = "a positive duration in whole seconds, like 1s, 5m or 24h"

// IsInterval says whether writes can be counted in intervals of this length. The log has their times to the second.
func IsInterval(length time.Duration) bool { return length > 0 && length%time.Second == 0 }

// A Line of the answer has one of its fields. Readers skip lines that they do not know.
type Line struct {
	Progress *Progress        `json:"progress,omitempty"`
	Activity *report.Activity `json:"activity,omitempty"`
	End      *End             `json:"end,omitempty"`
}

// Progress of a count.
type Progress struct {
	// Waiting says that another count is running. The agent runs one at a time.
	Waiting bool `json:"waiting,omitempty"`
	// Done is how many of the Total collections are counted. A Total of 0 is unknown.
	Done  int `json:"done"`
	Total int `json:"total"`
}

// End is the last line of an answer.
type End struct {
	// Error says why the counts are incomplete. Empty: they are complete.
	Error string `json:"error,omitempty"`
}

// ErrTruncated says that an answer has no last line.
var ErrTruncated = errors.New("the answer ended before the count was complete")

// Read an answer. It returns counts only if they are complete.
func Read(answer io.Reader, progress func(Progress)) ([]report.Activity, error) {
	var found []report.Activity
	for lines := json.NewDecoder(answer); ; {
		line := Line{}
		switch err := lines.Decode(&line); {
		case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
			return nil, ErrTruncated
		case err != nil:
			return nil, fmt.Errorf("cannot read the answer: %w", err)
		case line.End != nil && line.End.Error != "":
			return nil, errors.New(line.End.Error)
		case line.End != nil:
			return found, nil
		case line.Activity != nil:
			found = append(found, *line.Activity)
		case line.Progress != nil:
			progress(*line.Progress)
		}
	}
}
