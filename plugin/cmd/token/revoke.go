package token

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"unicode"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func newRevoke(f factory.Factory) *cobra.Command {
	o := &change.Options{Factory: f}
	command := &cobra.Command{
		Use:   "revoke NAME CLIENT",
		Short: "Revoke the token of a client",
		Long: `Revoke the token of a client, and wait until the server and its gateway refuse it. The command removes each entry with
this token from both Secrets of spec.access, also under another name.

The data of the client stays. So does the Secret that token create --secret wrote: the command prints how to delete it.

If the token comes from Git or from another object, that tool restores it in the Secret. So the command prints the change to
commit, and exits with 4. Meanwhile, the ready Pods refuse the token until they restart. That needs the permission
for pods/portforward, and Pods of this release.`,
		Example: `  kubectl chroma token revoke demo shop

  # In a script
  kubectl chroma token revoke demo shop --yes`,
		Args: factory.Arguments(2, 2, "the name of a Chroma and the name of a client"),
		RunE: func(command *cobra.Command, args []string) error {
			return o.Chroma(command.Context(), args[0], func(ctx context.Context, v *live.View) (change.Action, error) {
				return decideRevocation(ctx, o, v, args[1])
			})
		},
	}
	o.AddFlags(command.Flags())
	command.Flags().BoolVar(&o.Force, "force-conflicts", false, "exit with 0 although Git will restore the token")
	addTimeoutFlag(command.Flags(), &o.Timeout)
	return command
}

// Clients of the Chroma that an argument names, for the completion. After an error, there are none.
func Clients(ctx context.Context, f factory.Factory, argument string) []string {
	client, object, err := live.Object(ctx, f, argument)
	v := &live.View{Object: object, Chroma: &chroma.Chroma{}}
	if err != nil || reconcile.Decode(object, v.Chroma) != nil {
		return nil
	}
	k, _ := readKeyring(ctx, client, v)
	return slices.Compact(clientNames(k.clients))
}

func clientNames(clients []token.Client) []string {
	names := make([]string, 0, len(clients))
	for _, client := range clients {
		names = append(names, client.Name)
	}
	return names
}

// A revocation of the token of a client. A name that is in both Secrets has two tokens.
type revocation struct {
	keyring

	editor editor
	name   string
	tokens []string
	// others are the Chromas that lose the token too.
	others []string
	// undone says which controller restores the token. Zero: none does.
	undone change.Conflict
}

func newRevocation(k keyring, e editor, name string) revocation {
	r := revocation{keyring: k, editor: e, name: name}
	for _, client := range k.clients {
		if client.Name == name && client.Token != "" && !client.Issued {
			r.tokens = append(r.tokens, client.Token)
		}
	}
	return r
}

// among some clients, those that are removed. Only the manifest removes an issued token.
func (r revocation) among(clients []token.Client) []token.Client {
	return slices.DeleteFunc(slices.Clone(clients), func(c token.Client) bool {
		return c.Issued || c.Name != r.name && !slices.Contains(r.tokens, c.Token)
	})
}

func decideRevocation(ctx context.Context, o *change.Options, v *live.View, name string) (change.Action, error) {
	k, err := readKeyring(ctx, o.Cluster, v)
	if err != nil {
		return change.Action{}, err
	}
	r := newRevocation(k, editor{Options: o, namespace: v.Namespace(), log: o.Streams.Out}, name)
	removed := r.among(k.clients)
	if len(removed) == 0 { // After a move to spec.access.clients, the old token has the same name.
		if err := k.refuseIssued(name); err != nil {
			return change.Action{}, err
		}
	}
	switch reader := chroma.ReaderPrefix + name; {
	case len(removed) > 0:
	case slices.Contains(clientNames(k.clients), reader):
		return change.Action{}, exit.Errorf(exit.Error, "%s has no client %q. To revoke the read-only client: %s %s",
			change.Name(v.Object), name, k.command("token revoke"), reader)
	default:
		return change.Action{}, exit.Errorf(exit.Error, "%s has no client %q. To list the clients: %s", change.Name(v.Object), name, k.command("token list"))
	}
	r.others = k.sharers(ctx, r.secrets()...)
	action := change.Action{
		Notes:    append(k.otherSecrets(), sharedWith(r.others)...),
		Question: fmt.Sprintf("Revoke the token of client %s? Its requests then fail.", name),
	}
	if others := slices.DeleteFunc(clientNames(removed), func(other string) bool { return other == name }); len(others) > 0 {
		action.Explanation = "These clients have the same token, and are removed too: " + strings.Join(others, ", ")
	}
	action.Edits, err = r.plan(ctx)
	if err != nil {
		return change.Action{}, err
	}
	for _, edit := range action.Edits {
		if conflict := edit.Conflict(); conflict.By > r.undone.By {
			r.undone = conflict
		}
	}
	action.Write = r.run
	_, had := token.Administrator(k.clients)
	if _, has := token.Administrator(slices.DeleteFunc(slices.Clone(k.clients), func(c token.Client) bool { return slices.Contains(removed, c) })); had && !has {
		action.Notes = append(action.Notes, "no token for the whole server remains: check, history and token create --tenant need one")
	}
	return action, nil
}

