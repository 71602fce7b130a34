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

// TestComponentErrors has a frontend that fails once, with the messages in Chroma's source.
func TestComponentErrors(t *testing.T) {
	t.Parallel()
	const (
		noMember = "No client found for node: Improbable state: no client found for collection"
		refused  = `Failed to push logs: code: 'The service is currently unavailable', message: "tcp connect error"`
		ofBucket = `Failed to push logs: code: 'Unknown error', message: "storage error: tcp connect error"`
		broken   = `Failed to push logs: code: 'Unknown error', message: "transport error"`
	)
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
		"WriteOfSeveralSteps":  {"fork", "{}", 500, noMember, want{500, 1}},
		"TextOfUserIsNoReason": {"add", "{}", 400, noMember, want{400, 1}},
		"Read":                 {"query", "{}", 503, broken, want{200, 2}},
		"ReadWithOtherError":   {"query", "{}", 500, "Database error", want{500, 1}},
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
