package simulator

import (
	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// A Line has what differs between the minor versions of Crossplane. See test/support/crossplane for those that answer a function's questions.
type Line interface {
	// Call the function for a composite resource until its requirements are stable. The last call counts.
	Call(in *Cluster, composite store.Key, request *fnv1.RunFunctionRequest, call func(*fnv1.RunFunctionRequest) Call) ([]Call, error)
	// Track the dependencies of a composite resource. Nil forgets them.
	Track(composite store.Key, composed []store.Key, required *fnv1.Requirements)
	// Watches says whether a version of an object wakes a composite resource, which may refer to the object.
	Watches(composite, key store.Key, object *unstructured.Unstructured, refers bool) bool
	// Deletes says whether Crossplane deletes a composed resource that is no longer desired.
	Deletes(composed *unstructured.Unstructured) bool
	// Restart loses the dependencies.
	Restart()
}

// oneCall is Crossplane 2.3 for a function that answers its own questions, as in a preview.
type oneCall struct{}

func (oneCall) Call(_ *Cluster, _ store.Key, request *fnv1.RunFunctionRequest, call func(*fnv1.RunFunctionRequest) Call) ([]Call, error) {
	only := call(request)
	return []Call{only}, only.Err
}

func (oneCall) Track(store.Key, []store.Key, *fnv1.Requirements)                       {}
func (oneCall) Watches(_, _ store.Key, _ *unstructured.Unstructured, refers bool) bool { return refers }
func (oneCall) Deletes(*unstructured.Unstructured) bool                                { return true }
func (oneCall) Restart()                                                               {}
