//go:build e2e && linux

package e2e

import (
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// withToken sends a token with each request.
type withToken struct {
	http.RoundTripper

	token string
}

func (w withToken) RoundTrip(request *http.Request) (*http.Response, error) {
	request = request.Clone(request.Context())
	request.Header.Set("X-Chroma-Token", w.token)
	return w.RoundTripper.RoundTrip(request)
}

// wholeToken opens the whole server.
const wholeToken = "T0ken.s3cret~5b2e"

// TestAccess protects a Chroma that has data with two lines of YAML, and then adds TLS. In both states, a tenant gets a token.
func TestAccess(t *testing.T) {
	overlap(t)
	s := newScene(t, 1)
	if s.node == nil {
		skip.CannotRunf(t, "the test connects to the Pod from the node")
	}
	s.apply(manifest("demo", "1.5.9", nil))
	s.waitReady("demo", "1.5.9")
	s.write("demo")

	protect := func(access map[string]any, createSecret func()) {
		t.Helper()
		before := s.pod("demo").UID
		s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["access"] = access }))
		s.waitCondition("demo", "UpgradeBlocked", "True", "InvalidSpec")
		if s.pod("demo").UID != before {
			t.Fatal("without the Secret, the running server was stopped")
		}
		createSecret()
		s.waitState("a new Pod", patience, func() (string, bool) {
			pod := s.pod("demo")
			return "the old Pod", pod != nil && pod.UID != before
		})
		s.waitReady("demo", "1.5.9")
	}
	// request the collections as a client with a token, and return the status.
	request := func(scheme, token string) int {
		t.Helper()
		answer := &client.Error{Status: http.StatusOK}
		if found, err := s.clientWithToken(scheme, token).Collections(t.Context()); err != nil && !errors.As(err, &answer) || err == nil && len(found) != 1 {
			t.Fatalf("cannot read the collections: %v, %v", found, err)
		}
		return answer.Status
	}
	check := func(scheme string) {
		t.Helper()
		if got := request(scheme, wholeToken); got != http.StatusOK {
			t.Errorf("%s with the token: want 200, got %d", scheme, got)
		}
		if got := request(scheme, "wrong"); got != http.StatusUnauthorized {
			t.Errorf("%s with another token: want 401, got %d", scheme, got)
		}
		s.says(s.chromaCommand(fine, "history", "demo"), "The writes to 50 records of books")
		_, err := s.tryKubectl("get", "--raw", fmt.Sprintf("/api/v1/namespaces/%s/pods/demo-1:%d/proxy%s?interval=1m", s.namespace, report.Port, report.PathHistory))
		s.says(fmt.Sprint(err), "must be logged in") // That is how kubectl prints 401.
		address := s.pod("demo").Status.PodIP
		for port, open := range map[string]bool{"8000": true, "8001": true, "8002": false} {
			if err := s.node.Inside(t.Context(), "bash", "-c", "exec 3<>/dev/tcp/"+address+"/"+port).Run(); (err == nil) != open {
				t.Errorf("port %s of the Pod: want open %t, got %v", port, open, err)
			}
		}
	}

	access := map[string]any{"tokensSecret": map[string]any{"name": "demo-tokens"}}
	protect(access, func() { s.kubectl("create", "secret", "generic", "demo-tokens", "--from-literal=app="+wholeToken) })
	check("http")
	s.useLimitedToken("http", "acme")

	access["clients"] = []any{map[string]any{"name": "listed"}}
	access["tlsSecret"] = map[string]any{"name": "demo-tls"}
	access["allowFrom"] = []any{map[string]any{"podSelector": map[string]any{}}}
	protect(access, func() { s.apply(tlsSecret(t, "demo-tls")) })
	check("https")
	s.useLimitedToken("https", "team") // With allowFrom, the plugin forwards a port.
	if got := s.kubectl("get", "networkpolicy", "demo-access", "-o", "jsonpath={.spec.ingress[0].from}"); got != `[{"podSelector":{}}]` {
		t.Errorf("want the peers in the NetworkPolicy, got %s", got)
	}

	log := s.kubectl("logs", "demo-1", "-c", "watch")
	if !strings.Contains(log, `"client":"app"`) || strings.Contains(log, wholeToken) {
		t.Errorf("want the client but not its token in the log:\n%s", log)
	}
	s.changeClients(access, func(token string) int { return request("https", token) })
}

