package store

import (
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Verb of a write.
type Verb string

// Verbs.
const (
	VerbApply  Verb = "apply"
	VerbCreate Verb = "create"
	VerbUpdate Verb = "update"
	VerbDelete Verb = "delete"
)

// Outcome is what a write did to the object.
type Outcome string

// Outcomes. A deletion marks an object that has finalizers or a grace period, and removes any other.
const (
	OutcomeCreated Outcome = "created"
	OutcomeUpdated Outcome = "updated"
	OutcomeMarked  Outcome = "marked for deletion"
	OutcomeRemoved Outcome = "removed"
)

const subresourceStatus = "status"

// Options of a write.
type Options struct {
	// Actor is the component or the user that writes, Manager its field manager.
	Actor   string
	Manager string
	// Subresource is empty for the object without its status.
	Subresource string
	DryRun      bool
}

// Request is a write on its way through admission. Admission may change Object, except in a deletion.
type Request struct {
	Options

	Verb   Verb
	Key    Key
	Object *unstructured.Unstructured
	Before *unstructured.Unstructured
}

// Change is one write that changed something. Before is nil for what was created, After for what was removed.
type Change struct {
	Options

	Outcome Outcome
	Verb    Verb
	Key     Key
	Before  *unstructured.Unstructured
	After   *unstructured.Unstructured
}

// Apply is a forced server-side apply. It creates an absent object, even when the intent has a resourceVersion, but not
// when it has a uid. The stored object is returned. A dry run returns the object that would be stored.
func (s *Store) Apply(intent *unstructured.Unstructured, o Options) (*unstructured.Unstructured, error) {
	defer s.config.Requested(o.Actor)()
	key := KeyOf(intent)
	live, id := s.Peek(key), applier{o.Manager, o.Subresource}
	switch {
	case live != nil:
		if err := expected(key, live, intent); err != nil {
			return nil, err
		}
		if s.records[key].applied[id].stands(live, intent, id, s.config.Managed == nil) {
			return live, nil
		}
	case o.Subresource != "":
		return nil, NewNotFound(key)
	case intent.GetUID() != "":
		return nil, apierrors.NewConflict(key.Resource(), key.Name,
			fmt.Errorf("uid mismatch: the provided object specified uid %s, and no existing object was found", intent.GetUID()))
	}
	part := Copy(partOf(intent, o.Subresource))
	unstructured.RemoveNestedField(part.Object, "metadata", "resourceVersion")
	stored, err := s.write(Request{Options: o, Verb: VerbApply, Key: key, Object: part, Before: live})
	if r := s.records[key]; err == nil && (live != nil || s.config.Managed != nil) && r != nil && r.object == stored {
		r.applied[id] = applied{intent: Copy(intent), result: r.object}
	}
	return stored, err
}

// partOf an intent that a write to a subresource can change.
func partOf(intent *unstructured.Unstructured, subresource string) *unstructured.Unstructured {
	if subresource == subresourceStatus {
		return withStatus(KeyOf(intent).Object(nil), intent)
	}
	return withStatus(intent, nil)
}

// Create an object.
func (s *Store) Create(object *unstructured.Unstructured, o Options) (*unstructured.Unstructured, error) {
	defer s.config.Requested(o.Actor)()
	key := KeyOf(object)
	if live := s.Peek(key); live != nil {
		return nil, alreadyExists(key, live.GetDeletionTimestamp() != nil)
	}
	return s.write(Request{Options: o, Verb: VerbCreate, Key: key, Object: Copy(object)})
}

// Update an object. A resourceVersion makes it a compare-and-set.
func (s *Store) Update(object *unstructured.Unstructured, o Options) (*unstructured.Unstructured, error) {
	defer s.config.Requested(o.Actor)()
	key := KeyOf(object)
	live := s.Peek(key)
	if live == nil {
		return nil, NewNotFound(key)
	}
	if err := expected(key, live, object); err != nil {
		return nil, err
	}
	after := withStatus(object, live)
	if o.Subresource == subresourceStatus {
		after = withStatus(live, object)
	}
	return s.write(Request{Options: o, Verb: VerbUpdate, Key: key, Object: Copy(after), Before: live})
}

// expected compares the version and the uid that a client sends with those of the live object.
func expected(key Key, live, sent *unstructured.Unstructured) error {
	if version := sent.GetResourceVersion(); version != "" && version != live.GetResourceVersion() {
		return NewConflict(key)
	}
	if uid := sent.GetUID(); uid != "" && uid != live.GetUID() {
		return NewInvalid(key, "metadata.uid: Invalid value: %q: field is immutable", uid)
	}
	return nil
}

// withStatus is an object with the status of another one, or without any.
func withStatus(object, other *unstructured.Unstructured) *unstructured.Unstructured {
	out := &unstructured.Unstructured{Object: maps.Clone(object.Object)}
	delete(out.Object, subresourceStatus)
	if status := untyped.At[any](other, subresourceStatus); status != nil {
		out.Object[subresourceStatus] = status
	}
	return out
}

// write merges the object of a request with the live one, and brings the result through defaults, admission and
// validation into the store. Nothing is written when the result is what is stored.
func (s *Store) write(r Request) (*unstructured.Unstructured, error) {
	before := r.Before
	after, err := s.merge(r)
	if err != nil {
		return nil, err
	}
	s.keepServerFields(before, after)
	setDefaults(before, after)
	if r.DryRun && before != nil && untyped.Same(before.Object, after.Object) {
		return before, nil // Clients that try the same again remember the answer.
	}
	r.Object = after
	if err := s.config.Admission(&r); err != nil {
		return nil, err
	}
	if err := validate(r.Key, before, after); err != nil {
		return nil, err
	}
	if before != nil && untyped.Same(before.Object, after.Object) {
		return before, nil
	}
	s.stampManager(r)
	if before != nil && hasGeneration(after) && specChanged(before, after) {
		after.SetGeneration(before.GetGeneration() + 1)
	}
	if r.DryRun {
		return after, nil
	}
	outcome := OutcomeUpdated
	if before == nil {
		outcome = OutcomeCreated
		after.SetUID(s.nextUID())
	}
	return s.store(r, outcome), nil
}

// store an object, or remove it when nothing holds its deletion up any longer.
func (s *Store) store(r Request, outcome Outcome) *unstructured.Unstructured {
	after := r.Object
	after.SetResourceVersion(s.nextVersion())
	change := Change{Options: r.Options, Outcome: outcome, Verb: r.Verb, Key: r.Key, Before: r.Before, After: after}
	if s.records[r.Key] == nil {
		s.records[r.Key] = &record{applied: map[applier]applied{}}
	}
	s.records[r.Key].object = after
	if deleted(after) {
		delete(s.records, r.Key)
		change.Outcome, change.After = OutcomeRemoved, nil
	}
	s.config.Changed(change)
	return after
}

// keepServerFields sets the metadata that only the server changes.
func (s *Store) keepServerFields(before, after *unstructured.Unstructured) {
	metadata := untyped.At[map[string]any](after, "metadata")
	for _, field := range []string{"uid", "resourceVersion", "generation", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds"} {
		delete(metadata, field)
		if value := untyped.At[any](before, "metadata", field); value != nil {
			metadata[field] = value
		}
	}
	if before != nil {
		return
	}
	delete(after.Object, subresourceStatus)
	metadata["creationTimestamp"] = s.now()
	if hasGeneration(after) {
		metadata["generation"] = int64(1)
	}
}

// hasGeneration is false for the core kinds that have none.
func hasGeneration(object *unstructured.Unstructured) bool {
	return object.GroupVersionKind().Group != "" || object.GetKind() == kindPod
}

// applier is a field manager and the subresource that it applies to.
type applier struct{ manager, subresource string }

// applied is what a manager applied last, and the object that this led to. In a settled cluster nearly every apply repeats
// the last one: it is answered without a merge, which would take most of the time (BenchmarkSettledReconciliation).
type applied struct {
	intent *unstructured.Unstructured
	result *unstructured.Unstructured
}

// stands says that the same intent, applied once more, would change nothing. A changed Pod is merged in any case, since a
// webhook may rewrite its image at each update.
func (a applied) stands(live, intent *unstructured.Unstructured, by applier, webhooks bool) bool {
	if a.result == nil || !sameExcept(a.intent.Object, intent.Object, "metadata") || !sameExcept(metadataOf(a.intent), metadataOf(intent), "resourceVersion") {
		return false
	}
	switch {
	case live == a.result:
		return true
	case webhooks && live.GetKind() == kindPod, !untyped.Same(ownedFields(live, by), ownedFields(a.result, by)):
		return false
	case by.subresource == subresourceStatus:
		return untyped.Same(live.Object[subresourceStatus], a.result.Object[subresourceStatus])
	}
	return !specChanged(a.result, live) &&
		sameExcept(metadataOf(live), metadataOf(a.result), "resourceVersion", "generation", "managedFields")
}

// specChanged since an earlier version of an object. The node of a Pod does not count: the scheduler sets it.
func specChanged(before, after *unstructured.Unstructured) bool {
	if after.GetKind() == kindPod {
		return !sameExcept(untyped.At[map[string]any](before, "spec"), untyped.At[map[string]any](after, "spec"), "nodeName")
	}
	return !sameExcept(before.Object, after.Object, "metadata", subresourceStatus)
}

// ownedFields are the fields that a manager has applied and still owns.
func ownedFields(object *unstructured.Unstructured, by applier) any {
	for entry := range untyped.Items(object, "metadata", "managedFields") {
		if writerOf(entry) == (writer{by.manager, string(metav1.ManagedFieldsOperationApply), by.subresource}) {
			return entry[fieldsV1]
		}
	}
	return nil
}

func metadataOf(object *unstructured.Unstructured) map[string]any {
	return untyped.At[map[string]any](object, "metadata")
}
