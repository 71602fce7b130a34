package status

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestGrowthShowsSizesWithCeilings(t *testing.T) {
	const both = "spec: {storage: {size: 10Gi, maxSize: 100Gi}, resources: {limits: {memory: 2Gi}}, maxMemory: 8Gi}"
	cases := map[string]struct{ chroma, want string }{
		"NoCeiling":  {"spec: {storage: {size: 10Gi}}, status: {sizes: {storage: 20Gi}}", ""},
		"OnlyVolume": {"spec: {storage: {size: 10Gi, maxSize: 100Gi}}", "volume 10Gi of at most 100Gi"},
		"Grown": {
			both + ", status: {sizes: {storage: 40Gi, memory: 4Gi}}",
			"volume 40Gi of at most 100Gi, memory 4Gi of at most 8Gi",
		},
		"SpecRaised": {
			both + ", status: {sizes: {storage: 5Gi, memory: 1Gi}}",
			"volume 10Gi of at most 100Gi, memory 2Gi of at most 8Gi",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			of, p := &chroma.Chroma{}, printer{out: &strings.Builder{}}
			if err := yaml.UnmarshalStrict([]byte("{"+tc.chroma+"}"), of); err != nil {
				t.Fatal(err)
			}
			p.growth(growthOf(of))
			if diff := cmp.Diff(tc.want, strings.TrimSpace(strings.TrimPrefix(p.out.String(), "  Growth"))); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
