// Package status is kubectl chroma status: what is running, what is wrong, and how to fix it.
package status

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/target"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Options of status.
type Options struct {
	factory factory.Factory
	client  *cluster.Client
	palette terminal.Palette

	argument  string
	target    target.Target
	namespace string
	all       bool
	selector  string
	watch     bool
	timeout   time.Duration
	verbose   bool
	output    string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &Options{factory: f}
	command := &cobra.Command{
		Use:   "status [NAME | vor/NAME]",
		Short: "Show what is running, what is wrong, and how to fix it",
		Long: `Show a table of every Chroma and ValdOperatorRelease, or the details of one.

The column ATTENTION and the first line of the details have the same reason: what you should know first. "kubectl chroma
explain REASON" explains it. --verbose adds the composed resources, all conditions, and the events of all parts.

For a ValdOperatorRelease, the command forwards a port to each agent, and shows its vectors and what a crash would lose.

The plugin also runs its own copy of the function, and shows the conditions that this copy would change.

With a name, the command exits with 4 if the server is not ready or Crossplane does not reconcile it. With --watch, it
ends when the server is ready and has the latest spec. It exits with 3 if the function refuses the latest spec.`,
		Example: `  kubectl chroma status                 # all Chromas of the namespace
  kubectl chroma status demo            # one Chroma in detail, with fixes
  kubectl chroma status demo --verbose  # with composed resources and events
  kubectl chroma status demo --watch    # follow an upgrade
  kubectl chroma status demo -o json    # for scripts
  kubectl chroma status vor/search      # the Pods and vectors of a Vald`,
		Args: factory.Arguments(0, 1, "at most one name"),
		RunE: func(command *cobra.Command, args []string) error {
			if err := o.Complete(args); err != nil {
				return err
			}
			if err := o.Validate(); err != nil {
				return err
			}
			return o.Run(command.Context())
		},
	}
	flags := command.Flags()
	flags.BoolVarP(&o.all, "all-namespaces", "A", false, "list all namespaces, or find the namespace of a name")
	flags.StringVarP(&o.selector, "selector", "l", "", "list only objects with these labels, like team=a,tier!=test")
	flags.BoolVarP(&o.watch, "watch", "w", false, "with a name: print each change until the object is ready and has the latest spec")
	flags.DurationVar(&o.timeout, "timeout", 0, "how long --watch waits, like 5m; 0 means no limit")
	flags.BoolVarP(&o.verbose, "verbose", "v", false, "add composed resources, all conditions and all events")
	factory.OutputFlag(flags, &o.output)
	return command
}

// Complete the options from arguments and flags.
func (o *Options) Complete(args []string) error {
	var err error
	o.palette = o.factory.Palette()
	if len(args) == 1 {
		o.argument = args[0]
		o.target, err = target.Parse(o.argument)
		if err != nil {
			return err
		}
	}
	o.client, o.namespace, err = o.factory.ClientAndNamespace()
	return err
}

// Validate the options.
func (o *Options) Validate() error {
	_, invalid := labels.Parse(o.selector)
	switch {
	case o.argument != "" && o.selector != "":
		return exit.Errorf(exit.Usage, "a name cannot be used with --selector")
	case invalid != nil:
		return exit.Errorf(exit.Usage, "--selector: %w", invalid)
	case o.watch && o.argument == "":
		return exit.Errorf(exit.Usage, "--watch needs a name. To watch all Chromas: kubectl get chromas -w")
	case o.timeout != 0 && !o.watch:
		return exit.Errorf(exit.Usage, "--timeout is for --watch")
	case o.watch && o.output != "":
		return exit.Errorf(exit.Usage, "--watch cannot be used with --output")
	}
	return nil
}

