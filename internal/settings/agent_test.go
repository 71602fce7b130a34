package settings

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
)

func TestSmallestSizeOfAgentNeedsNoMoreThanItsResources(t *testing.T) {
	type list = map[string]any
	const report = " + 50m/50m 32Mi/32Mi"
	cases := map[string]struct {
		resources list
		// want has the request and the limit of CPU, and those of memory.
		want []string
	}{
		"Default": {want: []string{
			"100m/1 64Mi/256Mi" + report, "100m/500m 64Mi/128Mi" + report, "100m/100m 64Mi/64Mi" + report,
			"80m/80m 48Mi/48Mi + 20m/20m 16Mi/16Mi",
		}},
		"Own": {
			resources: list{"requests": list{"cpu": "1", "memory": "128Mi"}, "limits": list{"memory": "1Gi"}},
			want:      []string{"1/0 128Mi/1Gi" + report, "980m/0 112Mi/1008Mi + 20m/0 16Mi/16Mi"},
		},
		"TooSmallToShare": {resources: list{"limits": list{"memory": "40Mi"}}, want: []string{"0/0 0/40Mi" + report}},
	}
	text := func(of corev1.ResourceRequirements) string {
		return fmt.Sprintf("%s/%s %s/%s", of.Requests.Cpu(), of.Limits.Cpu(), of.Requests.Memory(), of.Limits.Memory())
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			content := list{}
			if tc.resources != nil {
				content["agent"] = list{"resources": tc.resources}
			}
			parsed, err := Parse(content, Environment{})
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, size := range parsed.Agent.Sizes {
				got = append(got, text(size.Watch)+" + "+text(size.Report))
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
