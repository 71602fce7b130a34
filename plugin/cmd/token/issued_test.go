package token_test

import (
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
)

// TestListedClients has no listed client that can change the whole server.
func TestListedClients(t *testing.T) {
	for line, want := range map[string]struct {
		code exit.Code
		text string
	}{
		"list":                       {exit.Fine, "report * * yes demo-client-report shop acme shop no demo-client-shop system.admin * * no demo-issued-tokens"},
		"revoke shop --yes":          {exit.Refused, "remove this entry from your manifest"},
		"revoke system.admin --yes":  {exit.Refused, "kubectl patch secret demo-issued-tokens"},
		"create shop --tenant acme":  {exit.Refused, "its token is in Secret demo-client-shop"},
		"create report --read-only":  {exit.Refused, "change its field rotation"},
		"create admin":               {exit.Refused, "Add the client to spec.access.clients"},
		"create blog --tenant press": {exit.Fine, "demo-limited-tokens created"},
	} {
		t.Run(strings.ReplaceAll(line, " ", ""), func(t *testing.T) {
			s := serve(t, "clients")
			got := run(t, s, line)
			got.Out = strings.Join(strings.Fields(got.Out), " ")
			expect(t, got, want.code, want.text)
			for _, client := range token.IssuedClients(s.SecretData("demo-issued-tokens")) {
				if strings.Contains(got.Out+got.Err, client.Token) {
					t.Errorf("the output has the token of %s", client.Name)
				}
			}
		})
	}
}
