package root_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// TestCommandsUseTokenOfJobs has no listed client that can change the whole server.
func TestCommandsUseTokenOfJobs(t *testing.T) {
	for _, command := range []string{"check", "history", "status", "report -f -"} {
		t.Run(strings.Fields(command)[0], func(t *testing.T) {
			api := fixture.Serve(t, fixture.Load(t, "clients")...)
			var lock sync.Mutex
			var sent []string
			api.Fault = func(_ http.ResponseWriter, r *http.Request) bool {
				lock.Lock()
				defer lock.Unlock()
				sent = append(sent, r.Header.Get(chroma.TokenHeader))
				return false
			}
			got := fixture.Run(t, api, "", append(strings.Fields(command), "demo", "-n", "default")...)
			data := api.SecretData("demo-issued-tokens")
			if command == "check" && !slices.Contains(sent, string(data[token.KeyAdministrator])) || command != "check" && got.Code != exit.Fine {
				t.Errorf("the command must work with the token of %s:\n%s", token.KeyAdministrator, got)
			}
			output := got.Out + got.Err
			if command == "report -f -" {
				for _, text := range contents(t, got.Out) {
					output += text
				}
			}
			if slices.ContainsFunc(token.IssuedClients(data), func(c token.Client) bool { return strings.Contains(output, c.Token) }) {
				t.Error("the output has a token")
			}
		})
	}
}

func TestCommandsShowUnwrittenSecretOfClient(t *testing.T) {
	const taken, refused = "Secret demo-client-shop already exists", "refused a Secret"
	for name, tc := range map[string]struct {
		state, command string
		want           map[string]bool
	}{
		"ListTaken": {"client-secret-taken", "token list", map[string]bool{
			taken: true, "shop acme shop no demo-client-shop the function did not create": true, "demo-client-report the": false,
		}},
		"ListRefused":  {"client-secret-refused", "token list", map[string]bool{refused: true, "token create": false}},
		"ListWritten":  {"clients", "token list", map[string]bool{"PROBLEM": false, "note:": false}},
		"CheckTaken":   {"client-secret-taken", "check", map[string]bool{v1.ResultFailed + " Clients " + taken: true}},
		"CheckRefused": {"client-secret-refused", "check", map[string]bool{v1.ResultFailed + " Clients The API server " + refused: true}},
		"CheckWritten": {"clients", "check", map[string]bool{" Clients ": false}},
	} {
		t.Run(name, func(t *testing.T) {
			shown := fixture.Run(t, fixture.Serve(t, fixture.Load(t, tc.state)...), "", strings.Fields(tc.command+" demo -n default")...)
			output, got := strings.Join(strings.Fields(shown.Out+shown.Err), " "), map[string]bool{}
			for text := range tc.want {
				got[text] = strings.Contains(output, text)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s\n%s", diff, shown)
			}
		})
	}
}

func TestStatusNeedsNoSecretOfClients(t *testing.T) {
	api := fixture.Serve(t, fixture.Load(t, "clients")...)
	api.Fault = fixture.Forbid("/secrets")
	got := fixture.Run(t, api, "", "status", "demo", "-n", "default")
	if got.Code != exit.Fine || strings.Contains(got.Out+got.Err, "permission") || strings.Contains(got.Out, "Conditions") {
		t.Errorf("want a healthy Chroma without a note, got:\n%s", got)
	}
}
