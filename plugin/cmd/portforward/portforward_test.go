package portforward_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// refuse the connection as a server does that speaks no SPDY.
func refuse(w http.ResponseWriter, r *http.Request) bool {
	if !strings.HasSuffix(r.URL.Path, "/portforward") {
		return false
	}
	w.WriteHeader(http.StatusBadRequest)
	return true
}

func TestForward(t *testing.T) {
	cases := map[string]struct {
		reason string
		state  string
		fault  fixture.Fault
		code   exit.Code
		want   string
		path   string
	}{
		"Server":    {reason: "The only Pod of a single server.", state: "ready", fault: refuse, code: exit.Error, want: "cannot forward to Pod demo-1", path: "/pods/demo-1/portforward"},
		"Frontend":  {reason: "A frontend of a distributed Chroma.", state: "distributed-ready", fault: refuse, code: exit.Error, want: "cannot forward to Pod rust-frontend-service", path: "/pods/rust-frontend-service"},
		"NoPod":     {reason: "Without a Pod there is nothing to forward to.", state: "pvc-lost", code: exit.Unhealthy, want: "kubectl chroma status"},
		"Forbidden": {reason: "The missing permission is named.", state: "ready", fault: fixture.Forbid("/portforward"), code: exit.Error, want: "cannot create resource"},
		"Hangs":     {reason: "A server that does not connect is given up.", state: "ready", fault: fixture.Hang("/portforward"), code: exit.TimedOut, want: "no answer within 300ms"},
		"Cut":       {reason: "A connection that breaks is told.", state: "ready", fault: fixture.Cut("/portforward"), code: exit.Error, want: "cannot forward to Pod demo-1"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			server.RealTime, server.Fault = true, tc.fault // The connection to the Pod does not use the ordinary client.
			patience := "1m"
			if tc.code == exit.TimedOut {
				patience = "300ms"
			}
			got := fixture.Run(t, server, "", "port-forward", "demo", "-n", "default", "--port", "0", "--request-timeout", patience)
			if got.Code != tc.code || !strings.Contains(got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
			}
			if got.Took > 20*time.Second {
				t.Errorf("\n%s\ntook %s", tc.reason, got.Took)
			}
			if !slices.ContainsFunc(server.Requests(), func(request string) bool { return strings.Contains(request, tc.path) }) {
				t.Errorf("\n%s\nwant a request to %s, got %v", tc.reason, tc.path, server.Requests())
			}
		})
	}
}

func TestAccess(t *testing.T) {
	const send = "Connect with http, and send a token of Secret demo-tokens."
	cases := map[string]struct {
		reason string
		client string
		tls    bool
		fault  fixture.Fault
		want   string
	}{
		"Writer":    {reason: "The output has no token.", client: "api", want: send + " To read the token of api:\n  kubectl get secret demo-tokens -n default -o 'jsonpath={.data.api}' | base64 -d\n"},
		"Dots":      {reason: "A dot in a key is no path.", client: "reader.a", want: send + " To read the token of reader.a:\n  kubectl get secret demo-tokens -n default -o 'jsonpath={.data.reader\\.a}' | base64 -d\n"},
		"Forbidden": {reason: "The command would fail.", client: "api", fault: fixture.Forbid("/secrets/"), want: send + "\n"},
		"TLS": {
			reason: "The certificate is not for localhost.", client: "api", tls: true, fault: fixture.Forbid("/secrets/"),
			want: "Connect with https, and send a token of Secret demo-tokens.\n" +
				"The certificate is for demo-rw.default.svc: add the line \"127.0.0.1 demo-rw.default.svc\" to /etc/hosts, and connect to that name.\n",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects := append(fixture.Load(t, "access"), &unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "demo-tokens", "namespace": "default"},
				"data": map[string]any{tc.client: "c2VjcmV0"},
			}})
			for _, object := range objects {
				if volumes, _, _ := unstructured.NestedSlice(object.Object, "spec", "volumes"); object.GetKind() == "Pod" && tc.tls {
					volumes = append(volumes, map[string]any{"name": "certificate", "secret": map[string]any{"secretName": "demo-tls"}})
					_ = unstructured.SetNestedSlice(object.Object, volumes, "spec", "volumes")
				}
			}
			server := fixture.Serve(t, objects...)
			server.RealTime = true
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				return refuse(w, r) || tc.fault != nil && tc.fault(w, r)
			}
			got := fixture.Run(t, server, "", "port-forward", "demo", "-n", "default", "--port", "0")
			text, _, _ := strings.Cut(got.Err, "error: ")
			if diff := cmp.Diff(tc.want, text); diff != "" {
				t.Errorf("\n%s\n-want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
