//go:build e2e && linux

package e2e

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
)

// TestDistributedObjects applies every object of every version in a dry run, with the permissions of Crossplane.
func TestDistributedObjects(t *testing.T) {
	overlap(t)
	s := newScene(t, 0)
	config := rest.CopyConfig(s.config)
	config.Impersonate = rest.ImpersonationConfig{UserName: "system:serviceaccount:" + crossplaneNamespace + ":crossplane"}
	crossplane, err := dynamic.NewForConfig(config)
	if err != nil {
		t.Fatal(err)
	}
	discovered, err := discovery.NewDiscoveryClientForConfig(s.config)
	if err != nil {
		t.Fatal(err)
	}
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(memory.NewMemCacheClient(discovered))
	force, counted := true, map[string]int{}
	for _, version := range distributed.Versions() {
		values, wrong := chart.Derive("demo", s.namespace, specification(version.Commit), version)
		if !wrong.None() {
			t.Fatal(wrong.Text())
		}
		for _, object := range version.Objects(values) {
			text, err := json.Marshal(object.Manifest)
			if err != nil {
				t.Fatal(err)
			}
			content := &unstructured.Unstructured{}
			if err := content.UnmarshalJSON(text); err != nil {
				t.Fatal(err)
			}
			mapping, err := mapper.RESTMapping(content.GroupVersionKind().GroupKind(), content.GroupVersionKind().Version)
			if err != nil {
				t.Fatal(err)
			}
			var client dynamic.Interface = crossplane
			if object.Kind == chart.KindRoleBinding {
				// A dry run creates no Role, so the API server cannot check the permissions of a RoleBinding.
				client = s.client
			}
			_, err = client.Resource(mapping.Resource).Namespace(s.namespace).Patch(t.Context(), object.Name, types.ApplyPatchType, text,
				metav1.PatchOptions{FieldManager: "apiextensions.crossplane.io/composed/e2e", Force: &force, DryRun: []string{metav1.DryRunAll}})
			if err != nil {
				t.Errorf("%s: the API server refuses %s %s: %v", version.Commit, object.Kind, object.Name, err)
			}
			counted[version.Commit]++
		}
	}
	s.logf("TestDistributedObjects: applied %v", counted)
	if diff := cmp.Diff(map[string]int{"93652ec": 61, "26e51e7": 66, "52ce844": 66}, counted); diff != "" {
		t.Errorf("objects by version: -want, +got:\n%s", diff)
	}
}
