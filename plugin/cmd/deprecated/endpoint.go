package deprecated

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

func newEndpoint(f factory.Factory) *cobra.Command {
	return &cobra.Command{
		Use:  "endpoint NAME",
		Long: "Print the address for clients in the cluster. The command exits with 4 if the server is not ready.",
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error {
			_, object, err := live.Object(command.Context(), f, args[0])
			if err != nil {
				return err
			}
			address := live.Text(object, "status", "endpoint")
			if address == "" {
				return exit.Errorf(exit.Unhealthy, "%s has no endpoint yet", change.Name(object))
			}
			if _, err := fmt.Fprintln(f.Streams.Out, address); err != nil {
				return err
			}
			if live.ConditionOf(object, "Ready").Status != "True" {
				return exit.Errorf(exit.Unhealthy, "%s is not ready. To see why: kubectl chroma status %s", change.Name(object), change.Arguments(object))
			}
			return nil
		},
	}
}
