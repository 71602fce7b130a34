//go:build tools

package applications

import (
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/test/support/server"
)

// The gateway refuses writes like this only in front of distributed Chroma, so a proxy repeats its answers here.
func TestPythonClientKnowsRefusals(t *testing.T) {
	const script = `
import chromadb, sys
try:
    chromadb.HttpClient(sys.argv[1]).get_or_create_collection("books").add(ids=["a"], embeddings=[[1, 0]])
except chromadb.errors.ChromaError as error:
    print(type(error).__name__, error)
`
	chroma, err := url.Parse(server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: t.TempDir()}).URL)
	if err != nil {
		t.Fatal(err)
	}
	for status, want := range map[int]string{
		http.StatusTooManyRequests: "RateLimitError The advice.\n", http.StatusRequestEntityTooLarge: "BatchSizeExceededError The advice.\n",
	} {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if strings.HasSuffix(r.URL.Path, "/add") {
				proxy.Refuse(w, status, "The advice.")
				return
			}
			httputil.NewSingleHostReverseProxy(chroma).ServeHTTP(w, r)
		}))
		command := exec.CommandContext(t.Context(), os.Getenv("PYTHON"), "-c", script, proxy.URL)
		command.Stderr = t.Output()
		got, err := command.Output()
		proxy.Close()
		if diff := cmp.Diff(want, string(got)); diff != "" || err != nil {
			t.Errorf("status %d: got the error %v. -want, +got:\n%s", status, err, diff)
		}
	}
}
