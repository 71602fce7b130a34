package root_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/function-chroma/function-chroma/function/feature/gateway"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestJobWarnsOfNetworkPolicies(t *testing.T) {
	const (
		toURL    = "copy --job demo https://chroma.example.org"
		fromFar  = "copy --job http://far-rw.old.svc.cluster.local:8000 demo"
		into     = "restore latest --into demo --dry-run server"
		intoVald = "restore latest --into vor/demo --dry-run server"
		patch    = "kubectl patch chroma demo -n default"
	)
	nobody := []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{CIDR: "192.0.2.0/24"}}}
	add := func(object any) func(*fixture.Server) {
		text, _ := json.Marshal(object)
		return with(string(text))
	}
	policy := func(namespace, name, spec string) func(*fixture.Server) {
		return with(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, spec: ` + spec +
			`, metadata: {namespace: ` + namespace + `, name: ` + name + `}}`)
	}
	current := add(access.NetworkPolicy("demo", "default", nobody))
	older := inTurn(current, set("NetworkPolicy", "demo-access", `{spec: {ingress: [{ports: [{port: 8001}]}]}}`))
	const farLabels = `{chroma.chromadotnet.org/chroma: far, app.kubernetes.io/component: server}`
	farServer := with(
		`{apiVersion: v1, kind: Pod, metadata: {namespace: old, name: far-1, labels: `+farLabels+`}}`,
		`{apiVersion: v1, kind: Service, metadata: {namespace: old, name: far-rw}, spec: {selector: `+farLabels+`}}`)
	far := inTurn(add(access.NetworkPolicy("far", "old", nobody)), farServer)
	farByDefault := inTurn(add(access.NamespacePolicy("far", "old", "server")), farServer)
	farDenied := inTurn(add(access.ClosedPolicy("far", "old", "server")), farServer, policy("old", "own", `{policyTypes: [Ingress]}`))
	ofTeam := inTurn(set("Namespace", "default", `{metadata: {labels: {team: a}}}`),
		policy("old", "team",
			`{policyTypes: [Ingress], ingress: [{from: [{namespaceSelector: {matchLabels: {team: a}}}]}]}`))
	agents := with(`{apiVersion: v1, kind: Service, metadata: {namespace: default, name: vald-agent},` +
		` spec: {clusterIP: None, selector: {app: vald-agent}}}`)
	denied := policy("default", "deny", `{policyTypes: [Ingress, Egress]}`)
	noList := func(w http.ResponseWriter, r *http.Request) bool {
		return strings.HasSuffix(r.URL.Path, "/networkpolicies") && fixture.Forbid("")(w, r)
	}
	const edit = "kubectl edit networkpolicy deny -n default"
	for name, tc := range map[string]struct {
		state, line string
		before      func(*fixture.Server)
		fault       fixture.Fault
		want        []string
	}{
		"Open":    {state: "tokens", line: toURL},
		"Source":  {state: "tokens", line: toURL, before: current},
		"Restore": {state: "tokens", line: into, before: current},
		"TwoURLs": {state: "tokens", line: "copy --job http://demo-rw:8000 https://chroma.example.org", before: current},
		"Gateway": {
			state: "gateway", line: toURL, before: add(gateway.CoverGateway(access.NetworkPolicy("demo", "default", nobody))),
		},
		"OlderFunction":  {state: "tokens", line: toURL, before: older, want: []string{patch}},
		"OlderRestore":   {state: "tokens", line: into, before: older, want: []string{patch}},
		"ReleasedRole":   {state: "tokens", line: toURL, before: older, fault: noList, want: []string{patch}},
		"OtherNamespace": {state: "tokens", line: fromFar, before: far, want: []string{"kubectl patch chroma far -n old"}},
		"Default":        {state: "tokens", line: fromFar, before: farByDefault, want: []string{"kubectl patch chroma far -n old --type=merge"}},
		"DefaultDeny":    {state: "tokens", line: fromFar, before: farDenied, want: []string{"kubectl edit networkpolicy own -n old"}},
		"PolicyOfUser":   {state: "tokens", line: fromFar, before: inTurn(far, ofTeam)},
		"Unreadable": {
			state: "tokens", line: fromFar, before: far, fault: fixture.Forbid("/old/"), want: []string{"cannot check"},
		},
		"NoEgress": {state: "tokens", line: toURL, before: inTurn(current, denied), want: []string{edit}},
		"Distributed": {
			state: "distributed-ready", line: toURL, want: []string{edit, edit},
			before: inTurn(set("NetworkPolicy", "demo-access", `{spec: {ingress: []}}`), denied),
		},
		"Vald": {
			state: "vald-completed", line: intoVald, want: []string{edit, "kubectl edit networkpolicy access-default-blue -n default"},
			before: inTurn(agents, set("NetworkPolicy", "access-default-blue", `{spec: {ingress: []}}`), denied),
		},
		"HeldVald": {
			state: "vald-completed", line: intoVald, want: []string{"revert it"},
			before: set("ValdRelease", "default-blue", `{spec: {defaults: {networkPolicy: {enabled: true}}}}`),
		},
	} {
		t.Run(name, func(t *testing.T) {
			output, _ := startJob(t, tc.state, tc.line, tc.before, tc.fault)
			advice := regexp.MustCompile(`kubectl (patch|edit) \S+ \S+ -n \S+( --type=merge)?|revert it|cannot check`)
			before, _, _ := strings.Cut(output, "The Job goes on")
			if diff := cmp.Diff(tc.want, advice.FindAllString(before, -1)); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s", diff, output)
			}
		})
	}
}

func TestJobsRunOnNodesOfBackups(t *testing.T) {
	const nodes = `{nodeSelector: {pool: data}, tolerations: [{key: dedicated, operator: Exists}]}`
	single := set("Chroma", "demo", `{spec: `+nodes+`}`)
	frontend := set("Chroma", "demo", `{spec: {distributed: {frontend: `+nodes+`}}}`)
	for name, tc := range map[string]struct {
		state, line string
		before      func(*fixture.Server)
	}{
		"SingleNode": {"tokens", "copy --job demo https://chroma.example.org", single},
		"NewChroma":  {"distributed-ready", "restore latest --of demo --name copy --timeout 1s", frontend},
		"CopyFrom":   {"distributed-ready", "copy --job demo https://chroma.example.org", frontend},
		"CopyTo":     {"distributed-ready", "copy --job https://chroma.example.org demo", frontend},
	} {
		t.Run(name, func(t *testing.T) {
			_, created := startJob(t, tc.state, tc.line, tc.before, nil)
			if !strings.Contains(created, `"pool":"data"`) || !strings.Contains(created, `"key":"dedicated"`) {
				t.Errorf("want the selector and the toleration in %s", created)
			}
		})
	}
}

// startJob runs a command whose Jobs fail at once. It returns the messages, and the last object that it has created.
func startJob(
	t *testing.T, state, line string, before func(*fixture.Server), fault fixture.Fault,
) (messages, created string) {
	t.Helper()
	server := fixture.Serve(t, fixture.Load(t, state)...)
	inTurn(before)(server)
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		return fault != nil && fault(w, r) || backupJobOf("Failed")(w, r)
	}
	arguments := strings.Fields(line + " -n default")
	if arguments[0] == "copy" {
		arguments = append(arguments, "--agent-image", "example.org/agent")
	}
	got := fixture.Run(t, server, "", arguments...)
	for _, request := range beyond(t, arguments[0], server.Requests()) {
		t.Errorf("the table of permissions does not name %q", request)
	}
	writes := server.Writes()
	if len(writes) == 0 {
		t.Fatalf("nothing was created:\n%s", got)
	}
	return got.Err, writes[len(writes)-1].Body
}
