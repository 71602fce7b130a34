package root_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const forwardPort = "create pods/portforward"

// A network says how a user can reach the Pods of a Chroma.
type network struct {
	// permitted has the user's permissions for the proxies and for forwarding.
	permitted string
	allowFrom bool
	// proxy is a fault of the API server's proxy, and pod one of the Pods.
	proxy, pod fixture.Fault
	// closed says that the kubelet accepts a forwarded port, and cannot connect to it.
	closed bool
}

func reject(w http.ResponseWriter, _ *http.Request) bool {
	fakeapi.Fail(w, apierrors.NewServiceUnavailable("error trying to reach service: connect: connection refused"))
	return true
}

// run a command, and return the requests that have reached a Pod, apart from heartbeats.
func (n network) run(t *testing.T, state, line string) (fixture.Result, []string) {
	t.Helper()
	api, chroma := fixture.Serve(t, fixture.Load(t, state)...), &world{}
	if n.allowFrom {
		peers := []any{map[string]any{"podSelector": map[string]any{}}}
		withField("Chroma", "demo", peers, "spec", "access", "allowFrom")(api)
	}
	var lock sync.Mutex
	var arrived []string
	const inPod = "X-In-Pod"
	listen := func(port string) string {
		pod := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Header.Set(inPod, "true")
			r.URL.Path = "/api/v1/namespaces/default/pods/demo-1:" + port + "/proxy" + r.URL.Path
			api.Config.Handler.ServeHTTP(w, r)
		}))
		t.Cleanup(pod.Close)
		if n.closed {
			return "no port"
		}
		return pod.Listener.Addr().String()
	}
	server := listen("8000")
	api.RealTime, api.AgentAddress, api.Chroma = true, listen("8001"), func(string) string { return server }
	api.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		_, path, toPod := strings.Cut(r.URL.Path, "/proxy")
		rule := asked(r.Method + " " + r.URL.Path)
		switch permission := rule.Verb + " " + rule.Resource; {
		case r.Header.Get(inPod) != "":
		case (toPod || permission == forwardPort) && !strings.Contains(n.permitted, permission):
			return fixture.Forbid("")(w, r)
		case !toPod:
			return rule.Resource == "subjectaccessreviews" && chroma.fault(w, r)
		case n.proxy != nil:
			return n.proxy(w, r)
		}
		if strings.HasSuffix(path, "/heartbeat") {
			return true
		}
		lock.Lock()
		arrived = append(arrived, r.Method+" "+path)
		lock.Unlock()
		if r.Method == http.MethodGet && strings.HasSuffix(path, "/databases") {
			_, _ = io.WriteString(w, "[]")
			return true
		}
		isCheck := strings.HasPrefix(line, "check") && strings.HasPrefix(path, "/api/v2/")
		return n.pod != nil && n.pod(w, r) || isCheck && chroma.fault(w, r)
	}
	got := fixture.Run(t, api, "", strings.Fields(line+" -n default")...)
	lock.Lock()
	defer lock.Unlock()
	return got, slices.Clone(arrived)
}

// Users have written the permissions of this table into their Roles, so it never gets more.
func TestCommandsReachPodsWithReleasedPermissions(t *testing.T) {
	skip.Below(t, level.Merge)
	const (
		preview3 = "ghcr.io/vecturadb/vecturadb:1.0.0-preview.3"
		forward  = "POST /api/v1/namespaces/default/pods/demo-1/portforward"
		read     = "get pods/proxy"
		write    = read + ", create pods/proxy"
		upgrade  = read + ", get services/proxy"
		check    = upgrade + ", create services/proxy, delete services/proxy"
	)
	for name, tc := range map[string]struct{ state, line, permitted, reaches string }{
		"Check":        {"tokens", "check demo --deep", check, "/add"},
		"Gateway":      {"gateway", "check demo --write=false", check, "/tenants/default_tenant"},
		"Frontend":     {"distributed-ready", "check demo", check, "/delete"},
		"Compact":      {"backup", "compact demo -y --wait=false", read, "/volume"},
		"History":      {"tokens", "history demo", read, "/history"},
		"Repair":       {"tokens", "repair demo -y --wait=false", write, "POST /check"},
		"Report":       {"tokens", "report demo -f -", read, "/volume"},
		"Status":       {"tokens", "status demo", read, "/volume"},
		"TokenCreate":  {"tokens", "token create demo app --tenant acme", write, "/auth/identity"},
		"TokenRevoke":  {"tokens", "token revoke demo shop -y", read, "/auth/identity"},
		"UpgradePlan":  {"tokens", "upgrade plan demo --image " + preview3, upgrade, "/databases"},
		"UpgradeCheck": {"tokens", "upgrade check demo --image " + preview3, upgrade, "/databases"},
	} {
		t.Run(name, func(t *testing.T) {
			usual, want := network{permitted: tc.permitted}.run(t, tc.state, tc.line)
			if !slices.ContainsFunc(want, func(request string) bool { return strings.HasSuffix(request, tc.reaches) }) {
				t.Fatalf("want a request for %s, got %v:\n%s", tc.reaches, want, usual)
			}
			if command, _, _ := strings.Cut(tc.line, " demo"); len(beyond(t, command, []string{forward})) > 0 {
				t.Errorf("the permissions of %s do not name pods/portforward", command)
			}
			both, protected := tc.permitted+", "+forwardPort, tc.state == "tokens"
			for name, via := range map[string]network{
				"OnlyForwarding": {permitted: forwardPort},
				"NotEnforced":    {permitted: tc.permitted, allowFrom: protected},
				"Dropped":        {permitted: both, allowFrom: protected, proxy: fixture.Hang("")},
				"Rejected":       {permitted: both, allowFrom: protected, proxy: reject},
				"PortIsClosed":   {permitted: both, closed: true},
			} {
				got, arrived := via.run(t, tc.state, tc.line)
				if diff := cmp.Diff(want, arrived); diff != "" || got.Code != usual.Code {
					t.Errorf("%s: want exit code %d. -want, +got:\n%s\n%s", name, usual.Code, diff, got)
				}
			}
		})
	}
}

