package token

import (
	"crypto/rand"
	"encoding/hex"
	"regexp"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
)

// shortestTenant that Chroma accepts, in bytes.
const shortestTenant = 3

// databaseName is Chroma's rule. Chroma would refuse another name only after the tenant was created.
var databaseName = regexp.MustCompile(`^[a-zA-Z0-9][a-zA-Z0-9._-]{1,510}[a-zA-Z0-9]$`)

// checkFlags of create. An empty value is an error: an unset variable of a script must not widen a token, or print it.
func checkFlags(flags *pflag.FlagSet) error {
	if flags.Changed("database") && !flags.Changed("tenant") {
		return exit.Errorf(exit.Usage, "--database needs --tenant. Chroma's default is --tenant default_tenant")
	}
	for _, flag := range []string{"tenant", "database"} {
		name := flags.Lookup(flag).Value.String()
		switch err := token.CheckName(name); {
		case !flags.Changed(flag):
		case err != nil:
			return exit.Errorf(exit.Usage, "--%s %w", flag, err)
		case flag == "database" && !databaseName.MatchString(name):
			return exit.Errorf(exit.Usage, "--database %q: Chroma needs 3 to 512 letters, digits and characters of ._-, with a letter or digit at both ends", name)
		case len(name) < shortestTenant:
			return exit.Errorf(exit.Usage, "--tenant %q is too short: Chroma needs at least %d characters", name, shortestTenant)
		}
	}
	if name := flags.Lookup("secret").Value.String(); flags.Changed("secret") && len(validation.IsDNS1123Subdomain(name)) > 0 {
		return exit.Errorf(exit.Usage, "--secret %q is no name for a Secret: use lowercase letters, digits, - and ., like shop-chroma", name)
	}
	return nil
}

// newClient with a random token. In the Secret for the whole server, only the name can say that a client is read-only.
func newClient(name string, scope token.Scope, readOnly bool) (token.Client, error) {
	reader := strings.HasPrefix(name, chroma.ReaderPrefix)
	client := token.Client{Name: name, Scope: scope, ReadOnly: readOnly || reader, InLimitedSecret: scope.Limited()}
	if readOnly && !reader && !scope.Limited() {
		client.Name = chroma.ReaderPrefix + name
	}
	if len(validation.IsConfigMapKey(name))+len(validation.IsConfigMapKey(client.Name)) > 0 {
		return token.Client{}, exit.Errorf(exit.Usage, "%q is no name for a client: use at most %d letters, digits and characters of -_., like shop",
			name, validation.DNS1123SubdomainMaxLength-len(client.Name)+len(name))
	}
	random := make([]byte, 32)
	_, _ = rand.Read(random) // It never fails.
	client.Token = hex.EncodeToString(random)
	return client, nil
}

// resume returns the wanted client, with the token that an earlier run has stored. An entry of that name with other permissions is an error.
// The names app and reader.app count as one: after "create app --read-only", nobody expects that app can write.
func (k keyring) resume(clients []token.Client, wanted token.Client) (client token.Client, exists bool, err error) {
	short := func(c token.Client) string { return strings.TrimPrefix(c.Name, chroma.ReaderPrefix) }
	for _, other := range clients {
		if short(other) != short(wanted) {
			continue
		}
		same := wanted
		same.Token = other.Token
		if other == same {
			wanted, exists = other, true
			continue
		}
		state := "has " + permissions(other)
		if other.Problem != "" {
			state = "is invalid: " + other.Problem
		}
		return token.Client{}, false, exit.Errorf(exit.Refused, "client %s exists in Secret %s, and %s. Choose another name, or revoke it first: %s %[1]s",
			other.Name, k.access.SecretOf(other), state, k.command("token revoke"))
	}
	return wanted, exists, nil
}