// plan the edits. A revocation can be urgent, so no controller holds it back.
func (r revocation) plan(ctx context.Context) (edits []change.Edit, _ error) {
	for _, secret := range r.secrets() {
		keys := map[string]any{}
		for _, client := range r.among(r.clients) {
			if r.access.SecretOf(client) == secret {
				keys[client.Name] = nil
			}
		}
		more, err := r.editor.plan(ctx, secret, keys, change.NeverRefuse)
		if err != nil {
			return nil, err
		}
		edits = append(edits, more...)
	}
	return edits, nil
}

// secrets that have the token. The Secret for the whole server is first: a limited entry narrows the same token there.
func (r revocation) secrets() []string {
	removed := r.among(r.clients)
	return slices.DeleteFunc([]string{r.access.Tokens, r.access.LimitedTokens}, func(secret string) bool {
		return !slices.ContainsFunc(removed, func(c token.Client) bool { return r.access.SecretOf(c) == secret })
	})
}

func (r revocation) run(ctx context.Context) error {
	isBlocked := r.undone.By == change.Controller && !r.editor.Dry() && r.block(ctx)
	for i, secret := range r.secrets() {
		err := r.editor.update(ctx, secret, r.remove)
		if err != nil && isBlocked {
			err = fmt.Errorf("%w\nThe ready Pods refuse the token all the same, until they restart", err)
		}
		if err != nil && i > 0 {
			left := slices.DeleteFunc(r.among(r.clients), func(c token.Client) bool { return !c.InLimitedSecret })
			return fmt.Errorf("%w\nSecret %s still has the token. To finish: %s %s", err, secret, r.command("token revoke"), left[0].Name)
		}
		if err != nil {
			return err
		}
	}
	if r.editor.Dry() {
		return nil
	}
	if isBlocked {
		return r.tellUndone(fmt.Sprintf("the ready Pods of %s now refuse the token of client %s. "+
			"But %s restores the token, so a new or restarted Pod would accept it.",
			change.Name(r.view.Object), r.name, r.undone.Writers))
	}
	switch err := r.wait(ctx); {
	case errors.Is(err, errRestored):
		return exit.Errorf(exit.Unhealthy, "%s has restored the token already, so client %s keeps its access.\n%s",
			r.undone.Writers, r.name, r.undone.Advice)
	case err != nil:
		return fmt.Errorf("%w\nThe Secrets no longer have the token. "+
			"The kubelet usually updates the Pods within two minutes", err)
	case r.undone.By == change.Controller:
		return r.tellUndone(fmt.Sprintf("the server refuses the token of client %s, but only until %s restores it.",
			r.name, r.undone.Writers))
	}
	r.tellLeftovers(ctx)
	return nil
}

// block the tokens in each ready Pod, and say whether all Pods have confirmed it. That needs a port-forward, and an agent
// that knows the header. Otherwise, the revocation depends on the Secrets alone.
func (r revocation) block(ctx context.Context) bool {
	pods, err := r.serving(ctx)
	if err != nil {
		return false
	}
	revoking := r.keyring
	revoking.cluster = r.cluster.WithHeader(token.HeaderRevoke, "true")
	asked, confirmed := 0, 0
	for _, pod := range pods {
		for _, text := range r.sendableTokens() {
			asked++
			if statusOf(revoking.call(ctx, pod, text, http.MethodGet, "/auth/identity", nil)) == http.StatusGone {
				confirmed++
			}
		}
	}
	return asked > 0 && confirmed == asked
}

