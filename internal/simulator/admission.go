package simulator

import (
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// admit is the admission of the API server.
func (c *Cluster) admit(r *store.Request) error {
	if err := c.Faults.Admit(r); err != nil || r.Verb == store.VerbDelete {
		return err
	}
	if r.Key.GVK == kindPVC() {
		if err := c.admitPVC(r); err != nil {
			return err
		}
	}
	if r.Before != nil || r.Key.Namespace == "" {
		return nil
	}
	class := untyped.Text(r.Object, "spec", "priorityClassName")
	if r.Key.GVK == kindPod() && class != "" && c.Get(store.Kind("scheduling.k8s.io/v1", "PriorityClass"), "", class) == nil {
		return store.NewForbidden(r.Key, "no PriorityClass with name %s was found", class)
	}
	switch namespace := (store.Key{GVK: kindNamespace(), Name: r.Key.Namespace}); {
	case c.store.Peek(namespace) == nil:
		return store.NewNotFound(namespace)
	case deleting(c.store.Peek(namespace)):
		return store.NewForbidden(r.Key, "unable to create new content in namespace %s because it is being terminated", r.Key.Namespace)
	}
	if r.Key.GVK != kindPod() {
		return c.admitWithinQuotas(r)
	}
	// Only for composed Pods: a preview of workloads can lack their ServiceAccounts.
	account := untyped.Text(r.Object, "spec", "serviceAccountName")
	if r.Actor == ActorCrossplane && account != "" && account != "default" && c.Get(store.Kind("v1", "ServiceAccount"), r.Key.Namespace, account) == nil {
		return store.NewForbidden(r.Key, "error looking up service account %s/%s: serviceaccount %q not found", r.Key.Namespace, account, account)
	}
	return c.admitPod(r)
}

// admitPVC gives a new PVC the default class, and refuses to let one grow whose class does not allow it.
func (c *Cluster) admitPVC(r *store.Request) error {
	spec := untyped.At[map[string]any](r.Object, "spec")
	if r.Before == nil {
		for _, class := range c.store.List(kindStorageClass(), "") {
			isDefault := class.GetAnnotations()["storageclass.kubernetes.io/is-default-class"] == "true"
			if _, named := spec["storageClassName"]; !named && isDefault {
				spec["storageClassName"] = class.GetName()
			}
		}
		return nil
	}
	size := []string{"spec", "resources", "requests", "storage"}
	if untyped.Text(r.Before, "status", "phase") != phaseBound || untyped.Text(r.Before, size...) == untyped.Text(r.Object, size...) {
		return nil
	}
	if class := c.Get(kindStorageClass(), "", untyped.Text(r.Before, "spec", "storageClassName")); !untyped.At[bool](class, "allowVolumeExpansion") {
		return store.NewForbidden(r.Key, "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize")
	}
	return nil
}
