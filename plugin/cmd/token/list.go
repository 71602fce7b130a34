package token

import (
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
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

The agent ignores an invalid entry of a Secret. The column PROBLEM then says what to correct.`,
		Example: `  kubectl chroma token list demo
  kubectl chroma token list demo -o json`,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error { return list(command.Context(), f, args[0], output) },
	}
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
	document := v1.TokenList{Header: v1.HeaderOf(v1.KindTokenList), Namespace: v.Namespace(), Name: v.Name(), Items: []v1.Client{}}
	for _, one := range k.clients {
		document.Items = append(document.Items, k.access.Describe(one))
	}
	switch {
	case output != "":
		return terminal.Document(f.Streams.Out, output, document)
	case len(k.clients) == 0:
		_, err := fmt.Fprintf(f.Streams.ErrOut, "There are no tokens. To create one: %s admin\n", k.command("token create"))
		return err
	}
	return terminal.Table(f.Streams.Out, rowsOf(document.Items))
}

func rowsOf(clients []v1.Client) [][]terminal.Cell {
	header := []string{"CLIENT", "TENANT", "DATABASE", "READ-ONLY", "SECRET", "PROBLEM"}
	if !slices.ContainsFunc(clients, func(c v1.Client) bool { return c.Problem != "" }) {
		header = header[:len(header)-1]
	}
	rows := [][]terminal.Cell{terminal.Plain(header...)}
	for _, client := range clients {
		row := []string{client.Name, nameOrAll(client.Tenant), nameOrAll(client.Database), "no", client.Secret}
		switch {
		case client.Problem != "": // It opens nothing.
			row = []string{client.Name, "-", "-", "-", client.Secret, client.Problem}
		case client.ReadOnly:
			row[3] = "yes"
		}
		rows = append(rows, terminal.Plain(row...))
	}
	return rows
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
