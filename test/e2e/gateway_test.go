//go:build e2e && linux

package e2e

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	_ "modernc.org/sqlite" // The test reads Chroma's log.

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestGateway restarts a server while clients query and write without retries. No request may fail, and no write may arrive twice.
func TestGateway(t *testing.T) {
	restarts, err := strconv.Atoi(cmp.Or(os.Getenv("E2E_RESTARTS"), "20"))
	if err != nil || restarts < 1 {
		t.Fatalf("E2E_RESTARTS must be a positive number, like 20, not %q", os.Getenv("E2E_RESTARTS"))
	}
	if world.node == nil {
		skip.CannotRunf(t, "the clients connect from the node, and the test reads the volume")
	}
	t.Run("TokensAndTLS", func(t *testing.T) {
		g := newGuarded(newScene(t, 1))
		if _, err := g.pluginProgram(t.Context()); err != nil { // The build would compete with the clients.
			t.Fatal(err)
		}
		g.unnoticedByServer("adding the gateway", func() {
			g.gateway = map[string]any{}
			g.applySpec()
			g.waitGateway(g.name)
		})
		// A connection from before the gateway leads directly to the server. Each load has new clients.
		g.underLoad(fmt.Sprintf("%d restarts", restarts), func() {
			for i := range restarts {
				old := g.pod(g.name).UID
				[]func(){g.upgrade, func() { g.evict(chroma.PodName(g.name)) }, g.compact}[i%3]()
				g.waitNewServer(g.name, old, g.version)
			}
		})
		g.hasEachWriteOnce()
		g.showsGateway()
		g.hibernateAndWake()
		g.unnoticedByServer("replacing the gateway's Pods", g.replacePods)
		g.unnoticedByServer("removing the gateway", func() {
			g.gateway = nil
			g.applySpec()
			g.waitCondition(g.name, "GatewayReady", "Unknown", "GatewayDisabled")
			g.waitPodsGone(g.gatewayPods(g.name))
		})
		g.hasEachWriteOnce()
		g.noticesRepeatedWrite()
	})
	t.Run("WithoutAccess", func(t *testing.T) {
		s := newScene(t, 1)
		s.apply(manifest("open", "1.5.9", func(spec map[string]any) { spec["gateway"] = map[string]any{"replicas": 1} }))
		s.waitReady("open", "1.5.9")
		a := s.newApplication("open", "", nil)
		a.underLoad("a restart", func() {
			old := s.pod("open").UID
			s.says(s.shown(fine, "restart", "open", "--yes"), requestsWait)
			s.waitNewServer("open", old, "1.5.9")
		})
		a.hasEachWriteOnce()
	})
}

const requestsWait = "Requests wait in the gateway during the restart"

// guarded is a Chroma with tokens and TLS, and its application.
type guarded struct {
	*application

	// The spec.
	version   string
	gateway   map[string]any
	hibernate bool
}

func newGuarded(s *scene) *guarded {
	const name, token = "demo", "T0ken.s3cret~5b2e"
	trust := s.createCertificate(name + "-tls")
	s.kubectl("create", "secret", "generic", name+"-tokens", "--from-literal=app="+token)
	g := &guarded{version: "1.5.0"}
	s.apply(g.manifest(name))
	s.waitReady(name, g.version)
	g.application = s.newApplication(name, token, trust)
	return g
}

// createCertificate in a Secret, and return the settings of a client that trusts it.
func (s *scene) createCertificate(name string) *tls.Config {
	secret, roots := tlsSecret(s.T, name), x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(secret["stringData"].(map[string]any)["tls.crt"].(string)))
	s.apply(secret)
	return &tls.Config{RootCAs: roots, ServerName: "example.com"}
}

func (g *guarded) manifest(name string) map[string]any {
	object := manifest(name, g.version, func(spec map[string]any) {
		spec["access"] = map[string]any{"tokensSecret": map[string]any{"name": name + "-tokens"}, "tlsSecret": map[string]any{"name": name + "-tls"}}
		spec["hibernate"] = g.hibernate
		if g.gateway != nil {
			spec["gateway"] = g.gateway
		}
	})
	object["metadata"] = map[string]any{"name": name, "annotations": map[string]any{chroma.AnnotationAllowDowngrade: chroma.AnnotationTrue}}
	return object
}

func (g *guarded) applySpec() { g.apply(g.manifest(g.name)) }

// upgrade to the other version. There are too few versions for each restart, so every second change goes back.
func (g *guarded) upgrade() {
	if g.version == "1.5.9" {
		g.version = "1.5.0"
	} else {
		g.version = "1.5.9"
		g.says(g.chromaCommand(fine, "upgrade", "plan", g.name, "--image", g.version), requestsWait)
	}
	g.applySpec()
}

