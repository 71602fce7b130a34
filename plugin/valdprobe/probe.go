// Package valdprobe asks the servers of a running Vald what their readiness probes do not show.
package valdprobe

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"

	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/vald/values"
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

// silenceForwarder keeps client-go from logging the end of each connection as an error. A call returns its own errors.
//
//nolint:gochecknoglobals,reassign // The forwarder has only these handlers of the whole process.
var silenceForwarder = sync.OnceFunc(func() { utilruntime.ErrorHandlers = nil })

// connect forwards a port until the context ends. The API server's proxy cannot carry gRPC. The component is the path of its values.
func (v Vald) connect(ctx context.Context, client *cluster.Client, component string, pod *unstructured.Unstructured) (
	*valdclient.Client, error,
) {
	const loopback, tls = "127.0.0.1", ".server_config.tls.enabled"
	switch {
	case !isReady(pod):
		return nil, ErrNotReady
	case v.Values.Flag(component+tls, v.Values.Flag("defaults"+tls, false)):
		return nil, ErrTLS
	case ctx.Err() != nil:
		return nil, ctx.Err()
	}
	silenceForwarder()
	const port = ".server_config.servers.grpc.port"
	remote := int(v.Values.Number(component+port, v.Values.Number("defaults"+port, valdclient.Port)))
	local, _, err := client.Forward(ctx, cluster.Forwarding{Pod: pod, Address: loopback, Remote: remote, Out: io.Discard, ErrOut: io.Discard})
	switch {
	case err != nil && strings.Contains(err.Error(), "is forbidden"): // client-go keeps only the text of the refusal.
		return nil, ErrForbidden
	case err != nil:
		return nil, fmt.Errorf("cannot forward a port: %w", err)
	}
	return valdclient.New(net.JoinHostPort(loopback, strconv.Itoa(local)))
}
