package lifecycle

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/model"
)

const (
	onlyRelease = "ValdRelease/search-prod-green-a"
	onlySet     = "StatefulSet/search-prod-green-a-vald-agent"
)

// oneCluster has one cluster with twelve agents.
func oneCluster(volumes bool) *crossplane {
	vor := object()
	vor.Spec.Infrastructure = vor.Spec.Infrastructure[:1]
	vor.Spec.Infrastructure[0].Clusters = vor.Spec.Infrastructure[0].Clusters[:1]
	vor.Spec.VectorEngine.Vald.Agent.PersistentVolume = &valdv1.PersistentVolume{Enabled: volumes}
	return newCrossplane(vor)
}

// run the function and the provider until nothing changes.
func (c *crossplane) run(t *testing.T) reconcile.Result {
	t.Helper()
	c.settle(t)
	c.provide(nil)
	return c.settle(t)
}

func wantReason(t *testing.T, answer reconcile.Result, kind finding.ConditionType, want finding.Reason) {
	t.Helper()
	if got := model.Condition(answer, kind); got.Finding.Reason != want {
		t.Fatalf("%s: want the reason %q, got %q: %s", kind, want, got.Finding.Reason, got.Message)
	}
}

func (c *crossplane) allowHeld(answer reconcile.Result) {
	ids := model.Condition(answer, finding.UpgradeBlocked).Finding.Facts["ids"]
	c.XR.SetAnnotations(labels.Merge(c.XR.GetAnnotations(), labels.Set{valdv1.AnnotationAllowChange: ids}))
}

func (c *crossplane) onlyVald() map[string]any {
	return installation{resource: model.Sent(c.Objects[c.valds()[0]])}.release().Object
}

func (c *crossplane) set(name, path string, value any) {
	c.Objects[name].Object = values.Values(c.Objects[name].Object).With(path, value)
}

func (c *crossplane) putPVC(size string) *unstructured.Unstructured {
	return c.put(`{apiVersion: v1, kind: PersistentVolumeClaim, status: {capacity: {storage: ` + size + `}},
  metadata: {name: vald-agent-pvc-vald-agent-0, namespace: search-prod, labels: {app: vald-agent}}}`)
}

func withVald(change func(*valdv1.Vald)) func(*crossplane) {
	return edited(func(v *valdv1.ValdOperatorRelease) { change(&v.Spec.VectorEngine.Vald) })
}

func withDimension(dimension int64) func(*crossplane) {
	return withVald(func(v *valdv1.Vald) { v.Agent.NGT.Dimension = dimension })
}

func withMachines(count int64, memory string) func(*crossplane) {
	return edited(func(v *valdv1.ValdOperatorRelease) {
		v.Spec.Infrastructure[0].NodePools["agent"] = valdv1.NodePool{Replicas: count, MachineResource: valdv1.MachineResource{CPU: "8", Memory: memory}}
	})
}

func TestHeldChangeKeepsVald(t *testing.T) {
	for name, tc := range map[string]struct {
		volumes bool
		change  func(*crossplane)
		want    finding.Reason
	}{
		"Dimension": {true, withDimension(3), finding.IndexSettingsChange},
		"Overlay": {
			true, withVald(func(v *valdv1.Vald) { v.Overlay = overlay(`{"spec":{"agent":{"ngt":{"object_type":"uint8"}}}}`) }), finding.IndexSettingsChange,
		},
		"Template": {false, func(c *crossplane) {
			c.Settings.Vald.DefaultTemplate = values.Values{}.With("spec.agent.podManagementPolicy", "Parallel")
		}, finding.RestartLosesVectors},
		"Edges":         {true, withVald(func(v *valdv1.Vald) { v.Agent.NGT.SearchEdgeSize = 50 }), finding.EdgeSizesKept},
		"EdgesInMemory": {false, withVald(func(v *valdv1.Vald) { v.Agent.NGT.CreationEdgeSize = 50 }), finding.EdgeSizesKept},
		"FewerMachines": {true, withMachines(5, "32Gi"), finding.FewerAgents},
		"Resources":     {false, withMachines(6, "64Gi"), finding.RestartLosesVectors},
		"VolumesOn":     {false, withVald(func(v *valdv1.Vald) { v.Agent.PersistentVolume.Enabled = true }), finding.StatefulSetChange},
		"StorageClass":  {true, withVald(func(v *valdv1.Vald) { v.Agent.PersistentVolume.StorageClass = "fast" }), finding.StatefulSetChange},
	} {
		for _, objects := range []bool{false, true} {
			t.Run(fmt.Sprint(name, "/Objects=", objects), func(t *testing.T) {
				c := oneCluster(tc.volumes)
				c.Settings.Vald.DeliverObjects = objects
				c.run(t)
				before := c.onlyVald()
				tc.change(c)
				answer := c.run(t)
				wantReason(t, answer, finding.UpgradeBlocked, tc.want)
				if diff := cmp.Diff(before, c.onlyVald()); diff != "" || !answer.Ready {
					t.Fatalf("want a ready and unchanged Vald, got ready: %t, -before, +after:\n%s", answer.Ready, diff)
				}
				c.annotate(valdv1.AnnotationAllowChange, "other, "+c.status(t).Clusters[0].HeldChange)
				wantReason(t, c.run(t), finding.UpgradeBlocked, finding.NotBlocked)
				if cmp.Equal(before["spec"], c.onlyVald()["spec"]) {
					t.Error("the permission has no effect")
				}
			})
		}
	}
}