func (g *guarded) compact() {
	g.says(g.chromaCommand(fine, "compact", g.name, "--yes"), requestsWait)
	g.compactions++
}

// unnoticedByServer makes a change under load that must not restart the server.
func (g *guarded) unnoticedByServer(what string, change func()) {
	g.Helper()
	pod, starts := g.pod(g.name).UID, g.pod(g.name).Status.ContainerStatuses
	g.underLoad(what, change)
	if now := g.pod(g.name); now == nil || now.UID != pod || now.DeletionTimestamp != nil || !gocmp.Equal(starts, now.Status.ContainerStatuses) {
		g.Errorf("%s has restarted the server", what)
	}
}

// replacePods of the gateway: one by an eviction, and then all by a change of the spec.
func (g *guarded) replacePods() {
	old := g.gatewayPods(g.name)
	g.evict(old[0])
	g.gateway = map[string]any{"holdTimeout": "70s"}
	g.applySpec()
	g.waitPodsGone(old)
	g.waitGateway(g.name)
}

// showsGateway in the plugin's commands.
func (g *guarded) showsGateway() {
	g.says(g.shown(fine, "status", g.name), "2/2 ready, holds requests")
	check, report := g.shown(fine, "check", g.name, "--deep"), filepath.Join(g.TempDir(), "report.zip")
	g.says(check, "Service demo-rw leads to demo-gateway-", "a collection was created")
	g.chromaCommand(fine, "report", g.name, "-f", report)
	files, _ := os.ReadFile(report) // The names in a ZIP file are plain text.
	for _, pod := range g.gatewayPods(g.name) {
		g.says(check, pod+" passes requests on")
		if !strings.Contains(string(files), "logs/"+pod+".log") {
			g.Errorf("the report lacks the log of %s", pod)
		}
	}
}