func TestBlockedProxyIsNoBrokenServer(t *testing.T) {
	for state, allowFrom := range map[string]bool{"tokens": true, "ready": false} {
		got, _ := network{permitted: "get services/proxy", allowFrom: allowFrom, proxy: reject}.run(t, state, "check demo")
		if text := strings.Join(strings.Fields(got.Out), " "); !strings.Contains(text, "you need pods/portforward") ||
			strings.Contains(text, "cannot create a collection") {
			t.Errorf("%s: want a skipped check that names the permission, got:\n%s", state, got)
		}
	}
}

func TestWriteWithoutAnswerIsSentOnce(t *testing.T) {
	const proxy = "get pods/proxy, create pods/proxy"
	for _, permitted := range []string{proxy, proxy + ", " + forwardPort} {
		via := network{permitted: permitted, pod: fixture.Writing(fixture.Cut(""))}
		got, arrived := via.run(t, "tokens", "repair demo -y --wait=false")
		if diff := cmp.Diff([]string{"GET /volume", "POST /check"}, arrived); diff != "" || got.Code != exit.Error {
			t.Errorf("%s: -want, +got:\n%s\n%s", permitted, diff, got)
		}
	}
}

// Without tokens, the agent's port gives names and starts work only for a forwarded port, or behind the port for clients.
func TestAgentWithoutTokensIsAskedAsAClient(t *testing.T) {
	const inClientPort = "http:demo-1:8000/proxy" + report.PrefixForClients
	for name, tc := range map[string]struct {
		line   string
		closed bool
		code   exit.Code
		want   string
	}{
		"Status":        {line: "status demo", want: "rebuilt: books;"},
		"History":       {line: "history demo", want: "No writes were found"},
		"Repair":        {line: "repair demo -y --wait=false", want: "deleted"},
		"ClosedStatus":  {line: "status demo", closed: true, want: "the names of collections need a forwarded port"},
		"ClosedHistory": {line: "history demo", closed: true, code: exit.Error, want: "the permission to create pods/portforward"},
		"ClosedRepair":  {line: "repair demo -y --wait=false", closed: true, code: exit.Error, want: "the permission to create pods/portforward"},
	} {
		t.Run(name, func(t *testing.T) {
			api := fixture.Serve(t, fixture.Load(t, "backup")...)
			api.Agent.Prepared = &v1alpha1.VolumeStatus{State: v1alpha1.VolumeIndexRebuilt, Collections: []string{"books"}}
			api.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				switch asClient := strings.Contains(r.URL.Path, inClientPort); {
				case asClient && tc.closed:
					return reject(w, r)
				case asClient:
					r.URL.Path = strings.Replace(r.URL.Path, inClientPort, "demo-1:8001/proxy", 1)
					return false
				case strings.HasSuffix(r.URL.Path, "/proxy"+report.PathVolume):
					return json.NewEncoder(w).Encode(api.Agent.Totals()) == nil
				case strings.Contains(r.URL.Path, "/proxy/"):
					w.WriteHeader(http.StatusForbidden)
					return true
				}
				return false
			}
			got := fixture.Run(t, api, "", strings.Fields(tc.line+" -n default")...)
			if got.Code != tc.code || !strings.Contains(strings.Join(strings.Fields(got.Shown), " "), tc.want) {
				t.Errorf("want exit code %d and %q, got:\n%s", tc.code, tc.want, got)
			}
		})
	}
}
