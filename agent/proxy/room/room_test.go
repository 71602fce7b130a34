package room

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/brake"
)

// A script answers exactly as told, which no real volume can be made to do. test/agent has the real server.
type script struct {
	// refusals come before the first success, and have this status and text.
	refusals, status int
	text             string
	hasNoBrake       bool
	hasNoRoom        bool

	bodies []string
}

func (s *script) RoundTrip(request *http.Request) (*http.Response, error) {
	body, err := io.ReadAll(request.Body)
	if s.bodies = append(s.bodies, string(body)); len(s.bodies) > s.refusals {
		return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, err
	}
	return &http.Response{StatusCode: s.status, Body: io.NopCloser(strings.NewReader(s.text))}, err
}

func (s *script) MayRefuse() bool { return !s.hasNoBrake }

func (s *script) MakeRoom(_ context.Context, demand brake.Demand) bool {
	return !s.hasNoRoom && demand.Records == 2
}

func TestRefusedWriteIsRepeated(t *testing.T) {
	const body, failed = `{"ids":["a","b"]}`, http.StatusInternalServerError
	refusal := brake.Message("apps/demo-1")
	for name, tc := range map[string]struct {
		script   script
		memory   int64
		attempts int
		answer   string
	}{
		"Accepted":      {attempts: 1},
		"RoomIsMade":    {script: script{refusals: 2, status: failed, text: refusal}, attempts: 3},
		"NoRoom":        {script: script{refusals: 1, status: failed, text: refusal, hasNoRoom: true}, attempts: 1, answer: refusal},
		"AlwaysRefused": {script: script{refusals: 99, status: failed, text: refusal}, attempts: mostAttempts, answer: refusal},
		"OtherError":    {script: script{refusals: 1, status: failed, text: "disk I/O error"}, attempts: 1, answer: "disk I/O error"},
		"QuotedRefusal": {script: script{refusals: 1, status: http.StatusBadRequest, text: refusal}, attempts: 1, answer: refusal},
		"NoBrakeYet":    {script: script{refusals: 1, status: failed, text: refusal, hasNoBrake: true}, attempts: 1, answer: refusal},
		"NoMemory":      {script: script{refusals: 1, status: failed, text: refusal}, memory: 1, attempts: 1, answer: refusal},
	} {
		t.Run(name, func(t *testing.T) {
			transport := NewTransport(&tc.script, func(*http.Request) bool { return true }, &tc.script)
			if tc.memory > 0 {
				transport.memory.Most = tc.memory
			}
			response, err := transport.RoundTrip(httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/", strings.NewReader(body)))
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			answer, err := io.ReadAll(response.Body)
			want := []any{slices.Repeat([]string{body}, tc.attempts), tc.answer, int64(0), nil}
			if diff := cmp.Diff(want, []any{tc.script.bodies, string(answer), transport.memory.Used(), err}); diff != "" {
				t.Errorf("bodies, answer, memory and error: -want, +got:\n%s", diff)
			}
		})
	}
}
