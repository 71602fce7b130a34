// Package check is kubectl chroma check: what a Chroma needs from the cluster and from other systems.
package check

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/target"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// Results of a check.
const (
	passed  = v1.ResultPassed
	failed  = v1.ResultFailed
	warning = v1.ResultWarning
	skipped = v1.ResultSkipped
)

// checker runs the checks and collects their results.
type checker struct {
	factory factory.Factory
	client  *cluster.Client
	// server is the client with a token for the server of the Chroma.
	server  *cluster.Client
	results []v1.Check

	filenames []string
	// namespace and account of Crossplane.
	namespace, account string
	write, deep        bool
	output             string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	c := &checker{factory: f}
	command := &cobra.Command{
		Use:   "check [NAME | vor/NAME] [-f FILE]",
		Short: "Check the cluster, or that a Chroma or a Vald works",
		Long: `Without a name and without -f, check the cluster, before or after the installation: Kubernetes, Crossplane, the default
StorageClass, the packages, and definitions of other operators. The command exits with 4 if you cannot create a Chroma.
It also counts the Pods and Secrets of the cluster, and warns if Crossplane has too little memory to cache them.

Otherwise, check what a Chroma needs: the definitions, the permissions of Crossplane, the function, and the StorageClass. If Crossplane
lacks a permission, reconciliation hangs silently. If Crossplane has not applied a definition, a dry run shows why.

The command fails for a server that is down, for damaged or outdated data, and for a server that is open although it should have tokens.
It fails for a full volume, a reached ceiling or a recent kill, which the condition CapacityAvailable reports.
It also fails while the agent refuses all writes, for example after an error of the disk.
It fails if the function cannot write a Secret for spec.access.clients.
It says who can connect, but cannot tell whether the network of the cluster enforces NetworkPolicies.

For a running single-node server, the command creates a collection, writes to it and deletes it. The readiness probe does
not notice a server that cannot write. With --deep, the command also searches each collection, which finds damaged indexes.
This loads all indexes into the memory of the server. If the server names its product and version, as VecturaDB does, the
command compares them with the version record.

With spec.gateway, these requests go directly to the server. The command also sends a request through each Pod of the gateway,
and checks that the Service for clients leads only to these Pods.

For a distributed Chroma, it checks the CPUs of the nodes, and prints what the function has found about Postgres and the bucket.
Then it writes, reads and removes a record through a frontend, in a collection of its own. With --deep, it searches each
collection.

For a ValdOperatorRelease, it checks the deployment, the Pods and the metrics API. It compares the index of each agent with the
ValdRelease. Then it inserts, reads and removes a vector through the gateway. It cannot reach a Vald in another cluster.

The command warns if all replicas of the function, a gateway or a component run on one node, and another node could
take one. It leaves out Vald's agents.`,
		Example: `  kubectl chroma check                 # what the cluster lacks
  kubectl chroma check demo            # permissions, function, server
  kubectl chroma check demo --deep     # search each collection too
  kubectl chroma check -f chroma.yaml  # before you create it
  kubectl chroma check vor/search      # agents, gateway, metrics API`,
		Args: factory.Arguments(0, 1, "at most one name"),
		RunE: func(command *cobra.Command, args []string) error {
			if len(args) == 1 && len(c.filenames) > 0 {
				return exit.Errorf(exit.Usage, "name a Chroma, or a file with -f, but not both")
			}
			if c.deep && len(args) == 0 {
				return exit.Errorf(exit.Usage, "--deep needs a running server: name a Chroma")
			}
			var err error
			switch {
			case len(args) == 0 && !command.Flags().Changed("filename"):
				err = c.installation(command.Context(), command.Flags().Changed("crossplane-namespace"))
			case len(c.filenames) == 0 && len(args) == 0:
				err = exit.Errorf(exit.Usage, "-f is empty: name a file")
			case len(args) == 0:
				err = c.planned(command.Context())
			case target.IsVald(args[0]):
				err = c.vald(command.Context(), args[0])
			default:
				err = c.running(command.Context(), args[0])
			}
			if err != nil {
				return err
			}
			return c.print()
		},
	}
	flags := command.Flags()
	flags.StringSliceVarP(&c.filenames, "filename", "f", nil, "files with Chromas that do not exist yet; - reads standard input")
	flags.StringVar(&c.namespace, "crossplane-namespace", "crossplane-system", "the namespace of Crossplane")
	flags.StringVar(&c.account, "crossplane-account", "crossplane", "the ServiceAccount of Crossplane")
	flags.BoolVar(&c.write, "write", true, "write test data and delete it; false only reads")
	flags.BoolVar(&c.deep, "deep", false, "search each collection of a Chroma; this loads all indexes into its memory")
	factory.OutputFlag(flags, &c.output)
	return command
}

