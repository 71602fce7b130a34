package simulator

import (
	"context"
	"fmt"
	"slices"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

const annotationRole = "crossplane.io/composition-resource-name"

// composed resources by role.
type composed map[string]*unstructured.Unstructured

// decide observes the composed resources and calls the function.
func (r *reconciliation) decide() (composed, *fnv1.RunFunctionResponse, error) {
	observed, err := r.observe()
	if err != nil {
		return nil, nil, err
	}
	request, err := r.request(observed)
	if err != nil {
		return nil, nil, fmt.Errorf("cannot build observed state: %w", err)
	}
	response, err := r.call(request)
	if err != nil {
		return nil, nil, fmt.Errorf("cannot run Composition pipeline step %q: cannot run Function %q: %w", stepName, "function", err)
	}
	r.record.TTL = response.GetMeta().GetTtl().AsDuration()
	return observed, response, nil
}

// observe what the composite resource refers to: in the informer, and what is absent there once more in the API server.
func (r *reconciliation) observe() (composed, error) {
	observed := composed{}
	for _, key := range r.kind.references(r.object) {
		o := r.cluster.Faults.Informer(key.GVK).Peek(key)
		if o == nil {
			o = r.cluster.store.Peek(key)
		}
		if o == nil || (metav1.GetControllerOfNoCopy(o) != nil && !metav1.IsControlledBy(o, r.object)) {
			continue
		}
		role := untyped.Text(o, "metadata", "annotations", annotationRole)
		if role == "" {
			return nil, fmt.Errorf("cannot get existing composed resources: encountered composed resource without required %q annotation", annotationRole)
		}
		observed[role] = o
	}
	return observed, nil
}

func (r *reconciliation) request(observed composed) (*fnv1.RunFunctionRequest, error) {
	// The function sees the conditions of this reconciliation too, such as Responsive.
	seen := r.object
	if untyped.Same(r.object.Object, r.observed.Object) {
		seen = r.observed
	}
	xr, err := r.cluster.store.Message(seen)
	if err != nil {
		return nil, err
	}
	resources := make(map[string]*fnv1.Resource, len(observed))
	for role, o := range observed {
		message, err := r.cluster.store.Message(o)
		if err != nil {
			return nil, err
		}
		resources[role] = &fnv1.Resource{Resource: message}
	}
	return &fnv1.RunFunctionRequest{
		Meta: &fnv1.RequestMeta{Tag: "simulator", Capabilities: []fnv1.Capability{
			fnv1.Capability_CAPABILITY_CAPABILITIES, fnv1.Capability_CAPABILITY_REQUIRED_RESOURCES, fnv1.Capability_CAPABILITY_CONDITIONS,
		}},
		Observed: &fnv1.State{Composite: &fnv1.Resource{Resource: xr}, Resources: resources},
		Desired:  &fnv1.State{},
		Context:  &structpb.Struct{Fields: map[string]*structpb.Value{}},
		Input:    r.kind.Input,
	}, nil
}

// call the function as often as the Line wants, and record the calls.
func (r *reconciliation) call(request *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	c := r.cluster
	narrow := &narrowing{narrower: c.narrower, last: c.narrowed[r.key], this: narrowed{}}
	var err error
	r.record.Calls, err = c.config.Crossplane.Call(c, r.key, request, func(request *fnv1.RunFunctionRequest) Call {
		received, err := narrow.request(request)
		call := Call{Request: request, Err: err}
		if err == nil {
			call.Response, call.Err = r.kind.Function.RunFunction(context.Background(), received)
			c.config.Called(call)
		}
		return call
	})
	c.narrowed[r.key] = narrow.this
	if err != nil {
		return nil, err
	}
	return r.record.Calls[len(r.record.Calls)-1].Response, nil
}

// Find returns objects by name or by labels, from the informers. Without a namespace nothing namespaced is found by name.
func (c *Cluster) Find(wanted reconcile.Requirement) []*unstructured.Unstructured {
	kind := store.Kind(wanted.APIVersion, wanted.Kind)
	informer := c.Faults.Informer(kind)
	var found []*unstructured.Unstructured
	if wanted.Name == "" {
		found = informer.List(kind, wanted.Namespace)
	} else {
		found = append(found, informer.Peek(store.Key{GVK: kind, Namespace: wanted.Namespace, Name: wanted.Name}))
	}
	selector := labels.SelectorFromSet(wanted.Labels)
	return slices.DeleteFunc(found, func(o *unstructured.Unstructured) bool {
		return o == nil || !selector.Matches(labels.Set(o.GetLabels()))
	})
}

// IsComposed says whether Crossplane has composed an object.
func IsComposed(object *unstructured.Unstructured) bool {
	return untyped.Text(object, "metadata", "annotations", annotationRole) != ""
}
