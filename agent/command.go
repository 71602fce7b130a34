package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// A command of the agent.
type command struct {
	name string
	// runner points to a struct whose fields are the flags.
	runner interface {
		Run(ctx context.Context, out io.Writer) error
	}
	help string
}

// hasImageOfServer says that the command runs with the image of the server's Pod. That Pod outlasts an upgrade of the function,
// whose new flags must stop no backup. Other commands refuse an unknown flag: without it, a restore could choose another backup.
func (c command) hasImageOfServer() bool {
	return c.name == arguments.CommandBackup || c.name == arguments.CommandContinuous || c.name == arguments.CommandAnnounce
}

// withOperands is a runner that also has arguments which are no flags.
type withOperands interface {
	// Operands returns their names for the usage line.
	Operands() string
	SetOperands(given []string) error
}

// run the command that the first argument names.
func run(ctx context.Context, all []command, given []string, out, errOut io.Writer) exit.Code {
	fail := func(code exit.Code, err error) exit.Code {
		fmt.Fprintf(errOut, "agent: error: %v\n", err)
		return code
	}
	if len(given) == 0 {
		return fail(arguments.CodeOfParser, errors.New("the command is missing: see --help"))
	}
	if given[0] == "--help" || given[0] == "-h" {
		printCommands(out, all)
		return exit.Fine
	}
	i := slices.IndexFunc(all, func(c command) bool { return c.name == given[0] })
	if i < 0 {
		return fail(arguments.CodeOfParser, fmt.Errorf("unexpected argument %s: see --help", given[0]))
	}
	switch err := all[i].parse(given[1:], out, errOut); {
	case errors.Is(err, pflag.ErrHelp):
		return exit.Fine
	case err != nil:
		return fail(arguments.CodeOfParser, err)
	}
	err := all[i].runner.Run(ctx, out)
	if code := exit.CodeOf(err); code == exit.Fine || code == exit.Refused || code == exit.Unhealthy {
		return code // The command has reported the cause. Its Job does not try again.
	}
	return fail(exit.Error, err)
}

// parse the arguments into the runner. After printing the help, it returns pflag.ErrHelp.
func (c command) parse(given []string, out, errOut io.Writer) error {
	flags := arguments.Flags(c.runner)
	operands, hasOperands := c.runner.(withOperands)
	flags.Usage = func() {
		usage := "agent " + c.name + " [flags]"
		if hasOperands {
			usage += " " + operands.Operands()
		}
		fmt.Fprintf(out, "Usage: %s\n\n%s\n\nFlags:\n%s", usage, c.help, flags.FlagUsages())
	}
	flags.SetInterspersed(c.name != arguments.CommandHold) // The flags after its first operand are those of a backup.
	if c.hasImageOfServer() {
		flags.ParseErrorsAllowlist.UnknownFlagsHandling = pflag.PassUnknownFlagToArgs
	}
	if err := flags.Parse(given); err != nil {
		return err //nolint:wrapcheck // It names the flag.
	}
	if hasOperands {
		return errors.Join(operands.SetOperands(flags.Args()), arguments.Check(flags))
	}
	for _, rest := range flags.Args() {
		name, _, _ := strings.Cut(rest, "=")
		if !c.hasImageOfServer() || !strings.HasPrefix(name, "--") {
			return fmt.Errorf("unexpected argument %s", rest)
		}
		fmt.Fprintf(errOut, "ignoring %s, which this release does not have\n", name)
	}
	return arguments.Check(flags)
}

func printCommands(out io.Writer, all []command) {
	fmt.Fprint(out, "Usage: agent COMMAND [flags]\n\nChecks, repairs and backs up the volume of a single-node Chroma.\n\nCommands:\n")
	for _, c := range all {
		fmt.Fprintf(out, "  %-11s %s\n", c.name, c.help)
	}
	fmt.Fprint(out, "\nFor the flags of a command: agent COMMAND --help\n")
}
