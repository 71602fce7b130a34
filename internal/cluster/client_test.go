package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// connect to a server with a timeout; 0 is the client's own.
func connect(t *testing.T, timeout time.Duration, serve http.HandlerFunc) *cluster.Client {
	t.Helper()
	t.Cleanup(fixture.Connect("server", serve))
	client, err := cluster.New(&rest.Config{Host: "http://server", Timeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func pod() *unstructured.Unstructured {
	return &unstructured.Unstructured{Object: map[string]any{"metadata": map[string]any{"namespace": "default", "name": "demo-1"}}}
}

func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func TestHangingServerTimesOut(t *testing.T) {
	requests := map[string]func(context.Context, *cluster.Client) error{
		"Get": func(ctx context.Context, client *cluster.Client) error {
			_, err := client.Get(ctx, cluster.Pod(), "default", "demo-1")
			return err
		},
		"Log": func(ctx context.Context, client *cluster.Client) error {
			_, err := client.Read(ctx, cluster.Log{Pod: pod()})
			return err
		},
	}
	for name, request := range requests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				began := time.Now()
				err := request(t.Context(), connect(t, 0, hang))
				if took := time.Since(began); took != 5*time.Second || exit.CodeOf(err) != exit.TimedOut || !strings.Contains(err.Error(), "within 5s") {
					t.Errorf("want a timeout after 5s, got %v after %s", err, took)
				}
			})
		})
	}
}

func TestProxyErrorIsNotAbsence(t *testing.T) {
	cases := map[string]struct {
		reason, body string
		err          bool
	}{
		"Object": {
			reason: "An object that is not there is no error.",
			body:   `{"kind":"Status","apiVersion":"v1","status":"Failure","reason":"NotFound","code":404,"details":{"name":"demo-1","kind":"persistentvolumeclaims"}}`,
		},
		"Kind": {
			reason: "A kind that is not served can have objects all the same, while the API server starts for example.", body: "404 page not found\n", err: true,
		},
		"Proxy": {reason: "Nor does a proxy know what there is.", body: "<html>Not Found</html>", err: true},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			client := connect(t, 0, func(w http.ResponseWriter, _ *http.Request) {
				if strings.HasPrefix(tc.body, "{") {
					w.Header().Set("Content-Type", "application/json")
				}
				w.WriteHeader(http.StatusNotFound)
				_, _ = io.WriteString(w, tc.body)
			})
			object, err := client.Find(t.Context(), cluster.PersistentVolumeClaim(), "default", "demo-1")
			if (err != nil) != tc.err || object != nil {
				t.Errorf("\n%s\nwant an error: %t, got %v and %v", tc.reason, tc.err, object, err)
			}
		})
	}
}

func TestSilentLogTimesOut(t *testing.T) {
	const timeout = 4 * time.Second
	pieces := func(count int, pause time.Duration) http.HandlerFunc {
		return func(w http.ResponseWriter, r *http.Request) {
			for i := range count {
				_, _ = fmt.Fprintln(w, i)
				w.(http.Flusher).Flush()
				select {
				case <-r.Context().Done():
				case <-time.After(pause):
				}
			}
		}
	}
	cases := map[string]struct {
		reason string
		serve  http.HandlerFunc
		want   string
		code   exit.Code
	}{
		"Slow":  {reason: "A long log may take longer than a request, as long as it comes.", serve: pieces(8, timeout/4), want: "0\n1\n2\n3\n4\n5\n6\n7\n"},
		"Stuck": {reason: "A log that stops in the middle is given up, and what came is there.", serve: pieces(2, time.Minute), want: "0\n", code: exit.TimedOut},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				body, err := connect(t, timeout, tc.serve).Read(t.Context(), cluster.Log{Pod: pod()})
				if err != nil {
					t.Fatal(err)
				}
				got, err := io.ReadAll(body)
				if string(got) != tc.want || exit.CodeOf(err) != tc.code {
					t.Errorf("\n%s\nwant %q and exit code %d, got %q and %v", tc.reason, tc.want, tc.code, got, err)
				}
				if err := body.Close(); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

func TestRefusalBehindProxyHasItsCode(t *testing.T) {
	client := connect(t, 0, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusNotFound)
		_, _ = io.WriteString(w, `{"error":"NotFoundError"}`)
	})
	var refusal cluster.ServerError
	err := client.Call(t.Context(), http.MethodDelete, "/proxy", nil, nil)
	if !errors.As(err, &refusal) || refusal.Code != http.StatusNotFound || !strings.Contains(err.Error(), "NotFoundError") {
		t.Errorf("want the code 404 and the server's words, got %v", err)
	}
}
