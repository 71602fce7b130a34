package nodeloss

import (
	"os"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

// Each case changes the manifest of the guide.
func TestFindingsNameEachSetting(t *testing.T) {
	page, err := os.ReadFile("../../../docs/guides/distributed.md")
	if err != nil {
		t.Fatal(err)
	}
	guide := strings.TrimPrefix(strings.Split(string(page), "```")[1], "yaml")
	const frontend = "frontend: {replicas: 2}"
	onNodes := func(names string) string {
		return "sysdb: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: " +
			"[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [" + names + "]}]}]}}}}"
	}
	for name, tc := range map[string]struct{ from, to, want string }{
		"Guide":      {},
		"Single":     {"replicas: 2", "replicas: 1", "logService.replicas queryService.replicas compactionService.replicas"},
		"Stopped":    {"replicas: 2", "replicas: 0", ""},
		"OtherLabel": {"app: query-service", "app: other", "queryService.affinity"},
		"Gateway":    {"spec:", "spec:\n  gateway: {replicas: 1}", "spec.gateway.replicas"},
		"Selector":   {frontend, "sysdb: {nodeSelector: {kubernetes.io/hostname: a}}", "sysdb.nodeSelector"},
		"OneNode":    {frontend, onNodes("a"), "sysdb.affinity.nodeAffinity"},
		"TwoNodes":   {frontend, onNodes("a, b"), ""},
		"AllTaints":  {frontend, "sysdb: {tolerations: [{key: a}, {operator: Exists}]}", "sysdb.tolerations[1]"},
		"Briefly":    {frontend, "sysdb: {tolerations: [{operator: Exists, effect: NoExecute, tolerationSeconds: 9}]}", ""},
		"Background": {frontend, "workQueue: {nodeSelector: {kubernetes.io/hostname: a}}", ""},
	} {
		t.Run(name, func(t *testing.T) {
			var object chroma.Chroma
			if err := yaml.UnmarshalStrict([]byte(strings.ReplaceAll(guide, tc.from, tc.to)), &object); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, found := range Findings(object.Spec) {
				got = append(got, strings.TrimPrefix(strings.Fields(found.Detail)[0], "spec.distributed."))
			}
			if diff := cmp.Diff(tc.want, strings.Join(got, " ")); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
