package simulator

import (
	"cmp"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"google.golang.org/protobuf/types/known/structpb"

	"github.com/function-chroma/function-chroma/function/composition/observe"
)

// A sentObject is one version of an object in a request. The question is empty for an observed object.
type sentObject struct {
	question string
	object   *structpb.Struct
}

// narrowed has what the function's server leaves of the objects in a request.
type narrowed map[sentObject]*fnv1.Resource

// A narrowing removes the same fields from the requests of one reconciliation as the function's server. Most objects
// are those of the last reconciliation, so it takes them from there.
type narrowing struct {
	narrower   observe.Narrower
	last, this narrowed
	err        error
}

// request returns a request as the function receives it from its server.
func (n *narrowing) request(whole *fnv1.RunFunctionRequest) (*fnv1.RunFunctionRequest, error) {
	request := &fnv1.RunFunctionRequest{
		Meta: whole.GetMeta(), Desired: whole.GetDesired(), Context: whole.GetContext(), Input: whole.GetInput(),
		Observed: &fnv1.State{
			Composite: n.resource("", whole.GetObserved().GetComposite()),
			Resources: map[string]*fnv1.Resource{},
		},
		RequiredResources: map[string]*fnv1.Resources{},
	}
	for role, resource := range whole.GetObserved().GetResources() {
		request.Observed.Resources[role] = n.resource("", resource)
	}
	for question, answer := range whole.GetRequiredResources() {
		found := &fnv1.Resources{}
		for _, resource := range answer.GetItems() {
			found.Items = append(found.Items, n.resource(question, resource))
		}
		request.RequiredResources[question] = found
	}
	return request, n.err
}

func (n *narrowing) resource(question string, whole *fnv1.Resource) *fnv1.Resource {
	sent := sentObject{question, whole.GetResource()}
	resource := cmp.Or(n.this[sent], n.last[sent])
	if resource == nil && n.err == nil {
		resource, n.err = n.narrower.Resource(question, whole)
	}
	n.this[sent] = resource
	return resource
}
