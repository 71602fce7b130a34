package distributed

import (
	"cmp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature/clients"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// A world is what one reconciliation observes of a distributed Chroma and its objects.
type world struct {
	reconcile.Request

	// chroma under the name and namespace that users know. Its UID is that of the XR.
	chroma *v1alpha1.Chroma
	checks Checks
	// workloads by component.
	workloads map[string]workload
	// jobs by the version that they migrate.
	jobs map[string]*batchv1.Job
	// pods by question, without copies. A question without an answer is missing.
	pods map[string][]corev1.Pod
}

// observe what exists.
func observe(request reconcile.Request, checks Checks) (world, error) {
	w, err := read(request)
	if err != nil {
		return world{}, err
	}
	w.checks = checks
	for role, object := range request.Observed {
		if commit, migrates := strings.CutPrefix(role, chart.MigrationRole("")); migrates {
			w.jobs[commit] = &batchv1.Job{}
			if err := reconcile.Decode(object, w.jobs[commit]); err != nil {
				return world{}, err
			}
		}
	}
	// All versions have the same components.
	for _, component := range newest().Components {
		if object := request.Observed[workloadRole(component)]; object != nil {
			var observed workload
			if err := reconcile.Decode(object, &observed.StatefulSet); err != nil {
				return world{}, err
			}
			w.workloads[component.Name] = observed
		}
	}
	w.chroma.Spec.Access = clients.EffectiveAccess(w.chroma, request, w.servedAccess())
	for question, found := range request.Required {
		if !found.Answered || !strings.HasPrefix(question, askPodsPrefix) {
			continue
		}
		pods, err := reconcile.DecodeAll[corev1.Pod](found.Objects)
		if err != nil {
			return world{}, err
		}
		w.pods[question] = slices.DeleteFunc(pods, isCopy)
	}
	return w, nil
}

// isCopy says whether a Pod only has the labels of a component. kubectl debug --copy-to --keep-labels creates such Pods. The name of
// the real owner, a StatefulSet, ReplicaSet or Job, begins with the label app.
func isCopy(pod corev1.Pod) bool {
	owner := metav1.GetControllerOf(&pod)
	return owner == nil || !strings.HasPrefix(owner.Name, pod.Labels[chart.LabelApp])
}

// read the Chroma alone.
func read(request reconcile.Request) (world, error) {
	w := world{
		Request: request, chroma: &v1alpha1.Chroma{},
		workloads: map[string]workload{}, jobs: map[string]*batchv1.Job{}, pods: map[string][]corev1.Pod{},
	}
	if err := reconcile.Decode(request.XR, w.chroma); err != nil {
		return world{}, err
	}
	w.chroma.SetName(request.Name)
	w.chroma.SetNamespace(request.Namespace)
	return w, nil
}

// live is the observed object of a role, unless it is being deleted.
func (w world) live(role string) *unstructured.Unstructured {
	object := w.Observed[role]
	if object == nil || object.GetDeletionTimestamp() != nil {
		return nil
	}
	return object
}

// followsChart says whether the user wants the objects of ChromaDB.Operator, and so no protection that the spec does not name.
func (w world) followsChart() bool {
	return w.chroma.Spec.Distributed != nil && w.chroma.Spec.Distributed.Profile == v1alpha1.ProfileChart
}

// started says whether the system was created: then a spec that is held back stops nothing that runs.
func (w world) started() bool { return len(w.workloads) > 0 || len(w.jobs) > 0 }

func workloadRole(component chart.Component) string {
	return chart.RoleOf(component.Kind, component.Workload)
}

// A workload is a StatefulSet or a Deployment: the fields that are read here have the same names in both.
type workload struct{ appsv1.StatefulSet }

// replicas that its spec asks for.
func (w workload) replicas() int32 {
	return ptr.Deref(w.Spec.Replicas, 1) // The default of Kubernetes.
}

// rolledOut says whether every replica has the current template and is ready.
func (w workload) rolledOut() bool {
	replicas := w.replicas()
	return w.updated() && w.Status.UpdatedReplicas == replicas && w.Status.Replicas == replicas && w.Status.ReadyReplicas == replicas
}

// updated says whether no Pod has an earlier template.
func (w workload) updated() bool {
	return w.Status.ObservedGeneration == w.Generation && w.Status.CurrentRevision == w.Status.UpdateRevision &&
		w.Status.UpdatedReplicas >= w.Status.Replicas
}

// commit of the image that the workload runs, by its tag. A webhook can set a mirror, a digest or another container. Only
// pinned: the image has a digest and no tag, which does not show its version.
func (w workload) commit() (commit string, pinned bool) {
	image, _, digest := strings.Cut(w.imageOf(w.Name), "@")
	if at := strings.LastIndex(image, ":"); at > strings.LastIndex(image, "/") {
		return image[at+1:], false
	}
	return "", digest
}

// refusal is what the API server said when it refused a Pod of a Deployment. For a StatefulSet only an event has it.
func (w workload) refusal() string {
	for _, condition := range w.Status.Conditions {
		if condition.Type == appsv1.StatefulSetConditionType(appsv1.DeploymentReplicaFailure) && condition.Status == corev1.ConditionTrue {
			return condition.Message
		}
	}
	return ""
}

// imageOf returns the image of a container. Empty: the workload has no such container.
func (w workload) imageOf(name string) string {
	return protocol.Container(w.Spec.Template.Spec, name).Image
}

// keepsTrying says whether a compactor never gives up on a collection.
func (w workload) keepsTrying() bool {
	return slices.ContainsFunc(w.Spec.Template.Spec.Containers, func(container corev1.Container) bool {
		return slices.ContainsFunc(container.Env, func(v corev1.EnvVar) bool { return v.Name == chart.VariableMaxFailures })
	})
}

// restart returns the last restart that a user has asked for. The status remembers it, so that a tool that removes the
// annotation causes no second one.
func (w world) restart() string {
	return cmp.Or(w.chroma.GetAnnotations()[v1alpha1.AnnotationRestart], w.chroma.Status.Restart)
}
