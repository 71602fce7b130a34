package check

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// writes to the server through the API server's proxy, and deletes what it has written.
func (c *checker) writes(ctx context.Context, v *live.View) {
	const name = "Write"
	if !live.IsServing(v.Pod) {
		c.addf(name, skipped, "there is no ready server")
		return
	}
	collection := fmt.Sprintf("kubectl-chroma-check-%d", v.Now.UnixNano())
	path := v.ServerPath("/tenants/" + live.DefaultTenant + "/databases/default_database/collections")
	err := c.record(ctx, path, collection)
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
	default:
		c.addf(name, passed, "a collection was created, written to and deleted")
	}
}

// record something in a new collection.
func (c *checker) record(ctx context.Context, path, collection string) error {
	created := struct {
		ID string `json:"id"`
	}{}
	if err := c.server.Call(ctx, http.MethodPost, path, map[string]any{"name": collection}, &created); err != nil {
		return fmt.Errorf("cannot create a collection: %w", err)
	}
	records := map[string]any{"ids": []any{"one"}, "embeddings": []any{[]any{0.1, 0.2, 0.3}}, "documents": []any{"written by kubectl chroma check"}}
	if err := c.server.Call(ctx, http.MethodPost, path+"/"+created.ID+"/add", records, nil); err != nil {
		return fmt.Errorf("cannot write a record: %w", err)
	}
	return nil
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
