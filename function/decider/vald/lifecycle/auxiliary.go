package lifecycle

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/hold"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// Auxiliary Objects do what Crossplane cannot: they read objects of another cluster, create a role there, and annotate PVCs.
// None can delete anything.

// The roles of auxiliary Objects begin with these.
const (
	agentsPrefix  = "agents-"
	gatewayPrefix = "gateway-"
	recordPrefix  = "record-"
	lookupPrefix  = "lookup-"
	volumePrefix  = "volume-"
	rolePrefix    = "role-"
)

// isAuxiliary says whether an observed resource is an auxiliary Object.
func (w world) isAuxiliary(role string) bool {
	prefixes := []string{agentsPrefix, gatewayPrefix, recordPrefix, lookupPrefix, volumePrefix, rolePrefix}
	ours := slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(role, prefix) })
	return ours && w.Marked(role, valdv1.LabelManagedResource, protocol.ObjectKind)
}

// auxiliaries returns the auxiliary Objects that should exist, by role.
func (w world) auxiliaries(wishes []wish) map[string]protocol.Object {
	out := map[string]protocol.Object{}
	add := func(role string, object protocol.Object) {
		object.Namespace, object.Labels = w.vor.GetNamespace(), map[string]string{valdv1.LabelManagedResource: protocol.ObjectKind}
		out[role] = object
	}
	for _, wish := range wishes {
		for _, pvc := range pvcsToRecord(wish) {
			add(fit(recordPrefix+pvc.Name, content.LabelValueMaxLength), w.recorder(pvc, wish))
		}
		if !w.Settings.Vald.DeliverObjects {
			continue
		}
		if wish.lookup != lookupNotNeeded {
			add(observerRole(lookupPrefix, wish.delivery), w.lookupObject(wish))
		}
		if object, wanted := w.volumeObject(wish); wanted {
			add(observerRole(volumePrefix, wish.delivery), object)
		}
		if wish.wantsNarrowRole && !usesNarrowRole(wish) {
			add(observerRole(rolePrefix, wish.delivery), w.roleObject(wish))
		}
		if !wasDeployed(wish.existing.resource) {
			continue
		}
		for _, target := range observedWorkloads(wish) {
			add(observerRole(target.prefix, wish.delivery), w.observer(wish, target))
		}
	}
	return out
}

// pvcsToRecord returns the PVCs of running agents whose record is missing, or lacks the edge sizes.
// A saved index keeps its settings, so a record never changes.
func pvcsToRecord(of wish) (pvcs []hold.PVC) {
	if set := of.change.StatefulSet; set == nil || set.Status.ReadyReplicas == 0 {
		return nil // Until an agent has started, the PVCs can still have another index.
	}
	for _, pvc := range of.change.PVCs {
		lacksEdges := pvc.Record != nil && pvc.Edges == nil && *pvc.Record == of.change.From.Index()
		if of.change.Uses(pvc) && (pvc.Record == nil || lacksEdges) {
			pvcs = append(pvcs, pvc)
		}
	}
	return pvcs
}

// recorder annotates a PVC. The function deletes the Object afterwards, and the annotations stay.
func (w world) recorder(pvc hold.PVC, of wish) protocol.Object {
	return protocol.Object{
		Name: fit(recordPrefix+pvc.Name, validation.DNS1123SubdomainMaxLength),
		Manifest: applycorev1.PersistentVolumeClaim(pvc.Name, pvc.Namespace).WithUID(pvc.UID).
			WithAnnotations(hold.Annotations(of.change.From)).WithAnnotations(defaultsMark(of.defaults)),
		Policies: []string{policyObserve, policyUpdate}, Config: w.Settings.PVCs.ProviderConfig,
	}
}

const policyObserve, policyUpdate = "Observe", "Update"

// An observedWorkload is in another cluster.
type observedWorkload struct {
	values.Workload

	prefix string
}

func observedWorkloads(of wish) (all []observedWorkload) {
	for _, target := range []observedWorkload{{of.values().Agents(), agentsPrefix}, {of.values().Gateway(), gatewayPrefix}} {
		if target.Replicas > 0 {
			all = append(all, target)
		}
	}
	return all
}

func observerRole(prefix string, of valdv1.Delivery) string {
	return fit(prefix+of.Cluster+"."+of.ProviderConfig, content.LabelValueMaxLength)
}

// observer reads a workload once a minute. By itself, provider-kubernetes would do so every ten minutes.
func (w world) observer(of wish, target observedWorkload) protocol.Object {
	manifest := &unstructured.Unstructured{}
	manifest.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind(target.Kind))
	manifest.SetName(target.Name)
	manifest.SetNamespace(w.vor.GetNamespace())
	object := w.remoteObject(of, target.prefix, manifest.Object, policyObserve)
	object.ReconcileRequest = w.minute()
	return object
}

// minute is a reconcile request that changes once a minute.
func (w world) minute() string { return w.Now.UTC().Truncate(time.Minute).Format(time.RFC3339) }

// auxiliaryResources applies the wanted auxiliary Objects, and deletes the others.
func (w world) auxiliaryResources(wanted map[string]protocol.Object) (resources []protocol.Resource) {
	for role, object := range wanted {
		resources = append(resources, protocol.Resource{Role: role, Policy: protocol.Apply, Manifest: object.Resource(), Ready: true})
	}
	for role := range w.Observed {
		if _, is := wanted[role]; !is && w.isAuxiliary(role) {
			resources = append(resources, protocol.Resource{Role: role, Policy: protocol.Delete})
		}
	}
	return resources
}
