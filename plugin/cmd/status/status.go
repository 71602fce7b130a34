// Package status is kubectl chroma status: what is running, what is wrong, and how to fix it.
package status

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/status"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// The values of --output that kubectl get has, beside the documents.
const (
	formatWide = "wide"
	formatName = "name"
)

type options struct {
	status.Query
	argument string
	all      bool
	selector string
	watch    bool
	verbose  bool
	timeout  time.Duration
	output   string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{Factory: f}
	command := &cobra.Command{
		Use:        "status [NAME | vor/NAME]",
		SuggestFor: []string{"list", "ls", "get", "describe", "show"},
		Short:      "Show what is running, what is wrong, and how to fix it",
		Long: `Show a table of every Chroma and ValdOperatorRelease, or the details of one.

The column ATTENTION and the first line of the details have the same reason: what you should know first. "kubectl chroma
explain REASON" explains it. --verbose adds all details, the composed resources, all conditions, the size of each tenant, and the recent events.
--output json has all events.

For a ValdOperatorRelease, the command forwards a port to each agent, and shows its vectors and what a crash would lose.

The plugin also runs its own copy of the function, so it can show a problem before the conditions do.

With a name, the command exits with 4 if the server is not ready, is open although it should have tokens, or Crossplane
does not reconcile it. With --watch, it ends when the server is ready and has the latest spec. It exits with 3 if the function refuses the latest spec.

Without a name, --watch prints the table again after each change, until you interrupt it.
--output wide is the same as --verbose. --output name prints only the kinds and the names.`,
		Example: `  kubectl chroma status                 # all Chromas of the namespace
  kubectl chroma status -A -w -o wide   # follow all, with more columns
  kubectl chroma status demo            # one Chroma in detail, with fixes
  kubectl chroma status demo --verbose  # with composed resources and events
  kubectl chroma status demo --watch    # follow an upgrade
  kubectl chroma status demo -o json    # for scripts
  kubectl chroma status vor/search      # the Pods and vectors of a Vald`,
		Args: factory.Arguments(0, 1, "at most one name"),
		RunE: func(command *cobra.Command, args []string) error {
			if err := cmp.Or(o.complete(args), o.validate()); err != nil {
				return err
			}
			return o.run(command.Context())
		},
	}
	flags := command.Flags()
	flags.BoolVarP(&o.all, "all-namespaces", "A", false, "list all namespaces, or find the namespace of a name")
	flags.StringVarP(&o.selector, "selector", "l", "", "list only objects with these labels, like team=a,tier!=test")
	flags.BoolVarP(&o.watch, "watch", "w", false, "print each change; with a name, end when the object is ready and has the latest spec")
	flags.DurationVar(&o.timeout, "timeout", 0, "how long --watch waits, like 5m; 0 means no limit")
	flags.BoolVarP(&o.verbose, "verbose", "v", false, "add the tenants, the largest collections, all details and conditions, and recent events")
	f.AddNoHeadersFlag(flags)
	factory.OneOf(flags, &o.output, "output", "o", "print `json|yaml|wide|name`", terminal.JSON, terminal.YAML, formatWide, formatName)
	return command
}

func (o *options) complete(args []string) error {
	if o.output == formatWide {
		o.verbose, o.output = true, ""
	}
	if o.verbose {
		o.Detail = status.Verbose
	}
	var err error
	if len(args) == 1 {
		o.argument = args[0]
		o.Target, err = target.Parse(o.argument)
		if err != nil {
			return err
		}
	}
	o.Cluster, o.Namespace, err = o.ClientAndNamespace()
	if o.all {
		o.Namespace = ""
	}
	return err
}

func (o *options) validate() error {
	_, invalid := labels.Parse(o.selector)
	switch {
	case o.argument != "" && o.selector != "":
		return exit.Errorf(exit.Usage, "a name cannot be used with --selector")
	case invalid != nil:
		return exit.Errorf(exit.Usage, "--selector: %w", invalid)
	case o.timeout != 0 && (!o.watch || o.argument == ""):
		return exit.Errorf(exit.Usage, "--timeout is for --watch with a name")
	case o.watch && o.output != "":
		return exit.Errorf(exit.Usage, "--watch cannot be used with --output %s", o.output)
	}
	return nil
}

func (o *options) run(ctx context.Context) error {
	if o.argument != "" && o.all {
		if err := o.findNamespace(ctx); err != nil {
			return err
		}
	}
	switch {
	case o.argument == "":
		return o.table(ctx)
	case o.watch:
		return o.Follow(ctx, o.timeout, nil)
	}
	found, err := o.Read(ctx)
	if err != nil {
		return err
	}
	if err := o.print(found); err != nil {
		return fmt.Errorf("cannot print the status: %w", err)
	}
	if !found.Healthy {
		return exit.Silent(exit.Unhealthy)
	}
	return nil
}

// findNamespace of the only object that has the name.
func (o *options) findNamespace(ctx context.Context) error {
	named := fields.OneTermEqualSelector("metadata.name", o.Target.Name).String()
	found, err := o.Cluster.ListWhere(ctx, o.Target.Kind, "", named)
	if err != nil {
		return err
	}
	switch len(found) {
	case 0:
		return fmt.Errorf("no namespace has a %s %s. To list all: kubectl chroma status -A",
			o.Target.Kind.Kind, o.Target.Name)
	case 1:
		o.Namespace = found[0].GetNamespace()
		return nil
	}
	text := fmt.Sprintf("%d namespaces have a %s %s. To see one of them:", len(found), o.Target.Kind.Kind, o.Target.Name)
	for _, object := range found {
		text += fmt.Sprintf("\n  kubectl chroma status %s -n %s", o.argument, object.GetNamespace())
	}
	return errors.New(text)
}

func (o *options) print(of status.Model) (err error) {
	switch o.output {
	case "":
		_, err = io.WriteString(o.Streams.Out, o.Text(of))
	case formatName:
		_, err = io.WriteString(o.Streams.Out, nameLine(o.Target.Kind.Kind, o.Target.Name))
	default:
		err = terminal.Document(o.Streams.Out, o.output, of.Status)
	}
	return err
}
