package simulator

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// The garbageCollector deletes objects whose owners are gone.
type garbageCollector struct{ *Cluster }

// retryCollection is how long the garbage collector waits after a refusal.
const retryCollection = 5 * time.Second

// collect is the garbage collector, and the controller of Namespaces. It makes one write, and comes back until there is
// nothing to do.
func (c garbageCollector) collect(store.Key) {
	objects := c.store.All()
	c.random.Shuffle(len(objects), func(i, j int) { objects[i], objects[j] = objects[j], objects[i] })
	refused := false
	byUID := make(map[string]*unstructured.Unstructured, len(objects))
	for _, o := range objects {
		byUID[uidOf(o)] = o
	}
	for _, o := range objects {
		write := func(o *unstructured.Unstructured, all []*unstructured.Unstructured) (bool, error) {
			return c.collectOwned(o, all, byUID)
		}
		switch {
		case deleting(o):
			write = c.finishDeletion
		case deleting(c.Get(kindNamespace(), "", o.GetNamespace())):
			write = c.deleteInBackground
		}
		wrote, err := write(o, objects)
		if wrote && err == nil {
			c.Wake(ActorCollector, store.Key{})
			return
		}
		refused = refused || wrote
	}
	if refused {
		c.Timer(Task{Controller: ActorCollector}, retryCollection)
	}
}

func (c garbageCollector) deleteInBackground(o *unstructured.Unstructured, _ []*unstructured.Unstructured) (wrote bool, err error) {
	return true, c.store.Delete(store.KeyOf(o), store.DeleteOptions{Actor: ActorCollector, UID: o.GetUID()})
}

// collectOwned deletes an object whose owners are gone, or wait for it in the foreground. An object that has other owners
// loses its references to these.
func (c garbageCollector) collectOwned(
	o *unstructured.Unstructured, all []*unstructured.Unstructured, byUID map[string]*unstructured.Unstructured,
) (wrote bool, err error) {
	owners := o.GetOwnerReferences()
	options := store.DeleteOptions{Actor: ActorCollector, UID: o.GetUID()}
	var dangling []types.UID
	for _, reference := range owners {
		owner := byUID[string(reference.UID)]
		waiting := deleting(owner) && slices.Contains(owner.GetFinalizers(), metav1.FinalizerDeleteDependents)
		if owner == nil || waiting {
			dangling = append(dangling, reference.UID)
		}
		if waiting && len(dependents(o, all)) > 0 {
			options.Propagation = metav1.DeletePropagationForeground
		}
	}
	switch len(dangling) {
	case 0:
		return false, nil
	case len(owners):
		return true, c.store.Delete(store.KeyOf(o), options)
	}
	return true, c.removeOwners(o, dangling...)
}

// finishDeletion takes the finalizer off a Namespace that is empty, or off an owner whose dependents are gone or set free.
func (c garbageCollector) finishDeletion(o *unstructured.Unstructured, all []*unstructured.Unstructured) (wrote bool, err error) {
	finalizer := ""
	for _, known := range []string{metav1.FinalizerDeleteDependents, metav1.FinalizerOrphanDependents, store.FinalizerNamespace} {
		if slices.Contains(o.GetFinalizers(), known) {
			finalizer = known
		}
	}
	blocks := func(dependent *unstructured.Unstructured) bool {
		return slices.ContainsFunc(dependent.GetOwnerReferences(), func(r metav1.OwnerReference) bool {
			return r.UID == o.GetUID() && r.BlockOwnerDeletion != nil && *r.BlockOwnerDeletion
		})
	}
	inside := func(other *unstructured.Unstructured) bool { return other.GetNamespace() == o.GetName() }
	switch owned := dependents(o, all); {
	case finalizer == "",
		finalizer == metav1.FinalizerDeleteDependents && slices.ContainsFunc(owned, blocks),
		finalizer == store.FinalizerNamespace && slices.ContainsFunc(all, inside):
		return false, nil
	case finalizer == metav1.FinalizerOrphanDependents && len(owned) > 0:
		return true, c.removeOwners(owned[0], o.GetUID())
	}
	return true, c.draftOf(o, ActorCollector, managerControllers).removeFinalizer(finalizer)
}

// dependents are the objects that an object owns.
func dependents(owner *unstructured.Unstructured, all []*unstructured.Unstructured) (out []*unstructured.Unstructured) {
	for _, o := range all {
		if slices.ContainsFunc(o.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return r.UID == owner.GetUID() }) {
			out = append(out, o)
		}
	}
	return out
}

func (c garbageCollector) removeOwners(o *unstructured.Unstructured, owners ...types.UID) error {
	d := c.draftOf(o, ActorCollector, managerControllers)
	d.object.SetOwnerReferences(slices.DeleteFunc(d.object.GetOwnerReferences(), func(r metav1.OwnerReference) bool { return slices.Contains(owners, r.UID) }))
	return d.update()
}