func TestPermissionCoversOneChange(t *testing.T) {
	c := oneCluster(false)
	c.run(t)
	withMachines(6, "64Gi")(c)
	c.allowHeld(c.run(t))
	withMachines(6, "1Gi")(c)
	wantReason(t, c.run(t), finding.UpgradeBlocked, finding.RestartLosesVectors)

	withMachines(5, "32Gi")(c)
	c.allowHeld(c.run(t))
	wantReason(t, c.run(t), finding.UpgradeBlocked, finding.NotBlocked)
	withMachines(6, "32Gi")(c)
	wantReason(t, c.run(t), finding.UpgradeBlocked, finding.NotBlocked)
	withMachines(5, "32Gi")(c)
	wantReason(t, c.run(t), finding.UpgradeBlocked, finding.FewerAgents)

	c.annotate(valdv1.AnnotationDisposableData, "true")
	wantReason(t, c.run(t), finding.UpgradeBlocked, finding.NotBlocked)
}

func TestManualDimensionIsUndone(t *testing.T) {
	for name, wanted := range map[string]int64{"Settled": 768, "WhileHeld": 256} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			c.run(t)
			withDimension(wanted)(c)
			c.set(onlyRelease, "spec.agent.ngt.dimension", int64(3))
			c.run(t)
			if got := values.Of(c.onlyVald()).Index().Dimension; got != 768 {
				t.Errorf("want the dimension 768, got %d", got)
			}
		})
	}
}