// sendableTokens leaves out a token with a line break. No header can carry it, so it has never worked.
func (r revocation) sendableTokens() []string {
	return slices.DeleteFunc(slices.Clone(r.tokens), func(text string) bool { return strings.ContainsFunc(text, unicode.IsControl) })
}

var errRestored = exit.Errorf(exit.Unhealthy, "the token is back in its Secret")

// tellUndone is the result of a revocation that does not last.
func (r revocation) tellUndone(result string) error {
	text := result + "\n" + r.undone.Advice
	if !r.editor.Force {
		return exit.Errorf(exit.Unhealthy, "%s", text)
	}
	_, err := fmt.Fprintln(r.editor.Streams.ErrOut, "warning: "+text)
	return err
}

// checkRemoved returns errRestored if a controller was faster than the kubelet.
func (r revocation) checkRemoved(ctx context.Context) error {
	if r.undone.By != change.Controller {
		return nil
	}
	clients, err := r.access.Clients(ctx, r.cluster, r.view.Namespace())
	if err == nil && len(r.among(clients)) > 0 {
		return errRestored
	}
	return err
}

// remove the entries from one of the Secrets.
func (r revocation) remove(secret *corev1.Secret, _ bool) (edit, error) {
	data := map[string][]byte{}
	for _, client := range r.among(r.clientsIn(secret)) {
		data[client.Name] = nil
	}
	return edit{data: data, summary: "removed " + strings.Join(slices.Sorted(maps.Keys(data)), ", ")}, nil
}

// wait until each ready Pod refuses the tokens. A Pod that starts later reads the new Secrets.
func (r revocation) wait(ctx context.Context) error {
	reminder := &reminder{cluster: r.cluster, log: r.editor.Streams.ErrOut}
	return r.editor.Watch(ctx, r.editor.Timeout, "the token to be refused", func(ctx context.Context) (string, bool, error) {
		if err := r.checkRemoved(ctx); err != nil {
			return "", false, err
		}
		pods, err := r.serving(ctx)
		if err != nil {
			return "", false, err
		}
		if open := slices.IndexFunc(pods, func(pod *unstructured.Unstructured) bool {
			return isServer(pod) && !live.AccessOf(pod).RequiresTokens()
		}); open >= 0 {
			return "waiting for Pod " + pods[open].GetName() + " to be replaced: it is open to everyone", false, nil
		}
		lagging, err := r.lagging(ctx, pods, false, r.sendableTokens()...)
		reminder.remind(ctx, lagging)
		return "waiting for the change to reach " + namesOf(lagging), err == nil && len(lagging) == 0, err
	})
}

// tellLeftovers that the user may want to delete.
func (r revocation) tellLeftovers(ctx context.Context) {
	log, namespace := r.editor.Streams.ErrOut, r.view.Namespace()
	if r.undone == (change.Conflict{}) {
		fmt.Fprintf(log, "The token of client %s no longer works. Its data stays.\n", r.name)
	} else {
		fmt.Fprintf(log, "The server refuses the token of client %s until %s writes it again. Its data stays.\n", r.name, r.undone.Writers)
	}
	secrets, err := r.cluster.List(ctx, cluster.Secret(), namespace, labelTokenOf)
	if err != nil {
		fmt.Fprintf(log, "note: if token create --secret wrote a Secret for this client, that Secret stays: %v\n", err)
	}
	for _, secret := range secrets {
		of := secret.GetLabels()[labelTokenOf]
		if of != r.view.Name() && !slices.Contains(r.others, of) {
			continue
		}
		if slices.Contains(clientNames(r.among(r.clients)), secret.GetAnnotations()[annotationClient]) {
			fmt.Fprintf(log, "next: the Secret of the application stays. To delete it: kubectl delete secret -n %s %s\n", namespace, secret.GetName())
		}
	}
}