// Run the command.
func (o *Options) Run(ctx context.Context) error {
	if o.argument != "" && o.all {
		if err := o.findNamespace(ctx); err != nil {
			return err
		}
	}
	switch {
	case o.argument == "":
		return o.table(ctx)
	case o.watch:
		return o.follow(ctx, nil)
	}
	status, err := o.one(ctx)
	if err != nil {
		return err
	}
	if err := o.print(o.factory.Streams.Out, status); err != nil {
		return fmt.Errorf("cannot print the status: %w", err)
	}
	if !status.Healthy {
		return exit.Silent(exit.Unhealthy)
	}
	return nil
}

// findNamespace of the only object that has the name.
func (o *Options) findNamespace(ctx context.Context) error {
	found, err := o.client.ListWhere(ctx, o.target.Kind, "", fields.OneTermEqualSelector("metadata.name", o.target.Name).String())
	if err != nil {
		return err
	}
	switch len(found) {
	case 0:
		return fmt.Errorf("no namespace has a %s %s. To list all: kubectl chroma status -A", o.target.Kind.Kind, o.target.Name)
	case 1:
		o.namespace = found[0].GetNamespace()
		return nil
	}
	text := fmt.Sprintf("%d namespaces have a %s %s. To see one of them:", len(found), o.target.Kind.Kind, o.target.Name)
	for _, object := range found {
		text += fmt.Sprintf("\n  kubectl chroma status %s -n %s", o.argument, object.GetNamespace())
	}
	return errors.New(text)
}

// one status, read now.
func (o *Options) one(ctx context.Context) (v1.Status, error) {
	read := live.Glance
	if o.verbose {
		read = live.Gather
	}
	view, err := read(ctx, o.client, o.target.Kind, o.namespace, o.target.Name, o.factory.Now())
	if err != nil {
		return v1.Status{}, o.absent(ctx, err)
	}
	view.ReadVolume(ctx, o.client)
	view.ReadProgress(ctx, o.client)
	if needsFrontend(view) {
		view.ReadFrontend(ctx, o.client)
	}
	view.ReadClients(ctx, o.client)
	stalled := view.StalledCollections(ctx, o.client)
	model := modelOf(view)
	model.StalledCollections = stalled
	return withVald(ctx, o.client, view, model), nil
}

// needsFrontend says whether the status of a distributed Chroma has parts that only a frontend shows.
func needsFrontend(v *live.View) bool {
	return v.Distributed() && (v.Chroma.Spec.Access != nil || v.Chroma.Spec.Gateway != nil || len(v.Chroma.Status.StalledCollections) > 0)
}

// absent adds to the error that a ValdOperatorRelease has the name, if one does.
func (o *Options) absent(ctx context.Context, err error) error {
	if !apierrors.IsNotFound(err) || o.target.Kind != cluster.Chroma() {
		return err
	}
	release, failed := o.client.Find(ctx, cluster.ValdOperatorRelease(), o.namespace, o.target.Name)
	if failed != nil || release == nil {
		return err
	}
	return fmt.Errorf("%w\nTo see the ValdOperatorRelease of that name: kubectl chroma status vor/%s -n %s", err, o.target.Name, o.namespace)
}

func (o *Options) print(to io.Writer, status v1.Status) error {
	if o.output != "" {
		return terminal.Document(to, o.output, status)
	}
	printer := o.printer()
	_, err := io.WriteString(to, printer.body(status)+printer.foot(status))
	return err
}

func (o *Options) printer() printer {
	return newPrinter(terminal.Width(o.factory.Streams.Out), o.palette, o.factory.Now(), o.verbose)
}

// Report prints a view for a bug report, as text with every detail and as YAML.
func Report(view *live.View) (text, document []byte, err error) {
	model := modelOf(view)
	var programs bytes.Buffer
	if err := terminal.Document(&programs, terminal.YAML, model); err != nil {
		return nil, nil, err
	}
	printer := newPrinter(terminal.DefaultWidth, terminal.Palette{}, view.Now, true)
	return []byte(printer.body(model) + printer.foot(model)), programs.Bytes(), nil
}
