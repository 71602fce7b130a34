package token

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/token"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func newList(f factory.Factory) *cobra.Command {
	output := ""
	command := &cobra.Command{
		Use:   "list NAME",
		Short: "List the clients of a Chroma, without their tokens",
		Long: `List the clients of a Chroma, with the tenant and the database that each can use. A star means all. The output never has a token.
With spec.access.clients, the list also has system.admin, whose token the Jobs and the plugin use.

The agent ignores an invalid entry of a Secret. The column PROBLEM then says what to correct. It also shows a client
of spec.access.clients whose Secret the function cannot write.

If the manifest of a Secret lacks a client, the column IN-MANIFEST says so. The token of that client still works. Either
token create has added it, or it was removed from stringData, which leaves the key in the Secret.`,
		Example: `  kubectl chroma token list demo
  kubectl chroma token list demo -o json`,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error { return list(command.Context(), f, args[0], output) },
	}
	f.AddNoHeadersFlag(command.Flags())
	factory.OutputFlag(command.Flags(), &output)
	return command
}

func list(ctx context.Context, f factory.Factory, argument, output string) error {
	client, v, err := live.Chroma(ctx, f, argument)
	if err != nil {
		return err
	}
	k, err := readKeyring(ctx, client, v)
	if err != nil {
		return err
	}
	for _, note := range k.otherSecrets() {
		fmt.Fprintln(f.Streams.ErrOut, "note: "+note)
	}
	problem := v.ClientsProblem()
	if problem != "" {
		fmt.Fprintln(f.Streams.ErrOut, "note: "+problem)
	}
	document := v1.TokenList{Header: v1.HeaderOf(v1.KindTokenList), Namespace: v.Namespace(), Name: v.Name()}
	document.Items, err = k.describe(ctx)
	if err != nil {
		return err
	}
	switch {
	case output != "":
		return terminal.Document(f.Streams.Out, output, document)
	case len(k.clients) == 0 && problem != "": // The note has the fix.
		return nil
	case len(k.clients) == 0:
		_, err := fmt.Fprintf(f.Streams.ErrOut, "There are no tokens. To create one: %s admin\n", k.command("token create"))
		return err
	}
	if err := f.Table(k.rowsOf(document.Items)); err != nil {
		return err
	}
	if at := slices.IndexFunc(document.Items, isNotInManifest); at >= 0 {
		_, err = fmt.Fprintf(f.Streams.ErrOut, "note: a client that is not in the manifest still has access. "+
			"To end it: %s %s\n", k.command("token revoke"), document.Items[at].Name)
	}
	return err
}

// describe all clients, and compare them with the manifests of their Secrets.
func (k keyring) describe(ctx context.Context) ([]v1.Client, error) {
	items, secrets := []v1.Client{}, map[string]*unstructured.Unstructured{}
	for _, client := range k.clients {
		item := k.access.Describe(client)
		if client.Issued {
			if client.Name != token.KeyAdministrator {
				item.Secret = chroma.ClientSecretName(k.view.Name(), client.Name)
				item.Problem = cmp.Or(item.Problem, k.secretProblem(ctx, client.Name, item.Secret))
			}
			items = append(items, item)
			continue
		}
		if secrets[item.Secret] == nil {
			secret, err := k.cluster.Get(ctx, cluster.Secret(), k.view.Namespace(), item.Secret)
			if err != nil {
				return nil, err
			}
			secrets[item.Secret] = secret
		}
		item.NotInManifest = change.ManifestLacks(secrets[item.Secret], "data", item.Name)
		items = append(items, item)
	}
	return items, nil
}

// secretProblem says why the Secret of a listed client lacks its token. It reads the Secret, because the condition names only the first one.
func (k keyring) secretProblem(ctx context.Context, client, name string) string {
	if k.view.ClientsProblem() == "" {
		return ""
	}
	switch secret, err := k.cluster.Find(ctx, cluster.Secret(), k.view.Namespace(), name); {
	case err != nil, live.IsSecretOfClient(secret, client):
		return ""
	case secret == nil:
		return "the Secret does not exist"
	}
	return "the function did not create this Secret: delete it, or rename the client"
}

func isNotInManifest(client v1.Client) bool { return client.NotInManifest }

// rowsOf the result of describe.
func (k keyring) rowsOf(clients []v1.Client) [][]terminal.Cell {
	rows := [][]string{{"CLIENT", "TENANT", "DATABASE", "READ-ONLY", "SECRET"}}
	for i, client := range clients {
		row := []string{client.Name, nameOrAll(client.Tenant), nameOrAll(client.Database), "no", client.Secret}
		switch {
		case k.clients[i].Problem != "": // It opens nothing.
			row = []string{client.Name, "-", "-", "-", client.Secret}
		case client.ReadOnly:
			row[3] = "yes"
		}
		rows = append(rows, row)
	}
	// A column is only shown if it has a value.
	addColumn := func(header string, cell func(v1.Client) string) {
		if slices.ContainsFunc(clients, func(c v1.Client) bool { return cell(c) != "" }) {
			rows[0] = append(rows[0], header)
			for i, client := range clients {
				rows[i+1] = append(rows[i+1], cell(client))
			}
		}
	}
	addColumn("IN-MANIFEST", func(c v1.Client) string { return map[bool]string{true: "no"}[c.NotInManifest] })
	addColumn("PROBLEM", func(c v1.Client) string { return c.Problem })
	var cells [][]terminal.Cell
	for _, row := range rows {
		for row[len(row)-1] == "" { // An empty cell would leave spaces at the end of the line.
			row = row[:len(row)-1]
		}
		cells = append(cells, terminal.Plain(row...))
	}
	return cells
}

func nameOrAll(name string) string {
	const all = "*"
	switch name {
	case "":
		return all
	case all:
		return `"*"`
	}
	return terminal.Escape(name)
}
