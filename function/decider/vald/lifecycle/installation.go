package lifecycle

import (
	"cmp"
	"errors"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/vald/hold"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
)

// Names of the questions about the Vald in Crossplane's own cluster.
const (
	askPods         = "vald-pods"
	askStatefulSets = "vald-statefulsets"
	askPVCs         = "vald-pvcs"
	askRole         = "vald-discoverer-role"
)

// An installation is what exists of the Vald of one cluster. Of another cluster, the function sees no Pods and no PVCs.
type installation struct {
	// resource is the composed resource, or the one that the function is about to adopt. It can be nil.
	resource *unstructured.Unstructured
	// statefulSet is that of the agents. It can be nil.
	statefulSet *appsv1.StatefulSet
	pods        []corev1.Pod
	pvcs        []hold.PVC
}

// release returns the ValdRelease with its spec, or nil.
func (i installation) release() *unstructured.Unstructured {
	if i.resource != nil && i.resource.GetKind() == protocol.ObjectKind {
		return protocol.Manifest(i.resource)
	}
	return i.resource
}

// volumeSize returns the size in the template of the deployed StatefulSet. Empty: there is none.
func (i installation) volumeSize() string {
	switch {
	case i.statefulSet != nil:
		return values.VolumeOf(i.statefulSet).Size
	case wasDeployed(i.resource), i.reportCanBeLate():
		return values.Of(i.release().Object).Volume().Size
	}
	return ""
}

// reportCanBeLate says whether an Object has no report of the Vald Helm Operator. Vald can run for minutes before the provider reads it.
func (i installation) reportCanBeLate() bool {
	return exists(i.resource) && i.resource.GetKind() == protocol.ObjectKind && reportOf(i.resource).status == ""
}

// localQuestions asks for the objects of the Vald Helm Operator. A namespace has only one Vald, so they are the same for all clusters.
func localQuestions(namespace string, wanted values.Values) map[string]reconcile.Requirement {
	ofVald := map[string]string{values.LabelName: values.ChartName}
	return map[string]reconcile.Requirement{
		askPods:         {APIVersion: "v1", Kind: "Pod", Namespace: namespace, Labels: ofVald},
		askStatefulSets: statefulSetsQuestion(namespace),
		askPVCs: {
			APIVersion: "v1", Kind: "PersistentVolumeClaim", Namespace: namespace, Labels: map[string]string{values.LabelApp: wanted.Agents().Name},
		},
	}
}

func statefulSetsQuestion(namespace string) reconcile.Requirement {
	return reconcile.Requirement{
		APIVersion: appsv1.SchemeGroupVersion.String(), Kind: values.KindStatefulSet, Namespace: namespace,
		Labels: map[string]string{values.LabelName: values.ChartName},
	}
}

// installation decodes what exists for a wish.
func (w world) installation(of wish) (installation, error) {
	out := installation{resource: w.observed[of.role]}
	if named := w.Required[askName(of.role)]; out.resource == nil && w.owner().ObstacleIn(named) == protocol.None {
		out.resource = named.Object()
	}
	if w.Settings.Vald.DeliverObjects {
		agents := installed(w.Observed[observerRole(agentsPrefix, of.delivery)])
		if agents == nil || agents.GetKind() != values.KindStatefulSet {
			return out, nil
		}
		out.statefulSet = &appsv1.StatefulSet{}
		return out, reconcile.Decode(agents, out.statefulSet)
	}
	sets, setsErr := reconcile.DecodeAll[appsv1.StatefulSet](ofRelease(w.Required[askStatefulSets], of.release.Name))
	pods, podsErr := reconcile.DecodeAll[corev1.Pod](ofRelease(w.Required[askPods], of.release.Name))
	pvcs, pvcsErr := reconcile.DecodeAll[corev1.PersistentVolumeClaim](byName(w.Required[askPVCs].Objects))
	out.pods = pods
	if len(sets) > 0 && sets[0].DeletionTimestamp == nil {
		out.statefulSet = &sets[0]
	}
	for i := range pvcs {
		if pvcs[i].DeletionTimestamp == nil {
			out.pvcs = append(out.pvcs, hold.ReadPVC(&pvcs[i]))
		}
	}
	return out, errors.Join(setsErr, podsErr, pvcsErr)
}

// ofRelease returns the objects that the chart has created for a ValdRelease.
func ofRelease(found reconcile.Found, release string) []*unstructured.Unstructured {
	return slices.DeleteFunc(byName(found.Objects), func(object *unstructured.Unstructured) bool {
		return object.GetLabels()[values.LabelInstance] != release
	})
}

// byName returns a sorted copy, so that messages do not depend on the order of an answer.
func byName(objects []*unstructured.Unstructured) []*unstructured.Unstructured {
	return slices.SortedFunc(slices.Values(objects), func(a, b *unstructured.Unstructured) int { return cmp.Compare(a.GetName(), b.GetName()) })
}
