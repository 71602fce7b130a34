//go:build tools

package applications

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// Without TLS, a browser uses HTTP/1, where an answer before the end of the body can break the connection. With TLS, it can use HTTP/2.
func TestBrowserGetsWhatNodeGets(t *testing.T) {
	for name, withTLS := range map[string]bool{"Plain": false, "TLS": true} {
		t.Run(name, func(t *testing.T) { testBrowser(t, newSite(t, withTLS)) })
	}
}

func testBrowser(t *testing.T, s *site) {
	t.Helper()
	browser, stranger, node := openBrowser(t, s), openBrowser(t, s), openNode(t, s)
	volume, overlay := t.TempDir(), fmt.Sprintf("cors_allow_origins: [%q]\n", browser.origin)
	stop := s.startPod(t, volume, overlay)
	patient, impatient := s.startGateway(t), s.startGateway(t, "--hold-timeout=1s")
	// These gateways get no request of a page before the server is away.
	uninformed := s.startGateway(t)
	t.Setenv(arguments.VariableOrigins, browser.origin)
	informed := s.startGateway(t, "--hold-timeout=1s")
	own, foreign := createCollection(t, s, "acme", "shop"), createCollection(t, s, "press", "blog")

	ok, nothing := []string{"ok"}, []string{"ChromaConnectionError: ", "Failed to connect"}
	unauthorized, forbidden := []string{"ChromaAuthError: ", "Unauthorized"}, []string{"ChromaForbiddenError: ", "permission"}
	type call struct {
		name  string
		order order
		want  []string
	}
	check := func(calls []call) {
		for _, test := range calls {
			t.Run(test.name, func(t *testing.T) {
				inNode, inBrowser := node.do(t, test.order), browser.do(t, test.order)
				t.Log(inNode)
				step{"Node", test.want}.compare(t, inNode)
				if diff := cmp.Diff(inNode, inBrowser); diff != "" {
					t.Errorf("-Node, +browser:\n%s", diff)
				}
				step{"another origin", nothing}.compare(t, stranger.do(t, test.order))
			})
		}
	}
	check([]call{
		{"Write", order{"write", "shop", own, patient}, ok},
		{"Search", order{"search", "search", own, patient}, []string{"A cat"}},
		{"Add", order{"add", "shop", own, impatient}, ok},
		{"WrongToken", order{"search", "wrong", own, patient}, unauthorized},
		{"WrongTokenLargeBody", order{"largeWrite", "wrong", own, patient}, unauthorized},
		{"ReadOnly", order{"add", "search", own, patient}, forbidden},
		{"ReadOnlyLargeBody", order{"largeWrite", "search", own, patient}, forbidden},
		{"OtherTenant", order{"search", "shop", foreign, patient}, []string{"ChromaNotFoundError: ", "not be found"}},
		{"HarmfulWrite", order{"harmfulWrite", "shop", own, patient}, []string{"ChromaClientError: ", "has 6000 elements"}},
		// Only Node and the allowed page have added a record to the two of the first step.
		{"Count", order{"count", "search", own, patient}, []string{"4"}},
	})

	step{"before the restart", ok}.compare(t, browser.do(t, order{"beginTraffic", "shop", own, patient}))
	for _, test := range []struct {
		name  string
		order order
	}{
		{"traffic during a restart", order{"endTraffic", "shop", own, patient}},
		{"preflight of a known origin during a restart", order{"listAtNewURL", "shop", own, patient}},
		{"preflight of a new origin during a restart", order{"listAtNewURL", "shop", own, uninformed}},
	} {
		stop()
		browser.orders <- test.order
		await(t, "a held request, or an error of the page", func() bool { return len(browser.results) > 0 || test.order.through.holds(t) })
		stop = s.startPod(t, volume, overlay)
		step{test.name, ok}.compare(t, browser.result(t))
	}

	// If this filter reaches the server, the server crashes. So it comes after the other steps that need a server.
	check([]call{{"HarmfulFilter", order{"harmfulFilter", "search", own, impatient}, []string{"ChromaClientError: ", "6000 conditions"}}})
	stop()
	away := []string{"ChromaServerError: ", "did not answer within"}
	check([]call{
		{"Away", order{"listAtNewURL", "shop", own, impatient}, away},
		{"AwayAtFirstRequest", order{"listAtNewURL", "shop", own, informed}, away},
		{"AwayLargeBody", order{"largeWrite", "shop", own, impatient}, away},
		{"AwayWrongToken", order{"listAtNewURL", "wrong", own, impatient}, unauthorized},
	})
}

