package store

import (
	"fmt"
	"slices"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Config of a store.
type Config struct {
	// Now is the time of the cluster.
	Now func() time.Time
	// Requested is called before each request to write, and the function that it returns after it.
	Requested func(actor string) (done func())
	// Admission changes or refuses a write. Its error is the answer to the client.
	Admission func(*Request) error
	// Changed is called after each write that changed something.
	Changed func(Change)
	// Managed selects the writes whose fields are recorded in managedFields, which takes most of the time of a write. Nil: all.
	// A store with a selection must have no webhooks.
	Managed func(Request) bool
}

// Store has the objects of one simulated cluster. It is not safe for concurrent use.
type Store struct {
	config   Config
	merger   *merger
	records  map[Key]*record
	versions uint64
	uids     uint64
}

// record is one stored object. The object is never changed in place, so that it can be shared.
type record struct {
	object *unstructured.Unstructured
	// encoded is the last version of the object that a function has received.
	encoded encoding
	// applied is what each manager applied last.
	applied map[applier]applied
}

// New store without objects.
func New(config Config) *Store {
	if config.Requested == nil {
		config.Requested = func(string) func() { return func() {} }
	}
	if config.Admission == nil {
		config.Admission = func(*Request) error { return nil }
	}
	if config.Changed == nil {
		config.Changed = func(Change) {}
	}
	return &Store{config: config, merger: newMerger(), records: map[Key]*record{}}
}

// Peek at an object. It is nil when there is none.
func (s *Store) Peek(key Key) *unstructured.Unstructured {
	if r, found := s.records[key]; found {
		return r.object
	}
	return nil
}

// List the objects of a kind, of one namespace unless it is empty, in order of namespace and name.
func (s *Store) List(kind schema.GroupVersionKind, namespace string) []*unstructured.Unstructured {
	return s.sorted(func(key Key) bool { return key.GVK == kind && (namespace == "" || key.Namespace == namespace) })
}

// All objects, in order of kind, namespace and name.
func (s *Store) All() []*unstructured.Unstructured {
	return s.sorted(func(Key) bool { return true })
}

func (s *Store) sorted(wanted func(Key) bool) []*unstructured.Unstructured {
	var keys []Key
	for key := range s.records {
		if wanted(key) {
			keys = append(keys, key)
		}
	}
	slices.SortFunc(keys, Key.Compare)
	objects := make([]*unstructured.Unstructured, len(keys))
	for i, key := range keys {
		objects[i] = s.records[key].object
	}
	return objects
}

// ByUID finds an object by its identity. It is nil when there is none.
func (s *Store) ByUID(uid types.UID) *unstructured.Unstructured {
	for _, r := range s.records {
		if untyped.Text(r.object, "metadata", "uid") == string(uid) {
			return r.object
		}
	}
	return nil
}

// ActorRestore is who writes when objects are restored.
const ActorRestore = "restore"

// Restore replaces all objects. The new ones keep their identity and status, and get new versions. There is no admission.
func (s *Store) Restore(objects []*unstructured.Unstructured) {
	earlier, all := s.records, s.All()
	s.records = make(map[Key]*record, len(objects))
	changes := make([]Change, 0, len(objects))
	for _, o := range objects {
		restored := o.DeepCopy()
		setDefaults(o, restored) // The API server also sets them in what it reads from etcd.
		restored.SetResourceVersion(s.nextVersion())
		if restored.GetUID() == "" {
			restored.SetUID(s.nextUID())
		}
		key := KeyOf(o)
		s.records[key] = &record{object: restored, applied: map[applier]applied{}}
		change := Change{Actor: ActorRestore, Outcome: OutcomeCreated, Verb: VerbUpdate, Key: key, After: restored}
		if r, found := earlier[key]; found {
			change.Outcome, change.Before = OutcomeUpdated, r.object
		}
		changes = append(changes, change)
	}
	for _, o := range all {
		if key := KeyOf(o); s.records[key] == nil {
			changes = append(changes, Change{Actor: ActorRestore, Outcome: OutcomeRemoved, Verb: VerbDelete, Key: key, Before: o})
		}
	}
	for _, change := range changes {
		s.config.Changed(change)
	}
}

// Version of the newest write.
func (s *Store) Version() string { return strconv.FormatUint(s.versions, 10) }

func (s *Store) nextVersion() string {
	s.versions++
	if s.versions == 999 { // The function recognizes crossplane composition render by this version.
		s.versions++
	}
	return s.Version()
}

// nextUID counts, so that a run can be repeated. It looks like the random ones of Kubernetes.
func (s *Store) nextUID() types.UID {
	s.uids++
	return types.UID(fmt.Sprintf("%08x-0000-4000-8000-%012x", s.uids*2654435761%(1<<32), s.uids))
}

func (s *Store) now() string { return s.config.Now().UTC().Format(time.RFC3339) }
