// Package upgrade is kubectl chroma upgrade: whether another image can run on the data, what would happen, and the change.
package upgrade

import (
	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/factory"
)

// New command with its subcommands.
func New(f factory.Factory) *cobra.Command {
	return factory.Group(&cobra.Command{
		Use:   "upgrade COMMAND",
		Short: "Check, preview and apply an upgrade or downgrade",
		Long:  "Check whether another image can run on the data, preview the upgrade, and apply it.",
		Example: `  kubectl chroma upgrade check demo --image 1.5.9
  kubectl chroma upgrade plan demo --image 1.5.9
  kubectl chroma upgrade apply demo --image 1.5.9 --wait
  kubectl chroma upgrade apply -A -l tier=test --image 1.5.9 --parallel 5`,
	}, newCheck(f), newPlan(f), newApply(f))
}
