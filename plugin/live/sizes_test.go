package live

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestSizesFollowGrowth(t *testing.T) {
	const (
		fixed    = "spec: {storage: {size: 10G}, resources: {limits: {memory: 2Gi}}}"
		ceilings = "spec: {storage: {size: 10G, maxSize: 100Gi}, resources: {limits: {memory: 2Gi}}, maxMemory: 8Gi}"
	)
	grown := func(sizes string) string { return ", status: {sizes: {" + sizes + "}}" }
	cases := map[string]struct {
		chroma string
		// want are the present volume, the largest volume, and the memory limit.
		want []string
	}{
		"NoStorage":       {"spec: {}", []string{"0", "0", ""}},
		"Fixed":           {fixed, []string{"10G", "10G", "2Gi"}},
		"NotGrown":        {ceilings, []string{"10G", "100Gi", "2Gi"}},
		"Grown":           {ceilings + grown("storage: 40Gi, memory: 4Gi"), []string{"40Gi", "100Gi", "4Gi"}},
		"SpecRaised":      {ceilings + grown("storage: 1Gi, memory: 1Gi"), []string{"10G", "100Gi", "2Gi"}},
		"CeilingsLowered": {ceilings + grown("storage: 200Gi, memory: 16Gi"), []string{"200Gi", "200Gi", "8Gi"}},
		"CeilingsRemoved": {fixed + grown("storage: 40Gi, memory: 4Gi"), []string{"40Gi", "40Gi", "4Gi"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			of := &chroma.Chroma{}
			if err := yaml.UnmarshalStrict([]byte("{"+tc.chroma+"}"), of); err != nil {
				t.Fatal(err)
			}
			present, largest := VolumeSizes(of)
			got := []string{present.String(), largest.String(), ""}
			if resources := GrownResources(of); resources != nil {
				got[2] = resources.Limits.Memory().String()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
