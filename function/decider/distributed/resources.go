package distributed

import (
	"errors"
	"maps"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// resources to compose, with what becomes of each.
func (s system) resources(c course, repairs map[string]repair) ([]protocol.Resource, error) {
	roles := maps.Clone(s.writes.Observed)
	for role := range s.wanted {
		roles[role] = s.Observed[role]
	}
	maps.DeleteFunc(roles, func(role string, _ *unstructured.Unstructured) bool {
		return s.door.composes(role) || role == v1alpha1.RoleBackup || restore.Composes(role)
	})
	out := make([]protocol.Resource, 0, len(roles))
	for _, role := range slices.Sorted(maps.Keys(roles)) {
		resource := protocol.Resource{Role: role, Policy: s.policy(role, c), Ready: s.ready(role)}
		if resource.Policy == protocol.Apply {
			var err error
			resource.Manifest, err = s.manifest(s.wanted[role])
			if err != nil {
				return nil, err
			}
		}
		repaired, err := s.repairer.repaired(resource, repairs)
		if err != nil {
			return nil, err
		}
		out = append(out, repaired)
	}
	return out, nil
}

// policy for a resource. These are all the rules that create, change or delete an object.
func (s system) policy(role string, c course) protocol.Policy {
	wanted, isWanted := s.wanted[role]
	switch {
	case c.reached == chart.TierNone:
		return protocol.Keep
	case !isWanted && s.needed(role, c):
		return protocol.Keep
	case !isWanted:
		return protocol.Delete
	case wanted.Tier > c.reached, s.awaitsPolicy(wanted):
		return protocol.Keep
	case wanted.Kind == chart.KindJob:
		return s.migrationPolicy()
	case wanted.Kind == chart.KindConfigMap && s.Observed[role] != nil && s.keepsTemplate(wanted.Component):
		return protocol.Keep
	case wanted.UserHash != "" && !s.keepsTemplate(wanted.Component) && !s.configObserved(wanted.Component):
		return protocol.Keep
	}
	return protocol.Apply
}

// needed says whether an object that the wanted version does not have is still in use: a Job until it has ended and the
// wanted version is migrated, all others until every tier runs the wanted version. An object that no known version has
// stays: a later release of this function has added it. No component uses the bindings of the account default.
func (s system) needed(role string, c course) bool {
	for commit, job := range s.jobs {
		if role == chart.MigrationRole(commit) {
			return !ended(job) || !s.data.migrated()
		}
	}
	return !c.done() && !chart.BindsDefault(role) || !knownRoles()[role]
}

// configObserved says whether a component's ConfigMap is up to date. Crossplane applies objects in any order, and a Pod
// reads its config file only once, when it starts. A Pod whose ConfigMap does not exist waits for it.
func (s system) configObserved(name string) bool {
	component, _ := s.version.Component(name)
	if component.Config == "" {
		return true
	}
	role := chart.RoleOf(chart.KindConfigMap, component.ConfigName())
	observed := s.Observed[role]
	if observed == nil {
		return true
	}
	wanted, ok := s.wanted[role].Manifest.(*applycorev1.ConfigMapApplyConfiguration)
	data, _, err := unstructured.NestedStringMap(observed.Object, "data")
	if !ok || err != nil || observed.GetDeletionTimestamp() != nil {
		return false
	}
	// Other keys are not ours. Server-side apply keeps them.
	maps.DeleteFunc(data, func(key, _ string) bool { _, ours := wanted.Data[key]; return !ours })
	return maps.Equal(data, wanted.Data)
}

// keepsTemplate says whether a component keeps its Pods although this release of the function renders them differently: the
// user has changed nothing.
func (s system) keepsTemplate(name string) bool {
	observed, exists := s.workloads[name]
	component, _ := s.version.Component(name)
	wanted := s.wanted[workloadRole(component)]
	return exists && observed.Annotations[v1alpha1.AnnotationUserHash] == wanted.UserHash && observed.Annotations[chart.AnnotationRendering] != wanted.Rendering
}

// manifest of a wanted object.
func (s system) manifest(wanted chart.Object) (any, error) {
	switch {
	case wanted.Kind == chart.KindMemberList:
		return s.memberListObject(wanted).Resource(), nil
	case wanted.Kind == chart.KindJob:
		// An orphaned Job is adopted unchanged: the API server would refuse another template.
		if orphan := s.orphanedJob(); orphan != nil {
			return previous.Intent(orphan)
		}
	case wanted.UserHash != "" && s.keepsTemplate(wanted.Component):
		return s.withPreviousTemplate(wanted)
	}
	return wanted.Manifest, nil
}

func (s system) orphanedJob() *unstructured.Unstructured {
	return s.Required[askName(chart.MigrationRole(s.version.Commit))].Object()
}

// withPreviousTemplate is a wanted workload with the Pod template that the function sent before. If the image was changed
// manually, it is missing there: then the new template corrects it.
func (s system) withPreviousTemplate(wanted chart.Object) (any, error) {
	before, err := previous.Intent(s.Observed[wanted.Role])
	if err != nil {
		return nil, err
	}
	containers := slices.Collect(untyped.Items(&unstructured.Unstructured{Object: before}, "spec", "template", "spec", "containers"))
	if !slices.ContainsFunc(containers, func(container map[string]any) bool { return container["image"] != nil }) {
		return wanted.Manifest, nil
	}
	manifest := *reconcile.Convert[map[string]any](wanted.Manifest)
	template, _, _ := unstructured.NestedFieldNoCopy(before, "spec", "template")
	rendering := s.Observed[wanted.Role].GetAnnotations()[chart.AnnotationRendering]
	return manifest, errors.Join(
		unstructured.SetNestedField(manifest, template, "spec", "template"),
		unstructured.SetNestedField(manifest, rendering, "metadata", "annotations", chart.AnnotationRendering),
	)
}

// requestEvery limits how often a missing list changes its Object.
const requestEvery = 10 * time.Second

// memberListObject around a MemberList. The sysdb removes the annotation by which Crossplane knows a composed resource, so
// that Crossplane cannot compose the list itself. Without the policy Update, the provider never empties the list.
// With Delete, it would need a new ProviderConfigUsage, which a terminating namespace refuses: both would hang.
func (s system) memberListObject(list chart.Object) protocol.Object {
	object := protocol.Object{
		Name: list.Name, Namespace: s.Namespace, Labels: map[string]string{v1alpha1.LabelChroma: s.Name},
		Manifest: list.Manifest, Policies: []string{"Observe", "Create"}, Config: s.Settings.PVCs.ProviderConfig,
	}
	observed := s.Observed[list.Role]
	if observed == nil {
		return object
	}
	object.ReconcileRequest = observed.GetAnnotations()[protocol.AnnotationReconcileRequest]
	// The provider believes that the list exists. Its condition Ready can be False for another reason.
	if s.Required[askList(list.Component)].Absent() && protocol.ConditionOf(observed, "Synced").Status == metav1.ConditionTrue {
		object.ReconcileRequest = s.Now.UTC().Truncate(requestEvery).Format(time.RFC3339)
	}
	return object
}

// ready tells Crossplane whether an object is ready.
func (s system) ready(role string) bool {
	if s.live(role) == nil {
		return false
	}
	if role == chart.MigrationRole(s.version.Commit) {
		return s.data.migrated()
	}
	for _, component := range s.layout.Components {
		if role == workloadRole(component) {
			return s.workloads[component.Name].rolledOut()
		}
	}
	return true
}
