package root_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func withPolicy(selector string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		s.Add(parsed(`{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: own, namespace: default},
			spec: {policyTypes: [Ingress], podSelector: {matchLabels: {` + selector + `}}}}`))
	}
}

func TestRestoredChromaIsNeverMoreOpen(t *testing.T) {
	const (
		near, far  = "latest --of demo -n default", "latest --of default/demo -n staging"
		ofOriginal = "app.kubernetes.io/instance: demo"
		printToken = "kubectl get secret past-client-app -n "
	)
	secret := func(name string) *chroma.SecretReference { return &chroma.SecretReference{Name: name} }
	whole, limited, app := *secret("demo-tokens"), secret("demo-limited-tokens"), []chroma.Client{{Name: "app"}}
	peers := []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "api"}}}}
	tokens, inherited := &chroma.Access{TokensSecret: whole}, &chroma.Access{TokensSecret: whole, LimitedTokensSecret: limited}
	named := &chroma.Access{TokensSecret: whole, LimitedTokensSecret: secret("teams"), TLSSecret: secret("demo-tls"), AllowFrom: peers}
	taken, own := &chroma.Access{TokensSecret: *limited}, &chroma.Access{Clients: app}
	readers := []chroma.Client{{Name: "search", Tenant: "acme", ReadOnly: true}}
	cases := map[string]struct {
		args           string
		distributed    bool
		original, want *chroma.Access
		before         func(*fixture.Server)
		fault          fixture.Fault
		note           string
	}{
		"Tokens":         {args: near, original: tokens, want: inherited},
		"ToSecond":       {args: "--at 10m --of default/demo -n default", original: tokens, want: inherited},
		"Named":          {args: near, original: named, want: named, note: "past-rw.default.svc"},
		"DefaultIsTaken": {args: near, original: taken, want: taken},
		"NoTokens":       {args: near},
		"OnlyPeers":      {args: near, original: &chroma.Access{AllowFrom: peers}, want: &chroma.Access{AllowFrom: peers}, before: withPolicy(ofOriginal)},
		"Clients": {
			args: near, original: &chroma.Access{Clients: readers}, want: &chroma.Access{Clients: readers, LimitedTokensSecret: limited},
			note: "kubectl get secret past-client-search -n default",
		},
		"RemovedClients": {
			args: near, before: setField("Chroma", "demo", "demo-issued-tokens", "status", "issuedTokensSecret"),
			want: &chroma.Access{Clients: []chroma.Client{}, LimitedTokensSecret: limited},
		},
		"PolicyOfOriginal": {args: near, before: withPolicy(ofOriginal), want: own, note: "protects only the original"},
		"PolicyAndTokens":  {args: near, original: tokens, before: withPolicy(ofOriginal), want: own, note: printToken + "default"},
		"PolicyOfBoth":     {args: near, original: tokens, before: withPolicy("app.kubernetes.io/name: chroma"), want: inherited},
		"PolicyOfOthers":   {args: near, before: withPolicy("app: web")},
		"UnknownPolicies":  {args: near, fault: fixture.Forbid("/networkpolicies"), want: own, note: "NetworkPolicies of the original are unknown"},
		"Distributed":      {args: near + " --dry-run=server", distributed: true, original: named, want: named},
		"PolicyOfFrontend": {args: near + " --dry-run=server", distributed: true, before: withPolicy("app: rust-frontend-service"), want: own},
		"OtherNamespace":   {args: far, original: tokens, want: own, note: printToken + "staging"},
		"OtherNamespaceWithTLS": {
			args: far, original: named, want: &chroma.Access{Clients: app, TLSSecret: named.TLSSecret, AllowFrom: peers},
			note: "kubectl create secret tls demo-tls -n staging",
		},
		"Unreadable": {args: far, original: named, fault: fixture.Forbid("/namespaces/default/"), want: own, note: printToken + "staging"},
		"Gone":       {args: "latest --of lost -n default", want: own, note: printToken + "default"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			state := "ready"
			if tc.distributed {
				state = "distributed-ready"
			}
			server := fixture.Serve(t, fixture.Load(t, state)...)
			server.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				if tc.original != nil {
					_ = unstructured.SetNestedMap(u.Object, *reconcile.Convert[map[string]any](tc.original), "spec", "access")
				}
			})
			inTurn(tc.before)(server)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", strings.Fields("restore --name past "+tc.args)...)
			if got.Code != exit.Fine || !strings.Contains(got.Err, tc.note) {
				t.Fatalf("want a new Chroma and %q, got:\n%s", tc.note, got)
			}
			writes, past := server.Writes(), chroma.Chroma{}
			must(t, json.Unmarshal([]byte(writes[len(writes)-1].Body), &past))
			if diff := cmp.Diff(tc.want, past.Spec.Access); diff != "" {
				t.Errorf("spec.access: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestRestoredChromaUsesSecretOfOriginal(t *testing.T) {
	const near, far = "--of demo -n default", "--of default/demo -n staging"
	type result struct {
		Secret    string
		IsMissing bool
	}
	for name, tc := range map[string]struct {
		args, secretIn string
		fault          fixture.Fault
		want           result
	}{
		"SameNamespace":      {args: near, secretIn: "default", want: result{Secret: "bk"}},
		"OtherNamespace":     {args: far, secretIn: "staging", want: result{Secret: "bk"}},
		"OnlyBesideOriginal": {args: far, secretIn: "default", want: result{Secret: "bk", IsMissing: true}},
		"Flag":               {args: far + " --secret own", secretIn: "staging", want: result{Secret: "own", IsMissing: true}},
		"UnreadableSecret":   {args: far, secretIn: "default", fault: fixture.Forbid("/secrets/"), want: result{Secret: "bk"}},
		"UnreadableOriginal": {args: far, secretIn: "staging", fault: fixture.Forbid("/namespaces/default/"), want: result{Secret: "demo-backup", IsMissing: true}},
	} {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "backup")...)
			setField("Chroma", "demo", "bk", "spec", "backup", "repositorySecret", "name")(server)
			server.Add(parsed(`{apiVersion: v1, kind: Secret, metadata: {name: bk, namespace: ` + tc.secretIn + `}}`))
			server.Fault = tc.fault
			got, printed := fixture.Run(t, server, "", strings.Fields("restore latest --name past --dry-run=client "+tc.args)...), &unstructured.Unstructured{}
			must(t, yaml.Unmarshal([]byte(got.Out), printed))
			found := result{
				live.Text(printed, "spec", "storage", "source", "backup", "repositorySecret", "name"), strings.Contains(got.Err, "does not exist in namespace"),
			}
			if diff := cmp.Diff(tc.want, found); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s", diff, got)
			}
		})
	}
}