func createCollection(t *testing.T, s *site, tenant, database string) (id string) {
	t.Helper()
	var created struct{ ID string }
	for _, one := range [][2]string{
		{"/tenants", tenant}, {"/tenants/" + tenant + "/databases", database}, {"/tenants/" + tenant + "/databases/" + database + "/collections", "books"},
	} {
		if err := s.direct().Call(t.Context(), http.MethodPost, one[0], map[string]string{"name": one[1]}, &created); err != nil {
			t.Fatal(err)
		}
	}
	return created.ID
}

var heldRequests = regexp.MustCompile(`(?m)^chroma_gateway_held_requests [1-9]`)

// holds says whether a request waits in the gateway.
func (g gateway) holds(t *testing.T) bool {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+g.metrics+"/metrics", nil)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return heldRequests.Match(text)
}

// An order tells page.mjs to run one of its steps.
type order struct {
	step, token, collection string
	through                 gateway
}

// A page is page.mjs in a browser or in Node, with the web server that gives it its orders.
type page struct {
	origin  string
	ssl     bool
	orders  chan order
	results chan string
}

// newPage returns a page that does not run yet, and the folder from which Node can import Chroma's client.
func newPage(t *testing.T, s *site) (p *page, folder string) {
	t.Helper()
	folder, err := server.JavaScriptClient(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	p = &page{ssl: s.ca != "", orders: make(chan order, 1), results: make(chan string, 1)}
	routes := http.NewServeMux()
	routes.Handle("/", http.FileServer(http.Dir(".")))
	routes.Handle("/chromadb/", http.StripPrefix("/chromadb", http.FileServer(http.Dir(filepath.Join(folder, "node_modules", "chromadb", "dist")))))
	routes.HandleFunc("POST /next", func(w http.ResponseWriter, r *http.Request) {
		result, _ := io.ReadAll(r.Body)
		select {
		case p.results <- string(result):
		case <-r.Context().Done():
			return
		}
		select {
		case o := <-p.orders:
			json.NewEncoder(w).Encode(map[string]any{
				"step": o.step, "token": o.token, "id": o.collection, "host": o.through.host, "port": o.through.port, "ssl": p.ssl,
			})
		case <-r.Context().Done():
		}
	})
	web := httptest.NewServer(routes)
	t.Cleanup(web.Close)
	p.origin = web.URL
	return p, folder
}

func openNode(t *testing.T, s *site) *page {
	t.Helper()
	p, folder := newPage(t, s)
	file, err := filepath.Abs("page.mjs")
	if err != nil {
		t.Fatal(err)
	}
	const program = `(await import(process.argv[1])).serve(await import("chromadb"), process.argv[2])`
	command := exec.CommandContext(t.Context(), "node", "--input-type=module", "--eval", program, file, p.origin)
	command.Dir, command.Env, command.Stderr = folder, []string{"NODE_EXTRA_CA_CERTS=" + s.ca}, t.Output()
	p.start(t, command)
	return p
}

// openBrowser opens the page at an origin of its own.
func openBrowser(t *testing.T, s *site) *page {
	t.Helper()
	program, err := exec.LookPath("chromium")
	if err != nil {
		skip.CannotRunf(t, "needs chromium on PATH, on Debian from the package chromium: %v", err)
	}
	p, _ := newPage(t, s)
	arguments := []string{
		"--headless", "--disable-gpu", "--no-first-run", "--user-data-dir=" + t.TempDir(),
		// The browser must reach nothing but the servers of the test.
		"--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync",
		"--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
	}
	if s.certificate != nil {
		key := sha256.Sum256(s.certificate.RawSubjectPublicKeyInfo)
		arguments = append(arguments, "--ignore-certificate-errors-spki-list="+base64.StdEncoding.EncodeToString(key[:]))
	}
	if os.Geteuid() == 0 { // Chromium has no sandbox for root.
		arguments = append(arguments, "--no-sandbox")
	}
	p.start(t, exec.CommandContext(t.Context(), program, append(arguments, p.origin+"/page.html")...))
	return p
}

// start the program that runs the page, and wait until the page asks for an order.
func (p *page) start(t *testing.T, command *exec.Cmd) {
	t.Helper()
	// The processes of a browser must end before the test removes their folder.
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	command.Cancel = func() error { return syscall.Kill(-command.Process.Pid, syscall.SIGKILL) }
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { command.Wait() })
	p.result(t)
}

func (p *page) do(t *testing.T, o order) string {
	t.Helper()
	p.orders <- o
	return p.result(t)
}

func (p *page) result(t *testing.T) string {
	t.Helper()
	select {
	case result := <-p.results:
		return result
	case <-time.After(2 * time.Minute):
		t.Fatal("timed out waiting for the page")
		return ""
	}
}
