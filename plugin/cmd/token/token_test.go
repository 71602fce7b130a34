package token_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
)

const whole, limited = "demo-tokens", "demo-limited-tokens"

const authority = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"

type change func(*fixture.Server)

func serve(t *testing.T, state string, changes ...change) *fixture.Server {
	t.Helper()
	s := fixture.Serve(t, fixture.Load(t, state)...)
	for _, change := range changes {
		if change != nil {
			change(s)
		}
	}
	return s
}

// run a subcommand about the Chroma demo. No output has the token of another client.
func run(t *testing.T, s *fixture.Server, line string, more ...string) fixture.Result {
	t.Helper()
	words := strings.Fields(line)
	got := fixture.Run(t, s, "", slices.Concat([]string{"token", words[0], "demo", "-n", "default"}, words[1:], more)...)
	if strings.Contains(got.Err, "s3cret") || words[0] != "create" && strings.Contains(got.Out, "s3cret") {
		t.Errorf("the output has a token:\n%s", got)
	}
	return got
}

func expect(t *testing.T, got fixture.Result, code exit.Code, texts ...string) {
	t.Helper()
	if got.Code != code {
		t.Fatalf("want exit code %d, got:\n%s", code, got)
	}
	for _, text := range texts {
		if !strings.Contains(got.Out+got.Err, text) {
			t.Errorf("want %q, got:\n%s", text, got)
		}
	}
}

func clients(s *fixture.Server) map[string]token.Client {
	out := map[string]token.Client{}
	for _, client := range token.Clients(s.SecretData(whole), s.SecretData(limited)) {
		out[client.Name] = client
	}
	return out
}

func variables(s *fixture.Server, secret string) map[string]string {
	out := map[string]string{}
	for key, value := range s.SecretData(secret) {
		out[key] = string(value)
	}
	return out
}

func setField(kind, name string, value any, path ...string) change {
	return func(s *fixture.Server) {
		s.Edit(kind, name, func(u *unstructured.Unstructured) { _ = unstructured.SetNestedField(u.Object, value, path...) })
	}
}

func setKey(secret, key, value string) change {
	return setField("Secret", secret, fixture.Secret("", map[string]string{key: value}).Object["data"].(map[string]any)[key], "data", key)
}

func without(kind, name string) change { return func(s *fixture.Server) { s.Edit(kind, name, nil) } }

func withoutVolume(name string) change {
	return func(s *fixture.Server) {
		s.Edit("Pod", "demo-1", func(u *unstructured.Unstructured) {
			volumes, _, _ := unstructured.NestedSlice(u.Object, "spec", "volumes")
			volumes = slices.DeleteFunc(volumes, func(volume any) bool { return volume.(map[string]any)["name"] == name })
			_ = unstructured.SetNestedSlice(u.Object, volumes, "spec", "volumes")
		})
	}
}

func gateway(name, ready string) change {
	return func(s *fixture.Server) {
		pod := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"name": name, "namespace": "default"},
			"status": map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": ready}}},
		}}
		pod.SetLabels(map[string]string{chroma.LabelChroma: "demo", "app.kubernetes.io/component": "gateway"})
		s.Add(pod)
	}
}

// lagging has a Pod give one answer about each token, until its annotation has changed.
func lagging(pod string, status int) fixture.Fault {
	var reminded atomic.Bool
	return func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodPatch && strings.HasSuffix(r.URL.Path, "/pods/"+pod) {
			reminded.Store(true)
		}
		if reminded.Load() || !strings.Contains(r.URL.Path, pod+":8000/proxy/api/v2/auth") {
			return false
		}
		w.WriteHeader(status)
		return true
	}
}

func either(faults ...fixture.Fault) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		return slices.ContainsFunc(faults, func(fault fixture.Fault) bool { return fault(w, r) })
	}
}

