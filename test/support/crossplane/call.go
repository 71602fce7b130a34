package crossplane

import (
	"fmt"
	"maps"
	"slices"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/proto"

	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// maxIterations of a function whose requirements do not get stable.
const maxIterations = 5

// Call the function until its requirements are stable. The first call has the answers to the tracked requirements, if there are any.
func (c *core) Call(
	in *simulator.Cluster, composite store.Key, request *fnv1.RunFunctionRequest, run func(*fnv1.RunFunctionRequest) simulator.Call,
) (calls []simulator.Call, err error) {
	seeds, err := requireAll(in, c.tracked[composite].required)
	if err != nil {
		return nil, err
	}
	request.RequiredResources = seeds
	earlier := c.asked[composite]
	defer func() { c.asked[composite] = calls }()

	var requirements *fnv1.Requirements
	for n := range maxIterations + 1 {
		// Crossplane 2.3 uses only the requirements of all calls but the last one. So the model omits such a call if it repeats one
		// of the earlier reconciliation.
		if c.line == Line23 && n < len(earlier)-1 && slices.Equal(calls, earlier[:n]) && sameRequest(earlier[n].Request, request) {
			calls = append(calls, earlier[n])
		} else {
			calls = append(calls, run(request))
		}
		response := calls[n].Response
		fatal := slices.ContainsFunc(response.GetResults(), func(result *fnv1.Result) bool { return result.GetSeverity() == fnv1.Severity_SEVERITY_FATAL })
		if calls[n].Err != nil || fatal || proto.Equal(response.GetRequirements(), requirements) {
			return calls, calls[n].Err
		}
		requirements = response.GetRequirements()
		required, err := requireAll(in, requirements)
		if err != nil {
			return calls, err
		}
		if c.line == Line24 {
			required = withSeeds(seeds, required)
			// Crossplane does not remember schemas, so a question for one always needs a second call.
			if n == 0 && len(requirements.GetSchemas()) == 0 && sameAnswers(seeds, required) {
				return calls, nil
			}
		}
		// No call sees what another one wrote into the desired state.
		request = &fnv1.RunFunctionRequest{
			Meta: request.GetMeta(), Observed: request.GetObserved(), Desired: &fnv1.State{}, Input: request.GetInput(),
			Context: proto.CloneOf(response.GetContext()), RequiredResources: required,
		}
	}
	return calls, fmt.Errorf("requirements didn't stabilize after the maximum number of iterations (%d)", maxIterations)
}

// sameRequest says whether two requests have the same Input, and the same versions of all objects.
func sameRequest(a, b *fnv1.RunFunctionRequest) bool {
	same := func(a, b *fnv1.Resource) bool { return a.GetResource() == b.GetResource() }
	return a.GetInput() == b.GetInput() && same(a.GetObserved().GetComposite(), b.GetObserved().GetComposite()) &&
		maps.EqualFunc(a.GetObserved().GetResources(), b.GetObserved().GetResources(), same) &&
		sameAnswers(a.GetRequiredResources(), b.GetRequiredResources())
}

// requireAll resources that a function has asked for. Nil: it has not asked.
func requireAll(in *simulator.Cluster, requirements *fnv1.Requirements) (map[string]*fnv1.Resources, error) {
	if requirements == nil {
		return nil, nil
	}
	required := map[string]*fnv1.Resources{}
	for name, selector := range requirements.GetResources() {
		var err error
		required[name], err = require(in, selector)
		if err != nil {
			return nil, fmt.Errorf("fetching resources for %s: %w", name, err)
		}
	}
	return required, nil
}

// require returns the answer to a selector.
func require(in *simulator.Cluster, selector *fnv1.ResourceSelector) (*fnv1.Resources, error) {
	out := &fnv1.Resources{}
	for _, o := range in.Find(reconcile.Requirement{
		APIVersion: selector.GetApiVersion(), Kind: selector.GetKind(), Namespace: selector.GetNamespace(),
		Name: selector.GetMatchName(), Labels: selector.GetMatchLabels().GetLabels(),
	}) {
		message, err := in.Store().Message(o)
		if err != nil {
			return nil, err
		}
		out.Items = append(out.Items, &fnv1.Resource{Resource: message})
	}
	return out, nil
}

// withSeeds returns the answers for the next call in Crossplane 2.4. An answer of the first call stays, also if the function no
// longer asks for it.
func withSeeds(seeds, answers map[string]*fnv1.Resources) map[string]*fnv1.Resources {
	all := make(map[string]*fnv1.Resources, len(seeds)+len(answers))
	maps.Copy(all, seeds)
	maps.Copy(all, answers)
	return all
}

// sameAnswers compares messages by identity first: the store has one message for each version of an object.
func sameAnswers(a, b map[string]*fnv1.Resources) bool {
	return maps.EqualFunc(a, b, func(a, b *fnv1.Resources) bool {
		return slices.EqualFunc(a.GetItems(), b.GetItems(), func(a, b *fnv1.Resource) bool {
			return a.GetResource() == b.GetResource() || proto.Equal(a, b)
		})
	})
}
