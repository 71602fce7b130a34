package simulator

import (
	"fmt"
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Field managers of kubectl's commands.
const (
	ManagerApply = "kubectl-server-side-apply"
	ManagerEdit  = "kubectl-edit"
)

// Apply objects as kubectl apply --server-side --force-conflicts does. The status of an object is written too.
func (c *Cluster) Apply(objects ...*unstructured.Unstructured) error {
	for _, o := range objects {
		intent := o.DeepCopy()
		integers(intent.Object)
		for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "managedFields"} {
			unstructured.RemoveNestedField(intent.Object, "metadata", field)
		}
		stored, err := c.store.Apply(intent, store.Options{Actor: ActorUser, Manager: ManagerApply})
		if err != nil {
			return fmt.Errorf("cannot apply %s: %w", store.KeyOf(o), err)
		}
		status, found := intent.Object["status"]
		if !found {
			continue
		}
		stored = stored.DeepCopy()
		stored.Object["status"] = status
		if _, err := c.store.Update(stored, store.Options{Actor: ActorUser, Manager: ManagerEdit, Subresource: "status"}); err != nil {
			return fmt.Errorf("cannot set the status of %s: %w", store.KeyOf(o), err)
		}
	}
	return nil
}

// HandOverStatus of a composite resource to Crossplane, as if the function had written it. Otherwise, the function could never remove
// a field of a status that came without managed fields. It does nothing for other kinds.
func (c *Cluster) HandOverStatus(key store.Key) error {
	live := c.store.Peek(key)
	status := maps.Clone(untyped.At[map[string]any](live, "status"))
	delete(status, "conditions") // Crossplane writes them separately.
	if c.composite(key.GVK) == nil || len(status) == 0 || deleting(live) {
		return nil
	}
	emptied := live.DeepCopy()
	maps.DeleteFunc(statusOf(emptied), func(field string, _ any) bool { return field != "conditions" })
	options := store.Options{Actor: ActorCrossplane, Manager: managerComposite, Subresource: "status"}
	_, err := c.store.Update(emptied, options)
	if err == nil {
		_, err = c.store.Apply(key.Object(map[string]any{"status": status}), options)
	}
	if err != nil {
		return fmt.Errorf("cannot set the status of %s: %w", key, err)
	}
	return nil
}

// Edit an object on behalf of a field manager.
func (c *Cluster) Edit(kind schema.GroupVersionKind, namespace, name, manager string, change func(*unstructured.Unstructured)) error {
	key := store.Key{GVK: kind, Namespace: namespace, Name: name}
	live := c.store.Peek(key)
	if live == nil {
		return store.NewNotFound(key)
	}
	changed := live.DeepCopy()
	change(changed)
	integers(changed.Object)
	_, err := c.store.Update(changed, store.Options{Actor: ActorUser, Manager: manager})
	return err
}

// Delete an object in the background, in the foreground, or without what it owns.
func (c *Cluster) Delete(kind schema.GroupVersionKind, namespace, name string, propagation metav1.DeletionPropagation) error {
	return c.store.Delete(store.Key{GVK: kind, Namespace: namespace, Name: name}, store.DeleteOptions{Actor: ActorUser, Propagation: propagation})
}
