package root_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/history"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestAgentGetsDerivedTokenForNames(t *testing.T) {
	volume := report.Volume{
		Size: 10 << 30, Free: 8 << 30, Collections: 3, LogKept: true, Compact: &report.CompactEstimate{Folders: []string{"lost-0a1b"}},
		Prepared: &chroma.VolumeStatus{State: chroma.VolumeIndexRebuilt, Collections: []string{"books"}},
	}
	cases := map[string]struct {
		line               string
		noSecrets, failing bool
		want               []string
	}{
		"Status":        {line: "status demo", want: []string{"rebuilt: books;"}},
		"StatusTotals":  {line: "status demo", noSecrets: true, want: []string{"3 collections", "rebuilt; log", "the agent shows only totals"}},
		"JSONTotals":    {line: "status demo -o json", noSecrets: true, want: []string{`"onlyTotals": true`}},
		"Compact":       {line: "compact demo --dry-run=client", want: []string{"lost-0a1b"}},
		"CompactTotals": {line: "compact demo --dry-run=client --remove-folders", noSecrets: true, want: []string{"All folders *.damaged and lost-* are removed"}},
		"Error":         {line: "repair demo --dry-run=client", failing: true, want: []string{"books is damaged"}},
		"HiddenError":   {line: "repair demo --dry-run=client", failing: true, noSecrets: true, want: []string{"hidden"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "tokens")...)
			server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
				switch known := r.Header.Get(chroma.TokenHeader) == history.Token("s3cret-admin"); {
				case !strings.HasSuffix(r.URL.Path, report.PathVolume):
					return tc.noSecrets && fixture.Forbid("/secrets/")(w, r)
				case tc.failing && known:
					http.Error(w, "books is damaged", http.StatusInternalServerError)
				case tc.failing:
					http.Error(w, "hidden", http.StatusInternalServerError)
				case known:
					json.NewEncoder(w).Encode(volume)
				default:
					json.NewEncoder(w).Encode(volume.Totals())
				}
				return true
			}
			got := fixture.Run(t, server, "", append(strings.Fields(tc.line), "-n", "default")...)
			for _, want := range tc.want {
				if got.Code != exit.Fine || !strings.Contains(strings.Join(strings.Fields(got.Shown), " "), want) {
					t.Errorf("want %q, got:\n%s", want, got)
				}
			}
		})
	}
}

func TestCheckNamesInvalidEntriesAndAvoidsTheirTokens(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "tokens")...)
	server.Edit("Secret", "demo-tokens", nil)
	server.Add(fixture.Secret("demo-tokens", map[string]string{"a-empty": "", "b-narrowed": "s3cret-acme", "writer": "s3cret-writer"}))
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		switch {
		case !strings.Contains(r.URL.Path, "/proxy/api/"):
			return (&world{}).fault(w, r)
		case r.Header.Get(chroma.TokenHeader) != "s3cret-writer":
			w.WriteHeader(http.StatusUnauthorized)
		default:
			fmt.Fprint(w, `{"id": "c1"}`)
		}
		return true
	}
	got := fixture.Run(t, server, "", "check", "demo", "-n", "default")
	for _, want := range []string{
		"ignores client typo: the value has an unknown field", "ignores client b-narrowed: the client acme has the same token", "written to and deleted",
	} {
		if !strings.Contains(strings.Join(strings.Fields(got.Out), " "), want) || strings.Contains(got.Shown, "s3cret") {
			t.Errorf("want %q and no token, got:\n%s", want, got)
		}
	}
}

func TestReportHasNoTokens(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "tokens")...)
	server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/log") {
			fmt.Fprintln(w, "collections: s3cret-admin, s3cret-shop, s3cret-typo")
		}
		return strings.HasSuffix(r.URL.Path, "/log")
	}
	all := ""
	for _, text := range reported(t, server) {
		all += text
	}
	if strings.Contains(all, "s3cret") || !strings.Contains(all, "collections: <left out>") || !strings.Contains(all, "invalidClients") {
		t.Errorf("want the logs and the invalid entry, but no token, got:\n%s", all)
	}
}

