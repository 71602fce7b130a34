// Package hibernate has the command that stops a server, and keeps its data.
package hibernate

import (
	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
)

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &change.Options{Factory: f}
	command := o.Command(&cobra.Command{
		Use:   "hibernate NAME",
		Short: "Stop the server of a single-node Chroma, and keep its data",
		Long: "Stop the server of a single-node Chroma. The volume, the Service and the version record stay. " +
			"There are no backups meanwhile.\nA continuous backup ends with a last step.\n" +
			"About a minute later, kubectl chroma status says whether that step has saved all writes.\n" +
			"With --wait, the command waits until the server has stopped, but not for that step.",
		Example: `  kubectl chroma hibernate demo --wait

  # Start the server again
  kubectl chroma wake demo`,
	}, change.Hibernate(o, true))
	o.AddForceFlag(command.Flags())
	o.AddFollowFlags(command.Flags())
	command.Flags().Lookup("wait").Usage = "wait until the server has stopped"
	return command
}