// TestTakeoverRestartsNoAgent: the Vald Operator and earlier releases have left smaller volumes, and no saves.
func TestTakeoverRestartsNoAgent(t *testing.T) {
	for name, tc := range map[string]struct {
		dimension int64
		held      finding.Reason
		saves     string
	}{
		"Unchanged": {768, "", "1h"},
		"Changed":   {256, finding.IndexSettingsChange, "-1h"},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			c.run(t)
			c.set(onlyRelease, "spec.agent.persistentVolume.size", "15Gi")
			c.set(onlyRelease, "spec."+values.SaveIntervalPath, "-1h")
			c.Objects[onlyRelease].SetOwnerReferences(nil)
			c.clusters.install(c.Objects)
			want := values.Of(c.onlyVald()).With(values.SaveIntervalPath, tc.saves)

			next := oneCluster(true)
			next.Objects = c.Objects
			withDimension(tc.dimension)(next)
			answer := next.run(t)
			wantReason(t, answer, finding.UpgradeBlocked, tc.held)
			wantReason(t, answer, finding.FieldsIgnored, "")
			if diff := cmp.Diff(want, values.Of(next.onlyVald())); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestPVCsRememberIndex(t *testing.T) {
	c := oneCluster(true)
	pvc := c.putPVC("25Gi")
	wantReason(t, c.pass(t), finding.VectorsSaved, finding.IndexNotRecorded)
	wantReason(t, c.run(t), finding.VectorsSaved, finding.SavedRegularly)
	want := map[string]string{
		valdv1.AnnotationDimension: "768", valdv1.AnnotationDistanceType: "l2", valdv1.AnnotationObjectType: "float",
		valdv1.AnnotationCreationEdgeSize: "20", valdv1.AnnotationSearchEdgeSize: "10",
	}
	if diff := cmp.Diff(want, pvc.GetAnnotations()); diff != "" || len(c.Refs) != 1 {
		t.Fatalf("want only the ValdRelease, got %v. The record: -want, +got:\n%s", c.Refs, diff)
	}

	c = oneCluster(true)
	c.Objects[model.Key(pvc)] = pvc
	withDimension(256)(c)
	answer := c.run(t)
	wantReason(t, answer, finding.UpgradeBlocked, finding.PVCHasOtherIndex)
	wantReason(t, answer, finding.WaitingCreateVrs, finding.PVCHasOtherIndex)
	if len(c.Refs) != 0 {
		t.Fatalf("want no resources, got %v", c.Refs)
	}
	c.allowHeld(answer)
	answer = c.run(t)
	wantReason(t, answer, finding.VectorsSaved, finding.PVCHasOtherIndex)
	next := model.Condition(answer, finding.VectorsSaved).Finding.Fixes()[0].Line()
	if diff := cmp.Diff("kubectl delete pvc,pod -l app=vald-agent -n search-prod", next); diff != "" {
		t.Errorf("the next command: -want, +got:\n%s", diff)
	}

	withDimension(768)(c)
	answer = c.run(t)
	wantReason(t, answer, finding.UpgradeBlocked, finding.NotBlocked)
	wantReason(t, answer, finding.VectorsSaved, finding.SavedRegularly)
}

func TestVectorsSaved(t *testing.T) {
	small := withVald(func(v *valdv1.Vald) { v.Overlay = overlay(`{"spec":{"agent":{"persistentVolume":{"size":"15Gi"}}}}`) })
	for name, tc := range map[string]struct {
		change func(*crossplane)
		want   string
	}{
		"Default": {func(*crossplane) {}, "The agents index new vectors every 1h, and save indexed vectors every 1h. A crash loses the rest."},
		"CronJobs": {
			withVald(func(v *valdv1.Vald) { v.Indexer = valdv1.Indexer{IndexSchedule: "@hourly", SaveSchedule: "@daily"} }),
			`The agents index new vectors on the schedule "@hourly", and save indexed vectors on the schedule "@daily". A crash loses the rest.`,
		},
		"Suspended": {
			withVald(func(v *valdv1.Vald) { v.Indexer = valdv1.Indexer{SaveSuspend: true} }),
			"The agents save only when they stop. A crash loses the vectors since their start.",
		},
		"InMemory": {
			withVald(func(v *valdv1.Vald) { v.Agent.PersistentVolume.Enabled = false }),
			"This Vald keeps its data only in memory. An agent that restarts loses all its vectors.",
		},
		"SmallVolume": {
			small, "The agents request 10308M of memory, but a volume has only 15Gi. Once an index fills half of its volume, saves fail without an error.",
		},
		"EnlargedPVC": {func(c *crossplane) {
			small(c)
			withVald(func(v *valdv1.Vald) { v.Indexer.SaveDuration = "10m" })(c)
			c.putPVC("20Gi")
		}, "The agents index new vectors every 1h, and save indexed vectors every 10m. A crash loses the rest."},
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			tc.change(c)
			if diff := cmp.Diff(tc.want, model.Condition(c.run(t), finding.VectorsSaved).Finding.Text()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestClusterWideObjectsAreRemovedFirst(t *testing.T) {
	for name, then := range map[string]func(*crossplane){
		"Removed":        func(c *crossplane) { c.set(onlyRelease, "status.deployedRelease.manifest", "") },
		"OperatorSilent": func(c *crossplane) { c.Now = c.Now.Add(uninstallPatience + time.Second) },
	} {
		t.Run(name, func(t *testing.T) {
			c := oneCluster(true)
			c.run(t)
			c.set(onlyRelease, "status.deployedRelease.manifest", "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\n")
			c.annotate(valdv1.AnnotationSwitchImmediately, "true")
			c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].Name = "next" })
			c.run(t)
			if old := c.Objects[onlyRelease]; old == nil || values.Of(old.Object).Flag("discoverer.enabled", true) {
				t.Fatalf("want the old ValdRelease with disabled components, got %v", old)
			}
			then(c)
			c.run(t)
			if diff := cmp.Diff([]string{"ValdRelease/search-prod-next"}, c.valds()); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestRenameWithFewerAgentsIsHeld(t *testing.T) {
	c := oneCluster(true)
	c.putPVC("25Gi")
	c.run(t)
	c.annotate(valdv1.AnnotationSwitchImmediately, "true")
	c.edit(func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[0].Clusters[0].Name = "next" })
	withMachines(5, "32Gi")(c)
	answer := c.run(t)
	wantReason(t, answer, finding.UpgradeBlocked, finding.FewerAgents)
	held := c.valds()
	c.allowHeld(answer)
	c.run(t)
	if diff := cmp.Diff([][]string{{onlyRelease}, {"ValdRelease/search-prod-next"}}, [][]string{held, c.valds()}); diff != "" {
		t.Errorf("before and after the permission: -want, +got:\n%s", diff)
	}
}

func TestPVCIsRecordedAfterAgentStarts(t *testing.T) {
	c := oneCluster(true)
	c.clusters.unready["search-prod-green-a"] = true
	c.putPVC("25Gi")
	wantReason(t, c.run(t), finding.VectorsSaved, finding.IndexNotRecorded)
}

func TestEarlierRecordGetsEdgeSizes(t *testing.T) {
	c := oneCluster(true)
	pvc := c.putPVC("25Gi")
	c.run(t)
	want, earlier := pvc.GetAnnotations(), pvc.GetAnnotations()
	delete(earlier, valdv1.AnnotationSearchEdgeSize)
	pvc.SetAnnotations(earlier)
	c.run(t)
	if diff := cmp.Diff(want, pvc.GetAnnotations()); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}

func TestAllowedEdgesAreNotReportedAsApplied(t *testing.T) {
	c := oneCluster(true)
	pvc := c.putPVC("25Gi")
	c.run(t)
	setEdges := func(size int64) { withVald(func(v *valdv1.Vald) { v.Agent.NGT.SearchEdgeSize = size })(c) }
	setEdges(50)
	c.allowHeld(c.run(t))
	answer := c.run(t)
	wantReason(t, answer, finding.UpgradeBlocked, finding.NotBlocked)
	wantReason(t, answer, finding.FieldsIgnored, finding.EdgeSizesKept)

	setEdges(10)
	answer = c.run(t)
	wantReason(t, answer, finding.UpgradeBlocked, finding.NotBlocked)
	wantReason(t, answer, finding.FieldsIgnored, finding.FieldsKnown)

	c = oneCluster(true)
	c.Objects[model.Key(pvc)] = pvc
	setEdges(50)
	wantReason(t, c.run(t), finding.UpgradeBlocked, finding.EdgeSizesKept)
}

func TestInnerProductIsHeldForNewVald(t *testing.T) {
	c := oneCluster(true)
	withVald(func(v *valdv1.Vald) { v.Agent.NGT.DistanceType = "ip" })(c)
	answer := c.run(t)
	wantReason(t, answer, finding.UpgradeBlocked, finding.DistanceIgnored)
	if len(c.Refs) != 0 {
		t.Fatalf("want no resources, got %v", c.Refs)
	}
	c.allowHeld(answer)
	c.run(t)
	c.XR.SetAnnotations(nil)
	answer = c.run(t)
	wantReason(t, answer, finding.UpgradeBlocked, finding.NotBlocked)
	wantReason(t, answer, finding.FieldsIgnored, finding.DistanceIgnored)
}

func TestRemovalWithoutVolumesIsHeld(t *testing.T) {
	deactivate := func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure[2].Active = false }
	remove := func(v *valdv1.ValdOperatorRelease) { v.Spec.Infrastructure = v.Spec.Infrastructure[:2] }
	for name, tc := range map[string]struct {
		volumes, delivered bool
		annotation         string
		change             func(*valdv1.ValdOperatorRelease)
		want               finding.Reason
	}{
		"Deactivated": {change: deactivate, want: finding.RemovalLosesVectors},
		"Removed":     {change: remove, want: finding.RemovalLosesVectors},
		"Delivered":   {change: remove, delivered: true, want: finding.RemovalLosesVectors},
		"Volumes":     {change: deactivate, volumes: true},
		"Disposable":  {change: deactivate, annotation: valdv1.AnnotationDisposableData},
		"Immediately": {change: deactivate, annotation: valdv1.AnnotationSwitchImmediately},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCrossplane(object())
			c.Settings.Vald.DeliverObjects = tc.delivered
			withVald(func(v *valdv1.Vald) { v.Agent.PersistentVolume = &valdv1.PersistentVolume{Enabled: tc.volumes} })(c)
			if tc.annotation != "" {
				c.annotate(tc.annotation, "true")
			}
			c.run(t)
			c.edit(tc.change)
			wantReason(t, c.run(t), finding.UpgradeBlocked, tc.want)
			if tc.want != "" {
				c.clusters.unready["search-prod-green-a"] = true // That makes no switch of it.
				wantReason(t, c.run(t), finding.UpgradeBlocked, tc.want)
				var ids []string
				for _, cluster := range c.status(t).Clusters {
					ids = append(ids, cluster.HeldChange)
				}
				if len(c.valds()) != 4 {
					t.Fatalf("want all Valds until the permission, got %v", c.valds())
				}
				c.annotate(valdv1.AnnotationAllowChange, strings.Join(ids, ","))
				wantReason(t, c.run(t), finding.UpgradeBlocked, finding.NotBlocked)
			}
			if len(c.valds()) != 2 {
				t.Errorf("want two Valds, got %v", c.valds())
			}
		})
	}
}
