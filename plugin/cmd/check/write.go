package check

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// writes to the server, and deletes what it has written.
func (c *checker) writes(ctx context.Context, v *live.View) {
	const name = "Write"
	if err := v.RequireServer(); err != nil {
		c.addf(name, skipped, "%v", err)
		return
	}
	if fault := c.faultOfService(ctx, v.Namespace(), v.ServerService()); fault != "" {
		c.addf(name, failed, "Service %s %s. To see why: kubectl chroma status %s -n %s", v.ServerService(), fault, v.Name(), v.Namespace())
		return
	}
	collection := fmt.Sprint(live.TestCollectionPrefix, v.Now.UnixNano())
	path := "/tenants/" + live.DefaultTenant + "/databases/default_database/collections"
	records, err := c.record(ctx, path, collection)
	if err == nil && v.Distributed() {
		err = c.readAndRemove(ctx, records)
	}
	if apierrors.IsForbidden(err) {
		c.addf(name, skipped, "%v", err) // The API server refused the user. The server was not reached.
		return
	}
	left := c.remove(ctx, path, collection)
	switch {
	case ctx.Err() != nil && left == nil:
		c.addf(name, skipped, "interrupted. The test collection is deleted")
	case err != nil && left != nil:
		c.addf(name, failed, "%v. The test collection %s can still exist: %v", err, collection, left)
	case err != nil:
		c.addf(name, failed, "%v", err)
	case left != nil:
		c.addf(name, warning, "the server writes, but cannot delete the test collection %s: %v", collection, left)
	case v.Distributed():
		c.addf(name, passed, "a record was written, read and removed through a frontend")
	default:
		c.addf(name, passed, "a collection was created, written to and deleted")
	}
}

// readAndRemove shows that the query services work too. In distributed Chroma, a write needs only the log.
func (c *checker) readAndRemove(ctx context.Context, collection string) error {
	record := map[string]any{"ids": []any{"one"}}
	var found struct {
		IDs []string `json:"ids"`
	}
	if err := c.server.Call(ctx, http.MethodPost, collection+"/get", record, &found); err != nil {
		return fmt.Errorf("cannot read the record: %w", err)
	}
	if len(found.IDs) != 1 {
		return errors.New("the frontend has acknowledged a record, but does not return it")
	}
	if err := c.server.Call(ctx, http.MethodPost, collection+"/delete", record, nil); err != nil {
		return fmt.Errorf("cannot remove the record: %w", err)
	}
	return nil
}

// record something in a new collection, and return the path of the collection.
func (c *checker) record(ctx context.Context, path, collection string) (string, error) {
	created := struct {
		ID string `json:"id"`
	}{}
	if err := c.server.Call(ctx, http.MethodPost, path, map[string]any{"name": collection}, &created); err != nil {
		return "", fmt.Errorf("cannot create a collection: %w", err)
	}
	records := map[string]any{"ids": []any{"one"}, "embeddings": []any{[]any{0.1, 0.2, 0.3}}, "documents": []any{"written by kubectl chroma check"}}
	if err := c.server.Call(ctx, http.MethodPost, path+"/"+created.ID+"/add", records, nil); err != nil {
		return "", fmt.Errorf("cannot write a record: %w", err)
	}
	return path + "/" + created.ID, nil
}

// remove the collection, also after an interrupt or a creation without an answer.
func (c *checker) remove(ctx context.Context, path, collection string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	err := c.server.Call(ctx, http.MethodDelete, path+"/"+collection, nil, nil)
	var refusal cluster.ServerError
	if errors.As(err, &refusal) && refusal.Code == http.StatusNotFound {
		return nil
	}
	return err
}

// faultOfService finds what a forwarded port bypasses. A user who may not read these objects gets the other checks.
func (c *checker) faultOfService(ctx context.Context, namespace, name string) string {
	if service, err := c.client.Find(ctx, corev1.SchemeGroupVersion.WithKind("Service"), namespace, name); service == nil && err == nil {
		return "does not exist"
	}
	list, _ := c.client.List(ctx, cluster.EndpointSlice(), namespace, discoveryv1.LabelServiceName+"="+name)
	if len(list) > 0 && len(readyEndpoints(slices.DeleteFunc(list, lacksServerPort))) == 0 {
		return fmt.Sprintf("has no ready endpoint with port %d", workload.Port)
	}
	return ""
}

func lacksServerPort(object *unstructured.Unstructured) bool {
	ports := reconcile.Convert[discoveryv1.EndpointSlice](object.Object).Ports
	return !slices.ContainsFunc(ports, func(p discoveryv1.EndpointPort) bool { return ptr.Deref(p.Port, 0) == workload.Port })
}