func TestCreate(t *testing.T) {
	acme := token.Scope{Tenant: "acme"}
	cases := map[string]struct {
		state  string
		change change
		line   string
		want   token.Client
	}{
		"Whole":         {line: "app", want: token.Client{Name: "app"}},
		"ReadOnly":      {line: "app --read-only", want: token.Client{Name: "reader.app", ReadOnly: true}},
		"Prefix":        {line: "reader.app", want: token.Client{Name: "reader.app", ReadOnly: true}},
		"PrefixAndFlag": {line: "reader.app --read-only", want: token.Client{Name: "reader.app", ReadOnly: true}},
		"FirstOfAll":    {line: "app", change: without("Secret", whole), want: token.Client{Name: "app"}},
		"EarlierPod":    {line: "app", change: withoutVolume("limited-tokens"), want: token.Client{Name: "app"}},
		"Tenant":        {line: "app --tenant acme", want: token.Client{Name: "app", Scope: acme, InLimitedSecret: true}},
		"FirstLimited":  {line: "app --tenant acme", change: without("Secret", limited), want: token.Client{Name: "app", Scope: acme, InLimitedSecret: true}},
		"Claim":         {state: "claim-backed-tokens", line: "app --tenant acme", want: token.Client{Name: "app", Scope: acme, InLimitedSecret: true}},
		"Database": {
			line: "app --tenant {x:1} --database true --read-only",
			want: token.Client{Name: "app", Scope: token.Scope{Tenant: "{x:1}", Database: "true"}, ReadOnly: true, InLimitedSecret: true},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.state == "" {
				tc.state = "tokens"
			}
			s := serve(t, tc.state, tc.change)
			want := clients(s)
			got := run(t, s, "create "+tc.line)
			expect(t, got, exit.Fine)
			tc.want.Token = strings.TrimSuffix(got.Out, "\n")
			want[tc.want.Name] = tc.want
			if diff := cmp.Diff(want, clients(s)); diff != "" || len(tc.want.Token) != 64 || strings.Contains(got.Err, tc.want.Token) {
				t.Errorf("want the token on standard output alone, got:\n%s-want, +got:\n%s", got, diff)
			}
			writes := len(s.Changes())
			if again := run(t, s, "create "+tc.line); again.Out != got.Out || len(s.Changes()) != writes {
				t.Errorf("a second run must keep the token, got:\n%s", again)
			}
		})
	}
}

