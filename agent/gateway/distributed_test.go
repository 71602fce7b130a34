package gateway

import (
	"encoding/json"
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
)

// TestComponentErrors has a frontend that fails at first, with the messages in Chroma's source.
func TestComponentErrors(t *testing.T) {
	t.Parallel()
	const (
		noMember = "No client found for node: Improbable state: no client found for collection"
		refused  = `Failed to push logs: code: 'The service is currently unavailable', message: "tcp connect error"`
		ofBucket = `Failed to push logs: code: 'Unknown error', message: "storage error: tcp connect error"`
		broken   = `Failed to push logs: code: 'Unknown error', message: "transport error"`
		hung     = `Error executing plan: code: 'The operation was cancelled', message: "Timeout expired", ` +
			`source: tonic::transport::Error(Transport, TimeoutExpired(()))`
	)
	type want struct{ Status, Attempts int }
	for name, tc := range map[string]struct {
		verb    string
		status  int
		message string
		// failures is how many attempts get that answer.
		failures int32
		want     want
	}{
		"WriteWithoutMember":   {"add", 500, noMember, 1, want{200, 2}},
		"WriteNotConnected":    {"delete", 503, refused, 1, want{200, 2}},
		"WriteMayBeStored":     {"add", 503, broken, 1, want{503, 1}},
		"LogLacksBucket":       {"add", 500, ofBucket, 1, want{500, 1}},
		"WriteOfSeveralSteps":  {"fork", 500, noMember, 1, want{500, 1}},
		"TextOfUserIsNoReason": {"add", 400, noMember, 1, want{400, 1}},
		"Read":                 {"query", 503, broken, 1, want{200, 2}},
		"ReadWithOtherError":   {"query", 500, "Database error", 1, want{500, 1}},
		"HungRead":             {"query", 400, hung, 1, want{200, 2}},
		"SlowRead":             {"query", 400, hung, 3, want{400, 2}},
		"HungWrite":            {"delete", 400, hung, 1, want{400, 1}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var attempts atomic.Int32
			frontend := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
				io.Copy(io.Discard, request.Body)
				if request.Method == http.MethodPost && attempts.Add(1) <= tc.failures {
					response.WriteHeader(tc.status)
					json.NewEncoder(response).Encode(map[string]string{"message": tc.message})
				}
			}))
			defer frontend.Close()
			address := &url.URL{Scheme: "http", Host: frontend.Listener.Addr().String()}
			gateway := New(t.Context(), Options{Server: address, HoldTimeout: time.Minute, Distributed: true, Log: slog.New(slog.DiscardHandler)})
			listener := listen(t, "127.0.0.1:0")
			go proxy.Server{}.Serve(t.Context(), listener, gateway)
			got := started{url: "http://" + listener.Addr().String()}.send(t.Context(), "", http.MethodPost, collection+"/"+tc.verb, strings.NewReader("{}"))
			if diff := cmp.Diff(tc.want, want{got.Status, int(attempts.Load())}); diff != "" {
				t.Errorf("%s: -want, +got:\n%s", got.Message, diff)
			}
			if got.Status == tc.status && got.Message != tc.message {
				t.Errorf("want the frontend's message %q, got %q", tc.message, got.Message)
			}
		})
	}
}
