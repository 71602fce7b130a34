package change

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestWritersOf(t *testing.T) {
	const image, size = `{"f:spec":{"f:image":{}}}`, `{"f:spec":{"f:storage":{"f:size":{}}}}`
	entry := func(manager string, operation metav1.ManagedFieldsOperationType, fields, subresource string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{
			Manager: manager, Operation: operation, FieldsType: "FieldsV1", FieldsV1: metav1.NewFieldsV1(fields), Subresource: subresource,
		}
	}
	cases := map[string]struct {
		reason  string
		entries []metav1.ManagedFieldsEntry
		want    map[Writer][]string
	}{
		"Nobody":    {reason: "An image that nobody set, the default, belongs to no user."},
		"Ourselves": {reason: "The plugin's own field is no conflict.", entries: []metav1.ManagedFieldsEntry{entry("chroma-plugin", "Apply", image, "")}},
		"Released": {
			reason:  "The field of an earlier plugin must be taken over.",
			entries: []metav1.ManagedFieldsEntry{entry("kubectl-chroma", "Apply", image, "")}, want: map[Writer][]string{User: {"kubectl-chroma"}},
		},
		"Others": {reason: "Who writes other fields does not matter.", entries: []metav1.ManagedFieldsEntry{entry("argocd-controller", "Apply", size, "")}},
		"Subresource": {
			reason: "Who writes the status does not write the spec.", entries: []metav1.ManagedFieldsEntry{entry("crossplane", "Apply", image, "status")},
		},
		"GitOps": {
			reason:  "A controller sets it back.",
			entries: []metav1.ManagedFieldsEntry{entry("argocd-controller", "Update", image, "")}, want: map[Writer][]string{Controller: {"argocd-controller"}},
		},
		"File": {
			reason:  "A file that is applied on the server can be applied again.",
			entries: []metav1.ManagedFieldsEntry{entry("kubectl", "Apply", image, "")}, want: map[Writer][]string{File: {"kubectl"}},
		},
		"ClientFile": {
			reason:  "A file that is applied by the client can be applied again.",
			entries: []metav1.ManagedFieldsEntry{entry("kubectl-client-side-apply", "Update", image, "")},
			want:    map[Writer][]string{File: {"kubectl-client-side-apply"}},
		},
		"User": {
			reason:  "A user edits the field once, not permanently.",
			entries: []metav1.ManagedFieldsEntry{entry("kubectl-edit", "Update", image, "")}, want: map[Writer][]string{User: {"kubectl-edit"}},
		},
		"Before": {
			reason:  "What was there before the first apply is nobody who sets it back.",
			entries: []metav1.ManagedFieldsEntry{entry("before-first-apply", "Update", image, "")}, want: map[Writer][]string{User: {"before-first-apply"}},
		},
		"Lens": {
			reason:  "An edit in Lens is done once too.",
			entries: []metav1.ManagedFieldsEntry{entry("node-fetch", "Update", image, "")}, want: map[Writer][]string{User: {"node-fetch"}},
		},
		"Sorted": {reason: "All are named, in order.",
			entries: []metav1.ManagedFieldsEntry{entry("kustomize-controller", "Apply", image, ""), entry("helm", "Update", image, "")},
			want:    map[Writer][]string{File: {"helm"}, Controller: {"kustomize-controller"}}},
		"Browser": {
			reason: "So is a dashboard.", entries: []metav1.ManagedFieldsEntry{entry("Mozilla", "Update", image, "")}, want: map[Writer][]string{User: {"Mozilla"}},
		},
		"OpenShift": {
			reason: "oc applies files as kubectl does.", entries: []metav1.ManagedFieldsEntry{entry("oc", "Apply", image, "")}, want: map[Writer][]string{File: {"oc"}},
		},
		"Unknown": {
			reason:  "Who is not known may set it back.",
			entries: []metav1.ManagedFieldsEntry{entry("acme-platform", "Update", image, "")}, want: map[Writer][]string{Program: {"acme-platform"}},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			object := &unstructured.Unstructured{Object: map[string]any{}}
			object.SetManagedFields(tc.entries)
			if diff := cmp.Diff(tc.want, WritersOf(object, "spec", "image"), cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("\n%s\nWritersOf(...): -want, +got:\n%s", tc.reason, diff)
			}
		})
	}
}
