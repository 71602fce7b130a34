package deprecated

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/distributed/chart"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

type logsOptions struct {
	factory   factory.Factory
	log       cluster.Log
	component string
}

func newLogs(f factory.Factory) *cobra.Command {
	o := &logsOptions{factory: f}
	command := &cobra.Command{
		Use: "logs NAME",
		Long: `Print the log of the server, or the logs of the components of a distributed Chroma. If there are several Pods, each line
begins with the name of its Pod. The command exits with 4 if there is no Pod.`,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error { return o.run(command.Context(), args[0]) },
	}
	flags := command.Flags()
	flags.BoolVarP(&o.log.Follow, "follow", "f", false, "print new lines until you interrupt")
	flags.BoolVarP(&o.log.Previous, "previous", "p", false, "print the log of the previous container")
	flags.Int64Var(&o.log.Tail, "tail", -1, "print only this many lines from the end; -1 means all")
	flags.StringVar(&o.component, "component", "", "print only the logs of this component, like queryService")
	return command
}

// run reads all logs at once, so that one that hangs delays no other. Without --follow, it prints them one after the other.
func (o *logsOptions) run(ctx context.Context, argument string) error {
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
	var group sync.WaitGroup
	var lock sync.Mutex
	buffers, errs := make([]bytes.Buffer, len(pods)), make([]error, len(pods))
	for i, pod := range pods {
		to, prefix := o.factory.Streams.Out, ""
		if len(pods) > 1 {
			prefix = pod.GetName() + "  "
			if !o.log.Follow {
				to = &buffers[i]
			}
		}
		group.Go(func() {
			err := o.stream(ctx, client, pod, func(line string) {
				lock.Lock()
				defer lock.Unlock()
				_, _ = fmt.Fprintln(to, prefix+line)
			})
			if err != nil {
				errs[i] = fmt.Errorf("cannot read the log of Pod %s: %w", pod.GetName(), err)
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
func (o *logsOptions) pods(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured) ([]*unstructured.Unstructured, error) {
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
	wanted := append(components(), chart.Component{Name: "migration", Workload: strings.TrimSuffix(chart.MigrationPrefix, "-")})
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

// stream the log of a Pod's server, line by line.
func (o *logsOptions) stream(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured, each func(string)) error {
	log := o.log
	log.Pod, log.Container = pod, serverContainer(pod)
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

// serverContainer of a Pod, and not the agent or a sidecar that stands first.
func serverContainer(pod *unstructured.Unstructured) string {
	containers, _, _ := unstructured.NestedSlice(pod.Object, "spec", "containers")
	chosen := ""
	for _, one := range containers {
		fields, _ := one.(map[string]any)
		if name, _ := fields["name"].(string); chosen == "" || name == objects.Container {
			chosen = name
		}
	}
	return cmp.Or(pod.GetAnnotations()["kubectl.kubernetes.io/default-container"], chosen)
}
