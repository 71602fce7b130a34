package singlenode

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
)

// The effect of a field of the spec on the server's Pod.
type effect struct {
	// Replaces the Pod, because objects.UserHash has the field.
	Replaces bool
	// GoesBack after the API server has refused the Pod, because withPodFields has the field.
	GoesBack bool
}

// An exception to the rule that a field has both effects.
type exception struct {
	effect

	why string
}

// exceptions by the path of a field. A path that ends with a dot also covers the fields that are added below it.
func exceptions() map[string]exception {
	other := func(what string) exception { return exception{why: "it changes " + what + ", and not the Pod"} }
	backups, atNextStart := other("the Pods of the backups"), exception{why: "it waits for the next start of the server"}
	staysClosed := exception{effect{Replaces: true}, "the last spec that was ready may have left the server open"}
	staysBackedUp := exception{effect{Replaces: true}, "the backups must continue as the user wants them"}
	return map[string]exception{
		"mode":         {why: "it cannot change"},
		"distributed.": {why: "a single node has none"},
		"hibernate":    {why: "it decides whether there is a Pod"},
		"image":        {effect{GoesBack: true}, "the hash gets the image that may run as an argument"},
		"product":      {effect{GoesBack: true}, "it only names the product of the image"},
		"podMetadata.": {effect{GoesBack: true}, "labels and annotations change on the running Pod"},

		"service.": other("the Service"), "gateway.": other("the gateway"), "access.allowFrom": other("the NetworkPolicy"),
		"pvcDeletionPolicy": other("the PVC"), "storage.size": other("the PVC"), "storage.storageClass": other("the PVC"),
		"storage.metadata.": other("the PVC"), "storage.source.": other("what fills a new volume"),
		"backup.restoreOnCreate": other("what fills a new volume"),
		"backup.schedule":        backups, "backup.timeZone": backups, "backup.keep.": backups, "backup.serviceAccountName": backups,
		"backup.podMetadata.": backups, "backup.resources.": backups, "backup.skipReadBack": backups,
		"backup.continuous.": {why: "only its presence changes the Pod, and its fields change the Pod that saves the steps"},

		"storage.maxSize": other("how far the PVC grows"), "maxMemory": other("how far the limit in resources grows"),
		"storage.keepLog": atNextStart, "storage.tuning": atNextStart,

		"access.tokensSecret.name": staysClosed, "access.limitedTokensSecret.name": staysClosed, "access.tlsSecret.name": staysClosed,
		"access.clients": staysClosed, "access.allowAnonymous": {why: "it only ends the effect of a removed list of clients"},
		"backup.repositorySecret.name": staysBackedUp,
	}
}

// TestEachFieldReplacesThePod finds a new field that would leave a running Pod unchanged, or keep a refused Pod from going back.
func TestEachFieldReplacesThePod(t *testing.T) {
	unused := exceptions()
	eachField(reflect.TypeFor[chroma.ChromaSpec](), nil, "", func(path string, indexes []int) {
		want := exception{Replaces: true, GoesBack: true}
		for name, excepted := range exceptions() {
			if name == path || strings.HasSuffix(name, ".") && strings.HasPrefix(path, name) {
				want = excepted
				delete(unused, name)
			}
		}
		var before, after chroma.ChromaSpec
		fieldAt(&before, indexes) // Both get the parents of the field, so that only the field differs.
		fill(fieldAt(&after, indexes), 0)
		back := withPodFields(chroma.ChromaSpec{}, after)
		got := effect{
			Replaces: objects.UserHash(&before, "") != objects.UserHash(&after, ""),
			GoesBack: reflect.DeepEqual(fieldAt(&back, indexes).Interface(), fieldAt(&after, indexes).Interface()),
		}
		if diff := cmp.Diff(want.effect, got); diff != "" {
			t.Errorf("spec.%s: add it to UserHash and withPodFields, or say in exceptions why not: -want, +got:\n%s", path, diff)
		}
	})
	for name := range unused {
		t.Errorf("the exception %s names no field", name)
	}
}

// eachField below a type of our API. A type of Kubernetes counts as one field.
func eachField(of reflect.Type, indexes []int, path string, visit func(path string, indexes []int)) {
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	if of.Kind() != reflect.Struct || of.PkgPath() != reflect.TypeFor[chroma.ChromaSpec]().PkgPath() {
		visit(strings.TrimPrefix(path, "."), indexes)
		return
	}
	for i := range of.NumField() {
		name, _, _ := strings.Cut(of.Field(i).Tag.Get("json"), ",")
		if name == "-" { // The API has no such field.
			continue
		}
		eachField(of.Field(i).Type, append(slices.Clip(indexes), i), strings.TrimSuffix(path+"."+name, "."), visit)
	}
}

// fieldAt some indexes of a spec. It creates the missing parents.
func fieldAt(spec *chroma.ChromaSpec, indexes []int) reflect.Value {
	field := reflect.ValueOf(spec)
	for _, i := range indexes {
		if field.Kind() == reflect.Pointer {
			if field.IsNil() {
				field.Set(reflect.New(field.Type().Elem()))
			}
			field = field.Elem()
		}
		field = field.Field(i)
	}
	return field
}

// fill a value, so that it is neither empty nor a default. Some types of Kubernetes contain themselves.
func fill(value reflect.Value, depth int) {
	const deepest = 10
	if !value.CanSet() || depth > deepest {
		return
	}
	if value.Type() == reflect.TypeFor[corev1.ResourceList]() {
		value.Set(reflect.ValueOf(corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("7Gi")}))
		return
	}
	switch value.Kind() {
	case reflect.Pointer:
		value.Set(reflect.New(value.Type().Elem()))
		fill(value.Elem(), depth+1)
	case reflect.Struct:
		for _, field := range value.Fields() {
			fill(field, depth+1)
		}
	case reflect.Slice:
		value.Set(reflect.MakeSlice(value.Type(), 1, 1))
		fill(value.Index(0), depth+1)
	case reflect.Map:
		key, element := reflect.New(value.Type().Key()).Elem(), reflect.New(value.Type().Elem()).Elem()
		fill(key, depth+1)
		fill(element, depth+1)
		value.Set(reflect.MakeMap(value.Type()))
		value.SetMapIndex(key, element)
	case reflect.String:
		value.SetString("a")
	case reflect.Bool:
		value.SetBool(true)
	case reflect.Int, reflect.Int32, reflect.Int64:
		value.SetInt(7)
	}
}
