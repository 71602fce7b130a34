package simulator

import (
	"context"
	"fmt"
	"maps"
	"slices"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/structpb"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

const (
	annotationRole = "crossplane.io/composition-resource-name"
	// maxIterations of a function whose requirements do not get stable.
	maxIterations = 5
)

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

// call the function until its requirements are stable. The first call has the answers to the tracked requirements, if there are any.
func (r *reconciliation) call(request *fnv1.RunFunctionRequest) (*fnv1.RunFunctionResponse, error) {
	c := r.cluster
	tracked := c.tracked[r.key].required
	seeds, err := c.requireAll(tracked)
	if err != nil {
		return nil, err
	}
	request.RequiredResources = seeds
	earlier := c.asked[r.key]
	narrow := &narrowing{narrower: c.narrower, last: c.narrowed[r.key], this: narrowed{}}
	defer func() { c.asked[r.key], c.narrowed[r.key] = r.record.Calls, narrow.this }()

	var requirements *fnv1.Requirements
	for n := range maxIterations + 1 {
		response, err := r.callOnce(request, earlier, narrow)
		if err != nil {
			return nil, err
		}
		fatal := slices.ContainsFunc(response.GetResults(), func(result *fnv1.Result) bool { return result.GetSeverity() == fnv1.Severity_SEVERITY_FATAL })
		if fatal || proto.Equal(response.GetRequirements(), requirements) {
			return response, nil
		}
		requirements = response.GetRequirements()
		required, err := c.requireAll(requirements)
		if err != nil {
			return nil, err
		}
		if c.config.Crossplane == Crossplane24 {
			required = withSeeds(seeds, required)
			// Crossplane does not remember schemas, so a question for one always needs a second call.
			if n == 0 && len(requirements.GetSchemas()) == 0 && sameAnswers(seeds, required) {
				return response, nil
			}
		}
		// No call sees what another one wrote into the desired state.
		request = &fnv1.RunFunctionRequest{
			Meta: request.GetMeta(), Observed: request.GetObserved(), Desired: &fnv1.State{}, Input: request.GetInput(),
			Context: proto.CloneOf(response.GetContext()), RequiredResources: required,
		}
	}
	return nil, fmt.Errorf("requirements didn't stabilize after the maximum number of iterations (%d)", maxIterations)
}

// callOnce calls the function, and records the call. Crossplane 2.3 uses only the requirements of all calls but the
// last one. So the simulator omits such a call if it repeats one of the earlier reconciliation.
func (r *reconciliation) callOnce(request *fnv1.RunFunctionRequest, earlier []Call, narrow *narrowing) (*fnv1.RunFunctionResponse, error) {
	n := len(r.record.Calls)
	call := Call{Request: request}
	repeats := n < len(earlier)-1 && slices.Equal(r.record.Calls, earlier[:n]) && sameRequest(earlier[n].Request, request)
	if repeats && r.cluster.config.Crossplane == Crossplane23 {
		call = earlier[n]
	} else {
		received, err := narrow.request(request)
		if err != nil {
			return nil, err
		}
		call.Response, call.Err = r.kind.Function.RunFunction(context.Background(), received)
		r.cluster.config.Called(call)
	}
	r.record.Calls = append(r.record.Calls, call)
	return call.Response, call.Err
}

// sameRequest says whether two requests have the same Input, and the same versions of all objects.
func sameRequest(a, b *fnv1.RunFunctionRequest) bool {
	same := func(a, b *fnv1.Resource) bool { return a.GetResource() == b.GetResource() }
	return a.GetInput() == b.GetInput() && same(a.GetObserved().GetComposite(), b.GetObserved().GetComposite()) &&
		maps.EqualFunc(a.GetObserved().GetResources(), b.GetObserved().GetResources(), same) &&
		sameAnswers(a.GetRequiredResources(), b.GetRequiredResources())
}

// requireAll resources that a function has asked for. Nil: it has not asked.
func (c *Cluster) requireAll(requirements *fnv1.Requirements) (map[string]*fnv1.Resources, error) {
	if requirements == nil {
		return nil, nil
	}
	required := map[string]*fnv1.Resources{}
	for name, selector := range requirements.GetResources() {
		var err error
		required[name], err = c.require(selector)
		if err != nil {
			return nil, fmt.Errorf("fetching resources for %s: %w", name, err)
		}
	}
	return required, nil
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

// require returns the answer to a selector.
func (c *Cluster) require(selector *fnv1.ResourceSelector) (*fnv1.Resources, error) {
	out := &fnv1.Resources{}
	for _, o := range c.Find(reconcile.Requirement{
		APIVersion: selector.GetApiVersion(), Kind: selector.GetKind(), Namespace: selector.GetNamespace(),
		Name: selector.GetMatchName(), Labels: selector.GetMatchLabels().GetLabels(),
	}) {
		message, err := c.store.Message(o)
		if err != nil {
			return nil, err
		}
		out.Items = append(out.Items, &fnv1.Resource{Resource: message})
	}
	return out, nil
}