func TestRefusalChangesNothing(t *testing.T) {
	foreign := func(s *fixture.Server) { s.Add(fixture.Secret("other", map[string]string{"password": "s3cret"})) }
	cases := map[string]struct {
		state  string
		change change
		line   string
		more   []string
		code   exit.Code
		want   string
	}{
		"EmptyTenant":   {line: "create app --tenant=", code: exit.Usage, want: "--tenant is empty"},
		"EmptyDatabase": {line: "create app --tenant acme --database=", code: exit.Usage, want: "--database is empty"},
		"EmptySecret":   {line: "create app --secret=", code: exit.Usage, want: "is no name for a Secret"},
		"OnlyDatabase":  {line: "create app --database shop", code: exit.Usage, want: "--database needs --tenant"},
		"Slash":         {line: "create app --tenant acme/shop", code: exit.Usage, want: "--tenant must not have slashes"},
		"Short":         {line: "create app --tenant it", code: exit.Usage, want: "at least 3 characters"},
		"DatabaseName":  {line: "create app --tenant acme --database", more: []string{"my shop"}, code: exit.Usage, want: "3 to 512 letters"},
		"ClientName":    {line: "create a/b", code: exit.Usage, want: "is no name for a client"},
		"EmptyClient":   {line: "create --read-only", more: []string{""}, code: exit.Usage, want: "is no name for a client"},
		"Distributed":   {state: "distributed-ready", line: "create app", code: exit.Refused, want: "requires no tokens"},
		"Open": {
			state: "ready", line: "list", code: exit.Refused,
			want: `kubectl patch chroma -n default demo --type=merge -p '{"spec":{"access":{"clients":[{"name":"app"}],"allowAnonymous":null}}}'`,
		},
		"Hibernated": {
			change: setField("Chroma", "demo", true, "spec", "hibernate"), line: "create app", code: exit.Refused, want: "kubectl chroma wake -n default demo --wait",
		},
		"EarlierPod": {
			change: withoutVolume("limited-tokens"), line: "create app --tenant acme", code: exit.Unhealthy, want: "does not use the Secrets of spec.access yet",
		},
		"OpenPod": {change: withoutVolume("tokens"), line: "create app --tenant acme", code: exit.Unhealthy, want: "does not use the Secrets of spec.access yet"},
		"NoPod":   {change: without("Pod", "demo-1"), line: "create app --tenant acme", code: exit.Unhealthy, want: "no ready server"},
		"NoWholeToken": {
			change: without("Secret", whole), line: "create app --tenant acme", code: exit.Refused, want: "kubectl chroma token create -n default demo admin",
		},
		"SameSecret": {
			change: setField("Chroma", "demo", limited, "spec", "access", "tokensSecret", "name"), line: "create app --tenant acme",
			code: exit.Refused, want: "spec.access.limitedTokensSecret",
		},
		"Wider": {
			line: "create acme --tenant acme --database shop", code: exit.Refused,
			want: `has access to tenant "acme". Choose another name, or revoke it first: kubectl chroma token revoke -n default demo acme`,
		},
		"Narrower":       {line: "create shop --tenant acme --database shop", code: exit.Refused, want: "has read-only access"},
		"OtherSecret":    {line: "create admin --tenant acme", code: exit.Refused, want: "has access to the whole server"},
		"WriterExists":   {line: "create admin --read-only", code: exit.Refused, want: "client admin exists"},
		"Invalid":        {line: "create typo --tenant acme", code: exit.Refused, want: "is invalid: the value has an unknown field"},
		"ForeignSecret":  {change: foreign, line: "create app --secret other -y", code: exit.Refused, want: "token create did not write it"},
		"SecretOfAccess": {change: without("Secret", limited), line: "create app --secret " + limited, code: exit.Usage, want: "is a Secret of spec.access"},
		"NoCertificate": {
			change: setField("Chroma", "demo", "demo-tls", "spec", "access", "tlsSecret", "name"),
			line:   "create app --secret app", code: exit.Refused, want: "no certificate yet",
		},
		"Unknown":      {line: "revoke nobody -y", code: exit.Error, want: "kubectl chroma token list -n default demo"},
		"Reader":       {line: "revoke report -y", code: exit.Error, want: "kubectl chroma token revoke -n default demo reader.report"},
		"NotConfirmed": {line: "revoke shop", code: exit.Usage, want: "--yes"},
		"DryCreate":    {line: "create app --secret app --dry-run=client", want: "secret default/app would be created"},
		"DryOnServer":  {line: "create app --tenant acme --dry-run=server", want: "changed (server dry run): client app has access"},
		"DryRevoke":    {line: "revoke shop --dry-run=client", want: "would be changed: removed shop"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if tc.state == "" {
				tc.state = "tokens"
			}
			s := serve(t, tc.state, tc.change)
			got := run(t, s, tc.line, tc.more...)
			expect(t, got, tc.code, tc.want)
			if len(s.Changes()) > 0 || strings.HasPrefix(tc.line, "create") && got.Out != "" {
				t.Errorf("want no change and no token, got %v and:\n%s", s.Changes(), got)
			}
		})
	}
}

func TestSecretForApplication(t *testing.T) {
	tls := func(data map[string]string) change {
		return func(s *fixture.Server) {
			s.Add(fixture.Secret("demo-tls", data))
			setField("Chroma", "demo", "demo-tls", "spec", "access", "tlsSecret", "name")(s)
		}
	}
	cases := map[string]struct {
		change                    change
		flags                     string
		ssl, tenant, database, ca string
	}{
		"Whole":  {ssl: "false", tenant: "default_tenant", database: "default_database"},
		"Tenant": {flags: "--tenant acme", ssl: "false", tenant: "acme", database: "default_database"},
		"PrivateCA": {
			change: tls(map[string]string{"ca.crt": authority, "tls.key": "s3cret"}), flags: "--tenant acme --database shop",
			ssl: "true", tenant: "acme", database: "shop", ca: authority,
		},
		"PublicCA": {change: tls(map[string]string{"tls.key": "s3cret"}), ssl: "true", tenant: "default_tenant", database: "default_database"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := serve(t, "tokens", tc.change)
			got := run(t, s, "create app --secret app-chroma -o json "+tc.flags)
			expect(t, got, exit.Fine, "envFrom", `"applicationSecret": "app-chroma"`)
			want := map[string]string{
				"CHROMA_HOST": "demo-rw.default.svc", "CHROMA_PORT": "8000", "CHROMA_SSL": tc.ssl,
				"CHROMA_TENANT": tc.tenant, "CHROMA_DATABASE": tc.database, "CHROMA_TOKEN": clients(s)["app"].Token,
			}
			if tc.ca != "" {
				want["ca.crt"] = tc.ca
			}
			if diff := cmp.Diff(want, variables(s, "app-chroma")); diff != "" || strings.Contains(got.Shown, want["CHROMA_TOKEN"]) {
				t.Errorf("want no token in the output, got:\n%s-want, +got:\n%s", got, diff)
			}
		})
	}
}