func (c *checker) addf(name, result, format string, args ...any) {
	for i, arg := range args {
		if err, isError := arg.(error); isError {
			args[i] = describeDenial(err)
		}
	}
	c.results = append(c.results, v1.Check{Name: name, Result: result, Message: fmt.Sprintf(format, args...)})
}

// running Chroma.
func (c *checker) running(ctx context.Context, argument string) error {
	client, object, err := live.Object(ctx, c.factory, argument)
	c.client = client
	if cluster.NoKind(err) {
		c.definitions(ctx, err)
		c.kubernetes(ctx)
		return nil
	}
	if err != nil {
		return err
	}
	v, err := live.Basis(ctx, client, object, c.factory.Now())
	if err != nil {
		return err
	}
	c.definitions(ctx, nil)
	c.function(ctx, v)
	if !v.Replaced.None() {
		c.addf("Objects", failed, "%s", v.Replaced.With(finding.Facts{"namespace": v.Namespace()}).Message())
	}
	c.restore(v)
	v.ReadVolume(ctx, client)
	c.fault(v)
	c.capacity(v)
	if v.Distributed() {
		c.conditions(v)
		c.componentSpread(ctx, v)
		v.ReadFrontend(ctx, client)
	}
	c.health(v)
	c.needs(ctx, v.Object)
	v.ReadPolicies(ctx, client)
	c.network(v)
	c.tokens(ctx, v)
	authorized, err := live.Authorize(ctx, client, v.Pod)
	c.gateway(ctx, v, authorized)
	if err == nil && live.IsServing(v.Pod) {
		c.server, err = v.Connect(ctx, authorized, v.Pod, v.ServerService())
	}
	if err != nil {
		c.addf("Access", skipped, "the server was not checked: %v", err)
		return nil
	}
	if v.SingleNode() {
		c.version(ctx, v)
	}
	if c.write {
		c.writes(ctx, v)
	}
	if c.deep {
		c.collections(ctx, v)
	}
	return nil
}

// planned Chromas in files.
func (c *checker) planned(ctx context.Context) error {
	client, namespace, err := c.factory.ClientAndNamespace()
	if errors.Is(err, factory.ErrNoKubeconfig) {
		return fmt.Errorf("%w. To check files without a cluster: kubectl chroma lint FILE", err)
	}
	if err != nil {
		return err
	}
	c.client = client
	objects, err := manifest.Chromas(c.factory.Streams.In, namespace, c.filenames...)
	if err == nil {
		// Any name shows whether the kind exists.
		_, reading := client.Find(ctx, cluster.Chroma(), namespace, "any")
		c.definitions(ctx, reading)
	}
	for _, object := range objects {
		c.needs(ctx, object)
	}
	return err
}

// needs of any Chroma.
func (c *checker) needs(ctx context.Context, object *unstructured.Unstructured) {
	distributed := live.Text(object, "spec", "mode") == string(chroma.ModeDistributed)
	_, gateway, _ := unstructured.NestedFieldNoCopy(object.Object, "spec", "gateway")
	c.permissions(ctx, distributed, gateway || distributed)
	if !distributed {
		c.kubernetes(ctx)
		c.storageClass(ctx, live.Text(object, "spec", "storage", "storageClass"))
		return
	}
	c.nodes(ctx)
}

func (c *checker) print() error {
	out := c.factory.Streams.Out
	palette := c.factory.Palette()
	var err error
	if c.output != "" {
		err = terminal.Document(out, c.output, v1.CheckList{Header: v1.HeaderOf(v1.KindCheckList), Items: c.results})
	} else {
		paint := map[string]func(string) string{passed: palette.Good, failed: palette.Bad, warning: palette.Warn, skipped: palette.Faint}
		var rows [][]terminal.Cell
		for _, check := range c.results {
			for i, line := range terminal.Wrap(check.Message, terminal.DefaultWidth-35) {
				row := terminal.Plain("", "", line)
				if i == 0 {
					row = []terminal.Cell{{Text: check.Result, Paint: paint[check.Result]}, {Text: check.Name}, {Text: line}}
				}
				rows = append(rows, row)
			}
		}
		err = terminal.Table(out, rows)
	}
	if err == nil && slices.ContainsFunc(c.results, func(check v1.Check) bool { return check.Result == failed }) {
		return exit.Silent(exit.Unhealthy)
	}
	return err
}
