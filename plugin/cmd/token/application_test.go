package token_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	_ "embed"
	"encoding/json"
	"encoding/pem"
	"errors"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

//go:embed application.mjs
var application string

// clusterNetwork leads the address of the Service to a local port. The client still checks the certificate against the Service's name.
const clusterNetwork = `
import tls from 'node:tls';
const connect = tls.connect;
tls.connect = (options, ...rest) => {
  if (options.host !== 'demo-rw.default.svc' || Number(options.port) !== 8000) throw new Error('this is not the Service');
  return connect({ ...options, host: '127.0.0.1', port: Number(process.argv[1]), servername: options.host }, ...rest);
};
`

// TestApplicationsNeedOnlyTheirSecret runs Chroma's client and LangChain against the real proxy and the real server, with TLS.
func TestApplicationsNeedOnlyTheirSecret(t *testing.T) {
	skip.Below(t, level.Merge)
	program := server.Require(t, "1.5.9")
	modules, err := server.LangChain(t.Context())
	if errors.Is(err, server.ErrUnavailable) {
		skip.CannotRunf(t, "%v", err)
	}
	if err != nil {
		t.Fatal(err)
	}
	s := serve(t, "tokens", without("Secret", limited))
	port := runPod(t, s, program)
	use := func(t *testing.T, secret string) (results map[string]string) {
		t.Helper()
		authority := filepath.Join(t.TempDir(), "ca.crt")
		if err := os.WriteFile(authority, s.SecretData(secret)["ca.crt"], 0o600); err != nil {
			t.Fatal(err)
		}
		command := exec.CommandContext(t.Context(), "node", "--input-type=module", "-e", clusterNetwork+application, port)
		command.Dir, command.Env = modules, []string{"NODE_EXTRA_CA_CERTS=" + authority}
		for name, value := range variables(s, secret) {
			command.Env = append(command.Env, name+"="+value)
		}
		var log strings.Builder
		command.Stderr = &log
		if output, err := command.Output(); err != nil || json.Unmarshal(output, &results) != nil {
			t.Fatalf("cannot run the application: %v: %s%s", err, output, &log)
		}
		return results
	}
	const forbidden, unauthorized = "ChromaForbiddenError", "ChromaAuthError"
	results := func(list, write, read, other string) map[string]string {
		return map[string]string{"list": list, "add": write, "query": read, "langchain add": write, "langchain search": read, "other tenant": other}
	}
	steps := []struct {
		secret, line, says string
		want               map[string]string
	}{
		{
			"books", "create books --tenant acme --database books --secret books",
			"tenant \"acme\" created\ndatabase \"books\" created", results("", "ok", "acme", forbidden),
		},
		{"search", "create search --tenant acme --database books --read-only --secret search", "read-only", results("chain,plain", forbidden, "acme", forbidden)},
		{"team", "create team --tenant Büro#1 --secret team", `database "default_database" created`, results("", "ok", "Büro#1", forbidden)},
		{"all", "create all --secret all", "the whole server", results("", "ok", "default_tenant", "ok")},
		{"audit", "create audit --read-only --secret audit", "reader.audit", results("chain,plain", forbidden, "default_tenant", "ok")},
		{"books", "revoke books -y", "kubectl delete secret -n default books", results(unauthorized, unauthorized, unauthorized, unauthorized)},
	}
	expect(t, run(t, s, steps[0].line, "--dry-run=server", "--request-timeout=1m"), exit.Fine, `tenant "acme" would be created`)
	for _, step := range steps {
		t.Run(step.line, func(t *testing.T) {
			expect(t, run(t, s, step.line, "--request-timeout=1m"), exit.Fine, step.says)
			if diff := cmp.Diff(step.want, use(t, step.secret)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

// runPod of the server, and return its port for clients. As the kubelet does, it updates the Secrets when the Pod changes.
func runPod(t *testing.T, s *fixture.Server, program server.Program) (port string) {
	t.Helper()
	data, folders := t.TempDir(), map[string]string{whole: t.TempDir(), limited: t.TempDir()}
	mount := func() {
		for secret, folder := range folders {
			mounted.Secret(t, folder, variables(s, secret))
		}
	}
	mount()
	address, err := url.Parse(server.Start(t, program, server.Options{Volume: data}).URL)
	if err != nil {
		t.Fatal(err)
	}
	handler := proxy.New(address, proxy.Node{
		Tokens: proxy.NewTokens(folders[whole], folders[limited], "", func(err error) { t.Log(err) }),
		Owners: func(ctx context.Context, id string, found func(id, tenant, database string)) error {
			return chromadb.Owners(ctx, data, id, found)
		},
	})
	certificate, folder := selfSigned(t), t.TempDir()
	mounted.Secret(t, folder, certificate)
	s.Add(fixture.Secret("demo-tls", certificate))
	setField("Chroma", "demo", "demo-tls", "spec", "access", "tlsSecret", "name")(s)
	listener, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go proxy.Server{Certificate: folder}.Serve(t.Context(), listener, handler)
	toPod := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "https", Host: listener.Addr().String()})
	toPod.Transport = &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}
	s.RealTime, s.Fault = true, func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPatch && strings.HasSuffix(r.URL.Path, "/pods/demo-1") {
			mount()
		}
		prefix, _, isProxied := strings.Cut(r.URL.Path, ":8000/proxy")
		if isProxied {
			http.StripPrefix(prefix+":8000/proxy", toPod).ServeHTTP(w, r)
		}
		return isProxied
	}
	_, port, _ = net.SplitHostPort(listener.Addr().String())
	return port
}

// selfSigned is the data of a TLS Secret for the Service.
func selfSigned(t *testing.T) map[string]string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{DNSNames: []string{"demo-rw.default.svc"}, NotAfter: time.Now().Add(time.Hour)}
	template.Subject.CommonName = "demo"
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	return map[string]string{
		"tls.crt": string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})),
		"tls.key": string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})),
	}
}
