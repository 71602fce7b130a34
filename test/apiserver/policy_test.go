//go:build tools

package apiserver

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/package/cluster"
)

// TestComposedObjectsAreNotReplaced asks the policy chroma-objects. An object without Crossplane's annotation would end every
// reconciliation of its Chroma.
//
//nolint:tparallel // The cases take milliseconds.
func TestComposedObjectsAreNotReplaced(t *testing.T) {
	t.Parallel()
	s := start(t)
	s.load(t, "ready")
	manifests, err := cluster.Render(cluster.Parameters{})
	if err != nil {
		t.Fatal(err)
	}
	objects, err := cluster.Objects(manifests.Before)
	if err != nil {
		t.Fatal(err)
	}
	for _, manifest := range objects {
		if manifest.GetName() == "chroma-objects" {
			s.create(t, manifest)
		}
	}
	service := func(name string, change func(*unstructured.Unstructured)) *unstructured.Unstructured {
		object := &unstructured.Unstructured{Object: map[string]any{
			"apiVersion": "v1", "kind": "Service", "spec": map[string]any{"ports": []any{map[string]any{"port": int64(80)}}},
		}}
		object.SetNamespace(namespace)
		object.SetName(name)
		if change != nil {
			change(object)
		}
		return object
	}
	live, err := s.of(service("demo-rw", nil)).Get(t.Context(), "demo-rw", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	live.SetAnnotations(nil)
	live.SetLabels(nil)
	removed := func() error {
		_, err := s.of(live).Update(t.Context(), live.DeepCopy(), metav1.UpdateOptions{DryRun: []string{metav1.DryRunAll}})
		return err
	}
	// The API server takes a moment to follow a new policy.
	for deadline := time.Now().Add(time.Minute); removed() == nil && time.Now().Before(deadline); {
		time.Sleep(100 * time.Millisecond)
	}
	const refusal = "Chroma demo composes Service demo-rw"
	if err := removed(); err == nil || !strings.Contains(err.Error(), refusal) {
		t.Errorf("an update that removes the annotation and the labels: want %q, got %v", refusal, err)
	}
	if err := s.of(live).Delete(t.Context(), "demo-rw", metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	cases := map[string]struct {
		reason  string
		object  *unstructured.Unstructured
		refused bool
	}{
		"Replaced":  {"Crossplane would not recognize it.", service("demo-rw", nil), true},
		"OtherName": {"No Chroma composes it.", service("other", nil), false},
		"OtherKind": {"A reference has a kind.", service("demo-config", nil), false},
		"Annotated": {"Crossplane creates it again, or a backup restores it.", service("demo-rw", func(o *unstructured.Unstructured) {
			o.SetAnnotations(map[string]string{"crossplane.io/composition-resource-name": "service"})
		}), false},
		"Controlled": {"Crossplane ignores it.", service("demo-rw", func(o *unstructured.Unstructured) {
			o.SetOwnerReferences([]metav1.OwnerReference{{APIVersion: "apps/v1", Kind: "Deployment", Name: "a", UID: "1", Controller: new(true)}})
		}), false},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			_, err := s.of(tc.object).Create(t.Context(), tc.object, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}})
			if refused := err != nil && strings.Contains(err.Error(), refusal); refused != tc.refused || !refused && err != nil {
				t.Errorf("\n%s\nwant refused: %t, got %v", tc.reason, tc.refused, err)
			}
		})
	}
}
