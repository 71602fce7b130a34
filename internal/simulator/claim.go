package simulator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

const (
	finalizerClaim = "finalizer.apiextensions.crossplane.io"
	managerClaim   = "apiextensions.crossplane.io/claim"
	// fieldClaimConditions of a composite resource's status are the types of the conditions that its claim shows too.
	fieldClaimConditions = "claimConditionTypes"
)

// claimed is a reconciliation of one claim.
type claimed struct {
	*draft

	kind *Composite
	key  store.Key
}

// reconcileClaim is Crossplane's reconciler of claims. It copies the claim to its composite resource, and the status back.
func (c *Cluster) reconcileClaim(key store.Key) {
	live := c.store.Peek(key)
	if live == nil {
		return
	}
	at := slices.IndexFunc(c.config.Composites, func(composite Composite) bool { return composite.Claim == key.GVK })
	r := &claimed{draft: c.draftOf(live, ActorClaims, managerCrossplane), kind: &c.config.Composites[at], key: key}
	task := Task{ActorClaims, key}
	if err := r.reconcile(); err != nil {
		c.Retry(task)
		return
	}
	delete(c.failures, task)
}

func (r *claimed) reconcile() error {
	if deleting(r.object) {
		return r.finalize()
	}
	if err := r.addFinalizer(finalizerClaim); err != nil {
		return err
	}
	xr, err := r.sync()
	if err != nil {
		return err
	}
	r.copyStatus(xr)
	r.mark(synced())
	for _, kind := range untyped.At[[]any](xr, "status", fieldClaimConditions) {
		name, _ := kind.(string)
		status, reason, message := Condition(xr, name)
		r.mark(condition{kind: name, status: cmp.Or(status, statusUnknown), reason: reason, message: message})
	}
	if status, _, _ := Condition(xr, conditionReady); status == statusTrue {
		r.mark(ready())
	} else {
		r.cluster.event(r.key, EventNormal, "BindCompositeResource", "Composite resource is not yet ready")
		r.mark(condition{
			kind: conditionReady, status: statusFalse, reason: "Waiting", message: "Composite resource claim is waiting for composite resource to become Ready",
		})
	}
	return r.updateStatus()
}

// composite resource of the claim. Its name is empty when the claim has none yet.
func (r *claimed) composite() store.Key {
	return store.Key{GVK: r.kind.Kind, Name: untyped.Text(r.object, "spec", "resourceRef", "name")}
}

// finalize deletes the composite resource in the background, and lets the claim go at once.
func (r *claimed) finalize() error {
	err := r.cluster.store.Delete(r.composite(), store.DeleteOptions{Actor: ActorClaims})
	if err != nil && !apierrors.IsNotFound(err) {
		r.mark(notReady(reasonDeleting), notSynced("cannot delete bound composite resource: "+err.Error()))
		_ = r.updateStatus()
		return err
	}
	return r.removeFinalizer(finalizerClaim)
}

// sync writes the composite resource. It has the spec, the labels and the annotations of the claim.
func (r *claimed) sync() (*unstructured.Unstructured, error) {
	spec := untyped.At[map[string]any](r.object, "spec")
	if spec == nil {
		spec = map[string]any{}
		r.object.Object["spec"] = spec
	}
	if r.composite().Name == "" {
		spec["resourceRef"] = map[string]any{
			"apiVersion": r.kind.Kind.GroupVersion().String(), "kind": r.kind.Kind.Kind, "name": fmt.Sprintf("%s-%05x", r.key.Name, r.cluster.random.Int64N(1<<20)),
		}
	}
	if selected := untyped.At[map[string]any](r.cluster.store.Peek(r.composite()), "spec", "compositionRef"); selected != nil && spec["compositionRef"] == nil {
		spec["compositionRef"] = maps.Clone(selected)
	}
	if err := r.update(); err != nil {
		return nil, err
	}
	wanted := maps.Clone(untyped.At[map[string]any](r.object, "spec"))
	for _, field := range []string{"resourceRef", "compositeDeletePolicy", "compositionRevisionRef", "writeConnectionSecretToRef"} {
		delete(wanted, field)
	}
	wanted["claimRef"] = map[string]any{"apiVersion": r.object.GetAPIVersion(), "kind": r.object.GetKind(), "namespace": r.key.Namespace, "name": r.key.Name}
	intent := r.composite().Object(map[string]any{"spec": wanted})
	labels := withValue(withoutKubernetes(r.object.GetLabels()), labelClaimName, r.key.Name)
	intent.SetLabels(withValue(labels, labelClaimNamespace, r.key.Namespace))
	if annotations := withoutKubernetes(r.object.GetAnnotations()); len(annotations) > 0 {
		intent.SetAnnotations(annotations)
	}
	return r.cluster.store.Apply(intent, store.Options{Actor: ActorClaims, Manager: managerClaim})
}

// withoutKubernetes leaves out the labels or annotations of Kubernetes, such as kubectl's last applied configuration.
func withoutKubernetes(values map[string]string) map[string]string {
	maps.DeleteFunc(values, func(key, _ string) bool {
		domain, _, _ := strings.Cut("."+key, "/")
		return strings.HasSuffix(domain, ".kubernetes.io") || strings.HasSuffix(domain, ".k8s.io")
	})
	return values
}

// copyStatus of the composite resource. The claim keeps its own conditions.
func (r *claimed) copyStatus(xr *unstructured.Unstructured) {
	status := map[string]any{}
	maps.Copy(status, untyped.At[map[string]any](xr, "status"))
	for _, field := range []string{"conditions", fieldClaimConditions, "connectionDetails"} {
		delete(status, field)
	}
	if conditions := untyped.At[[]any](r.object, "status", "conditions"); conditions != nil {
		status["conditions"] = conditions
	}
	r.object.Object["status"] = status
}
