package token

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/token"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

type createOptions struct {
	change.Options

	scope          token.Scope
	readOnly       bool
	secret, output string
}

func newCreate(f factory.Factory) *cobra.Command {
	o := &createOptions{Factory: f}
	command := &cobra.Command{
		Use:   "create NAME CLIENT",
		Short: "Create a token for the whole server, a tenant or a database",
		Long: `Create a token for a client, store it in a Secret of spec.access, and wait until the server and its gateway accept it. The
command creates the tenant and the database if they are missing. Without --database, that is the tenant's default_database.

Without --tenant, the token opens the whole server. With --read-only, the name of such a client begins with "reader.".

Standard output gets only the token. With --secret, the token is not printed. The Secret for the application has CHROMA_HOST,
CHROMA_PORT, CHROMA_SSL, CHROMA_TENANT, CHROMA_DATABASE and CHROMA_TOKEN for envFrom. With a private CA, it also has ca.crt.

You can run the same command again: the client keeps its token. A client that exists with other permissions is an error.`,
		Example: `  # A Secret with the address and the token, for envFrom
  kubectl chroma token create demo shop --tenant acme --secret shop-chroma

  # Print a token that can read the whole server
  kubectl chroma token create demo report --read-only`,
		Args: factory.Arguments(2, 2, "the name of a Chroma and the name of a client"),
		RunE: func(command *cobra.Command, args []string) error {
			if err := checkFlags(command.Flags()); err != nil {
				return err
			}
			wanted, err := newClient(args[1], o.scope, o.readOnly)
			if err != nil {
				return err
			}
			return o.Chroma(command.Context(), args[0], func(ctx context.Context, v *live.View) (change.Action, error) { return o.decide(ctx, v, wanted) })
		},
	}
	flags := command.Flags()
	flags.StringVar(&o.scope.Tenant, "tenant", "", "limit the token to this tenant")
	flags.StringVar(&o.scope.Database, "database", "", "limit the token to this database of the tenant")
	flags.BoolVar(&o.readOnly, "read-only", false, "the client cannot change anything")
	flags.StringVar(&o.secret, "secret", "", "write this Secret for the application")
	o.AddFlags(flags)
	o.AddForceFlag(flags)
	addTimeoutFlag(flags, &o.Timeout)
	factory.OutputFlag(flags, &o.output)
	return command
}

// A creation of a token. Each step leaves a state from which the same command continues.
type creation struct {
	keyring

	options *createOptions
	editor  editor
	client  token.Client
	missing []parent
	// application is nil without --secret.
	application *application
	// replaced is the client whose token the application's Secret has now, if any.
	replaced string
}

func (o *createOptions) decide(ctx context.Context, v *live.View, wanted token.Client) (change.Action, error) {
	k, err := readKeyring(ctx, o.Cluster, v)
	if err != nil {
		return change.Action{}, err
	}
	if err := k.refuseIssued(strings.TrimPrefix(wanted.Name, chroma.ReaderPrefix)); err != nil {
		return change.Action{}, err
	}
	c := &creation{keyring: k, options: o, editor: editor{Options: &o.Options, namespace: v.Namespace(), log: o.Streams.ErrOut}}
	var exists bool
	action := change.Action{Write: c.run}
	c.client, exists, err = k.resume(k.clients, wanted)
	if err != nil {
		return change.Action{}, err
	}
	if err := k.whyNotUsable(wanted); err != nil {
		return change.Action{}, err
	}
	if secret := k.access.SecretOf(wanted); exists {
		action.Notes = []string{fmt.Sprintf("client %s exists with these permissions, and keeps its token", wanted.Name)}
	} else {
		action.Edits, err = c.editor.plan(ctx, secret, map[string]any{wanted.Name: true}, change.RefuseIfUndone)
		if err != nil {
			return change.Action{}, err
		}
		action.Notes = sharedWith(k.sharers(ctx, secret))
	}
	if o.secret != "" {
		if err := c.planApplication(ctx, &action); err != nil {
			return change.Action{}, err
		}
	}
	if wanted.Limited() {
		c.missing, err = k.missing(ctx, wanted.Scope)
	}
	return action, err
}

