package cluster_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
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

func TestDialKeepsTheStatusOfARefusal(t *testing.T) {
	for name, tc := range map[string]struct {
		answer func(http.ResponseWriter)
		reason metav1.StatusReason
		text   string
	}{
		"APIServer": {
			func(w http.ResponseWriter) {
				fakeapi.Fail(w, apierrors.NewForbidden(schema.GroupResource{Resource: "pods"}, "demo-1", errors.New("no role")))
			},
			metav1.StatusReasonForbidden, `cannot forward a port: pods "demo-1" is forbidden: no role`,
		},
		"Proxy": {
			func(w http.ResponseWriter) { http.Error(w, "no upgrades", http.StatusForbidden) },
			metav1.StatusReasonUnknown, "cannot forward a port: unable to upgrade connection: no upgrades",
		},
	} {
		t.Run(name, func(t *testing.T) {
			api := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { tc.answer(w) }))
			defer api.Close()
			client, err := cluster.New(&rest.Config{Host: api.URL, Timeout: time.Minute})
			if err != nil {
				t.Fatal(err)
			}
			_, err = client.Dial(t.Context(), &unstructured.Unstructured{}, 8000)
			if diff := cmp.Diff([]any{tc.reason, tc.text}, []any{apierrors.ReasonForError(err), fmt.Sprint(err)}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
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
