package root_test

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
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

func TestStatusNeedsNoSecretOfClients(t *testing.T) {
	api := fixture.Serve(t, fixture.Load(t, "clients")...)
	api.Fault = fixture.Forbid("/secrets")
	got := fixture.Run(t, api, "", "status", "demo", "-n", "default")
	if got.Code != exit.Fine || strings.Contains(got.Out+got.Err, "permission") || strings.Contains(got.Out, "Conditions") {
		t.Errorf("want a healthy Chroma without a note, got:\n%s", got)
	}
}
