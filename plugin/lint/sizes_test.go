package lint

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestLimitsAndCeilings(t *testing.T) {
	const limit, unlimited = "resources: {limits: {memory: 2Gi}}", "NoMemoryLimit spec.resources"
	const size, memory = "CeilingTooLow spec.storage.maxSize", "CeilingTooLow spec.maxMemory"
	limitRange := func(namespace, item string) string {
		return chromaWith("resources: {}") + "---\napiVersion: v1\nkind: LimitRange\n" +
			"metadata: {name: limits, namespace: " + namespace + "}\nspec: {limits: [{" + item + "}]}\n"
	}
	cases := map[string]struct {
		file string
		want []string
	}{
		"Limit":          {chromaWith(limit), nil},
		"NoResources":    {chromaWith("resources: {}"), []string{unlimited}},
		"OnlyRequest":    {chromaWith("resources: {requests: {memory: 2Gi}}"), []string{unlimited}},
		"Default":        {limitRange("default", "type: Container, default: {memory: 1Gi}"), nil},
		"OnlyMax":        {limitRange("default", "type: Container, max: {cpu: 2, memory: 4Gi}"), nil},
		"OnlyMin":        {limitRange("default", "type: Container, min: {cpu: 1m}"), []string{unlimited}},
		"AboveMax":       {strings.Replace(limitRange("default", "type: Container, max: {memory: 1Gi}"), "resources: {}", limit, 1), []string{"PodRefused "}},
		"DefaultOfCPU":   {limitRange("default", "type: Container, default: {cpu: 1}"), []string{unlimited}},
		"OtherNamespace": {limitRange("other", "type: Container, default: {memory: 1Gi}"), []string{unlimited}},
		"AtCeilings":     {chromaWith(limit + ", maxMemory: 2048Mi, storage: {size: 1Gi, maxSize: 1Gi}"), nil},
		"LowCeilings":    {chromaWith(limit + ", maxMemory: 2G, storage: {size: 10Gi, maxSize: 5Gi}"), []string{size, memory}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var got []string
			for _, found := range lintOf(t, tc.file) {
				got = append(got, found.Reason+" "+found.Field)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
