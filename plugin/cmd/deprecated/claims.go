package deprecated

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/cmd/volume"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// newAcceptClaim is volume accept. It writes the old annotation, which scripts may read.
func newAcceptClaim(f factory.Factory) *cobra.Command {
	command := volume.NewAccept(f, chroma.AnnotationAcceptClaim) //nolint:staticcheck // It keeps working.
	command.Use = "accept-claim NAME"
	return command
}

func newClaims(f factory.Factory) *cobra.Command {
	var all, unused bool
	var output string
	command := &cobra.Command{
		Use:  "claims",
		Long: "List the PVCs with Chroma's data, which version opened the data last, and what uses each PVC.",
		Args: factory.Arguments(0, 0, "no arguments"),
		RunE: func(command *cobra.Command, _ []string) error {
			list, err := volume.List(command.Context(), f, all, unused)
			if err != nil {
				return err
			}
			return printClaims(f, output, list)
		},
	}
	factory.AllNamespacesFlag(command.Flags(), &all)
	command.Flags().BoolVar(&unused, "unused", false, "list only PVCs that nothing uses")
	factory.OutputFlag(command.Flags(), &output)
	return command
}

// printClaims with the old kind, and the old words in the table.
func printClaims(f factory.Factory, output string, list []v1.RetainedPVC) error {
	if output != "" {
		return terminal.Document(f.Streams.Out, output, v1.ClaimList{Header: v1.HeaderOf(v1.KindClaimList), Items: list})
	}
	if len(list) == 0 {
		_, err := fmt.Fprintln(f.Streams.ErrOut, "No PVCs found.")
		return err
	}
	rows := [][]terminal.Cell{terminal.Plain("NAMESPACE", "CLAIM", "OF", "OPENED BY", "SIZE", "PHASE", "USED BY")}
	for _, pvc := range list {
		opened := cmp.Or(strings.TrimSpace(pvc.Product+" "+pvc.Version), "nobody")
		if pvc.Unknown {
			opened = "not known"
		}
		row := terminal.Plain(pvc.Namespace, pvc.Name, pvc.Chroma, opened, pvc.Size, pvc.Phase, cmp.Or(strings.Join(pvc.UsedBy, ", "), "nobody"))
		if !pvc.InUse {
			row[6].Paint = f.Palette().Warn
		}
		rows = append(rows, row)
	}
	return terminal.Table(f.Streams.Out, rows)
}
