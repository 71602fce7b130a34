package proxy_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/internal/intake"
)

// TestFrontendGetsOnlyIndexableWrites has a frontend that stores a write once it has all of the body, as the real one does.
// Chroma's Python client chooses its exception by the name of the error.
func TestFrontendGetsOnlyIndexableWrites(t *testing.T) {
	t.Parallel()
	text := func(size int) string { return `"` + strings.Repeat("x", size) + `"` }
	records := func(first, second int) string {
		return `{"ids":["a","b"],"embeddings":[[1],[2]],"documents":null,"metadatas":[{"k":` + text(first) + `},{"k":` + text(second) + `}]}`
	}
	const collection, refused = "/00000000-0000-0000-0000-000000000001", "400 InvalidArgumentError, 0 stored"
	for name, test := range map[string]struct{ path, body, want string }{
		"LargestRecord":    {collection + "/add", records(0, intake.LargestRecord-20), "200 , 1 stored"},
		"LargeRecord":      {collection + "/upsert", records(0, 9_000_000), refused},
		"UnknownKeyFirst":  {collection + "/add", `{"x": {"y": [1]}, ` + records(0, 9_000_000)[1:], refused},
		"FieldsAsList":     {collection + "/add", `[["a"], [[1]], [` + text(9_000_000) + `], null]`, refused},
		"LargeBatch":       {collection + "/update", records(3<<20, 3<<20), "413 BatchSizeExceededError, 0 stored"},
		"LargeDescription": {"", `{"name":"abc","metadata":{"k":` + text(intake.LargestDescription) + `}}`, refused},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var stored atomic.Int32
			frontend := httptest.NewServer(http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
				if _, err := io.Copy(io.Discard, request.Body); err == nil && request.Method == http.MethodPost {
					stored.Add(1)
				}
				fmt.Fprint(response, "{}")
			}))
			to, _ := url.Parse(frontend.URL)
			handler := proxy.NewForFrontend(to, nil, func() int { return 5 << 20 })
			listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			go proxy.Server{}.Serve(t.Context(), listener, handler)
			request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost,
				"http://"+listener.Addr().String()+"/api/v2/tenants/acme/databases/shop/collections"+test.path, strings.NewReader(test.body))
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()
			frontend.Close()
			var answer struct{ Error string }
			err = json.NewDecoder(response.Body).Decode(&answer)
			if diff := cmp.Diff(test.want, fmt.Sprintf("%d %s, %d stored", response.StatusCode, answer.Error, stored.Load())); diff != "" || err != nil {
				t.Errorf("%v: -want, +got:\n%s", err, diff)
			}
		})
	}
}
