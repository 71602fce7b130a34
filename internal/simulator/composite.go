package simulator

import (
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// What Crossplane writes on composite resources.
const (
	finalizerComposite  = "composite.apiextensions.crossplane.io"
	managerCrossplane   = "crossplane"
	managerComposite    = "apiextensions.crossplane.io/composite"
	labelComposite      = "crossplane.io/composite"
	labelClaimName      = "crossplane.io/claim-name"
	labelClaimNamespace = "crossplane.io/claim-namespace"

	eventCompose = "ComposeResources"
)

// field of Crossplane's own in a composite resource: under spec.crossplane, or under spec of one that is claimed.
func (c *Composite) field(name string) []string {
	if c.Claim.Empty() {
		return []string{"spec", "crossplane", name}
	}
	return []string{"spec", name}
}

// references of a composite resource to what it composes.
func (c *Composite) references(xr *unstructured.Unstructured) []store.Key {
	var keys []store.Key
	for reference := range untyped.Items(xr, c.field("resourceRefs")...) {
		keys = append(keys, keyOfReference(reference, xr.GetNamespace()))
	}
	return keys
}

// keyOfReference to an object. The namespace counts when the reference has none.
func keyOfReference(reference map[string]any, namespace string) store.Key {
	text := func(field string) string { value, _ := reference[field].(string); return value }
	if named := text("namespace"); named != "" {
		namespace = named
	}
	return store.Key{GVK: store.Kind(text("apiVersion"), text("kind")), Namespace: namespace, Name: text("name")}
}

// claimOf a composite resource, if there is one.
func (c *Composite) claimOf(xr *unstructured.Unstructured) (claim store.Key, claimed bool) {
	reference := untyped.At[map[string]any](xr, "spec", "claimRef")
	return keyOfReference(reference, ""), reference != nil
}

// reconciliation of one composite resource.
type reconciliation struct {
	*draft

	kind   *Composite
	key    store.Key
	record *Reconciliation
	// observed is the composite resource as Crossplane has read it.
	observed *unstructured.Unstructured
	// given are the types of the conditions that the function gave.
	given []string
}

// reconcileComposite is Crossplane's reconciler of composite resources.
func (c *Cluster) reconcileComposite(key store.Key) {
	observed := c.Faults.Informer(key.GVK).Peek(key)
	if observed == nil {
		c.config.Crossplane.Track(key, nil, nil)
		return
	}
	r := &reconciliation{
		draft: c.draftOf(observed, ActorCrossplane, managerCrossplane), kind: c.composite(key.GVK), key: key, observed: observed,
		record: &Reconciliation{Composite: key, At: c.Now()},
	}
	c.current, c.lastReconciled[key] = r.record, c.Now()
	if deleting(observed) {
		r.end(r.finalize())
		return
	}
	r.mark(c.responsive(key))
	if err := r.prepare(); err != nil {
		r.end(err)
		return
	}
	composed, response, err := r.decide()
	if err != nil {
		r.end(err)
		return
	}
	c.Faults.Decided(key, func() {
		c.current = r.record
		r.end(r.compose(composed, response))
	})
}

// prepare writes what a composite resource needs before it composes anything, one update after the other.
func (r *reconciliation) prepare() error {
	if err := r.addFinalizer(finalizerComposite); err != nil {
		return fmt.Errorf("cannot add composite resource finalizer: %w", err)
	}
	composition := r.key.Resource().String()
	for _, reference := range []struct{ field, name string }{{"compositionRef", composition}, {"compositionRevisionRef", composition + "-0000001"}} {
		path := r.kind.field(reference.field)
		if untyped.At[map[string]any](r.object, path...) != nil {
			continue
		}
		_ = unstructured.SetNestedField(r.object.Object, reference.name, append(path, "name")...)
		if err := r.update(); err != nil {
			return fmt.Errorf("cannot update composite resource: %w", err)
		}
	}
	if r.object.GetLabels()[labelComposite] == "" {
		r.object.SetLabels(withValue(r.object.GetLabels(), labelComposite, r.object.GetName()))
		if err := r.update(); err != nil {
			return fmt.Errorf("cannot configure composite resource: %w", err)
		}
	}
	return nil
}

// finalize lets a composite resource go that is being deleted. The function is not called.
func (r *reconciliation) finalize() error {
	r.mark(notReady(reasonDeleting))
	if err := r.removeFinalizer(finalizerComposite); err != nil {
		return fmt.Errorf("cannot remove composite resource finalizer: %w", err)
	}
	r.cluster.config.Crossplane.Track(r.key, nil, nil)
	r.mark(synced())
	if r.cluster.store.Peek(r.key) == nil {
		return nil
	}
	return r.updateStatus()
}

// end of a reconciliation, with the error that it came to.
func (r *reconciliation) end(err error) {
	c, task := r.cluster, Task{ActorCrossplane, r.key}
	switch {
	case err == nil:
		delete(c.failures, task)
		if ttl := r.record.TTL; ttl > 0 { // Crossplane varies it by a tenth.
			c.queue.add(task, ttl-ttl/10+time.Duration(c.random.Int64N(int64(ttl/5)+1)), true)
		}
		c.finish(r.record, "", nil)
		return
	case apierrors.IsConflict(err): // It shows nowhere.
		c.Retry(task)
		c.finish(r.record, "conflict", err)
		return
	}
	err = fmt.Errorf("cannot compose resources: %w", err)
	r.event(EventWarning, eventCompose, err.Error())
	message := err.Error()
	if apierrors.IsInvalid(err) {
		message = "cannot compose resources: some resources were invalid, check events"
	}
	r.mark(notSynced(message))
	for existing := range untyped.Items(r.object, "status", "conditions") {
		if kind := typeOf(existing); !crossplanesOwn(kind) && !slices.Contains(r.given, kind) {
			r.mark(condition{
				kind: kind, status: statusUnknown, reason: "FatalError", message: "A fatal error occurred before the status of this condition could be determined.",
			})
		}
	}
	_ = r.updateStatus() // Crossplane ignores the error.
	c.Retry(task)
	c.finish(r.record, "failed", err)
}

func (c *Cluster) finish(record *Reconciliation, outcome string, err error) {
	c.current = nil
	record.Outcome, record.Err = outcome, err
	c.config.Reconciled(record)
}

func (r *reconciliation) event(kind, reason, message string) {
	r.cluster.event(r.key, kind, reason, message)
}
