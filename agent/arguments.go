package main

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// withoutUnknownFlags returns the arguments without the flags that only a newer release has. The function can be newer than the agent in a running Pod,
// and that must stop no server and no backup. Restore needs all flags: without one, it could choose another backup.
func withoutUnknownFlags(model *kong.Application, given []string) []string {
	i := slices.IndexFunc(model.Children, func(command *kong.Node) bool { return len(given) > 0 && command.Name == given[0] })
	if i < 0 || !slices.Contains([]string{
		arguments.CommandPrepare, arguments.CommandWatch, arguments.CommandBackup, arguments.CommandExport,
		arguments.CommandContinuous, arguments.CommandAnnounce,
	}, given[0]) {
		return given
	}
	flags := slices.Concat(model.Children[i].AllFlags(false)...)
	return slices.DeleteFunc(slices.Clone(given), func(argument string) bool {
		name, _, _ := strings.Cut(argument, "=")
		newer := strings.HasPrefix(name, "--") && !slices.ContainsFunc(flags, func(flag *kong.Flag) bool { return "--"+flag.Name == name })
		if newer {
			fmt.Fprintf(os.Stderr, "ignoring %s, which this release does not have\n", name)
		}
		return newer
	})
}
