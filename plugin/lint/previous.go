package lint

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/apis/definition"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
)

// refusedChange compares a Chroma with its manifest in --previous.
func refusedChange(of subject) []manifest.Problem {
	if of.cluster.Previous == nil || of.GroupVersionKind().Group != chroma.Group {
		return nil
	}
	candidates := of.cluster.PreviousOf(of.Object)
	if len(candidates) == 0 {
		return notCompared("", render.NoPrevious)
	}
	earlier := candidates[0]
	differs := func(other manifest.Object) bool { return !untyped.Same(earlier.Object["spec"], other.Object["spec"]) }
	if at := slices.IndexFunc(candidates, differs); at >= 0 {
		return notCompared("", fmt.Sprintf("--previous has this object in %s and in %s. Name only one file.", earlier.Source, candidates[at].Source))
	}
	if !differs(of.Object) {
		return nil
	}
	var before, after chroma.Chroma
	if reconcile.Decode(earlier.Unstructured, &before) != nil || reconcile.Decode(of.Unstructured, &after) != nil {
		return notCompared("", "the earlier manifest is not valid. To see why: kubectl chroma lint "+finding.Quote(earlier.Source))
	}
	problems := changedImmutables(of, earlier)
	switch {
	case isDistributed(earlier) != isDistributed(of.Object):
		return problems
	case isDistributed(of.Object):
		return slices.Concat(problems, refusedCommit(before.Spec.Distributed, &after), movedStores(of.Object, earlier))
	}
	with, _ := of.cluster.Settings(of.Object) // The function has accepted them.
	return slices.Concat(problems, refusedImage(before.Spec, &after, with.Images), shrunkVolume(before.Spec.Storage, after.Spec.Storage))
}

// notCompared warns of what only a cluster knows. It gets the reason of its check.
func notCompared(field, message string) []manifest.Problem {
	return []manifest.Problem{{Field: field, Message: message, Warning: true}}
}

// changedImmutables are the changes that the API server refuses. Its other rules for an update read the status, which a file lacks.
func changedImmutables(of subject, earlier manifest.Object) (problems []manifest.Problem) {
	validator, err := validators[of.cluster.Definition(of.Object)]()
	if err != nil {
		return nil // refusedByAPIServer reports it.
	}
	// A manifest may drop storage.source after the restore, and only the status says that the restore has ended.
	before := render.AsNew(earlier.Unstructured)
	if untyped.At[any](of.Unstructured, "spec", "storage", "source") == nil {
		unstructured.RemoveNestedField(before.Object, "spec", "storage", "source")
	}
	for _, refusal := range validator.Validate(render.AsNew(of.Unstructured).Object, before.Object) {
		if slices.Contains([]string{"spec.mode", "spec.storage.storageClass", "spec.storage.source"}, refusal.Field) {
			problems = append(problems, manifest.Problem{Reason: finding.InvalidObject, Field: refusal.Field, Message: messageOf(refusal)})
		}
	}
	return problems
}

// shrunkVolume only warns, because a smaller size is also the fix after a growth that the StorageClass has refused.
func shrunkVolume(before, after *chroma.Storage) []manifest.Problem {
	if before == nil || after == nil || before.Size == nil || after.Size == nil || after.Size.Cmp(*before.Size) >= 0 {
		return nil
	}
	return []manifest.Problem{{Reason: finding.StorageNotShrunk, Field: "spec.storage.size", Warning: true, Message: fmt.Sprintf(
		"a PVC cannot shrink. If it has %s already, the function refuses %s. Keep the earlier size.", before.Size, after.Size)}}
}

// movedStores only warns, because the function asks the stores themselves: a new address can lead to the same data.
func movedStores(object, earlier manifest.Object) (problems []manifest.Problem) {
	defaults, err := definition.NewDefaults()
	if err != nil {
		return notCompared("", err.Error())
	}
	before, after := earlier.DeepCopy(), object.DeepCopy()
	defaults.Default(before.Object)
	defaults.Default(after.Object)
	for _, field := range []string{"postgres.host", "postgres.port", "postgres.database", "objectStorage.s3.endpoint", "objectStorage.s3.bucket"} {
		field = "spec.distributed." + field
		path := strings.Split(field, ".")
		if !untyped.Same(untyped.At[any](before, path...), untyped.At[any](after, path...)) {
			problems = append(problems, notCompared(field, "this field has changed, and only the cluster knows whether it still leads to the same data"+
				". If not, the function refuses the change. See: kubectl chroma explain "+string(finding.DataChange))...)
		}
	}
	return problems
}
