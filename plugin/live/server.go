package live

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/distributed/chart"
	"github.com/function-chroma/function-chroma/function/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// DefaultTenant is the tenant that clients use by default. The API cannot list the others.
const DefaultTenant = "default_tenant"

// ServerPath of the server's API, through the API server's proxy. It avoids a gateway, which would hold the requests to a server that has stopped.
func (v *View) ServerPath(path string) string {
	service, _ := v.Service()
	if v.LeadsToGateway() {
		service = chroma.ServerServiceName(v.Name())
	}
	return fmt.Sprintf("/api/v1/namespaces/%s/services/%s:%s:8000/proxy/api/v2%s", v.Namespace(), AccessOf(v.Pod).Scheme(), service, path)
}

// A Collection of a server.
type Collection struct {
	ID            string `json:"id"`
	Name          string `json:"name"`
	Configuration struct {
		HNSW map[string]any `json:"hnsw"`
	} `json:"configuration_json"`
	// Database of the collection, and its Path through the API server's proxy.
	Database, Path string `json:"-"`
}

// Collections of all databases of the default tenant. With access control, the client needs the header of Authorize.
func (v *View) Collections(ctx context.Context, server *cluster.Client) ([]Collection, error) {
	path := v.ServerPath("/tenants/" + DefaultTenant + "/databases")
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
