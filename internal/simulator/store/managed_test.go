package store

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/structpb"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/managedfields"
	"pgregory.net/rapid"

	"github.com/function-chroma/function-chroma/internal/untyped"
)

// Each merge equals that of the whole unstructured objects, and each message equals a new one.
func TestShortcutsChangeNoResult(t *testing.T) {
	unordered := cmpopts.SortSlices(func(a, b any) bool {
		x, y := writerOf(a.(map[string]any)), writerOf(b.(map[string]any))
		return x.manager+x.operation+x.subresource < y.manager+y.operation+y.subresource
	})
	withoutTimes := cmpopts.IgnoreMapEntries(func(key string, _ any) bool { return key == "time" })
	rapid.Check(t, func(t *rapid.T) {
		key := Key{GVK: Kind("example.org/v1", "Thing"), Name: "a"}
		var s *Store
		s = New(Config{Now: func() time.Time { return time.Unix(1, 0) }, Managed: func(r Request) bool {
			if r.Before == nil {
				return true
			}
			r.Object = Copy(r.Object)
			want, got := mergeWhole(r), checked(s.mergeWithManager(r))
			if diff := cmp.Diff(want, got, unordered, withoutTimes); diff != "" {
				t.Fatalf("merge: -want, +got:\n%s", diff)
			}
			return true
		}})
		live := checked(s.Apply(key.Object(drawContent(t)), Options{Manager: "one"}))
		for range 4 {
			by := Options{
				Manager:     rapid.SampledFrom([]string{"one", "two"}).Draw(t, "manager"),
				Subresource: rapid.SampledFrom([]string{"", subresourceStatus}).Draw(t, "subresource"),
			}
			sent := key.Object(drawContent(t))
			if rapid.Bool().Draw(t, "apply") {
				live = checked(s.Apply(sent, by))
			} else {
				sent.Object["metadata"] = metadataOf(live.DeepCopy())
				live = checked(s.Update(sent, by))
			}
			want, got := checked(structpb.NewStruct(live.Object)), checked(s.Message(live))
			if !untyped.Same(want.AsMap(), got.AsMap()) {
				t.Fatalf("message: -want, +got:\n%s", cmp.Diff(want, got, protocmp.Transform()))
			}
		}
	})
}

func drawContent(t *rapid.T) map[string]any {
	word := rapid.SampledFrom([]string{"a", "b", "c"})
	part := rapid.MapOfN(word, word.AsAny(), 1, 2)
	status := part.Draw(t, "status")
	status["conditions"] = []any{map[string]any{"type": word.Draw(t, "type"), "reason": word.Draw(t, "reason")}}
	return map[string]any{"spec": part.Draw(t, "spec"), "status": status}
}

var wholeTypes = checked(newCustomTypes())

func mergeWhole(r Request) runtime.Object {
	kind := r.Key.GVK
	fields := checked(managedfields.NewDefaultCRDFieldManager(
		wholeTypes, asIs{}, asIs{}, asIs{}, kind, kind.GroupVersion(), r.Subresource, nil))
	if r.Verb == VerbApply {
		return checked(fields.Apply(r.Before.DeepCopy(), r.Object.DeepCopy(), r.Manager, true))
	}
	return checked(fields.Update(r.Before.DeepCopy(), r.Object.DeepCopy(), r.Manager))
}

func checked[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
