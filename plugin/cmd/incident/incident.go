// Package incident is kubectl chroma incident: data that an unknown version may have opened.
package incident

import (
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// New command with its subcommands.
func New(f factory.Factory) *cobra.Command {
	return factory.Group(&cobra.Command{
		Use:   "incident COMMAND",
		Short: "List, show and end incidents: data that an unknown version may have opened",
		Long: `An incident is data that an unknown version may have opened, for example after a manual edit set the image to latest.
Until a user declares the highest version that has run, the function does not start or replace the server.`,
		Example: `  kubectl chroma incident list -A
  kubectl chroma incident show demo
  kubectl chroma incident declare demo --version 1.5.9`,
	}, newList(f), newShow(f), newDeclare(f))
}

func newList(f factory.Factory) *cobra.Command {
	var all bool
	var output string
	command := &cobra.Command{
		Use:     "list",
		Short:   "List the open incidents",
		Long:    "List the Chromas that have an open incident.",
		Example: "  kubectl chroma incident list -A",
		Args:    factory.Arguments(0, 0, "no arguments"),
		RunE: func(command *cobra.Command, _ []string) error {
			client, namespace, err := f.Scope(all)
			if err != nil {
				return err
			}
			objects, err := client.List(command.Context(), cluster.Chroma(), namespace, "")
			if err != nil {
				return err
			}
			list := v1.IncidentList{Header: v1.HeaderOf(v1.KindIncidentList), Items: []v1.Incident{}}
			for _, object := range objects {
				if item := of(object); item.Code != "" {
					list.Items = append(list.Items, item)
				}
			}
			return printList(f, output, list)
		},
	}
	factory.AllNamespacesFlag(command.Flags(), &all)
	f.AddNoHeadersFlag(command.Flags())
	factory.OutputFlag(command.Flags(), &output)
	return command
}

// of a Chroma. Its code is empty without an incident.
func of(object *unstructured.Unstructured) v1.Incident {
	out := v1.Incident{
		Namespace: object.GetNamespace(), Name: object.GetName(), Code: live.Text(object, "status", "dataVersionUnknownIncident"),
		Product: live.Text(object, "status", "dataProduct"), Known: live.Text(object, "status", "dataVersion"), LastReady: live.Text(object, "status", "image"),
	}
	if blocked := live.ConditionOf(object, string(finding.UpgradeBlocked)); blocked.Reason == string(finding.DataVersionUnknown) {
		out.Since, out.Message = blocked.Since, blocked.Message
	}
	return out
}

func printList(f factory.Factory, output string, list v1.IncidentList) error {
	if output != "" {
		return terminal.Document(f.Streams.Out, output, list)
	}
	if len(list.Items) == 0 {
		_, err := fmt.Fprintln(f.Streams.ErrOut, "No open incidents found.")
		return err
	}
	rows := [][]terminal.Cell{terminal.Plain("NAMESPACE", "NAME", "INCIDENT", "KNOWN", "LAST READY", "SINCE")}
	for _, item := range list.Items {
		rows = append(rows, terminal.Plain(item.Namespace, item.Name, item.Code, terminal.Dash(item.Known), terminal.Dash(item.LastReady), terminal.Dash(item.Since)))
	}
	return f.Table(rows)
}
