package gateway

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/proxy/share"
	"github.com/function-chroma/function-chroma/internal/intake"
)

// TestComponentErrors has a frontend that fails once, with the messages in Chroma's source.
func TestComponentErrors(t *testing.T) {
	t.Parallel()
	const (
		noMember = "No client found for node: Improbable state: no client found for collection"
		refused  = `Failed to push logs: code: 'The service is currently unavailable', message: "tcp connect error"`
		ofBucket = `Failed to push logs: code: 'Unknown error', message: "storage error: tcp connect error"`
		broken   = `Failed to push logs: code: 'Unknown error', message: "transport error"`
	)
	record := func(size int) string {
		return `{"ids": ["a", "b"], "embeddings": [[1], [2]], "documents": null, "metadatas": [null, {"k": "` + strings.Repeat("x", size) + `"}]}`
	}
	type want struct{ Status, Attempts int }
	for name, tc := range map[string]struct {
		verb, body string
		status     int
		message    string
		want       want
	}{
		"WriteWithoutMember":   {"add", "{}", 500, noMember, want{200, 2}},
		"WriteNotConnected":    {"delete", "{}", 503, refused, want{200, 2}},
		"WriteMayBeStored":     {"add", "{}", 503, broken, want{503, 1}},
		"LogLacksBucket":       {"add", "{}", 500, ofBucket, want{500, 1}},
		"UnknownKeyFirst":      {"add", `{"x": {"y": [1]}, ` + record(9_000_000)[1:], 200, "", want{400, 0}},
		"FieldsAsList":         {"add", `[["a"], [[1]], ["` + strings.Repeat("x", 9_000_000) + `"], null]`, 200, "", want{400, 0}},
		"WriteOfSeveralSteps":  {"fork", "{}", 500, noMember, want{500, 1}},
		"TextOfUserIsNoReason": {"add", "{}", 400, noMember, want{400, 1}},
		"Read":                 {"query", "{}", 503, broken, want{200, 2}},
		"ReadWithOtherError":   {"query", "{}", 500, "Database error", want{500, 1}},
		"LargestRecord":        {"add", record(intake.LargestRecord - 20), 200, "", want{200, 1}},
		"LargeRecord":          {"upsert", record(9_000_000), 200, "", want{400, 0}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var attempts atomic.Int32
			frontend := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
				io.Copy(io.Discard, request.Body)
				if request.Method == http.MethodPost && attempts.Add(1) == 1 {
					response.WriteHeader(tc.status)
					json.NewEncoder(response).Encode(map[string]string{"message": tc.message})
				}
			}))
			defer frontend.Close()
			address := &url.URL{Scheme: "http", Host: frontend.Listener.Addr().String()}
			gateway := New(t.Context(), Options{Server: address, HoldTimeout: time.Minute, Distributed: true, Log: slog.New(slog.DiscardHandler)})
			listener := listen(t, "127.0.0.1:0")
			go proxy.Server{}.Serve(t.Context(), listener, gateway)
			got := started{url: "http://" + listener.Addr().String()}.send(t.Context(), "", http.MethodPost, collection+"/"+tc.verb, strings.NewReader(tc.body))
			if diff := cmp.Diff(tc.want, want{got.Status, int(attempts.Load())}); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", got.Message, diff)
			}
			if got.Status == tc.status && got.Message != tc.message {
				t.Errorf("want the frontend's message %q, got %q", tc.message, got.Message)
			}
		})
	}
}

func TestUncheckedWriteCountsAsFull(t *testing.T) {
	t.Parallel()
	h := &holder{distributed: true, server: &presence{}, requests: share.NewPool(1), anonymous: share.NewPool(1)} // It has no memory for bodies.
	h.metrics = newMetrics(h)
	request := httptest.NewRequestWithContext(t.Context(), http.MethodPost, collection+"/add", strings.NewReader("{}"))
	if _, err := h.RoundTrip(request); !errors.Is(err, errFull) { //nolint:bodyclose // A refusal has no response.
		t.Fatalf("want %v, got %v", errFull, err)
	}
	response := httptest.NewRecorder()
	(&Gateway{metrics: h.metrics}).Metrics().ServeHTTP(response, request)
	if want := `chroma_gateway_hold_duration_seconds_count{result="full"} 1`; !strings.Contains(response.Body.String(), want) {
		t.Errorf("want %s in:\n%s", want, response.Body)
	}
}

// Chroma's Python client chooses its exception by the name of the error, and not by the status.
func TestBacklogErrorsHaveChromasNames(t *testing.T) {
	t.Parallel()
	for cause, want := range map[error]string{
		intake.ErrBacklog: "429 RateLimitError",
		intake.BatchError{Text: 27 << 20, Limit: 16 << 20, Fitting: 5}: "413 BatchSizeExceededError",
	} {
		response := httptest.NewRecorder()
		(&holder{}).refuse(response, cause)
		var body struct{ Error string }
		if err := json.Unmarshal(response.Body.Bytes(), &body); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, fmt.Sprint(response.Code, " ", body.Error)); diff != "" {
			t.Errorf("%v: -want, +got:\n%s", cause, diff)
		}
	}
}
