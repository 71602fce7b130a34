// Package wake has the command that ends a hibernation.
package wake

import (
	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
)

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &change.Options{Factory: f}
	command := o.Command(&cobra.Command{
		Use:     "wake NAME",
		Short:   "Start the server of a hibernated Chroma",
		Long:    "Start the server of a hibernated Chroma on its data.",
		Example: `  kubectl chroma wake demo --wait`,
	}, change.Hibernate(o, false))
	o.AddForceFlag(command.Flags())
	o.AddFollowFlags(command.Flags())
	return command
}
