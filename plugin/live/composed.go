package live

import (
	"cmp"
	"context"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
)

const (
	// AnnotationRole of a composed object.
	AnnotationRole = "crossplane.io/composition-resource-name"
	// labelComposite of Crossplane is on all composed objects. It has the name of the outermost composite.
	labelComposite = "crossplane.io/composite"
	// few objects of one kind are read one by one, because a narrow role may allow get and not list.
	few = 3
)

func byKind(references []corev1.ObjectReference) map[schema.GroupVersionKind][]corev1.ObjectReference {
	out := map[schema.GroupVersionKind][]corev1.ObjectReference{}
	for _, reference := range references {
		out[reference.GroupVersionKind()] = append(out[reference.GroupVersionKind()], reference)
	}
	return out
}

// readComposed objects of a kind.
func (v *View) readComposed(ctx context.Context, client *cluster.Client, kind schema.GroupVersionKind, references []corev1.ObjectReference) {
	if kind == cluster.Secret() {
		return // Many users may not read them, and the condition ClientsReady describes them.
	}
	if len(references) <= few {
		var group sync.WaitGroup
		for _, reference := range references {
			group.Go(func() {
				object, err := v.fetch(ctx, client, kind, reference.Namespace, reference.Name)
				v.note(err)
				v.observe(object)
			})
		}
		group.Wait()
		return
	}
	selector := labelComposite + "=" + cmp.Or(v.XR.GetLabels()[labelComposite], v.XR.GetName())
	if v.failed() {
		selector = "" // A replaced object has no labels of Crossplane.
	}
	objects, err := client.List(ctx, kind, v.Namespace(), selector)
	v.note(err)
	referred := make(map[string]bool, len(references))
	for _, reference := range references {
		referred[reference.Name] = true
	}
	for _, object := range objects {
		if referred[object.GetName()] {
			v.observe(object)
		}
	}
}

// failed says whether Crossplane's last reconciliation failed.
func (v *View) failed() bool { return ConditionOf(v.XR, "Synced").Status == "False" }

// observe a composed object, if it is there.
func (v *View) observe(object *unstructured.Unstructured) {
	if object == nil {
		return
	}
	v.lock.Lock()
	defer v.lock.Unlock()
	if role := object.GetAnnotations()[AnnotationRole]; role != "" {
		v.Observed[role] = object
		return
	}
	// Crossplane ignores an object that something else controls.
	if controller := metav1.GetControllerOf(object); controller != nil && !v.Owns(*controller) {
		return
	}
	kind := object.GetKind()
	if kind == cluster.Object().Kind {
		kind += "." + cluster.Object().Group // Two groups have the kind.
	}
	if before := v.Replaced.Object; before.Name == "" || kind+object.GetName() < before.Kind+before.Name {
		v.Replaced = finding.New(finding.ObjectReplaced, finding.Facts{"role": v.roleOf(object)}).On(kind, object.GetName())
	}
}

// roleOf a composed object by its name. Empty: unknown.
func (v *View) roleOf(object *unstructured.Unstructured) string {
	switch name := v.Name(); {
	case v.Distributed() && object.GetKind() != cluster.Object().Kind:
		return chart.RoleOf(object.GetKind(), object.GetName())
	case v.SingleNode() && object.GetName() == chroma.GatewayName(name):
		return map[string]string{"Deployment": chroma.RoleGateway, "PodDisruptionBudget": chroma.RoleGatewayBudget}[object.GetKind()]
	case v.SingleNode():
		return map[string]string{
			chroma.PodName(name): chroma.RolePod, chroma.ConfigName(name): chroma.RoleConfig, chroma.ServiceName(name): chroma.RoleService,
			chroma.PVCObjectName(name): chroma.RolePVC, chroma.LedgerObjectName(name): chroma.RoleLedger, chroma.ServerServiceName(name): chroma.RoleServerService,
			chroma.FormerPVCObjectName(name): chroma.FormerRolePVC, chroma.FormerLedgerObjectName(name): chroma.FormerRoleLedger,
		}[object.GetName()]
	}
	return ""
}