func TestRestoredChromaHasMemoryLimit(t *testing.T) {
	backup := func(records, size int64) func(*fixture.Server) {
		last := map[string]any{"snapshot": "7c8d", "time": "2026-01-01T00:00:00Z", "collections": int64(1), "records": records, "size": size}
		return setField("Chroma", "demo", last, "status", "backup")
	}
	requests := setField("Chroma", "demo", map[string]any{"requests": map[string]any{"cpu": "1", "memory": "6Gi"}}, "spec", "resources")
	type sizes struct{ Limit, Ceiling, CPU string }
	for name, tc := range map[string]struct {
		state, args string
		before      func(*fixture.Server)
		want        sizes
	}{
		"Grown":          {"grown", "--of demo -n default", nil, sizes{Limit: "4Gi", Ceiling: "8Gi"}},
		"OtherNamespace": {"grown", "--of default/demo -n staging", nil, sizes{Limit: "4Gi", Ceiling: "8Gi"}},
		"Vectors":        {"ready", "--of demo -n default", backup(1_000_000, 3_072_000_000), sizes{Limit: "5Gi", Ceiling: "20Gi"}},
		"Documents":      {"ready", "--of demo -n default", backup(10_000, 8<<30), sizes{Limit: "512Mi", Ceiling: "10Gi"}},
		"OnlyRequests":   {"ready", "--of demo -n default", inTurn(backup(10, 1000), requests), sizes{Limit: "6Gi", Ceiling: "24Gi", CPU: "1"}},
		"Distributed":    {"distributed-ready", "--of demo -n default", backup(1_000_000, 3_072_000_000), sizes{Limit: "5Gi", Ceiling: "20Gi"}},
		"Gone":           {"ready", "--of lost -n default", nil, sizes{Limit: "2Gi", Ceiling: "10Gi"}},
		"GoneAndLarge":   {"ready", "--of lost -n default --size 200Gi", nil, sizes{Limit: "2Gi", Ceiling: "200Gi"}},
	} {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			inTurn(tc.before)(server)
			got, printed := fixture.Run(t, server, "", strings.Fields("restore latest --name past --dry-run=client "+tc.args)...), &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(got.Out), printed); err != nil || printed.GetName() != "past" || len(server.Writes()) > 0 {
				t.Fatalf("want only a manifest, got %v:\n%s", err, got)
			}
			found := sizes{
				live.Text(printed, "spec", "resources", "limits", "memory"), live.Text(printed, "spec", "maxMemory"),
				live.Text(printed, "spec", "resources", "requests", "cpu"),
			}
			if diff := cmp.Diff(tc.want, found); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
