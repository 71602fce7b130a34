package lifecycle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/model"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func firstCommands(of finding.Finding, count int) (lines []string) {
	for _, fix := range of.Fixes()[:count] {
		lines = append(lines, fix.Line())
	}
	return lines
}

func TestAdviceKeepsServingVald(t *testing.T) {
	skip.Below(t, level.Merge)
	const find = "kubectl get pods -A -l app.kubernetes.io/instance="
	for name, tc := range map[string]struct {
		keepsOld    bool
		owner, want string
	}{
		"Renamed": {
			false, `"search-prod-green-a"`,
			"kubectl annotate valdoperatorrelease my-vor -n search-prod --overwrite vald.vdaas.org/switch-immediately=true",
		},
		"BothActive":     {true, `"search-prod-green-a"`, find + "search-prod-green-a"},
		"Foreign":        {false, `"foreign"`, find + "foreign"},
		"OtherNamespace": {false, `"far"; key "meta.helm.sh/release-namespace" must equal "search-prod"`, find + "far"},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			c.run(t)
			c.clusters.frozen = true
			c.put(`{apiVersion: v1, kind: Pod, metadata: {name: foreign, namespace: search-prod,
  labels: {app.kubernetes.io/name: vald, app.kubernetes.io/instance: foreign}}}`)
			c.edit(func(v *valdv1.ValdOperatorRelease) {
				entry := &v.Spec.Infrastructure[0]
				if !tc.keepsOld {
					entry.Clusters = nil
				}
				entry.Clusters = append(entry.Clusters, valdv1.Cluster{Name: "new", ID: "new"})
			})
			c.run(t)
			c.set("ValdRelease/search-prod-new", "status.conditions", []any{map[string]any{
				"type": "ReleaseFailed", "status": "True",
				"message": `exists and cannot be imported: release-name" must equal "new": current value is ` + tc.owner,
			}})
			want := []string{tc.want, "kubectl edit valdoperatorrelease my-vor -n search-prod"}
			if diff := cmp.Diff(want, firstCommands(model.Condition(c.run(t), finding.ValdCompleted).Finding, 2)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestOldIndexIsDeletedBeforeRestore(t *testing.T) {
	c := oneCluster(true)
	c.run(t)
	c.edit(func(v *valdv1.ValdOperatorRelease) {
		v.Spec.Backup, v.Spec.VectorEngine.Vald.Agent.NGT.ObjectType = &chroma.Backup{Schedule: "0 3 * * *"}, "float16"
	})
	want := []string{
		"kubectl chroma backup create vor/my-vor -n search-prod --wait",
		"kubectl chroma allow change vor/my-vor -n search-prod",
		"kubectl delete pvc,pod -l app=vald-agent -n search-prod",
		"kubectl chroma check vor/my-vor -n search-prod",
		"kubectl chroma restore latest --into vor/my-vor -n search-prod --overwrite",
	}
	if diff := cmp.Diff(want, firstCommands(model.Condition(c.run(t), finding.UpgradeBlocked).Finding, 5)); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
