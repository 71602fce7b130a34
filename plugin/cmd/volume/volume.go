// Package volume is kubectl chroma volume: the PVCs with the data of Chromas.
package volume

import (
	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/factory"
)

// New command with its subcommands.
func New(f factory.Factory) *cobra.Command {
	return factory.Group(&cobra.Command{
		Use:   "volume COMMAND",
		Short: "List the PVCs with Chroma's data, and choose which one a Chroma uses",
		Long:  "List the PVCs with Chroma's data, and choose which one a Chroma uses.",
		Example: `  kubectl chroma volume list -A
  kubectl chroma volume adopt demo-1
  kubectl chroma volume accept demo --new`,
	}, newList(f), newAccept(f), newAdopt(f))
}
