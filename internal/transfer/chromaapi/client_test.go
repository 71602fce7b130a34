package chromaapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRetriesTimeoutOfComponent(t *testing.T) {
	// The frontend of 93652ec answered this while the Node of the log or of the sysdb had no power.
	const timeout = `code: 'The operation was cancelled', message: "Timeout expired", ` +
		`source: tonic::transport::Error(Transport, TimeoutExpired(()))`
	for message, want := range map[string]bool{
		"Failed to push logs: " + timeout: true,
		"Grpc error: " + timeout:          true,
		"Tonic error: " + timeout:         true,
		"Invalid name: Timeout expired":   false,
	} {
		var answered atomic.Bool
		frontend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			if !answered.Swap(true) {
				http.Error(w, fmt.Sprintf(`{"error":"ChromaError","message":%q}`, message), http.StatusBadRequest)
			}
		}))
		err := New(Config{URL: frontend.URL}).call(t.Context(), get("/tenants/acme"), nil)
		frontend.Close()
		if diff := cmp.Diff(want, err == nil); diff != "" {
			t.Errorf("%s: success: -want, +got:\n%s", message, diff)
		}
	}
}