// whyNotUsable says why the server would not accept a new client. A token for the whole server needs no Pod: the function waits for its Secret.
func (k keyring) whyNotUsable(client token.Client) error {
	v, name, running := k.view, change.Name(k.view.Object), live.AccessOf(k.view.Pod)
	switch {
	case v.Chroma.Spec.Hibernate:
		return exit.Errorf(exit.Refused, "%s hibernates, so no server can confirm a token. Wake it first: %s --wait", name, k.command("wake"))
	case !client.Limited() && k.access.Tokens == "":
		return exit.Errorf(exit.Refused, "%s gets its tokens for the whole server from the manifest. "+
			"Add the client to spec.access.clients, like {name: app}: kubectl edit chroma %s", name, change.Arguments(v.Object))
	case !client.Limited():
		return nil
	case k.access.LimitedTokens == "":
		return exit.Errorf(exit.Refused,
			"spec.access.tokensSecret has the default name of the Secret for limited tokens. Name another Secret in spec.access.limitedTokensSecret: "+
				"kubectl edit chroma %s", change.Arguments(v.Object))
	case len(k.clients) == 0:
		return k.needsAdministrator()
	case v.PodError != nil:
		return v.PodError
	case !live.IsServing(v.Pod):
		return exit.Errorf(exit.Unhealthy, "%s has no ready server to create the tenant. To see why: %s", name, k.command("status"))
	case running.Tokens != k.access.Tokens || running.IssuedTokens != k.access.IssuedTokens || running.LimitedTokens != k.access.LimitedTokens:
		return exit.Errorf(exit.Unhealthy, "Pod %s does not use the Secrets of spec.access yet. To see why: %s", v.Pod.GetName(), k.command("status"))
	}
	return nil
}

func (c *creation) planApplication(ctx context.Context, action *change.Action) (err error) {
	c.application, err = c.newApplication(ctx, c.options.secret)
	if err != nil {
		return err
	}
	secret, exists, err := c.editor.read(ctx, c.options.secret)
	if err != nil || !exists {
		return err
	}
	c.replaced, err = c.application.holder(secret)
	if err != nil {
		return err
	}
	if c.replaced != c.client.Name {
		action.Question = fmt.Sprintf("Secret %s has the token of client %s. Replace it with the token of %s?",
			secret.Name, terminal.Escape(c.replaced), c.client.Name)
		action.Notes = append(action.Notes, otherPermissions(c.clients, c.replaced, c.client)...)
	}
	return nil
}

// otherPermissions warns of a rotation that has left out a flag, and so gives an application more rights or another database.
func otherPermissions(clients []token.Client, replaced string, next token.Client) []string {
	at := slices.IndexFunc(clients, func(client token.Client) bool { return client.Name == replaced && client.Problem == "" })
	if at < 0 || permissions(clients[at]) == permissions(next) {
		return nil
	}
	return []string{fmt.Sprintf("client %s has %s, but %s gets %s. To keep the permissions, repeat the same --tenant, --database and --read-only",
		terminal.Escape(replaced), permissions(clients[at]), next.Name, permissions(next))}
}

// run the steps. The application gets its Secret last, so that a Pod that waits for the Secret starts with a token that works.
func (c *creation) run(ctx context.Context) error {
	o := c.options
	if err := c.createAll(ctx, &o.Options, o.Streams.ErrOut, c.missing); err != nil {
		return err
	}
	if err := c.editor.update(ctx, c.access.SecretOf(c.client), c.addClient); err != nil {
		return err
	}
	if !o.Dry() {
		if err := c.wait(ctx); err != nil {
			return fmt.Errorf("%w\nThe token is stored. To finish, run the same command again", err)
		}
	}
	if c.application != nil {
		if err := c.editor.update(ctx, o.secret, c.fillApplication); err != nil {
			return err
		}
	}
	return c.print()
}