// changeClients of a Chroma with TLS and the client "listed". Only the real Crossplane shows how it writes the Secrets.
func (s *scene) changeClients(access map[string]any, request func(token string) int) {
	s.Helper()
	pod := s.pod("demo").UID
	value := func(secret, key string) string {
		return s.kubectl("get", "secret", secret, "-o", `go-template={{index .data "`+key+`" | base64decode}}`)
	}
	list := func(status, reason string, clients ...any) {
		access["clients"] = append([]any{}, clients...)
		s.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["access"] = access }))
		s.waitCondition("demo", "ClientsReady", status, reason)
		// A changed Pod makes the kubelet update its Secrets at once.
		s.kubectl("annotate", "pod", "demo-1", "--overwrite", "test="+reason)
	}
	answers := func(token string, want int) {
		s.wait(fmt.Sprint("status ", want), patience, eachSecond(func() (string, bool) { got := request(token); return strconv.Itoa(got), got == want }))
	}
	s.waitCondition("demo", "ClientsReady", "True", "ClientSecretsWritten")
	first := value("demo-client-listed", "CHROMA_TOKEN")
	answers(first, http.StatusOK)
	s.says(value("demo-client-listed", "CHROMA_SSL")+value("demo-client-listed", "ca.crt"), "true-----BEGIN CERTIFICATE")
	s.says(s.chromaCommand(refused, "token", "revoke", "demo", "listed", "--yes"), "spec.access.clients")

	list("True", "NoClients")
	answers(first, http.StatusUnauthorized)
	s.kubectl("wait", "--for=delete", "secret/demo-client-listed")
	s.kubectl("create", "secret", "generic", "demo-client-taken", "--from-literal=CHROMA_TOKEN=theirs")
	list("False", "ClientSecretTaken", map[string]any{"name": "listed"}, map[string]any{"name": "taken"})
	s.kubectl("wait", "--for=create", "secret/demo-client-listed")
	second := value("demo-client-listed", "CHROMA_TOKEN")
	s.kubectl("annotate", "pod", "demo-1", "--overwrite", "test=again")
	answers(second, http.StatusOK)
	answers(first, http.StatusUnauthorized)
	if value("demo-client-taken", "CHROMA_TOKEN") != "theirs" || s.pod("demo").UID != pod {
		s.Error("the Secret of another owner was changed, or the server has restarted")
	}
	if public := s.kubectl("get", "chroma,events,pods", "-o", "yaml"); strings.Contains(public, first) || strings.Contains(public, second) {
		s.Error("an object shows a token")
	}
}

// useLimitedToken creates a token for a database of a tenant, uses it as an application would, and revokes it.
func (s *scene) useLimitedToken(scheme, tenant string) {
	s.Helper()
	pod, name := s.pod("demo").UID, tenant+"-chroma"
	created := s.chromaCommand(fine, "token", "create", "demo", tenant, "--tenant", tenant, "--database", "shop", "--secret", name)
	s.logf("%s", created)
	secret := corev1.Secret{}
	if err := json.Unmarshal([]byte(s.kubectl("get", "secret", name, "-o", "json")), &secret); err != nil {
		s.Fatal(err)
	}
	variable := func(name string) string { return string(secret.Data["CHROMA_"+name]) }
	if secure := scheme == "https"; variable("SSL") != strconv.FormatBool(secure) || (len(secret.Data["ca.crt"]) > 0) != secure {
		s.Errorf("%s: got CHROMA_SSL=%s and ca.crt %q", scheme, variable("SSL"), secret.Data["ca.crt"])
	}
	server := s.clientWithToken(scheme, variable("TOKEN"))
	own := server.In(variable("TENANT"), variable("DATABASE"))
	collection, err := own.CreateCollection(s.Context(), client.Collection{Name: "orders"})
	if err == nil {
		_, err = own.Count(s.Context(), collection.ID)
	}
	if err != nil {
		s.Fatalf("the token does not work in its database: %v", err)
	}
	books, err := s.clientWithToken(scheme, wholeToken).Collections(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	refused := func(what string, want int, err error) {
		s.Helper()
		if answer, _ := errors.AsType[*client.Error](err); answer == nil || answer.Status != want {
			s.Errorf("%s: want %d, got %v", what, want, err)
		}
	}
	_, err = server.Collections(s.Context())
	refused("another tenant", http.StatusForbidden, err)
	_, err = own.Count(s.Context(), books[0].ID)
	refused("the ID of another tenant's collection", http.StatusNotFound, err)

	listed, status := s.chromaCommand(fine, "token", "list", "demo"), s.chromaCommand(fine, "status", "demo", "-o", "json")
	s.says(strings.Join(strings.Fields(listed), " "), "app * * no demo-tokens", tenant+" "+tenant+" shop no demo-limited-tokens")
	s.says(s.kubectl("get", "--raw", fmt.Sprintf("/api/v1/namespaces/%s/pods/demo-1:%d/proxy%s", s.namespace, report.Port, report.PathVolume)), "onlyTotals")
	if !strings.Contains(status, `"records"`) || strings.Contains(status, "onlyTotals") {
		s.Errorf("status must get the whole answer of the agent:\n%s", status)
	}
	revoked := s.chromaCommand(fine, "token", "revoke", "demo", tenant, "--yes")
	s.logf("%s", revoked)
	s.says(revoked, "kubectl delete secret -n "+s.namespace+" "+name)
	_, err = own.Collections(s.Context())
	refused("a revoked token", http.StatusUnauthorized, err)
	if output := created + listed + status + revoked; strings.Contains(output, variable("TOKEN")) || strings.Contains(output, wholeToken) {
		s.Errorf("the output has a token:\n%s", output)
	}
	if s.pod("demo").UID != pod {
		s.Error("a token restarted the server")
	}
}

// clientWithToken reaches the Service of the Chroma demo through the API server.
func (s *scene) clientWithToken(scheme, token string) *client.Client {
	address := fmt.Sprintf("%s/api/v1/namespaces/%s/services/%s:demo-rw:8000/proxy", strings.TrimSuffix(s.config.Host, "/"), s.namespace, scheme)
	return client.NewVia(address, &http.Client{Transport: withToken{s.http.Transport, token}, Timeout: 30 * time.Second})
}

func tlsSecret(t *testing.T, name string) map[string]any {
	t.Helper()
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	pair := server.TLS.Certificates[0]
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	return map[string]any{
		"apiVersion": "v1", "kind": "Secret", "metadata": map[string]any{"name": name}, "type": "kubernetes.io/tls",
		"stringData": map[string]any{
			"tls.crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate[0]})),
			"tls.key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})),
		},
	}
}
