package setup

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestTakeoverRemovesOnlyInstaller(t *testing.T) {
	const (
		manifest = `{"f:metadata":{"f:labels":{"f:app.kubernetes.io/name":{}}},"f:spec":{}}`
		label    = `{"f:metadata":{"f:labels":{"f:app.kubernetes.io/name":{}}}}`
		selector = `{"f:spec":{"f:matchLabels":{"f:app.kubernetes.io/name":{}}}}`
	)
	type entries = []metav1.ManagedFieldsEntry
	entry := func(manager, fields string) metav1.ManagedFieldsEntry {
		return metav1.ManagedFieldsEntry{Manager: manager, FieldsV1: metav1.NewFieldsV1(fields)}
	}
	cases := map[string]struct {
		reason     string
		have, want entries
	}{
		"Alone": {"An empty list would change nothing.", entries{entry("kubectl-chroma", manifest)}, entries{entry("function-chroma-takeover", label)}},
		"Helm":  {"Helm removes only its own fields.", entries{entry("kubectl", manifest), entry("helm", manifest)}, entries{entry("helm", manifest)}},
		"Edit": {
			"A manual edit is no installation.",
			entries{entry("kubectl-client-side-apply", manifest), entry("kubectl-edit", selector)}, entries{entry("kubectl-edit", selector)},
		},
	}
	for name, tc := range cases {
		if diff := cmp.Diff(tc.want, withoutKubectl(tc.have)); diff != "" {
			t.Errorf("%s: %s\nwithoutKubectl(...): -want, +got:\n%s", name, tc.reason, diff)
		}
	}
}