func (c *creation) addClient(secret *corev1.Secret, _ bool) (edit, error) {
	client, exists, err := c.resume(c.clientsIn(secret), c.client)
	if err != nil {
		return edit{}, err
	}
	c.client = client
	if exists {
		return edit{}, nil
	}
	return edit{data: map[string][]byte{client.Name: client.Value()}, summary: "client " + client.Name + " has " + permissions(client)}, nil
}

func (c *creation) fillApplication(secret *corev1.Secret, exists bool) (edit, error) {
	if exists {
		holder, err := c.application.holder(secret)
		if err != nil {
			return edit{}, err
		}
		if holder != c.replaced && holder != c.client.Name {
			return edit{}, exit.Errorf(exit.Refused, "Secret %s got the token of client %s in the meantime, and is unchanged. Run the command again",
				secret.Name, terminal.Escape(holder))
		}
	}
	return c.application.edit(secret, c.client), nil
}

// wait until the server and each ready gateway accept the token.
func (c *creation) wait(ctx context.Context) error {
	reminder := &reminder{cluster: c.cluster, log: c.options.Streams.ErrOut}
	return c.options.Watch(ctx, c.options.Timeout, "the token to work", func(ctx context.Context) (string, bool, error) {
		pods, err := c.serving(ctx)
		if err != nil {
			return "", false, err
		}
		// A server without spec.access answers every token.
		if server := slices.IndexFunc(pods, isServer); server < 0 || live.AccessOf(pods[server]).Tokens != c.access.Tokens {
			return "waiting for a ready server that uses Secret " + cmp.Or(c.access.Tokens, c.access.LimitedTokens) + c.obstacle(ctx), false, nil
		}
		lagging, err := c.lagging(ctx, pods, true, c.client.Token)
		reminder.remind(ctx, lagging)
		return "waiting for the token to reach " + namesOf(lagging), err == nil && len(lagging) == 0, err
	})
}

// obstacle is the end of a state: what keeps the server from starting. The wait goes on, because the new Secret or a
// user can remove the cause.
func (k keyring) obstacle(ctx context.Context) string {
	of := k.view.Reported()
	now, err := k.cluster.Get(ctx, of.GroupVersionKind(), of.GetNamespace(), of.GetName())
	if err != nil {
		return ""
	}
	for _, kind := range []finding.ConditionType{finding.UpgradeBlocked, finding.ServerReady} {
		condition := live.ConditionOf(now, string(kind))
		reason := finding.Reason(condition.Reason)
		// The status can still miss the Secret that this command has just created.
		lacksOther := reason == finding.AccessNeedsSecrets && !finding.Names(condition.Message, "Secret", k.access.Tokens)
		if lacksOther || reason != "" && finding.Lookup(reason).Level == finding.Problem {
			return ". " + condition.Reason + ": " + condition.Message
		}
	}
	return ""
}

func (c *creation) print() error {
	o := c.options
	document := v1.Token{
		Header: v1.HeaderOf(v1.KindToken), Namespace: c.view.Namespace(), Name: c.view.Name(), Client: c.access.Describe(c.client), ApplicationSecret: o.secret,
	}
	switch {
	case o.Dry():
	case c.application == nil:
		document.Token = c.client.Token
	case c.replaced != "" && c.replaced != c.client.Name:
		fmt.Fprintf(o.Streams.ErrOut, "next: restart your application, and then revoke its old token: %s %s\n", c.command("token revoke"), finding.Quote(c.replaced))
	default:
		fmt.Fprintln(o.Streams.ErrOut, c.application.usage())
	}
	switch {
	case o.output != "":
		return terminal.Document(o.Streams.Out, o.output, document)
	case document.Token != "":
		_, err := fmt.Fprintln(o.Streams.Out, document.Token)
		return err
	}
	return nil
}
