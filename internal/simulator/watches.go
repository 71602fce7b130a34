package simulator

import (
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Actors are the controllers, and who wrote a change.
const (
	ActorCrossplane = "crossplane"
	ActorClaims     = "crossplane-claims"
	ActorProvider   = "provider-kubernetes"
	ActorCollector  = "garbage-collector"
	ActorScheduler  = "scheduler"
	ActorKubelet    = "kubelet"
	ActorBinder     = "volume-binder"
	ActorNodes      = "node-lifecycle"
	ActorWorkloads  = "workloads"
	ActorHelm       = "vald-helm-operator"
	ActorQuotas     = "resource-quotas"
	ActorUser       = "user"
)

// changed is called after every write, and wakes the controllers that watch the object.
func (c *Cluster) changed(change store.Change) {
	c.lastChange = c.Now()
	if c.current != nil && change.Actor == ActorCrossplane {
		c.current.Writes = append(c.current.Writes, Write{Change: change})
	}
	c.wakeCrossplane(change)
	key := change.Key
	switch key.GVK {
	case kindObject():
		if providerWatches(change) {
			c.Wake(ActorProvider, key)
		}
	case kindPod():
		c.Wake(ActorScheduler, key)
		c.Wake(ActorKubelet, key)
		for _, pod := range []*unstructured.Unstructured{change.Before, change.After} {
			for _, name := range pvcNames(pod) {
				c.Wake(ActorBinder, store.Key{GVK: kindPVC(), Namespace: key.Namespace, Name: name})
				if change.After == nil { // With ReadWriteOncePod, the next Pod has waited for this one.
					c.wakePodsOn(key.Namespace, name)
				}
			}
		}
	case kindPVC():
		c.Wake(ActorBinder, key)
		c.wakePodsOn(key.Namespace, key.Name)
	case kindValdRelease():
		c.Wake(ActorHelm, key)
	case kindNode():
		c.Wake(ActorNodes, key)
		c.ReconcileAll(ActorScheduler, ActorKubelet)
	}
	if key.GVK == kindPod() || key.GVK == kindQuota() {
		for _, quota := range c.store.List(kindQuota(), key.Namespace) {
			c.Wake(ActorQuotas, store.KeyOf(quota))
		}
	}
	if key.GVK == kindPod() || key.GVK == kindService() || key.GVK == kindDeployment() && change.After != nil && !isGateway(change.After) {
		c.wakeGateway(change)
	}
	for _, watch := range c.watches {
		watch(change)
	}
	if slices.Contains(workloads(), key.GVK) {
		c.Wake(ActorWorkloads, key)
	}
	// Only users name owners that do not exist, and a quick cluster relies on that.
	mayDangle := len(untyped.At[[]any](change.After, "metadata", "ownerReferences")) > 0 &&
		(!c.config.Quick || change.Actor == ActorUser || change.Actor == store.ActorRestore)
	if change.Outcome == store.OutcomeRemoved || change.Outcome == store.OutcomeMarked || mayDangle {
		c.Wake(ActorCollector, store.Key{})
	}
	c.config.Changed(change)
}

// wakeCrossplane for a composite resource, for a claim, and for the objects that it watches for a composite resource.
func (c *Cluster) wakeCrossplane(change store.Change) {
	if composite := c.composite(change.Key.GVK); composite != nil {
		if change.Outcome == store.OutcomeRemoved || deleting(change.After) {
			delete(c.breakers, change.Key)
		}
		if c.breakerAllows(change.Key, change.Key, change.Before, change.After) {
			c.Wake(ActorCrossplane, change.Key)
		}
		for _, xr := range []*unstructured.Unstructured{change.Before, change.After} {
			if claim, claimed := composite.claimOf(xr); claimed {
				c.Wake(ActorClaims, claim)
			}
		}
	}
	for _, composite := range c.config.Composites {
		if composite.Claim == change.Key.GVK {
			c.Wake(ActorClaims, change.Key)
		}
	}
	for _, composite := range c.config.Composites {
		for _, xr := range c.store.List(composite.Kind, "") {
			key, refers := store.KeyOf(xr), slices.Contains(composite.references(xr), change.Key)
			// A selector with labels can find only one of the two versions.
			watched := slices.DeleteFunc([]*unstructured.Unstructured{change.Before, change.After}, func(object *unstructured.Unstructured) bool {
				return object == nil || !c.config.Crossplane.Watches(key, change.Key, object, refers)
			})
			if len(watched) > 0 && c.breakerAllows(key, change.Key, watched...) {
				c.Wake(ActorCrossplane, key)
			}
		}
	}
}

// wakePodsOn a PVC.
func (c *Cluster) wakePodsOn(namespace, pvc string) {
	for _, pod := range c.store.List(kindPod(), namespace) {
		if slices.Contains(pvcNames(pod), pvc) {
			c.Wake(ActorScheduler, store.KeyOf(pod))
			c.Wake(ActorKubelet, store.KeyOf(pod))
		}
	}
}
