package live

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// DefaultTenant is the tenant that clients use by default. The API cannot list the others.
const DefaultTenant = "default_tenant"

// Connect returns a client for Chroma's API in a Pod. The Service is that of cluster.Endpoint, and can be empty.
func (v *View) Connect(
	ctx context.Context, client *cluster.Client, pod *unstructured.Unstructured, service string,
) (*cluster.Client, error) {
	server, unforwarded := client.Connect(ctx, cluster.Endpoint{
		Pod: pod, Port: workload.Port, Scheme: AccessOf(pod).Scheme(), Path: "/api/v2", Service: service,
	})
	if unforwarded == nil || !v.mayBlockProxy(unforwarded) {
		return server, nil
	}
	// Callers would take a blocked proxy for a broken server.
	err := server.Call(ctx, http.MethodGet, "/heartbeat", nil, nil)
	if _, answered := errors.AsType[cluster.ServerError](err); err != nil && !answered {
		return nil, fmt.Errorf("a NetworkPolicy protects the server, so you need pods/portforward: %w. "+
			"The API server's proxy failed too: %s", unforwarded, err.Error())
	}
	return server, nil
}

// RequireServer fails if no server is ready, or if its Pod cannot be read.
func (v *View) RequireServer() error {
	if v.PodError == nil && !IsServing(v.Pod) {
		return errors.New("there is no ready server")
	}
	return v.PodError
}

// ServerService names a Service without a gateway, which would hold the requests to a server that has stopped.
func (v *View) ServerService() string {
	if v.LeadsToGateway() {
		return chroma.ServerServiceName(v.Name())
	}
	service, _ := v.Service()
	return service
}

// TestCollectionPrefix begins the name of the collection that the command check creates and deletes.
const TestCollectionPrefix = "kubectl-chroma-check-"

// A Collection of a server.
type Collection struct {
	ID            string `json:"id"`
	Name          string `json:"name"`
	Configuration struct {
		HNSW map[string]any `json:"hnsw"`
	} `json:"configuration_json"`
	// Database of the collection, and its Path for the client of Connect.
	Database, Path string `json:"-"`
}

// Collections of all databases of the default tenant. The client comes from Authorize and Connect.
func Collections(ctx context.Context, server *cluster.Client) ([]Collection, error) {
	path := "/tenants/" + DefaultTenant + "/databases"
	databases, err := listPages[struct {
		Name string `json:"name"`
	}](ctx, server, path)
	if err != nil {
		return nil, err
	}
	var all []Collection
	for _, database := range databases {
		path := path + "/" + url.PathEscape(database.Name) + "/collections"
		collections, err := listPages[Collection](ctx, server, path)
		if err != nil {
			return nil, err
		}
		for _, one := range collections {
			one.Database, one.Path = database.Name, path+"/"+one.ID
			all = append(all, one)
		}
	}
	return all, nil
}

// listPages of a path: the settings of a collection take about 2 KB.
func listPages[T any](ctx context.Context, server *cluster.Client, path string) ([]T, error) {
	const size = 200
	var all []T
	for {
		var page []T
		if err := server.Call(ctx, http.MethodGet, fmt.Sprintf("%s?limit=%d&offset=%d", path, size, len(all)), nil, &page); err != nil {
			return nil, err
		}
		if all = append(all, page...); len(page) < size {
			return all, nil
		}
	}
}

// ServerPod is the Pod of the server, or of a frontend of a distributed Chroma. A ready Pod is preferred.
func ServerPod(ctx context.Context, client *cluster.Client, object *unstructured.Unstructured) (*unstructured.Unstructured, error) {
	selector := workload.ServerSelector(object.GetName())
	if Text(object, "spec", "mode") == string(chroma.ModeDistributed) {
		selector = labels.Set{chart.LabelApp: chart.FrontendWorkload}
	}
	pods, err := client.List(ctx, cluster.Pod(), object.GetNamespace(), labels.FormatLabels(selector))
	if err != nil {
		return nil, err
	}
	if len(pods) == 0 {
		return nil, exit.Errorf(exit.Unhealthy, "there is no Pod at the moment. To see why: kubectl chroma status %s -n %s", object.GetName(), object.GetNamespace())
	}
	ready := slices.IndexFunc(pods, func(pod *unstructured.Unstructured) bool {
		return pod.GetDeletionTimestamp() == nil && ConditionOf(pod, "Ready").Status == "True"
	})
	return pods[max(0, ready)], nil
}
