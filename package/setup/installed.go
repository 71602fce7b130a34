package setup

import (
	"cmp"
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/untyped"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
)

// Installed returns the objects of ours that a cluster has, so that a removal needs no flags of the installation. Like the chart's hook,
// it omits what belongs to the provider. Without a namespace, the installed objects name that of Crossplane.
func Installed(ctx context.Context, client *cluster.Client, namespace string, tell func(string)) (Installation, error) {
	if namespace == "" {
		var err error
		if namespace, err = installedNamespace(ctx, client); err != nil {
			return Installation{}, err
		}
	}
	rendered, err := manifests.Render(manifests.Parameters{Namespace: namespace})
	if err != nil {
		return Installation{}, err
	}
	i, err := New(client, rendered, tell)
	if err != nil {
		return i, err
	}
	if i.Before, err = existing(ctx, client, i.Before); err != nil {
		return i, err
	}
	// The names of the packages depend on the registry and on the claims.
	for _, kind := range []schema.GroupVersionKind{cluster.Function(), packageKind("Configuration")} {
		packages, err := client.List(ctx, kind, "", labelName+"="+manifests.Name)
		if err != nil && !apierrors.IsNotFound(err) {
			return i, err
		}
		i.Before = append(i.Before, packages...)
	}
	i.After, err = existing(ctx, client, i.After)
	return i, err
}

// existing objects of ours, as the cluster has them.
func existing(ctx context.Context, client *cluster.Client, objects []*unstructured.Unstructured) ([]*unstructured.Unstructured, error) {
	var out []*unstructured.Unstructured
	for _, object := range slices.DeleteFunc(objects, Shared) {
		switch found, err := client.Get(ctx, object.GroupVersionKind(), object.GetNamespace(), object.GetName()); {
		case apierrors.IsNotFound(err):
		case err != nil:
			return nil, err
		case isOurs(found):
			out = append(out, found)
		}
	}
	return out, nil
}

// installedNamespace is that of the ServiceAccount for Objects.
func installedNamespace(ctx context.Context, client *cluster.Client) (string, error) {
	kind := schema.GroupVersionKind{Group: "rbac.authorization.k8s.io", Version: "v1", Kind: "ClusterRoleBinding"}
	binding, err := client.Find(ctx, kind, "", manifests.Name+":objects")
	namespace := ""
	for subject := range untyped.Items(binding, "subjects") {
		of, _ := subject["namespace"].(string)
		namespace = cmp.Or(namespace, of)
	}
	return cmp.Or(namespace, manifests.DefaultNamespace), err
}