func TestLintWarnsOfTokensWithoutAccess(t *testing.T) {
	for metadata, want := range map[string]string{
		"name: demo-limited-tokens":                   "the Chroma requires no tokens",
		"name: demo-limited-tokens, namespace: other": "No problems found",
		"name: demo-tokens":                           "No problems found",
		"generateName: demo-":                         "No problems found",
	} {
		file := head + "spec: {storage: {size: 1Gi}, " + memoryLimit + "}\n---\napiVersion: v1\nkind: Secret\nmetadata: {" +
			metadata + "}\nstringData: {app: s3cret}\n"
		if got := fixture.Run(t, nil, file, "lint", "-f", "-"); got.Code != exit.Fine || !strings.Contains(got.Shown, want) {
			t.Errorf("%s: want %q, got:\n%s", metadata, want, got)
		}
	}
}

func TestLintChecksLimitedTokens(t *testing.T) {
	skip.Below(t, level.Merge)
	const protected = "spec: {storage: {size: 1Gi}, " + memoryLimit +
		", access: {tokensSecret: {name: demo-tokens}%s}}\n---\napiVersion: v1\nkind: Secret\nmetadata: {name: %s}\n%s\n"
	cases := map[string]struct {
		access, secret, data string
		code                 exit.Code
		want                 string
	}{
		"Valid":       {secret: "demo-limited-tokens", data: `data: {app: e3Rva2VuOiBzM2NyZXQsIHRlbmFudDogYWNtZX0=}`, want: "No problems found"},
		"StringData":  {secret: "demo-limited-tokens", data: `stringData: {app: "{token: s3cret, tenant: acme}"}`, want: "keeps its access"},
		"OtherSecret": {secret: "other", data: "stringData: {app: s3cret}", want: "No problems found"},
		"NoTenant": {
			secret: "demo-limited-tokens", data: `stringData: {app: "{token: s3cret}"}`, code: exit.Refused,
			want: "stringData[app]: the agent would ignore this client: the field tenant is empty",
		},
		"Encoded": {
			access: ", limitedTokensSecret: {name: teams}", secret: "teams", data: "data: {app: czNjcmV0}",
			code: exit.Refused, want: " data[app]: the agent would ignore",
		},
		"WholeServer": {secret: "demo-tokens", data: "data: {app: czNjcmV0}", want: "No problems found"},
		"WholeString": {secret: "demo-tokens", data: "stringData: {app: s3cret}", want: "keeps its access"},
		"WrongSecret": {secret: "demo-tokens", data: `stringData: {app: "{token: s3cret, tenant: acme}"}`, code: exit.Refused, want: "move the entry"},
		"Variable":    {secret: "demo-limited-tokens", data: `stringData: {app: "{token: $TOKEN, tenant: acme}"}`, want: "like a variable that was not replaced"},
		"NoQuotes":    {secret: "demo-limited-tokens", data: "stringData: {app: {token: s3cret, tenant: acme}}", code: exit.Refused, want: "Put the value in quotes"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			file := head + fmt.Sprintf(protected, tc.access, tc.secret, tc.data)
			got := fixture.Run(t, nil, file, "lint", "-f", "-")
			if got.Code != tc.code || !strings.Contains(got.Shown, tc.want) {
				t.Errorf("want exit code %d and %q, got:\n%s", tc.code, tc.want, got)
			}
			if shown := got.Shown + fixture.Run(t, nil, file, "render", "-f", "-", "-o", "yaml").Shown; strings.Contains(shown, "s3cret") ||
				strings.Contains(shown, "czNjcmV0") {
				t.Errorf("lint or render shows the token:\n%s", shown)
			}
		})
	}
}
