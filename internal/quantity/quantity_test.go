package quantity

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

func TestCheckNamesExtremeQuantity(t *testing.T) {
	cases := map[string]struct{ spec, want string }{
		"Usual":      {`{resources: {requests: {cpu: 500m, memory: "1e9"}, limits: {cpu: 1, memory: 1Ei}}}`, ""},
		"Large":      {`{resources: {limits: {cpu: "1e999999999"}}}`, "spec.resources.limits.cpu"},
		"Small":      {`{backup: {resources: {requests: {cpu: "1E-999999999"}}}}`, "spec.backup.resources.requests.cpu"},
		"Long":       {`{storage: {size: "` + strings.Repeat("1", 65) + `"}}`, "spec.storage.size"},
		"InList":     {`{limits: [{type: Pod, max: {cpu: "1e+100"}}]}`, "spec.limits.max.cpu"},
		"OtherTexts": {`{storage: {storageClass: "1e23456", metadata: {labels: {size: "1e23456", limits: "1e23456"}}}}`, ""},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var spec any
			if err := yaml.Unmarshal([]byte(tc.spec), &spec); err != nil {
				t.Fatal(err)
			}
			got := ""
			if err := Check(spec, "spec"); err != nil {
				got, _, _ = strings.Cut(err.Error(), ":")
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("Check(...): -want field, +got:\n%s", diff)
			}
		})
	}
}
