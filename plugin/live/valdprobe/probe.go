// Package valdprobe asks the servers of a running Vald what their readiness probes do not show.
package valdprobe

import (
	"context"
	"errors"
	"net"
	"slices"
	"sync/atomic"

	"google.golang.org/grpc"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/valdclient"
)

// A Vald is one ValdRelease in the cluster of the client.
type Vald struct {
	Values values.Values
	Pods   []*unstructured.Unstructured
}

func (v Vald) podsOf(workload values.Workload) []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(v.Pods), func(pod *unstructured.Unstructured) bool {
		return pod.GetLabels()[values.LabelApp] != workload.Name
	})
}

func isReady(pod *unstructured.Unstructured) bool {
	return pod.GetDeletionTimestamp() == nil && protocol.ConditionOf(pod, "Ready").Status == metav1.ConditionTrue
}

// These errors say why a server was not asked.
var (
	ErrNotReady  = errors.New("the Pod is not ready")
	ErrForbidden = errors.New("you need the permission to create pods/portforward")
	ErrTLS       = errors.New("the server uses TLS, which the plugin does not support for Vald")
)

// IsSkipped says whether an error says nothing about the health of Vald.
func IsSkipped(err error) bool { return errors.Is(err, ErrForbidden) || errors.Is(err, ErrTLS) }

// connect forwards a port. The API server's proxy cannot carry gRPC. The component is the path of its values.
func (v Vald) connect(ctx context.Context, client *cluster.Client, component string, pod *unstructured.Unstructured) (
	*valdclient.Client, error,
) {
	const tls = ".server_config.tls.enabled"
	switch {
	case !isReady(pod):
		return nil, ErrNotReady
	case v.Values.Flag(component+tls, v.Values.Flag("defaults"+tls, false)):
		return nil, ErrTLS
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	const port = ".server_config.servers.grpc.port"
	remote := int(v.Values.Number(component+port, v.Values.Number("defaults"+port, valdclient.Port)))
	connection, err := client.Dial(ctx, pod, remote) // gRPC would keep only the text of an error.
	switch {
	case apierrors.IsForbidden(err):
		return nil, ErrForbidden
	case err != nil:
		return nil, err
	}
	var used atomic.Bool
	return valdclient.New(pod.GetName(), grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) {
		if used.Swap(true) {
			return client.Dial(ctx, pod, remote)
		}
		return connection, nil
	}))
}