func TestRotationKeepsOtherKeys(t *testing.T) {
	s := serve(t, "tokens")
	expect(t, run(t, s, "create app --tenant acme --secret app-chroma"), exit.Fine)
	setKey("app-chroma", "OTHER", "mine")(s)
	expect(t, run(t, s, "create app2 --tenant acme --secret app-chroma"), exit.Usage, "has the token of client app. Replace it")
	expect(t, run(t, s, "create app2 --tenant acme --secret app-chroma -y"), exit.Fine, "kubectl chroma token revoke -n default demo app\n")
	if got := variables(s, "app-chroma"); got["OTHER"] != "mine" || got["CHROMA_TOKEN"] != clients(s)["app2"].Token {
		t.Errorf("want the new token and the user's key, got %v", got)
	}
	if got := run(t, s, "revoke app -y"); got.Code != exit.Fine || strings.Contains(got.Err, "kubectl delete") {
		t.Errorf("the Secret is still in use, got:\n%s", got)
	}
	expect(t, run(t, s, "revoke app2 -y"), exit.Fine, "kubectl delete secret -n default app-chroma")
}

func TestRotationNamesOtherPermissions(t *testing.T) {
	for flags, want := range map[string]bool{"--tenant acme": false, "": true, "--tenant acme --read-only": true, "--tenant acme --database shop": true} {
		t.Run(flags, func(t *testing.T) {
			s := serve(t, "tokens")
			expect(t, run(t, s, "create app --tenant acme --secret app-chroma"), exit.Fine)
			got := run(t, s, "create app2 --secret app-chroma "+flags)
			if got.Code != exit.Usage || strings.Contains(got.Err, "To keep the permissions") != want {
				t.Errorf("want a question, with a warning before it: %t, got:\n%s", want, got)
			}
		})
	}
}

// TestSecondRunFinishes interrupts the first run at each of its requests.
func TestSecondRunFinishes(t *testing.T) {
	const line = "create app --tenant acme --secret app-chroma"
	undisturbed := serve(t, "tokens")
	expect(t, run(t, undisturbed, line), exit.Fine)
	for good := range int64(len(undisturbed.Requests())) {
		s := serve(t, "tokens")
		s.Fault = fixture.Once("/", good, func(http.ResponseWriter, *http.Request) bool {
			s.Interrupt()
			return false // The API server still does what it was asked.
		})
		run(t, s, line)
		first := clients(s)["app"].Token
		s.Fault = nil
		expect(t, run(t, s, line), exit.Fine)
		if got := clients(s)["app"]; got.Tenant != "acme" || first != "" && got.Token != first || variables(s, "app-chroma")["CHROMA_TOKEN"] != got.Token {
			t.Errorf("after %d requests: want one token in both Secrets, got %+v and %v", good, got, variables(s, "app-chroma"))
		}
	}
}

func TestConcurrentWriteIsKept(t *testing.T) {
	cases := map[string]struct {
		line, key, value string
		code             exit.Code
		want             []string
	}{
		"OtherClient": {line: "create app --tenant acme", key: "other", value: "{token: t, tenant: other}", want: []string{"app", "other"}},
		"SameName":    {line: "create app --tenant acme", key: "app", value: "{token: t, tenant: other}", code: exit.Refused, want: []string{"app"}},
		"CopiedToken": {line: "revoke shop -y", key: "app", value: "{token: s3cret-shop, tenant: other}"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := serve(t, "tokens")
			s.Fault = fixture.Writing(fixture.Once(limited, 0, func(http.ResponseWriter, *http.Request) bool {
				setKey(limited, tc.key, tc.value)(s)
				setField("Secret", limited, "999999", "metadata", "resourceVersion")(s)
				return false
			}))
			expect(t, run(t, s, tc.line), tc.code)
			got := slices.DeleteFunc([]string{"app", "other"}, func(name string) bool { return clients(s)[name].Name == "" })
			if diff := cmp.Diff(tc.want, got, cmpopts.EquateEmpty()); diff != "" || len(got) > 0 && clients(s)[tc.key].Token != "t" {
				t.Errorf("want the other writer's entry unchanged. -want, +got:\n%s", diff)
			}
		})
	}
}

