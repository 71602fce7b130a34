package cluster_test

import (
	"bufio"
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
)

// inPod puts a server behind port 8000 of a Pod.
func inPod(t *testing.T, server *httptest.Server) (*cluster.Client, *unstructured.Unstructured) {
	t.Helper()
	api, pod := fakeapi.New(), &unstructured.Unstructured{}
	t.Cleanup(api.Close)
	t.Cleanup(server.Close)
	api.Chroma = func(string) string { return server.Listener.Addr().String() }
	client, err := cluster.New(&rest.Config{Host: api.URL, BearerToken: "of-kubernetes", Timeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	pod.SetName("demo-1")
	return client, pod
}

func TestConnectSendsOnlyTheTokenOfThePod(t *testing.T) {
	var got []string
	client, pod := inPod(t, httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		got = append(got, r.URL.Path, r.Header.Get("Token"), r.Header.Get("Authorization"))
	})))
	to := cluster.Endpoint{Pod: pod, Port: 8000, Scheme: "https", Path: "/api"}
	server, err := client.WithHeader("Token", "of-chroma").Connect(t.Context(), to)
	if err == nil {
		err = server.Call(t.Context(), http.MethodGet, "/version", nil, nil)
	}
	if diff := cmp.Diff([]string{"/api/version", "of-chroma", ""}, got); diff != "" || err != nil {
		t.Errorf("%v: -want, +got:\n%s", err, diff)
	}
}

func TestForwardNotesBrokenConnection(t *testing.T) {
	client, pod := inPod(t, httptest.NewServer(http.NotFoundHandler()))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	output, out := io.Pipe()
	defer output.Close()
	go func() { out.CloseWithError(client.Forward(ctx, pod, "127.0.0.1", "0:8000", out, out)) }()
	lines := bufio.NewScanner(output)
	if !lines.Scan() { // Forwarding from ADDRESS -> 8000
		t.Fatal(lines.Err())
	}
	connection, err := (&net.Dialer{}).DialContext(ctx, "tcp", strings.Fields(lines.Text())[2])
	if err != nil {
		t.Fatal(err)
	}
	lines.Scan() // Handling connection for PORT
	_ = connection.(*net.TCPConn).SetLinger(0)
	_ = connection.Close()
	if lines.Scan(); !strings.HasPrefix(lines.Text(), "note: error copying") {
		t.Errorf("want a note, got %q", lines.Text())
	}
}
