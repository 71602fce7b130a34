package store

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// mergeWithoutManager merges as kubectl apply does without the server: what the same manager applied last says which fields to
// remove. Maps are merged by key, lists as a whole.
func (s *Store) mergeWithoutManager(r Request) *unstructured.Unstructured {
	if r.Verb != VerbApply || r.Before == nil {
		return r.Object
	}
	var last map[string]any
	if intent := s.records[r.Key].applied[applier{r.Manager, r.Subresource}].intent; intent != nil {
		last = partOf(intent, r.Subresource).Object
	}
	after := Copy(r.Before)
	overlay(after.Object, last, r.Object.Object)
	return after
}

// overlay sets the fields of an intent, and removes those that only the last intent has.
func overlay(live, last, intent map[string]any) {
	for field, value := range last {
		if _, kept := intent[field]; kept {
			continue
		}
		existing, _ := live[field].(map[string]any)
		owned, _ := value.(map[string]any)
		overlay(existing, owned, nil)
		if len(existing) == 0 {
			delete(live, field)
		}
	}
	for field, value := range intent {
		existing, _ := live[field].(map[string]any)
		wanted, isMap := value.(map[string]any)
		if existing == nil || !isMap {
			live[field] = value
			continue
		}
		owned, _ := last[field].(map[string]any)
		overlay(existing, owned, wanted)
	}
}
