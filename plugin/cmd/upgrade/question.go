package upgrade

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/release"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/plugin/manifest"
)

// A question is whether an image can run on the data of a Chroma.
type question struct {
	// object in the cluster, or in the file.
	object *unstructured.Unstructured
	// isFile: the object is a file that is yet to be applied.
	isFile bool
	// image wanted. Empty: the one in the spec, or the default.
	image string
	// removed is a JSON merge patch with the fields that the file no longer has.
	removed map[string]any
}

// read the Chroma as it would be with the file, and what the API server says about that file.
func (q question) read(ctx context.Context, client *cluster.Client) (*unstructured.Unstructured, dryRun, error) {
	if !q.isFile {
		return q.object, dryRun{}, nil
	}
	found, err := client.Find(ctx, cluster.Chroma(), q.object.GetNamespace(), q.object.GetName())
	if err != nil {
		return nil, dryRun{}, err
	}
	tried, err := tryFile(ctx, client, q.object, found)
	if err != nil || found == nil {
		return q.object, tried, err
	}
	q.removed = tried.removed
	return found, tried, q.apply(found)
}

// apply what the question asks about to a Chroma or its composite: the image, or the spec of a file and the annotations that
// the function reads. Other fields stay, as they do with kubectl apply.
func (q question) apply(to *unstructured.Unstructured) error {
	changes := &unstructured.Unstructured{Object: map[string]any{}}
	if q.isFile {
		if spec, ok := q.object.Object["spec"].(map[string]any); ok {
			changes.Object["spec"] = runtime.DeepCopyJSON(spec)
		}
		annotations := q.object.GetAnnotations()
		maps.DeleteFunc(annotations, func(key, _ string) bool { return !strings.HasPrefix(key, chroma.Group+"/") })
		changes.SetAnnotations(annotations)
	}
	if q.image != "" {
		if err := unstructured.SetNestedField(changes.Object, q.image, "spec", "image"); err != nil {
			return fmt.Errorf("cannot change the image of %s: %w", to.GetName(), err)
		}
	}
	to.Object = release.Overlay(release.Overlay(to.Object, q.removed), changes.Object)
	return nil
}

// questions about one Chroma, about those in files, or about all. Distributed ones have no image, so only the API
// server checks their files.
func (o *checkOptions) questions(ctx context.Context) (out []question, notes []string, err error) {
	var objects []*unstructured.Unstructured
	isFile := len(o.filenames) > 0
	switch {
	case isFile:
		objects, err = manifest.Chromas(o.factory.Streams.In, o.namespace, o.filenames...)
	case o.name != "":
		object, err := o.client.Get(ctx, cluster.Chroma(), o.namespace, o.name)
		return []question{{object: object, image: o.image}}, nil, err
	default:
		objects, err = o.selection.List(ctx, o.client, o.namespace)
	}
	if !isFile {
		objects, notes = singleNodes(objects, "is not checked")
	}
	for _, object := range objects {
		out = append(out, question{object: object, isFile: isFile, image: o.image})
	}
	return out, notes, err
}
