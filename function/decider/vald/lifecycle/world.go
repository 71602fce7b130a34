package lifecycle

import (
	"maps"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald"
	"github.com/function-chroma/function-chroma/function/decider/vald/config"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A world is what one reconciliation observes, decoded.
type world struct {
	reconcile.Request

	vor *valdv1.ValdOperatorRelease
	// config of the build, unless it cannot be read. It has the defaults of the Vald Operator.
	config      config.Config
	configError error
	// withoutID are the active clusters whose id is only in the status.
	withoutID []string
	// last status of each cluster, by name.
	last map[string]valdv1.ClusterStatus
	// specHash is the hash of the user's spec.
	specHash string
	// before are the conditions in the status.
	before map[finding.ConditionType]metav1.Condition
	// observed resources of ours by role.
	observed map[string]*unstructured.Unstructured
	restore  restore.Restore
}

func read(request reconcile.Request) (world, error) {
	w := world{Request: request, vor: &valdv1.ValdOperatorRelease{}, before: map[finding.ConditionType]metav1.Condition{}, last: map[string]valdv1.ClusterStatus{}}
	if err := reconcile.Decode(request.XR, w.vor); err != nil {
		return world{}, err
	}
	w.withoutID = vald.FillIDs(w.vor)
	// Crossplane keeps references to composed resources in the spec.
	spec, _ := request.XR.Object["spec"].(map[string]any)
	users := maps.Clone(spec)
	delete(users, "crossplane")
	w.specHash = protocol.Fingerprint(users)
	w.config, w.configError = config.Parse(valdv1.DefaultsOperator, request.Settings.Vald.Config, request.Settings.Vald.Environment)
	for _, condition := range w.vor.Status.Conditions {
		w.before[finding.ConditionType(condition.Type)] = condition
	}
	for _, cluster := range w.vor.Status.Clusters {
		w.last[cluster.Name] = cluster
	}
	w.observed = maps.Clone(request.Observed)
	maps.DeleteFunc(w.observed, func(role string, object *unstructured.Unstructured) bool { return !composes(role, object) })
	var err error
	w.restore, err = w.observeRestore()
	return w, err
}

// input of the protocol.
func (w world) input(wishes []wish, auxiliaries map[string]protocol.Object) protocol.Input {
	in := protocol.Input{
		Owner: w.owner(), Observed: maps.Clone(w.observed), Names: map[string]reconcile.Found{}, Content: map[string]string{},
		Conditions: w.vor.Status.Conditions, Retries: w.vor.Status.Retries, Now: w.Now,
	}
	maps.Copy(in.Names, w.Required)
	maps.Copy(in.Content, w.backups().Contents())
	maps.Copy(in.Content, w.restore.Contents())
	for role, object := range w.Observed {
		if w.Marked(role, valdv1.LabelManagedResource, object.GetKind()) || restore.Composes(role) {
			in.Observed[role] = object
		}
	}
	for _, wish := range wishes {
		in.Names[wish.role] = w.Required[askName(wish.role)]
		in.Content[wish.role] = protocol.Fingerprint(wish.manifest)
		if role := policyRole(wish.delivery); wish.policy != nil {
			in.Names[role], in.Content[role] = w.Required[askName(role)], protocol.Fingerprint(wish.policy.Object)
		}
	}
	for role, object := range auxiliaries {
		in.Names[role] = w.Required[askName(role)]
		in.Content[role] = object.Name
	}
	return in
}

// lastStatus returns the status of a delivery's cluster, unless it describes another delivery.
func (w world) lastStatus(of valdv1.Delivery) valdv1.ClusterStatus {
	if last := w.last[of.Cluster]; last.ProviderConfig == of.ProviderConfig {
		return last
	}
	return valdv1.ClusterStatus{}
}

// managedGeneration is the generation at the last change of the user's spec. Crossplane's own changes raise it, too.
func (w world) managedGeneration() int64 {
	if w.vor.Status.ManagedGeneration > 0 && w.vor.Status.SpecHash == w.specHash {
		return w.vor.Status.ManagedGeneration
	}
	return w.vor.GetGeneration()
}

// exists says whether an object is there to stay. An Object has to have written its manifest.
func exists(object *unstructured.Unstructured) bool {
	if object == nil || object.GetDeletionTimestamp() != nil {
		return false
	}
	return object.GetKind() != protocol.ObjectKind || protocol.ConditionOf(object, "Ready").Status == metav1.ConditionTrue
}
