package simulator

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

const (
	finalizerObject = "finalizer.managedresource.crossplane.io"
	// annotationCreate with "pending", "succeeded" or "failed" is when the provider created the external resource.
	annotationCreate = "crossplane.io/external-create-"
	pollInterval     = 10 * time.Minute
	// creationGrace is how long a created external resource may be missing.
	creationGrace = 30 * time.Second
)

// providerWatches says whether a change of an Object wakes the provider. Its status and the provider's own annotations do not.
func providerWatches(change store.Change) bool {
	before, after := change.Before, change.After
	if before == nil || after == nil {
		return after != nil
	}
	wished := func(o *unstructured.Unstructured) []any {
		annotations := withValue(withValue(o.GetAnnotations(), annotationCreate+"failed", ""), annotationCreate+"pending", "")
		return []any{o.GetGeneration(), deleting(o), fmt.Sprint(annotations), fmt.Sprint(o.GetLabels())}
	}
	return !slices.Equal(wished(before), wished(after))
}

// managed is one reconciliation of an Object. The external resource is what its manifest describes.
type managed struct {
	*draft

	key      store.Key
	manifest *unstructured.Unstructured
}

// A failure is shown in the condition Synced. Other errors, such as conflicts, show nowhere.
type failure string

func (f failure) Error() string { return string(f) }

func failed(doing string, err error) error { return failure(doing + ": " + err.Error()) }

// reconcileObject is provider-kubernetes with the managed reconciler of crossplane-runtime.
func (c *Cluster) reconcileObject(key store.Key) {
	live := c.store.Peek(key)
	if live == nil {
		return
	}
	m := &managed{draft: c.draftOf(live, ActorProvider, "crossplane-kubernetes-provider"), key: key}
	task := Task{ActorProvider, key}
	err := m.reconcile()
	if err == nil {
		delete(c.failures, task)
		return
	}
	if reason := failure(""); errors.As(err, &reason) {
		m.mark(notSynced(reason.Error()))
		_ = m.updateStatus() // The retry writes it.
	}
	c.Retry(task)
}

func (m *managed) reconcile() error {
	if deleting(m.object) && !m.may("Delete") {
		return m.removeFinalizer(finalizerObject)
	}
	if config := m.providerConfig(); m.cluster.store.Peek(config) == nil {
		return failure(fmt.Sprintf("connect failed: cannot get provider config: %s %q not found", config.GVK.GroupKind(), config.Name))
	}
	m.manifest = (&unstructured.Unstructured{Object: untyped.At[map[string]any](m.object, "spec", "forProvider", "manifest")}).DeepCopy()
	m.manifest.SetName(m.remoteName())
	external := m.cluster.store.Peek(store.KeyOf(m.manifest))
	switch {
	case external == nil:
		return m.reconcileAbsent()
	case deleting(m.object):
		return m.deleteExternal(external)
	}
	return m.reconcileExisting(external)
}

// may says whether the management policies allow an action. No policies allow everything.
func (m *managed) may(action string) bool {
	policies := untyped.At[[]any](m.object, "spec", "managementPolicies")
	return len(policies) == 0 || slices.Contains(policies, any("*")) || slices.Contains(policies, any(action))
}

func (m *managed) providerConfig() store.Key {
	name := cmp.Or(untyped.Text(m.object, "spec", "providerConfigRef", "name"), "default")
	if kind := untyped.Text(m.object, "spec", "providerConfigRef", "kind"); kind == "ClusterProviderConfig" {
		return store.Key{GVK: kindProviderConfig(kind), Name: name}
	}
	return store.Key{GVK: kindProviderConfig("ProviderConfig"), Namespace: m.key.Namespace, Name: name}
}

func (m *managed) deleteExternal(external *unstructured.Unstructured) error {
	m.copyToStatus(external)
	err := m.cluster.store.Delete(store.KeyOf(external), store.DeleteOptions{Actor: ActorProvider, Propagation: metav1.DeletePropagationBackground})
	if err != nil && !apierrors.IsNotFound(err) {
		return failed("delete failed: cannot delete object", err)
	}
	m.mark(notReady(reasonDeleting), synced())
	err = m.updateStatus()
	m.cluster.Later(Task{ActorProvider, m.key}, time.Second)
	return err
}

