// Package logs is kubectl chroma logs: what the containers of a Chroma or a Vald have printed.
package logs

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/release"
)

type options struct {
	factory   factory.Factory
	log       cluster.Log
	component string
	all       bool
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{factory: f}
	command := &cobra.Command{
		Use:   "logs NAME | vor/NAME",
		Short: "Print the logs of the server and its agent",
		Long: `Print the log of the server, or those of the components of a distributed Chroma or a Vald. If there are
several logs, each line begins with its source. The command exits with 4 if there is no Pod.

The server runs in the container chroma. The agent restores a backup in restore, checks the data in prepare, and runs beside the
server in watch. That container also has the log of the requests, and report says what the agent has found.

The components of a Vald are agent, gateway, discoverer and indexer. With delivery: Objects, name the ValdRelease as
vrs/NAME, and its cluster with --context.`,
		Example: `  kubectl chroma logs demo
  kubectl chroma logs demo --all-containers
  kubectl chroma logs demo -c watch -f  # follow the requests of clients
  kubectl chroma logs demo --previous   # after a crash
  kubectl chroma logs vectors --component queryService
  kubectl chroma logs vor/search --component agent`,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error { return o.run(command.Context(), args[0]) },
	}
	flags := command.Flags()
	flags.BoolVarP(&o.log.Follow, "follow", "f", false, "print new lines until you interrupt")
	flags.BoolVarP(&o.log.Previous, "previous", "p", false, "print the previous logs of restarted containers")
	flags.Int64Var(&o.log.Tail, "tail", -1, "print only this many lines from the end; -1 means all")
	flags.DurationVar(&o.log.Since, "since", 0, "print only the lines of this last `duration`, like 10m")
	flags.StringVarP(&o.log.Container, "container", "c", "", "print only the log of the container with this `name`")
	flags.BoolVar(&o.all, "all-containers", false, "also print the logs of the agent")
	flags.StringVar(&o.component, "component", "", "print only the logs of this component, like queryService")
	_ = command.RegisterFlagCompletionFunc("container", o.completeContainer) // The flag exists.
	return command
}

// completeContainer with those of the Chroma in the first argument. An error completes nothing.
func (o *options) completeContainer(command *cobra.Command, args []string, _ string) (names []string, _ cobra.ShellCompDirective) {
	var pods []*unstructured.Unstructured
	if len(args) > 0 {
		if client, object, err := live.Object(command.Context(), o.factory, args[0]); err == nil {
			pods, _ = o.pods(command.Context(), client, object)
		}
	}
	for _, pod := range pods {
		for _, field := range []string{"initContainers", "containers"} {
			for container := range untyped.Items(pod, "spec", field) {
				names = append(names, fmt.Sprint(container["name"]))
			}
		}
	}
	slices.Sort(names)
	return slices.Compact(names), cobra.ShellCompDirectiveNoFileComp
}

func (o *options) run(ctx context.Context, argument string) error {
	if o.log.Since < 0 {
		return exit.Errorf(exit.Usage, "--since %s is negative: a duration says how long ago, like 10m", o.log.Since)
	}
	if name, isVald := release.Parse(argument); isVald {
		return o.runVald(ctx, name)
	}
	client, object, err := live.Object(ctx, o.factory, argument)
	if err != nil {
		return err
	}
	pods, err := o.pods(ctx, client, object)
	if err != nil {
		return err
	}
	if len(pods) == 0 {
		return exit.Errorf(exit.Unhealthy, "%s has no such Pod at the moment. To see why: kubectl chroma status %s", change.Name(object), change.Arguments(object))
	}
	return o.print(ctx, client, pods)
}

// print reads all logs at once, so that one that hangs delays no other. Without --follow, it does not mix their lines.
func (o *options) print(ctx context.Context, client *cluster.Client, pods []*unstructured.Unstructured) error {
	sources, err := sourcesOf(pods, o.log, o.all)
	if err != nil {
		return err
	}
	palette := o.factory.Palette()
	var group sync.WaitGroup
	var lock sync.Mutex
	buffers, errs := make([]bytes.Buffer, len(sources)), make([]error, len(sources))
	for i, source := range sources {
		to, prefix := o.factory.Streams.Out, ""
		if len(sources) > 1 {
			prefix = source.name + "  "
			if !o.log.Follow {
				to = &buffers[i]
			}
		}
		group.Go(func() {
			err := stream(ctx, client, source.Log, func(line string) {
				lock.Lock()
				defer lock.Unlock()
				_, _ = fmt.Fprintln(to, prefix+palette.Foreign(line))
			})
			if err != nil {
				errs[i] = fmt.Errorf("cannot read the log of container %s of Pod %s: %w", source.Container, source.Pod.GetName(), err)
			}
		})
	}
	group.Wait()
	if o.log.Follow && ctx.Err() != nil {
		return nil
	}
	for i := range buffers {
		_, err := buffers[i].WriteTo(o.factory.Streams.Out)
		errs[i] = errors.Join(errs[i], err)
	}
	return errors.Join(errs...)
}

// pods of a Chroma, oldest first.
func (o *options) pods(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured) ([]*unstructured.Unstructured, error) {
	if live.Text(object, "spec", "mode") != string(chroma.ModeDistributed) {
		if o.component != "" {
			return nil, withoutComponents(object)
		}
		pod, err := client.Find(ctx, cluster.Pod(), object.GetNamespace(), chroma.PodName(object.GetName()))
		if pod == nil {
			return nil, err
		}
		return []*unstructured.Unstructured{pod}, nil
	}
	wanted := append(allComponents(), chart.Component{Name: "migration", Workload: strings.TrimSuffix(chart.MigrationPrefix, "-")})
	if o.component != "" {
		one, err := findComponent(wanted, o.component)
		if err != nil {
			return nil, err
		}
		wanted = []chart.Component{one}
	}
	apps := make([]string, 0, len(wanted))
	for _, one := range wanted {
		apps = append(apps, one.Workload)
	}
	pods, err := client.List(ctx, cluster.Pod(), object.GetNamespace(), chart.LabelApp+" in ("+strings.Join(apps, ",")+")")
	slices.SortStableFunc(pods, func(a, b *unstructured.Unstructured) int {
		return a.GetCreationTimestamp().Compare(b.GetCreationTimestamp().Time)
	})
	return pods, err
}

// stream a log, line by line.
func stream(ctx context.Context, client *cluster.Client, log cluster.Log, each func(string)) error {
	body, err := client.Read(ctx, log)
	if err != nil {
		return err
	}
	defer func() { _ = body.Close() }()
	const longestLine = 1 << 20
	lines := bufio.NewScanner(body)
	lines.Buffer(nil, longestLine)
	for lines.Scan() {
		each(lines.Text())
	}
	return lines.Err()
}
