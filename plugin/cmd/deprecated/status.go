package deprecated

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/cmd/status"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// The old values of status --output.
const (
	formatWide = "wide"
	formatName = "name"
)

// statusOutput is the value of status --output. It passes the current values on.
type statusOutput struct {
	pflag.Value
	format string
}

// Set the format.
func (s *statusOutput) Set(format string) error {
	s.format = format
	if format == formatWide || format == formatName {
		format = ""
	}
	return s.Value.Set(format) //nolint:wrapcheck // pflag adds the name of the flag.
}

// extendStatus with --output wide, --output name, and --watch without a name.
func extendStatus(f factory.Factory, command *cobra.Command) {
	flags, current := command.Flags(), command.RunE
	output := &statusOutput{Value: flags.Lookup("output").Value}
	flags.Lookup("output").Value = output
	command.RunE = func(c *cobra.Command, args []string) error {
		if output.format == formatWide {
			warn(f, "--output wide", "Use: --verbose")
			_ = flags.Set("verbose", "true")
		}
		watch, _ := flags.GetBool("watch")
		switch {
		case watch && (output.format != "" && output.format != formatWide):
			return exit.Errorf(exit.Usage, "--watch cannot be used with --output")
		case len(args) == 0 && flags.Lookup("timeout").Value.String() != "0s":
			return exit.Errorf(exit.Usage, "--timeout is for --watch with a name")
		case output.format == formatName:
			warn(f, "--output name", "Use: kubectl get chromas -o name")
			return printNames(c.Context(), f, flags, args)
		case watch && len(args) == 0:
			warn(f, "--watch without a name", "Use: kubectl get chromas --watch")
			return watchTable(c.Context(), f, flags)
		}
		return current(c, args)
	}
}

func readTable(ctx context.Context, f factory.Factory, flags *pflag.FlagSet) (v1.StatusList, [][]terminal.Cell, error) {
	selector, _ := flags.GetString("selector")
	all, _ := flags.GetBool("all-namespaces")
	verbose, _ := flags.GetBool("verbose")
	return status.ReadTable(ctx, f, selector, all, verbose)
}

// printNames of the objects in the table, or of one object.
func printNames(ctx context.Context, f factory.Factory, flags *pflag.FlagSet, args []string) error {
	if len(args) == 1 {
		return printName(ctx, f, flags, args[0])
	}
	list, _, err := readTable(ctx, f, flags)
	if err != nil {
		return err
	}
	for _, item := range list.Items {
		if _, err := fmt.Fprintf(f.Streams.Out, "%s/%s\n", strings.ToLower(item.Of), item.Name); err != nil {
			return err
		}
	}
	return nil
}

// printName of one object. The exit code is that of its status.
func printName(ctx context.Context, f factory.Factory, flags *pflag.FlagSet, argument string) error {
	of, err := target.Parse(argument)
	if err != nil {
		return err
	}
	silent := f
	silent.Streams.Out = io.Discard
	command := status.New(silent) //nolint:contextcheck // The command gets the context in the next line.
	command.SetContext(ctx)
	for _, name := range []string{"all-namespaces", "selector", "timeout"} {
		_ = command.Flags().Set(name, flags.Lookup(name).Value.String())
	}
	err = command.RunE(command, []string{argument})
	if code := exit.CodeOf(err); code == exit.Fine || code == exit.Unhealthy {
		_, _ = fmt.Fprintf(f.Streams.Out, "%s/%s\n", strings.ToLower(of.Kind.Kind), of.Name)
	}
	return err //nolint:wrapcheck // It is the error of the current command.
}

// watchTable until the user interrupts. Without a terminal, a table is printed only if more than the ages has changed.
func watchTable(ctx context.Context, f factory.Factory, flags *pflag.FlagSet) error {
	out, last := screen{to: f.Streams.Out}, v1.StatusList{}
	return poll(ctx, f, 2*time.Second, func(seen bool) (bool, error) {
		list, rows, err := readTable(ctx, f, flags)
		if err != nil {
			return false, err
		}
		if !seen || terminal.IsTerminal(out.to) || !slices.Equal(list.Items, last.Items) || !slices.Equal(list.Notes, last.Notes) {
			out.draw(tableWith(rows, list.Notes))
		}
		last = list
		return false, nil
	})
}