// reconcileExisting compares the external resource with a dry run of the manifest, and updates it when they differ.
func (m *managed) reconcileExisting(external *unstructured.Unstructured) error {
	m.copyToStatus(external)
	wanted, err := m.applyManifest(true)
	if apierrors.IsConflict(err) {
		return err
	}
	if err != nil {
		return failed("observe failed: cannot get desired state: cannot dry run SSA", err)
	}
	if err := m.addFinalizer(finalizerObject); err != nil {
		return err
	}
	switch {
	case wanted == external, !m.may("Create") && !m.may("Update"):
		m.mark(ready(), synced())
		return m.settle()
	case !m.may("Update"):
		m.mark(synced()) // Ready stays as it was.
		return m.settle()
	}
	return m.updateExternal()
}

// reconcileAbsent creates the external resource. An update creates it too, since it is a server-side apply.
func (m *managed) reconcileAbsent() error {
	created, err := time.Parse(time.RFC3339, m.object.GetAnnotations()[annotationCreate+"succeeded"])
	switch {
	case err == nil && m.cluster.Now().Before(created.Add(creationGrace)):
		m.event(EventNormal, "PendingExternalResource", "Waiting for external resource existence to be confirmed")
		return errors.New("the external resource was created a moment ago")
	case deleting(m.object):
		return m.removeFinalizer(finalizerObject)
	case !m.may("Create") && !m.may("Update"):
		return failure("observe failed: external resource does not exist")
	}
	if err := m.addFinalizer(finalizerObject); err != nil {
		return err
	}
	if !m.may("Create") {
		return m.updateExternal()
	}
	return m.createExternal()
}

func (m *managed) createExternal() error {
	if err := m.annotate("pending"); err != nil {
		return err
	}
	external, refused := m.applyManifest(false)
	if refused != nil {
		if !apierrors.IsConflict(refused) {
			m.event(EventWarning, "CannotCreateExternalResource", "cannot create object: cannot create object: "+refused.Error())
		}
		if err := m.annotate("failed"); err != nil {
			return err
		}
		m.mark(notReady(reasonCreating))
		return failed("create failed: cannot create object: cannot create object", refused)
	}
	if err := m.annotate("succeeded"); err != nil {
		return err
	}
	m.copyToStatus(external)
	m.event(EventNormal, "CreatedExternalResource", "Successfully requested creation of external resource")
	m.mark(notReady(reasonCreating), synced())
	if err := m.updateStatus(); err != nil {
		return err
	}
	m.cluster.Wake(ActorProvider, m.key)
	return nil
}

func (m *managed) updateExternal() error {
	external, err := m.applyManifest(false)
	if err != nil {
		m.event(EventWarning, "CannotUpdateExternalResource", "cannot apply object: cannot create object: "+err.Error())
		return failed("update failed: cannot apply object: cannot create object", err)
	}
	m.copyToStatus(external)
	m.event(EventNormal, "UpdatedExternalResource", "Successfully requested update of external resource")
	m.mark(synced())
	return m.settle()
}

func (m *managed) applyManifest(dryRun bool) (*unstructured.Unstructured, error) {
	return m.cluster.store.Apply(m.manifest, store.Options{Actor: ActorProvider, Manager: "provider-kubernetes/" + m.key.Name, DryRun: dryRun})
}

// settle writes the status, and reconciles again after the poll interval.
func (m *managed) settle() error {
	if err := m.updateStatus(); err != nil {
		return err
	}
	m.cluster.Timer(Task{ActorProvider, m.key}, pollInterval)
	return nil
}

func (m *managed) copyToStatus(external *unstructured.Unstructured) {
	statusOf(m.object)["atProvider"] = map[string]any{"manifest": store.Copy(external).Object}
}

func (m *managed) annotate(created string) error {
	m.object.SetAnnotations(withValue(m.object.GetAnnotations(), annotationCreate+created, m.cluster.Now().Format(time.RFC3339)))
	return m.update()
}

func (m *managed) event(kind, reason, message string) { m.cluster.event(m.key, kind, reason, message) }
