//go:build tools

package applications

import (
	"crypto/x509"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/test/support/mounted"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// release of the server, and of the Python package in requirements.txt.
const release = "1.5.9"

// A site has what the proxy and the gateways of one Chroma share.
type site struct {
	flags         []string
	scheme, proxy string
	client        *http.Client
	// certificate and the file ca are empty without TLS.
	certificate *x509.Certificate
	ca          string
	// port of the server, which stays the same in a restart.
	port int
}

func newSite(t *testing.T, withTLS bool) *site {
	t.Helper()
	whole, limited := t.TempDir(), t.TempDir()
	mounted.Secret(t, whole, map[string]string{"admin": "admin", "reader.audit": "audit"})
	mounted.Secret(t, limited, map[string]string{
		"shop":   "{token: shop, tenant: acme, database: shop}",
		"search": "{token: search, tenant: acme, database: shop, readOnly: true}",
		"team":   "{token: team, tenant: acme}",
		"blog":   "{token: blog, tenant: press, database: blog}",
	})
	s := &site{flags: []string{"--tokens=" + whole, "--limited-tokens=" + limited}, scheme: "http", proxy: server.FreeAddress(t), client: &http.Client{}}
	if withTLS {
		secured := httptest.NewTLSServer(nil)
		defer secured.Close()
		folder := mounted.Certificate(t, secured.TLS.Certificates[0])
		s.flags = append(s.flags, "--certificate="+folder)
		s.scheme, s.client, s.certificate, s.ca = "https", secured.Client(), secured.Certificate(), filepath.Join(folder, "tls.crt")
	}
	return s
}

// run the agent until the test ends, or until stop sends it the signal of the kubelet.
func (s *site) run(t *testing.T, arguments ...string) (stop func()) {
	t.Helper()
	command := exec.CommandContext(t.Context(), os.Getenv("AGENT"), slices.Concat(arguments, s.flags)...)
	if err := command.Start(); err != nil {
		t.Fatalf("cannot start the agent, run make applications-test: %v", err)
	}
	stop = sync.OnceFunc(func() {
		command.Process.Signal(syscall.SIGTERM)
		command.Wait()
	})
	t.Cleanup(stop)
	return stop
}

func (s *site) startProxy(t *testing.T, volume string, chroma *server.Server, flags ...string) (stop func()) {
	t.Helper()
	return s.run(t,
		append([]string{"watch", "--folder=" + volume, "--server=" + chroma.URL, "--proxy=" + s.proxy, "--address=127.0.0.1:0"}, flags...)...)
}

// startPod prepares the volume, and starts the server and the proxy. The overlay is a part of the server's configuration.
func (s *site) startPod(t *testing.T, volume, overlay string, forWatch ...string) (stop func()) {
	t.Helper()
	files := []string{"--termination-log=" + os.DevNull, "--relayed=" + filepath.Join(t.TempDir(), "relayed")}
	prepare := append([]string{"prepare", "--folder=" + volume, "--pvc=1", "--keep-log", "--version=chroma=" + release}, files...)
	if output, err := exec.CommandContext(t.Context(), os.Getenv("AGENT"), prepare...).CombinedOutput(); err != nil {
		t.Fatalf("cannot prepare the volume: %v:\n%s", err, output)
	}
	chroma := server.Start(t, server.Require(t, release), server.Options{
		Volume: volume, Overlay: overlay, Port: s.port, Environment: []string{server.OneIndexThread},
	})
	address, _ := url.Parse(chroma.URL)
	s.port, _ = strconv.Atoi(address.Port())
	stopProxy := s.startProxy(t, volume, chroma, slices.Concat(files, forWatch, []string{"--backups=127.0.0.1:0"})...)
	return func() {
		var proxy sync.WaitGroup
		defer proxy.Wait()
		proxy.Go(stopProxy)
		server.StopClean(t, chroma)
	}
}

// direct is a client of the server in the Pod, without the proxy.
func (s *site) direct() *client.Client { return client.New("http://127.0.0.1:" + strconv.Itoa(s.port)) }

// A gateway has an address for clients, and an address for its metrics.
type gateway struct{ host, port, metrics string }

// startGateway returns when the server answers through the gateway.
func (s *site) startGateway(t *testing.T, flags ...string) gateway {
	t.Helper()
	address, metrics := server.FreeAddress(t), server.FreeAddress(t)
	s.run(t,
		append([]string{"gateway", "--server=" + s.scheme + "://" + s.proxy, "--proxy=" + address, "--address=" + metrics, "--hibernated=127.0.0.1:0"}, flags...)...)
	probe := client.NewVia(s.scheme+"://"+address, s.client)
	await(t, "the gateway", func() bool { return probe.Heartbeat(t.Context()) == nil })
	host, port, _ := net.SplitHostPort(address)
	return gateway{host: host, port: port, metrics: metrics}
}

// variables that all applications in the tenant acme share.
func (s *site) variables(g gateway) []string {
	return []string{
		"CHROMA_HOST=" + g.host, "CHROMA_PORT=" + g.port, "CHROMA_SSL=" + strconv.FormatBool(s.ca != ""), "CHROMA_TENANT=acme",
		"CA=" + s.ca, "SECOND_TOKEN=team",
	}
}

// protect a server with its agent and a gateway, with TLS. It returns the variables that all applications share.
func protect(t *testing.T, volume string, chroma *server.Server, forWatch ...string) []string {
	t.Helper()
	s := newSite(t, true)
	s.startProxy(t, volume, chroma, forWatch...)
	return s.variables(s.startGateway(t))
}

func await(t *testing.T, what string, done func() bool) {
	t.Helper()
	for began := time.Now(); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			t.Fatalf("timed out waiting for %s", what)
		}
	}
}
