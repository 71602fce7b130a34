package lifecycle

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestNewIDHoldsOnlyInSameCluster(t *testing.T) {
	skip.Below(t, level.Merge)
	// A written is one state of the ValdRelease that the new Object had at any time.
	type written struct {
		Dimension int64
		Volume    string
	}
	for name, tc := range map[string]struct {
		sameCluster, unreachable bool
		change                   func(*crossplane)
		held                     finding.Reason
		want                     map[written]bool
	}{
		"Dimension":    {true, false, withDimension(256), finding.IndexSettingsChange, map[written]bool{{768, "25Gi"}: true}},
		"VolumeSize":   {true, false, withMachines(6, "64Gi"), "", map[written]bool{{768, "25Gi"}: true}},
		"OtherCluster": {false, false, withDimension(256), "", map[written]bool{{256, "25Gi"}: true}},
		"Unreachable":  {true, true, withDimension(256), "", map[written]bool{}},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			c.Settings.Vald.DeliverObjects = true
			c.run(t)
			if tc.sameCluster {
				c.clusters.alias["new"] = "id-green-a"
			}
			c.clusters.unreachable["new"] = tc.unreachable
			c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].ID = "new" })
			tc.change(c)
			got := map[written]bool{}
			for range 4 {
				c.settle(t)
				if object := c.Objects["Object/search-prod-green-a.new"]; object != nil {
					v := values.Of(protocol.Manifest(object).Object)
					got[written{v.Index().Dimension, v.Volume().Size}] = true
				}
				c.provide(nil)
			}
			wantReason(t, c.settle(t), finding.UpgradeBlocked, tc.held)
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
			if waits := c.Objects["Object/lookup-search-prod-green-a.new"] != nil; waits != tc.unreachable {
				t.Errorf("the lookup still exists: want %t, got %t", tc.unreachable, waits)
			}
		})
	}
}
