// Package restart has the command that restarts a server, or all components of a distributed Chroma.
package restart

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &change.Options{Factory: f}
	command := o.Command(&cobra.Command{
		Use:   "restart (NAME | --pending)",
		Short: "Restart the server of a Chroma, or all its components",
		Long: `Restart the server of a single-node Chroma: delete its Pod, so that the function creates it again. The server is down
until then: requests fail, or wait in the gateway. If the function would not create the Pod again, for example during an
incident, the command refuses.

For a distributed Chroma, the command sets an annotation. The function then restarts the components tier by tier, with the
settings of its own release. To restart only one component, use kubectl rollout restart.

With --pending, the command restarts each single-node Chroma whose Pod has an outdated agent, one at a time. It waits until
each new server stays ready with its agent, and stops at the first failure. It leaves a Chroma unchanged that is not
healthy or cannot restart, restarts the others, and then exits with 3.`,
		Example: `  kubectl chroma restart demo --wait
  kubectl chroma restart --pending -A --dry-run=client
  kubectl chroma restart --pending -A -l tier=test`,
	}, func(ctx context.Context, v *live.View) (change.Action, error) {
		if v.Distributed() {
			return tiers(ctx, o, v)
		}
		return change.Restart(ctx, o, v)
	})
	o.AddForceFlag(command.Flags())
	o.AddFollowFlags(command.Flags())
	addPending(command, o)
	return command
}