func TestWaitsForEachReadyPod(t *testing.T) {
	const create, revoke = "create app --secret app", "revoke shop -y"
	noPatch := fixture.Writing(fixture.Forbid("/pods/"))
	cases := map[string]struct {
		line   string
		change change
		fault  fixture.Fault
		code   exit.Code
		want   string
	}{
		"Server": {line: create, fault: lagging("demo-1", http.StatusUnauthorized), want: "waiting for the token to reach Pod demo-1\n"},
		"Gateway": {
			line: create, change: gateway("gw", "True"), fault: lagging("gw", http.StatusUnauthorized), want: "waiting for the token to reach Pod gw\n",
		},
		"UnreadyPod": {line: create, change: gateway("gw", "False"), fault: fixture.Hang("gw"), want: "envFrom"},
		"NoAnswer":   {line: create, fault: fixture.Hang(":8000"), code: exit.TimedOut, want: "trying again: cannot ask Pod demo-1"},
		"NoPatch": {
			line: create, fault: either(noPatch, lagging("demo-1", http.StatusUnauthorized)), code: exit.TimedOut, want: "the kubelet can need two minutes",
		},
		"NoProxy":       {line: create, fault: fixture.Forbid("/proxy/"), code: exit.Error, want: "run the same command again"},
		"OpenServer":    {line: create, change: withoutVolume("tokens"), code: exit.TimedOut, want: "waiting for a ready server that uses Secret demo-tokens"},
		"Revoke":        {line: revoke, change: gateway("gw", "True"), fault: lagging("gw", http.StatusOK), want: "waiting for the change to reach Pod gw\n"},
		"RevokeLate":    {line: revoke, fault: either(noPatch, lagging("demo-1", http.StatusOK)), code: exit.TimedOut, want: "The Secrets no longer have the token"},
		"RevokeOpen":    {line: revoke, change: withoutVolume("tokens"), code: exit.TimedOut, want: "it is open to everyone"},
		"RevokeStopped": {line: revoke, change: without("Pod", "demo-1"), want: "The server refuses the token of client shop"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := serve(t, "tokens", tc.change)
			s.Fault = tc.fault
			expect(t, run(t, s, tc.line, "--timeout=12s"), tc.code, tc.want)
			if tc.code != exit.Fine && s.Has("Secret", "app") {
				t.Error("the application got a token that does not work")
			}
		})
	}
}

// TestRevokeRemovesWiderEntryFirst in case it is interrupted. The agent handles changes that reach it in another order.
func TestRevokeRemovesWiderEntryFirst(t *testing.T) {
	s := serve(t, "tokens", setKey(whole, "copy", "s3cret-shop\n"), setKey(whole, "reader.copy", "s3cret-shop"))
	want := clients(s)
	var writes []string
	s.Fault = fixture.Writing(func(_ http.ResponseWriter, r *http.Request) bool {
		writes = append(writes, r.URL.Path[strings.LastIndex(r.URL.Path, "/")+1:])
		return false
	})
	expect(t, run(t, s, "revoke shop -y"), exit.Fine, "removed too: copy, reader.copy")
	for _, name := range []string{"shop", "copy", "reader.copy"} {
		delete(want, name)
	}
	if diff := cmp.Diff(want, clients(s)) + cmp.Diff([]string{whole, limited}, writes); diff != "" {
		t.Fatalf("-want, +got:\n%s", diff)
	}
}

func TestHalfRevokedTokenNamesItsClient(t *testing.T) {
	s := serve(t, "tokens", setKey(whole, "copy", "s3cret-shop"))
	s.Fault = fixture.Writing(fixture.Break(limited))
	expect(t, run(t, s, "revoke copy -y"), exit.Error, "To finish: kubectl chroma token revoke -n default demo shop")
}

func TestRevokeRemovesOnlyItsInvalidEntry(t *testing.T) {
	s := serve(t, "tokens", setKey(limited, "broken", "["), setKey(whole, "empty", ""), setKey(whole, "lines", "a\nb"))
	for _, name := range []string{"broken", "lines"} {
		want := clients(s)
		delete(want, name)
		expect(t, run(t, s, "revoke -y "+name), exit.Fine)
		if diff := cmp.Diff(want, clients(s)); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	}
}

