// Package observe converts a RunFunctionRequest to plain values.
package observe

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// defaultNamespace of a manifest without one, as for kubectl.
const defaultNamespace = "default"

// Request observed at a time, under the settings of the composition step.
func Request(req *fnv1.RunFunctionRequest, with settings.Settings, now time.Time) (reconcile.Request, error) {
	xr := object(req.GetObserved().GetComposite())
	if xr == nil {
		return reconcile.Request{}, errors.New("cannot read the request: it has no composite resource")
	}
	if xr.GetAPIVersion() == "" || xr.GetKind() == "" {
		return reconcile.Request{}, errors.New("cannot read the request: the composite resource has no apiVersion or kind")
	}
	if xr.GetName() == "" {
		return reconcile.Request{}, fmt.Errorf("cannot read the request: the %s has no metadata.name", xr.GetKind())
	}

	out := New(xr, with, now)
	for role, resource := range req.GetObserved().GetResources() {
		if composed := object(resource); composed != nil {
			out.Observed[role] = composed
		}
	}
	for role := range req.GetDesired().GetResources() {
		out.OfEarlierSteps[role] = true
	}
	for name, resources := range req.GetRequiredResources() {
		found := reconcile.Found{Answered: true}
		for _, item := range resources.GetItems() {
			if o := object(item); o != nil {
				found.Objects = append(found.Objects, o)
			}
		}
		out.Required[name] = found
	}
	if answered := req.GetRequiredSchemas()[reconcile.AskSchema].GetOpenapiV3(); answered != nil {
		out.Schema = answered.AsMap()
	}
	return out, nil
}

// New request about an XR, without observed and required objects.
func New(xr *unstructured.Unstructured, with settings.Settings, now time.Time) reconcile.Request {
	out := reconcile.Request{
		XR: xr, Name: xr.GetName(), Namespace: xr.GetNamespace(), Settings: with, Now: now,
		Observed: map[string]*unstructured.Unstructured{}, OfEarlierSteps: map[string]bool{}, Required: map[string]reconcile.Found{},
	}
	// kubectl fills in the namespace of a manifest that names none. Offline commands do not.
	out.Namespace = cmp.Or(out.Namespace, defaultNamespace)
	// A cluster-scoped XR stands behind a claim: what it composes is named after the claim and lives in its namespace.
	if name, ok, _ := unstructured.NestedString(xr.Object, "spec", "claimRef", "name"); ok {
		namespace, _, _ := unstructured.NestedString(xr.Object, "spec", "claimRef", "namespace")
		out.Name, out.Namespace, out.ClaimBacked = name, namespace, true
	}
	return out
}

func object(resource *fnv1.Resource) *unstructured.Unstructured {
	if resource.GetResource() == nil || len(resource.GetResource().GetFields()) == 0 {
		return nil
	}
	return &unstructured.Unstructured{Object: resource.GetResource().AsMap()}
}
