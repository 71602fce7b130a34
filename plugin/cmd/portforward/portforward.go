// Package portforward is kubectl chroma port-forward.
package portforward

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/live/release"
)

// serverPort of Chroma.
const serverPort = 8000

type options struct {
	factory factory.Factory
	port    int
	address string
}

// New command.
func New(f factory.Factory) *cobra.Command {
	o := &options{factory: f}
	command := &cobra.Command{
		Use:   "port-forward NAME | vor/NAME",
		Short: "Forward a local port to the server",
		Long: `Forward a local port to the server, or to a frontend of a distributed Chroma, until you interrupt the command.
It also ends when that Pod restarts, because it does not use the gateway of a Chroma.

For a Vald, the local port 8081 leads to gRPC on a gateway. With delivery: Objects, name the ValdRelease as vrs/NAME,
and its cluster with --context.`,
		Example: `  # http://localhost:8000
  kubectl chroma port-forward demo

  # Any free local port
  kubectl chroma port-forward demo --port 0

  # A Vald on localhost:8081
  kubectl chroma port-forward vor/search`,
		Args: factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error {
			name, isVald := release.Parse(args[0])
			if !isVald {
				return o.run(command.Context(), args[0])
			}
			if !command.Flags().Changed("port") {
				o.port = valdclient.Port
			}
			return o.runVald(command.Context(), name)
		},
	}
	command.Flags().IntVar(&o.port, "port", serverPort, "the local port; 0 means any free one")
	command.Flags().StringVar(&o.address, "address", "localhost", "the local address to listen on")
	return command
}

func (o *options) run(ctx context.Context, argument string) error {
	client, object, err := live.Object(ctx, o.factory, argument)
	if err != nil {
		return err
	}
	pod, err := live.ServerPod(ctx, client, object)
	if err != nil {
		return err
	}
	o.warnOfRestore(object, fmt.Sprintf("kubectl chroma status %s -n %s", object.GetName(), object.GetNamespace()))
	if access := live.AccessOf(pod); access.RequiresTokens() || access.TLS {
		o.explain(ctx, client, object, pod, access)
	}
	return o.forward(ctx, client, pod, serverPort)
}

func (o *options) runVald(ctx context.Context, name release.Name) error {
	vald, err := release.Find(ctx, o.factory, name, release.Place{Flag: "context"})
	if err != nil {
		return err
	}
	gateways, err := vald.ReadyPods(ctx, vald.Values().Gateway())
	if err != nil {
		return err
	}
	o.warnOfRestore(vald.Owner, vald.Status())
	return o.forward(ctx, vald.Client, gateways[0], vald.Values().GatewayPort())
}

func (o *options) warnOfRestore(object *unstructured.Unstructured, status string) {
	if object != nil && live.RestoreOf(object).LacksData() {
		fmt.Fprintln(o.factory.Streams.ErrOut, "Warning: the server lacks records, because its restore is not finished. "+
			"Do not write to it. To see why: "+status)
	}
}

func (o *options) forward(ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured, port int) error {
	ports := fmt.Sprintf("%d:%d", o.port, port)
	err := client.Forward(ctx, pod, o.address, ports, o.factory.Streams.Out, o.factory.Streams.ErrOut)
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("cannot forward to Pod %s: %w", pod.GetName(), err)
	}
	return nil
}

// explain how to connect to a server with access control.
func (o *options) explain(ctx context.Context, client *cluster.Client, object, pod *unstructured.Unstructured, access live.Access) {
	out := o.factory.Streams.ErrOut
	if access.RequiresTokens() {
		fmt.Fprintf(out, "Connect with %s, and send %s\n", access.Scheme(), adviseToken(ctx, client, object, pod))
	} else {
		fmt.Fprintf(out, "Connect with %s.\n", access.Scheme())
	}
	if access.TLS {
		service := chroma.ServiceName(pod.GetLabels()[chroma.LabelChroma])
		if pod.GetLabels()[chart.LabelApp] == chart.FrontendWorkload {
			service = chart.FrontendWorkload
		}
		if certificate, err := certificateOf(ctx, client, pod); err == nil {
			fmt.Fprintln(out, adviseHost(certificate, o.address, service, pod.GetNamespace()))
		}
	}
}