// manager has applied the limited token of shop.
func manager(name string) change {
	return func(s *fixture.Server) {
		s.Edit("Secret", limited, func(u *unstructured.Unstructured) {
			u.SetManagedFields([]metav1.ManagedFieldsEntry{{
				Manager: name, Operation: metav1.ManagedFieldsOperationApply, FieldsV1: metav1.NewFieldsV1(`{"f:data":{"f:shop":{}}}`),
			}})
		})
	}
}

var generated = setField("Secret", limited, []any{map[string]any{"kind": "ExternalSecret", "name": "vault", "controller": true}}, "metadata", "ownerReferences")

func TestRevocationAgainstGitActsButClaimsNoSuccess(t *testing.T) {
	s := serve(t, "tokens", manager("kustomize-controller"))
	got := run(t, s, "revoke shop -y")
	expect(t, got, exit.Unhealthy, "only until kustomize-controller restores it", "remove the key shop")
	if _, exists := clients(s)["shop"]; exists || strings.Contains(got.Err, "no longer works") {
		t.Errorf("want no token, and no lasting result, got:\n%s", got)
	}

	s = serve(t, "tokens", manager("argocd-controller"))
	restore := setKey(limited, "shop", string(s.SecretData(limited)["shop"]))
	s.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet {
			restore(s)
		}
		return false
	}
	expect(t, run(t, s, "revoke shop -y"), exit.Unhealthy, "argocd-controller has restored the token already", "remove the key shop")
}

func TestRevocationAgainstGitBlocksTokenInEachPod(t *testing.T) {
	for line, want := range map[string]int32{"revoke shop -y": 2, "revoke shop --dry-run=server": 0} {
		s := serve(t, "tokens", generated, gateway("gw", "True"))
		var blocked atomic.Int32
		s.Fault = func(w http.ResponseWriter, r *http.Request) bool {
			if r.Header.Get(token.HeaderRevoke) == "" || r.Header.Get(chroma.TokenHeader) != "s3cret-shop" {
				return false
			}
			blocked.Add(1)
			w.WriteHeader(http.StatusGone)
			return true
		}
		got := run(t, s, line)
		if diff := cmp.Diff(want, blocked.Load()); diff != "" {
			t.Errorf("%s: the Pods that block the token: -want, +got:\n%s", line, diff)
		}
		if want > 0 {
			expect(t, got, exit.Unhealthy, "now refuse the token of client shop. But ExternalSecret vault restores", "remove the key shop")
		}
	}
}

func TestFailedRevocationSaysThatPodsBlockToken(t *testing.T) {
	s := serve(t, "tokens", generated)
	s.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		switch {
		case r.Header.Get(token.HeaderRevoke) != "":
			w.WriteHeader(http.StatusGone)
		case r.Method != http.MethodGet && strings.HasSuffix(r.URL.Path, "/secrets/"+limited):
			w.WriteHeader(http.StatusForbidden)
		default:
			return false
		}
		return true
	}
	expect(t, run(t, s, "revoke shop -y"), exit.Error, "The ready Pods refuse the token all the same, until they restart")
}

func TestRevocationAgainstFileNamesItsEnd(t *testing.T) {
	expect(t, run(t, serve(t, "tokens", manager("helm")), "revoke shop -y"), exit.Fine, "until helm writes it again")
}

func TestGeneratedSecretGetsNoToken(t *testing.T) {
	s := serve(t, "tokens", generated)
	expect(t, run(t, s, "create app --tenant new --secret app"), exit.Refused, "ExternalSecret vault will undo this change", "set the key app")
	if changes := s.Changes(); len(changes) > 0 {
		t.Errorf("want no write, got %v", changes)
	}
}

