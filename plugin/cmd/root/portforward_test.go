package root_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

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
		"Server": {
			reason: "The only Pod of a single server.",
			state:  "ready", fault: refuse, code: exit.Error, want: "cannot forward to Pod demo-1", path: "/pods/demo-1/portforward",
		},
		"Frontend": {
			reason: "A frontend of a distributed Chroma.",
			state:  "distributed-ready", fault: refuse, code: exit.Error, want: "cannot forward to Pod rust-frontend-service", path: "/pods/rust-frontend-service",
		},
		"NoPod": {reason: "Without a Pod there is nothing to forward to.", state: "pvc-lost", code: exit.Unhealthy, want: "kubectl chroma status"},
		"Forbidden": {
			reason: "The missing permission is named.", state: "ready", fault: fixture.Forbid("/portforward"), code: exit.Error, want: "cannot create resource",
		},
		"Hangs": {
			reason: "A server that does not connect is given up.",
			state:  "ready", fault: fixture.Hang("/portforward"), code: exit.TimedOut, want: "cannot forward to Pod demo-1: no answer within",
		},
		"Cut": {
			reason: "A connection that breaks is told.", state: "ready", fault: fixture.Cut("/portforward"), code: exit.Error, want: "cannot forward to Pod demo-1",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			server.RealTime, server.Fault = true, tc.fault // The connection to the Pod does not use the ordinary client.
			args := []string{"port-forward", "demo", "-n", "default", "--port", "0"}
			var got fixture.Result
			if tc.code == exit.TimedOut {
				got = fixture.RunUntilForwardTimesOut(t, server, args...)
			} else {
				got = fixture.Run(t, server, "", append(args, "--request-timeout", "1m")...)
			}
			if got.Code != tc.code || !strings.Contains(got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, tc.want, got)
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
		"Writer": {
			reason: "The output has no token.",
			client: "api", want: send + " To read the token of api:\n  kubectl get secret demo-tokens -n default -o 'jsonpath={.data.api}' | base64 -d\n",
		},
		"Dots": {
			reason: "A dot in a key is no path.",
			client: "reader.a",
			want:   send + " To read the token of reader.a:\n  kubectl get secret demo-tokens -n default -o 'jsonpath={.data.reader\\.a}' | base64 -d\n",
		},
		"Forbidden": {reason: "The command would fail.", client: "api", fault: fixture.Forbid("/secrets/"), want: send + "\n"},
		"TLS": {
			reason: "The names of the certificate are unknown.", client: "api", tls: true, fault: fixture.Forbid("/secrets/"),
			want: "Connect with https, and send a token of Secret demo-tokens.\n",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects := append(fixture.Load(t, "access"), &unstructured.Unstructured{Object: map[string]any{
				"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": "demo-tokens", "namespace": "default"},
				"data": map[string]any{tc.client: "c2VjcmV0"},
			}})
			if tc.tls {
				mountCertificate(objects)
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

func TestForwardPrefersListedClient(t *testing.T) {
	const send, limited = "Connect with http, and send the token of Secret demo-client-", " It has the limits of its entry in spec.access.clients."
	read := func(client string) string {
		return fmt.Sprintf(" To read the token of %s:\n  kubectl get secret demo-client-%[1]s -n default -o 'jsonpath={.data.CHROMA_TOKEN}' | base64 -d\n", client)
	}
	shop, report := map[string]any{"name": "shop", "tenant": "acme"}, map[string]any{"name": "report"}
	for name, tc := range map[string]struct {
		state   string
		clients []any
		fault   fixture.Fault
		want    string
	}{
		"WithoutLimits": {state: "clients", clients: []any{shop, report}, want: send + "report." + read("report")},
		"Limited":       {state: "clients", clients: []any{shop}, want: send + "shop." + limited + read("shop")},
		"Forbidden":     {state: "clients", clients: []any{report}, fault: fixture.Forbid("/secrets/"), want: send + "report.\n"},
		"Taken": {
			state: "client-secret-taken", clients: []any{shop},
			want: "Connect with http, and send a token of Secret demo-issued-tokens. To read the token of system.admin:\n" +
				"  kubectl get secret demo-issued-tokens -n default -o 'jsonpath={.data.system\\.admin}' | base64 -d\n",
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			setField("Chroma", "demo", tc.clients, "spec", "access", "clients")(server)
			server.RealTime = true
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				return refuse(w, r) || tc.fault != nil && tc.fault(w, r)
			}
			text, _, _ := strings.Cut(fixture.Run(t, server, "", "port-forward", "demo", "-n", "default", "--port", "0").Err, "error: ")
			if diff := cmp.Diff(tc.want, text); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func mountCertificate(objects []*unstructured.Unstructured) {
	for _, object := range objects {
		if volumes, _, _ := unstructured.NestedSlice(object.Object, "spec", "volumes"); object.GetKind() == "Pod" {
			secret := map[string]any{"secretName": "demo-tls"}
			volumes = append(volumes, map[string]any{"name": "certificate", "secret": secret})
			_ = unstructured.SetNestedSlice(object.Object, volumes, "spec", "volumes")
		}
	}
}

// serveTLS with a certificate for some names, and return the address.
func serveTLS(t *testing.T, names []string) string {
	t.Helper()
	template := &x509.Certificate{}
	for _, name := range names {
		if ip := net.ParseIP(name); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, name)
		}
	}
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	raw, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewUnstartedServer(http.NotFoundHandler())
	server.TLS = &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{raw}, PrivateKey: key}}}
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestAdvisedNameIsInCertificate(t *testing.T) {
	const none = "The certificate has no DNS name, so clients cannot verify it on a forwarded port."
	direct := func(name string) string { return "The certificate is for " + name + ": connect to that host." }
	hosts := func(ip, name string) string {
		return fmt.Sprintf(`The certificate is for %s: add the line "%s %[1]s" to /etc/hosts, and connect to that name.`,
			name, ip)
	}
	for name, tc := range map[string]struct{ names, address, want string }{
		"Localhost":    {"demo-rw localhost", "localhost", direct("localhost")},
		"Loopback":     {"demo-rw 127.0.0.1", "localhost", direct("127.0.0.1")},
		"AllAddresses": {"localhost", "0.0.0.0", direct("localhost")},
		"OtherAddress": {"localhost demo-rw", "127.0.0.2", hosts("127.0.0.2", "demo-rw")},
		"ShortName":    {"demo-rw", "localhost", hosts("127.0.0.1", "demo-rw")},
		"PublicName":   {"db.example.com demo-rw.default.svc", "localhost", hosts("127.0.0.1", "demo-rw.default.svc")},
		"Wildcard":     {"*.example.com", "localhost", hosts("127.0.0.1", "demo-rw.example.com")},
		"OnlyOtherIP":  {"192.0.2.1", "localhost", none},
		"InvalidName":  {"a\x1b[2J", "localhost", none},
	} {
		t.Run(name, func(t *testing.T) {
			objects, address := fixture.Load(t, "access"), serveTLS(t, strings.Fields(tc.names))
			mountCertificate(objects)
			server := fixture.Serve(t, objects...)
			var asked atomic.Bool
			server.RealTime = true
			server.Chroma = func(string) string { asked.Store(true); return address }
			// The second connection fails, so that the command ends before it listens.
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool { return asked.Load() && refuse(w, r) }
			got := fixture.Run(t, server, "", "port-forward", "demo", "-n", "default", "--port", "0", "--address", tc.address)
			if diff := cmp.Diff(tc.want, regexp.MustCompile(`The certificate.*`).FindString(got.Err)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
