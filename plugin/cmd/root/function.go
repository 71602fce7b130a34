package root

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// refuseOlderFunction before each command that depends on the function. So no command needs to know what an older function lacks.
// The release is that of the plugin, and empty for a development build.
func refuseOlderFunction(root *cobra.Command, f factory.Factory, release string) {
	validate := root.PersistentPreRunE
	root.PersistentPreRunE = func(command *cobra.Command, args []string) error {
		if err := validate(command, args); err != nil || release == "" || !dependsOnFunction(command) {
			return err
		}
		client, err := f.Client()
		if err != nil {
			return err
		}
		return live.RefuseOlderFunction(command.Context(), client, release)
	}
}

// dependsOnFunction says whether a command asks the function for a change, predicts its decision before a write, or writes with its agent.
//
// The other commands must work with every function: install and backup create for the upgrade itself, delete and uninstall to remove
// the function, and token revoke and all that only read for an emergency.
func dependsOnFunction(command *cobra.Command) bool {
	isSet := func(flag string) bool {
		value, _ := command.Flags().GetBool(flag) // The command has this flag.
		return value
	}
	switch name := strings.TrimPrefix(command.CommandPath(), command.Root().CommandPath()+" "); name {
	case "compact", "hibernate", "incident declare", "repair", "restart", "restore", "token create", "upgrade apply", "volume accept", "volume adopt", "wake":
		return true
	case "create":
		return isSet("apply")
	case "copy":
		return isSet("job")
	default:
		return strings.HasPrefix(name, "allow ")
	}
}