// ask for the collections, and give up after a time. The status is 0 without an answer.
func (a *application) ask(token string, limit time.Duration) (status int, retryAfter, body string) {
	ctx, cancel := context.WithTimeout(a.Context(), limit)
	defer cancel()
	request, _ := http.NewRequestWithContext(ctx, http.MethodGet, a.address+"/api/v2/tenants/default_tenant/databases/default_database/collections", nil)
	response, err := a.connect(token, false).Do(request)
	if err != nil {
		if !errors.Is(err, context.DeadlineExceeded) {
			a.Errorf("the gateway must answer or hold each request: %v", err)
		}
		return 0, "", err.Error()
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(response.Body)
	return response.StatusCode, response.Header.Get("Retry-After"), string(text)
}

// hibernateAndWake the server. The node is cordoned meanwhile, so the server stays away for as long as the test needs.
func (g *guarded) hibernateAndWake() {
	const atOnce = 2 * time.Second
	answers := func(what string, want int) {
		g.Helper()
		inRow := 0 // Each request can reach another Pod.
		g.wait(what, 30*time.Second, func() (string, bool) {
			status, _, body := g.ask(g.token, atOnce/2)
			if inRow++; status != want {
				inRow = 0
			}
			return fmt.Sprint(status, " ", body), inRow == 4
		})
	}
	node := g.pod(g.name).Spec.NodeName
	g.hibernate = true
	g.applySpec()
	g.chromaCommand(0, "hibernate", g.name, "--wait", "--timeout", "2m")
	g.waitCondition(g.name, "ServerReady", "False", "Hibernated")
	g.waitPodsGone([]string{chroma.PodName(g.name)})
	answers("503 from the hibernated Chroma", http.StatusServiceUnavailable)
	if status, retryAfter, body := g.ask(g.token, atOnce); status != http.StatusServiceUnavailable || retryAfter == "" || !strings.Contains(body, "hibernate") {
		g.Errorf("hibernated: want 503 with Retry-After and the cause, got %d with %q: %s", status, retryAfter, body)
	}

	g.kubectl("cordon", node)
	g.Cleanup(func() { g.run(context.Background(), nil, "kubectl", "uncordon", node) })
	g.hibernate = false
	g.applySpec()
	answers("a gateway that holds requests again", 0)
	held := make(chan int, 1)
	go func() {
		status, _, _ := g.ask(g.token, patience)
		held <- status
	}()
	for _, token := range []string{"", "wrong"} {
		if status, _, body := g.ask(token, atOnce); status != http.StatusUnauthorized {
			g.Errorf("token %q without a server: want 401 at once, got %d: %s", token, status, body)
		}
	}
	g.says(g.shown(unhealthy, "check", g.name), "PodStarting", "there is no ready server")
	g.says(g.shown(unhealthy, "status", g.name), "2/2 ready")
	if len(held) > 0 {
		g.Fatalf("without a server, the gateway has answered %d", <-held)
	}
	g.kubectl("uncordon", node)
	if status := <-held; status != http.StatusOK {
		g.Errorf("the request that waited for the server: want 200, got %d", status)
	}
	g.waitReady(g.name, g.version)
}

// hasEachWriteOnce compares the records and Chroma's log with the acknowledged writes.
func (a *application) hasEachWriteOnce() {
	a.Helper()
	found, err := client.NewVia(a.address, a.connect(a.token, false)).Get(a.Context(), a.collection, client.Selection{})
	if err != nil {
		a.Fatal(err)
	}
	if diff := gocmp.Diff(slices.Sorted(slices.Values(a.acknowledged)), slices.Sorted(slices.Values(found.IDs))); diff != "" {
		a.Errorf("records: -acknowledged, +stored:\n%.3000s", diff)
	}
	logged := a.loggedWrites()
	if logged != len(a.acknowledged) {
		a.Errorf("the server has acknowledged %d writes, and has logged %d", len(a.acknowledged), logged)
	}
	a.logf("%s: %d writes acknowledged, %d stored, %d repeated", a.Name(), len(a.acknowledged), len(found.IDs), logged-len(found.IDs))
}

// loggedWrites since the creation of the volume. Chroma silently ignores the add of an existing ID, but numbers it in its log. The numbers
// continue after compact.
func (a *application) loggedWrites() (last int) {
	a.Helper()
	database, err := sql.Open("sqlite", "file:"+filepath.Join(a.folderOf(a.name), "chroma.sqlite3")+"?mode=ro&_pragma=busy_timeout(10000)")
	if err != nil {
		a.Fatal(err)
	}
	defer database.Close()
	// The log keeps the entries of deleted collections, like the one that check --deep writes to.
	const query = `SELECT max(seq_id) - count(*) FILTER (WHERE substr(topic, -36) != ?) FROM embeddings_queue`
	if err := database.QueryRowContext(a.Context(), query, a.collection).Scan(&last); err != nil {
		a.Fatal(err)
	}
	return last - a.compactions
}

// noticesRepeatedWrite shows that loggedWrites would find a write that arrives twice.
func (a *application) noticesRepeatedWrite() {
	before, again := a.loggedWrites(), client.Records{IDs: a.acknowledged[:1], Embeddings: [][]float32{embedding(1)}}
	if err := client.NewVia(a.address, a.connect(a.token, false)).Add(a.Context(), a.collection, again); err != nil {
		a.Fatal(err)
	}
	if got := a.loggedWrites() - before; got != 1 {
		a.Errorf("a repeated add: want 1 more entry in the log, got %d", got)
	}
}

// evict a Pod, as kubectl drain does.
func (s *scene) evict(pod string) {
	s.Helper()
	eviction := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": map[string]any{"name": pod}}}
	if _, err := s.client.Resource(kindPod.resource).Namespace(s.namespace).Create(s.Context(), eviction, metav1.CreateOptions{}, "eviction"); err != nil {
		s.Fatalf("cannot evict Pod %s: %v", pod, err)
	}
}

// waitNewServer until the Chroma is Ready with another Pod than the old one.
func (s *scene) waitNewServer(name string, old types.UID, version string) {
	s.Helper()
	s.waitState("a new server with "+version, 2*time.Minute, func() (string, bool) {
		if pod := s.pod(name); pod == nil || pod.UID == old {
			return "no new Pod", false
		}
		return s.settled(name, image(version))
	})
}

func (s *scene) waitGateway(name string) {
	s.Helper()
	s.waitCondition(name, "GatewayReady", "True", "GatewayAvailable")
}

// gatewayPods by name, also those that stop.
func (s *scene) gatewayPods(name string) []string {
	s.Helper()
	selector := chroma.LabelChroma + "=" + name + ",app.kubernetes.io/component=" + chroma.ComponentGateway
	return strings.Fields(s.kubectl("get", "pods", "-l", selector, "-o", "jsonpath={.items[*].metadata.name}"))
}

func (s *scene) waitPodsGone(pods []string) {
	s.Helper()
	s.waitState(fmt.Sprint("the end of ", pods), patience, func() (string, bool) {
		return "a Pod", !slices.ContainsFunc(pods, func(pod string) bool {
			found, err := s.get(s.Context(), kindPod, s.namespace, pod)
			return found != nil || err != nil
		})
	})
}
