package simulator

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	fnv1 "github.com/crossplane/function-sdk-go/proto/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// desired is one composed resource as Crossplane applies it.
type desired struct {
	role   string
	object *unstructured.Unstructured
	ready  bool
}

// compose is what Crossplane does with the answer of its function.
func (r *reconciliation) compose(observed composed, response *fnv1.RunFunctionResponse) error {
	for _, result := range response.GetResults() {
		if result.GetSeverity() == fnv1.Severity_SEVERITY_FATAL {
			r.takeConditions(response.GetConditions())
			return fmt.Errorf("pipeline step %q returned a fatal result: %s", stepName, result.GetMessage())
		}
	}
	all := r.render(observed, response.GetDesired().GetResources())
	if err := r.deleteUndesired(observed, all); err != nil {
		return fmt.Errorf("cannot garbage collect composed resources that are no longer desired: %w", err)
	}
	if err := r.refer(all); err != nil {
		return fmt.Errorf("cannot update composed resource references: %w", err)
	}
	unsynced, err := r.apply(all)
	if err != nil {
		return err
	}
	if err := r.applyStatus(response.GetDesired().GetComposite().GetResource()); err != nil {
		return fmt.Errorf("cannot apply composite resource status: %w", err)
	}
	r.cluster.config.Crossplane.Track(r.key, r.kind.references(r.object), response.GetRequirements())
	r.report(response, all, unsynced)
	if untyped.Same(r.observed.Object["status"], r.object.Object["status"]) {
		return nil
	}
	return r.updateStatus()
}

// render adds the namespace, labels and the controller to the desired resources, in order of roles.
func (r *reconciliation) render(observed composed, resources map[string]*fnv1.Resource) []desired {
	var out []desired
	for _, role := range slices.Sorted(maps.Keys(resources)) {
		o := &unstructured.Unstructured{Object: fromStruct(resources[role].GetResource())}
		if live := observed[role]; live != nil {
			o.SetNamespace(live.GetNamespace())
			o.SetName(live.GetName())
		}
		if r.key.Namespace != "" {
			o.SetNamespace(r.key.Namespace)
		}
		o.SetAnnotations(withValue(o.GetAnnotations(), annotationRole, role))
		for _, label := range composedLabels() {
			if value := r.object.GetLabels()[label]; value != "" {
				o.SetLabels(withValue(o.GetLabels(), label, value))
			}
		}
		owners := slices.DeleteFunc(o.GetOwnerReferences(), func(owner metav1.OwnerReference) bool { return owner.UID == r.object.GetUID() })
		o.SetOwnerReferences(append(owners, *metav1.NewControllerRef(r.object, r.key.GVK)))
		out = append(out, desired{role: role, object: o, ready: resources[role].GetReady() == fnv1.Ready_READY_TRUE})
	}
	return out
}

func composedLabels() []string { return []string{labelComposite, labelClaimName, labelClaimNamespace} }

// deleteUndesired resources in any order. Crossplane first takes its labels off, and then deletes in the foreground.
func (r *reconciliation) deleteUndesired(observed composed, all []desired) error {
	roles := slices.Sorted(maps.Keys(observed))
	roles = slices.DeleteFunc(roles, func(role string) bool {
		return slices.ContainsFunc(all, func(d desired) bool { return d.role == role })
	})
	r.cluster.random.Shuffle(len(roles), func(i, j int) { roles[i], roles[j] = roles[j], roles[i] })
	for _, role := range roles {
		if !r.cluster.config.Crossplane.Deletes(observed[role]) {
			continue // It leaves the references, and stays in the cluster.
		}
		o := observed[role].DeepCopy()
		what := fmt.Sprintf("resource %q (a %s named %s)", role, o.GetKind(), o.GetName())
		labels := o.GetLabels()
		for _, label := range composedLabels() {
			delete(labels, label)
		}
		o.SetLabels(labels)
		if _, err := r.cluster.store.Update(o, r.by); err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("cannot cleanup composed resource labels of %s: %w", what, err)
		}
		err := r.cluster.store.Delete(store.KeyOf(o), store.DeleteOptions{Actor: ActorCrossplane, Propagation: metav1.DeletePropagationForeground, UID: o.GetUID()})
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("cannot delete composed %s: %w", what, err)
		}
	}
	return nil
}

// refer to the composed resources before any of them is created, so that none is lost.
func (r *reconciliation) refer(all []desired) error {
	references := make([]any, 0, len(all))
	identified := false
	for _, d := range all {
		reference := map[string]any{"apiVersion": d.object.GetAPIVersion(), "kind": d.object.GetKind(), "name": d.object.GetName()}
		if r.key.Namespace == "" && d.object.GetNamespace() != "" {
			reference["namespace"] = d.object.GetNamespace()
		}
		if uid := uidOf(d.object); uid != "" {
			reference["uid"], identified = uid, true
		}
		references = append(references, reference)
	}
	order := func(reference any) string {
		fields, _ := reference.(map[string]any)
		key := keyOfReference(fields, "")
		return key.GVK.GroupVersion().String() + key.GVK.Kind + key.Name + key.Namespace
	}
	slices.SortFunc(references, func(a, b any) int { return strings.Compare(order(a), order(b)) })
	intent, path := r.key.Object(nil), r.kind.field("resourceRefs")
	_ = unstructured.SetNestedSlice(intent.Object, references, path...)
	by := store.Options{Actor: ActorCrossplane, Manager: managerComposite}
	stored, err := r.cluster.store.Apply(intent, by)
	if err != nil || !identified {
		return err
	}
	// The schema of the references has no uid. So each reconciliation changes the composite resource again: a hot loop.
	pruned := stored.DeepCopy()
	for reference := range untyped.Items(pruned, path...) {
		delete(reference, "uid")
	}
	_, err = r.cluster.store.Update(pruned, by)
	return err
}

// ComposedManager is the field manager with which Crossplane applies what a composite resource composes.
func ComposedManager(xr *unstructured.Unstructured) string {
	sum := sha256.Sum256([]byte(xr.GetName() + xr.GroupVersionKind().GroupKind().String()))
	return fmt.Sprintf("apiextensions.crossplane.io/composed/%x", sum)
}

// apply the desired resources in any order. It returns the roles that the API server finds invalid. Any other refusal ends
// the reconciliation.
func (r *reconciliation) apply(all []desired) (unsynced []string, err error) {
	all = slices.Clone(all)
	r.cluster.random.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	by := store.Options{Actor: ActorCrossplane, Manager: ComposedManager(r.object)}
	for _, d := range all {
		_, err := r.cluster.store.Apply(d.object, by)
		if err == nil {
			continue
		}
		r.record.Writes = append(r.record.Writes, Write{Options: by, Verb: store.VerbApply, Key: store.KeyOf(d.object), After: d.object, Err: err})
		err = fmt.Errorf("cannot apply composed resource %q: %w", d.role, err)
		if !apierrors.IsInvalid(err) {
			return nil, err
		}
		r.event(EventWarning, eventCompose, err.Error())
		unsynced = append(unsynced, d.role)
	}
	return unsynced, nil
}