func TestListShowsClientsThatLeftTheManifest(t *testing.T) {
	s := serve(t, "tokens", setKey(limited, "left", "{token: s3cret-left, tenant: acme}"), manager("argocd-controller"))
	expect(t, run(t, s, "list"), exit.Fine, "IN-MANIFEST", "kubectl chroma token revoke -n default demo")
	var list v1.TokenList
	if err := json.Unmarshal([]byte(run(t, s, "list -o json").Out), &list); err != nil {
		t.Fatal(err)
	}
	got := map[string]bool{}
	for _, client := range list.Items {
		if client.Name == "shop" || client.Name == "left" {
			got[client.Name] = client.NotInManifest
		}
	}
	if diff := cmp.Diff(map[string]bool{"shop": false, "left": true}, got); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestNotes(t *testing.T) {
	const managed = "note: %s this change. For a lasting change, edit the source of secret default/" + limited + ": %s"
	cases := map[string]struct {
		changes    []change
		line, want string
	}{
		"NewKey":  {changes: []change{manager("argocd-controller")}, line: "create app --tenant acme"},
		"Program": {changes: []change{manager("reflector")}, line: "create app --tenant acme", want: fmt.Sprintf(managed, "reflector can undo", "set the key app")},
		"File": {
			changes: []change{manager("helm")}, line: "revoke shop -y",
			want: fmt.Sprintf(managed, "the next apply of the manifest (helm) undoes", "remove the key shop"),
		},
		"Forced": {
			changes: []change{generated}, line: "revoke shop -y --force-conflicts", want: fmt.Sprintf(managed, "ExternalSecret vault will undo", "remove the key shop"),
		},
		"User":     {changes: []change{manager("kubectl-create")}, line: "revoke shop -y"},
		"OtherOne": {changes: []change{manager("helm")}, line: "create app"},
		"LastWhole": {
			changes: []change{setKey(whole, "reader.report", "")}, line: "revoke admin -y",
			want: "note: no token for the whole server remains: check, history and token create --tenant need one",
		},
		"OldSecret": {
			changes: []change{setField("Chroma", "demo", "new", "spec", "access", "tokensSecret", "name")}, line: "list",
			want: "note: the server still accepts the tokens in Secret demo-tokens, which spec.access does not name. To see why: kubectl chroma status -n default demo",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			s := serve(t, "tokens", func(s *fixture.Server) {
				s.Edit("Secret", whole, func(u *unstructured.Unstructured) { u.SetManagedFields(nil) })
			})
			for _, change := range tc.changes {
				change(s)
			}
			got := run(t, s, tc.line)
			expect(t, got, exit.Fine)
			notes := slices.DeleteFunc(strings.Split(got.Err, "\n"), func(line string) bool { return !strings.HasPrefix(line, "note:") })
			if diff := cmp.Diff(tc.want, strings.Join(notes, "\n")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestList(t *testing.T) {
	s := serve(t, "tokens")
	golden.Compare(t, "list.txt", run(t, s, "list").String())
	var document v1.TokenList
	if err := json.Unmarshal([]byte(run(t, s, "list -o json").Out), &document); err != nil {
		t.Fatal(err)
	}
	want := v1.TokenList{Header: v1.HeaderOf("TokenList"), Namespace: "default", Name: "demo", Items: []v1.Client{
		{Name: "acme", Secret: limited, Tenant: "acme"},
		{Name: "admin", Secret: whole},
		{Name: "reader.report", Secret: whole, ReadOnly: true},
		{Name: "shop", Secret: limited, Tenant: "acme", Database: "shop", ReadOnly: true},
		{Name: "typo", Secret: limited, Tenant: "acme", Problem: "the value has an unknown field: use only token, tenant, database and readOnly"},
	}}
	if diff := cmp.Diff(want, document); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestCreateNamesWhatBlocksTheServer(t *testing.T) {
	const waiting = "waiting for a ready server that uses Secret demo-tokens"
	for name, tc := range map[string]struct{ kind, status, reason, message, want string }{
		"Problem":       {"UpgradeBlocked", "True", "ImageNotAllowed", "Why.", ". ImageNotAllowed: Why."},
		"NoCertificate": {"ServerReady", "False", "AccessNeedsSecrets", "Secret tls does not exist.", ". AccessNeedsSecrets: Secret tls does not exist."},
		"NewSecret":     {"ServerReady", "False", "AccessNeedsSecrets", "Secret demo-tokens does not exist.", ""},
	} {
		t.Run(name, func(t *testing.T) {
			condition := map[string]any{"type": tc.kind, "status": tc.status, "reason": tc.reason, "message": tc.message}
			s := serve(t, "tokens", without("Pod", "demo-1"), setField("Chroma", "demo", []any{condition}, "status", "conditions"))
			expect(t, run(t, s, "create app --timeout=2s"), exit.TimedOut, waiting+tc.want+"\n")
		})
	}
}
