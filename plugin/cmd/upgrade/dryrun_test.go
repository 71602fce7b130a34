package upgrade

import (
	"encoding/json"
	"testing"

	"github.com/google/go-cmp/cmp"
	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestFileRemovesOnlyWhatLastManifestHad(t *testing.T) {
	parse := func(text []byte) *unstructured.Unstructured {
		object := &unstructured.Unstructured{}
		if err := json.Unmarshal(text, &object.Object); err != nil {
			t.Fatal(err)
		}
		return object
	}
	existing := parse([]byte(`{"spec": {"image": "by the plugin", "gateway": {}, "storage": {"size": "1Gi", "history": "1h"}}}`))
	existing.SetAnnotations(map[string]string{
		"by-plugin": "true", "from-git": "true",
		corev1.LastAppliedConfigAnnotation: `{"metadata": {"annotations": {"from-git": "true"}}, ` +
			`"spec": {"gateway": {}, "storage": {"size": "1Gi", "history": "1h"}}}`,
	})
	_, _, patch, err := patchFor(parse([]byte(`{"spec": {"storage": {"size": "2Gi"}}}`)), existing)
	if err != nil {
		t.Fatal(err)
	}
	before, _ := existing.MarshalJSON()
	after, err := jsonpatch.MergePatch(before, patch)
	if err != nil {
		t.Fatal(err)
	}
	want := parse([]byte(`{"metadata": {"annotations": {"from-git": null}}, "spec": {"gateway": null, "storage": {"history": null}}}`))
	if diff := cmp.Diff(want.Object, removedFields(inputOf(existing), inputOf(parse(after)))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
