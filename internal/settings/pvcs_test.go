package settings

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

func TestPVCs(t *testing.T) {
	const fields = "{accessMode: ReadWriteOncePod, providerConfigRef: {kind: ProviderConfig, name: local}}"
	set := PVCs{AccessMode: corev1.ReadWriteOncePod, ProviderConfig: ProviderConfig{Kind: "ProviderConfig", Name: "local"}}
	for input, tc := range map[string]struct {
		want    PVCs
		refusal string
	}{
		"pvcs: " + fields: {want: set},
		"pvcs: {}": {
			want: PVCs{AccessMode: corev1.ReadWriteOnce, ProviderConfig: ProviderConfig{Kind: "ClusterProviderConfig", Name: "default"}},
		},
		"pvcs: {accessMode: ReadWriteMany}": {refusal: "pvcs.accessMode: Unsupported value"},
		"claims: " + fields:                 {refusal: `unknown field "claims"`},
	} {
		var content map[string]any
		if err := yaml.Unmarshal([]byte(input), &content); err != nil {
			t.Fatal(err)
		}
		got, err := Parse(content, Environment{})
		if (err != nil) != (tc.refusal != "") || err != nil && !strings.Contains(err.Error(), tc.refusal) {
			t.Errorf("%s: want the refusal %q, got %v", input, tc.refusal, err)
		}
		if diff := cmp.Diff(tc.want, got.PVCs); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", input, diff)
		}
	}
}
