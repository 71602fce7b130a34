// Package token is kubectl chroma token: the clients of a Chroma with spec.access.
package token

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// New command with its subcommands.
func New(f factory.Factory) *cobra.Command {
	return factory.Group(&cobra.Command{
		Use:   "token COMMAND",
		Short: "Create, list and revoke the tokens of clients",
		Long: `Create, list and revoke the tokens of a Chroma with spec.access. A token opens the whole server, one tenant
or one database, and can be read-only. No change of a token restarts the server.

The manifest can list clients in spec.access.clients. token list shows these too, but only the manifest changes them.`,
		Example: `  kubectl chroma token create demo shop --tenant acme --secret shop-chroma
  kubectl chroma token list demo
  kubectl chroma token revoke demo shop`,
	}, newCreate(f), newList(f), newRevoke(f))
}

// addTimeoutFlag to a command that waits for the kubelet, which needs up to two minutes to update a Secret in a Pod.
func addTimeoutFlag(flags *pflag.FlagSet, timeout *time.Duration) {
	flags.DurationVar(timeout, "timeout", 3*time.Minute, "how long to wait for the Pods; 0 means no limit")
}

// A keyring has the clients in the Secrets that the spec of a Chroma names.
type keyring struct {
	cluster *cluster.Client
	view    *live.View
	access  live.Access
	clients []token.Client
}

func readKeyring(ctx context.Context, client *cluster.Client, v *live.View) (keyring, error) {
	name, spec := change.Name(v.Object), v.Chroma.EffectiveAccess()
	if !spec.RequiresTokens() {
		return keyring{}, exit.Errorf(exit.Refused,
			`%s requires no tokens. To require them, list a client. The server restarts once, and the token is in Secret %s:
  kubectl patch chroma %s --type=merge -p '{"spec":{"access":{"clients":[{"name":"app"}],"allowAnonymous":null}}}'`,
			name, chroma.ClientSecretName(v.Name(), "app"), change.Arguments(v.Object))
	}
	v.ReadFrontend(ctx, client)
	access := live.Access{Tokens: spec.TokensSecret.Name, LimitedTokens: spec.LimitedTokensSecretName(v.Name()), TLS: spec.TLSSecret != nil}
	if spec.IssuesTokens() {
		access.IssuedTokens = chroma.IssuedTokensSecretName(v.Name())
	}
	clients, err := access.Clients(ctx, client, v.Namespace())
	return keyring{cluster: client, view: v, access: access, clients: clients}, err
}

// refuseIssued returns an error that says what to edit, if the function issues the token of a client.
func (k keyring) refuseIssued(name string) error {
	v := k.view
	switch {
	case k.access.IssuedTokens == "":
	case name == token.KeyAdministrator:
		return exit.Errorf(exit.Refused, `the Jobs and the plugin need the client %s. To let the function replace its token:
  kubectl patch secret %s -n %s --type=merge -p '{"data":{"%[1]s":null}}'`, name, k.access.IssuedTokens, v.Namespace())
	case slices.ContainsFunc(v.Chroma.EffectiveAccess().Clients, func(c chroma.Client) bool { return c.Name == name }):
		return exit.Errorf(exit.Refused, "client %s is in spec.access.clients, and its token is in Secret %s. "+
			"To revoke the token, remove this entry from your manifest. To replace the token, change its field rotation: kubectl edit chroma %s",
			name, chroma.ClientSecretName(v.Name(), name), change.Arguments(v.Object))
	}
	return nil
}

// clientsIn one of the two Secrets.
func (k keyring) clientsIn(secret *corev1.Secret) []token.Client {
	if secret.Name == k.access.LimitedTokens {
		return token.Clients(nil, secret.Data)
	}
	return token.Clients(secret.Data, nil)
}

// command of the plugin about the Chroma, for a message.
func (k keyring) command(words string) string {
	return "kubectl chroma " + words + " " + change.Arguments(k.view.Object)
}

// otherSecrets notes the Secrets that the Pod still uses instead of those in the spec. The function can hold back a change of the spec.
func (k keyring) otherSecrets() []string {
	var notes []string
	running := live.AccessOf(k.view.Pod)
	for _, name := range []string{running.Tokens, running.LimitedTokens} {
		if name != "" && name != k.access.Tokens && name != k.access.LimitedTokens {
			notes = append(notes,
				fmt.Sprintf("the server still accepts the tokens in Secret %s, which spec.access does not name. To see why: %s", name, k.command("status")))
		}
	}
	return notes
}

// sharers are the other Chromas that read one of the Secrets, like a restored copy. Without the permission to list them, there are none.
func (k keyring) sharers(ctx context.Context, secrets ...string) []string {
	all, _ := k.cluster.List(ctx, cluster.Chroma(), k.view.Namespace(), "")
	var names []string
	for _, object := range all {
		other := &chroma.Chroma{}
		if reconcile.Decode(object, other) != nil || other.Name == k.view.Name() || !other.Spec.Access.RequiresTokens() {
			continue
		}
		access := other.Spec.Access
		if slices.Contains(secrets, access.TokensSecret.Name) || slices.Contains(secrets, access.LimitedTokensSecretName(other.Name)) {
			names = append(names, other.Name)
		}
	}
	return names
}

// sharedWith notes that a change of a token reaches other Chromas. The commands wait only for the Pods of one.
func sharedWith(sharers []string) []string {
	if len(sharers) == 0 {
		return nil
	}
	return []string{"within two minutes, the change also applies to the Chromas with the same Secret: " + strings.Join(sharers, ", ")}
}

// permissions of a client, as a part of a sentence.
func permissions(client token.Client) string {
	if client.ReadOnly {
		return "read-only access to " + client.Scope.String()
	}
	return "access to " + client.Scope.String()
}
