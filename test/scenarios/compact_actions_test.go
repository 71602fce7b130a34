package scenarios

import (
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// requestCompact with a new value.
func (r *run) requestCompact(*choice) bool {
	r.oracle.compactRequests++
	return r.exists() && r.Annotate(kindChroma, namespace, "demo", chroma.AnnotationCompact, strconv.Itoa(r.oracle.compactRequests)) == nil
}

func (r *run) setHistory(c *choice) bool {
	r.spec.Spec.Storage.History = pick(c, []*metav1.Duration{nil, {}, {Duration: time.Hour}, {Duration: chroma.DefaultHistory}})
	return r.applySpec()
}

// restartsToCompact is rule 14: a request restarts the server at most once. It is called when Crossplane stops a server for no other
// reason, and says whether a request is the reason.
func (o *oracle) restartsToCompact(pod *unstructured.Unstructured) bool {
	request := o.seen.chroma.GetAnnotations()[chroma.AnnotationCompact]
	if request == "" {
		return false
	}
	if o.compactRestarts[request] {
		o.violateUnlessf(excuseStalePod, o.seen.isStale(kindPod), ruleCompactOnce, "Pod %s was the second one to be stopped for the request %s",
			pod.GetUID(), request)
	}
	o.compactRestarts[request] = true
	return true
}

// forgetCompacts when a user restores an older status or cluster. If no agent has seen a request, only the status knew it.
func (o *oracle) forgetCompacts(c store.Change) {
	if o.muted || c.Subresource == "status" && c.Actor == simulator.ActorUser && (c.Key.GVK == kindChroma || c.Key.GVK == kindXChroma) {
		clear(o.compactRestarts)
	}
}

// isAsWanted says whether neither the spec nor a manual edit asks for another Pod.
func isAsWanted(pod *unstructured.Unstructured, spec *chroma.ChromaSpec, image string) bool {
	return composedImage(pod) && pod.GetAnnotations()[chroma.AnnotationUserHash] == objects.UserHash(spec, image)
}
