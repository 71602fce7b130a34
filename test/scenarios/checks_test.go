package scenarios

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/test/support/faults"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// TestChecksAllow verifies that the checks accept each start after a user's mistake, without an excuse.
func TestChecksAllow(t *testing.T) {
	skip.Below(t, level.All)
	for name, tc := range map[string]struct {
		reason string
		story  func(*run)
	}{
		"DeclaredWhileNextVersionIsAsked": {
			"The record has the declared version and the one in the Pod, which the agent refuses.", func(r *run) {
				r.create(chromas + ":1.5.7")
				r.did(r.clonePVC(nil))
				r.did(r.ask(preview3))
				r.did(r.acceptPVC(nil))
				r.reach(func() bool { return r.pod("demo") != nil })
				r.declareAs("chroma:1.5.9")
				r.reach(func() bool { return refusedByAgent(r) })
				r.did(r.ask(image159))
			},
		},
		"DeclaredWhileOlderVersionIsAsked": {
			"The PVC names 1.5.8, which never opened the data, when another Chroma is deleted. The volume shows 1.5.9.", func(r *run) {
				r.create(image159)
				r.did(r.ask("ghcr.io/vecturadb/vecturadb:1.0.0-preview.2"))
				r.rival(image159, chroma.PVCRetain)
				r.did(r.clonePVC(nil))
				r.did(r.ask(chromas + ":1.5.8"))
				r.did(r.acceptPVC(nil))
				r.reach(func() bool { return r.pod("demo") != nil })
				r.declareAs("vecturadb:1.0.0-preview.2")
				r.reach(func() bool { return r.pvc("demo").GetAnnotations()[chroma.AnnotationDataAhead] != "" })
				r.did(r.deleteRival(nil))
				r.did(r.ask(preview3))
				r.Advance(time.Minute)
			},
		},
		"DeclaredForImageThatNeverStarted": {
			"The agent refuses the server, and says what opened the data.", func(r *run) {
				r.create(image159)
				r.did(r.clonePVC(nil))
				r.did(r.ask(image141))
				r.did(r.acceptPVC(nil))
				r.reach(func() bool { return r.pod("demo") != nil })
				r.must(r.SetImage(namespace, "demo-1", preview3))
				r.reach(func() bool { return !strings.HasPrefix(r.incident(), "record-") && r.incident() != "" })
				r.declareAs("vecturadb:1.0.0-preview.3")
				r.reach(func() bool { return refusedByAgent(r) })
				r.did(r.ask(image159))
			},
		},
		"DeclaredWhileLastVersionStartsOnClone": {
			"After an allowed downgrade, preview.2 opened the data last. The agent lets it continue.", func(r *run) {
				r.create(preview3)
				r.did(r.downgrade(nil))
				r.Advance(3 * time.Minute)
				r.annotate("demo", chroma.AnnotationAllowDowngrade, "")
				r.annotate("demo", chroma.AnnotationAllowFormatDowngrade, "")
				r.did(r.clonePVC(nil))
				r.did(r.acceptPVC(nil))
				r.reach(func() bool { return r.pod("demo") != nil })
				r.declareAs("chroma:1.5.9")
				r.Advance(time.Minute)
			},
		},
		"DeclaredBeforeOlderStatusIsRestored": {
			"The restored status is older than the incident. The PVC already has the declared version.", func(r *run) {
				r.create(image141)
				r.savedStatus = r.xr("demo")
				r.must(r.SetImage(namespace, "demo-1", "busybox:1"))
				r.Advance(time.Minute)
				r.declareAs("chroma:1.4.1")
				r.did(r.restoreStatus(&choice{rand.New(rand.NewPCG(1, 1))}))
				r.CrashCrossplane(5, false) // After the version record, before the status.
				r.Advance(time.Minute)
			},
		},
		"ReadyOnlyInRestoredPod": {
			"In the snapshot, the Pod of 1.5.8 is ready, but the record does not say so yet.", func(r *run) {
				r.create(image159)
				r.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
				r.did(r.ask(image158))
				r.reach(func() bool {
					return r.running("demo") == image158 && readyContainer(r.Get(kindPod, namespace, "demo-1")).image == image158
				})
				snapshot := r.snapshot()
				r.did(r.ask(image159))
				r.Advance(time.Minute)
				r.SetImageFault(image158, simulator.ImageFault{Pull: true})
				r.restoreObjects(snapshot)
				r.did(r.ask(chromas + ":1.0.20"))
				r.did(r.deletePod(nil))
				r.Advance(time.Minute)
				r.SetImageFault(image158, simulator.ImageFault{})
			},
		},
		"VersionFoundAfterRestoredCluster": {
			"The snapshot has 1.5.7. The agent finds 1.5.9 on the volume, and VecturaDB may open data of 1.5.9.", func(r *run) {
				r.create(chromas + ":1.5.7")
				r.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
				snapshot := r.snapshot()
				r.did(r.ask(image159))
				r.Advance(3 * time.Minute)
				r.restoreObjects(snapshot)
				r.did(r.deletePod(nil))
				r.Advance(3 * time.Minute)
				r.did(r.ask("ghcr.io/vecturadb/vecturadb:1.0.0-preview.2"))
			},
		},
		"DeclaredBeforeSnapshotOfUnopenedPVC": {
			"A user declared what the edited image runs. It opens the data only after the cluster is restored.", func(r *run) {
				r.setAgent("Disabled")
				r.SetImageFault(chromas+":1.5.7", simulator.ImageFault{Pull: true})
				r.SetImageFault("busybox:1", simulator.ImageFault{Pull: true})
				r.create(chromas + ":1.5.7")
				r.must(r.SetImage(namespace, "demo-1", "busybox:1"))
				r.declareAs("chroma:1.5.9")
				r.reach(func() bool { return r.incident() == "" })
				r.restoreObjects(r.snapshot())
				r.SetImageFault("busybox:1", simulator.ImageFault{})
				r.Advance(10 * time.Minute)
				r.did(r.ask(image159))
			},
		},
		"VersionOnlyOnVolumeAfterRestoredCluster": {
			"In the snapshot, the Pod of Chroma 1.5.7 does not exist yet. Only the volume shows that 1.5.7 was ready.", func(r *run) {
				r.create(chromas + ":1.2.2")
				r.did(r.ask(chromas + ":1.5.7"))
				r.reach(func() bool { return r.pod("demo").DeletionTimestamp != nil })
				snapshot := r.snapshot()
				r.Advance(3 * time.Minute)
				r.restoreObjects(snapshot)
				r.Refuse(&faults.Refusal{Actor: simulator.ActorCrossplane, Kind: "Pod", Code: 403, Message: "exceeded quota"})
				r.reach(func() bool { return r.because(finding.ServerReady) == finding.PodRefused })
				r.AcceptAll()
				r.did(r.ask(preview3))
				r.Advance(3 * time.Minute)
			},
		},
		"RestoredPVCWithVersionThatNeverStarted": {
			"The API server refuses the Pod of Chroma 1.4.1. The agent shows that only VecturaDB opened the data.", func(r *run) {
				r.spec.Spec.PriorityClassName = absentClass
				r.create(image141)
				r.did(r.ask(preview3))
				r.Advance(time.Minute)
				r.did(r.restorePVC(nil))
				r.spec.Spec.PriorityClassName = ""
				r.recreate(preview3, 0)
				r.annotate("demo", chroma.AnnotationAllowDowngrade, chroma.AnnotationTrue)
				r.annotate("demo", chroma.AnnotationAllowFormatDowngrade, "1.0.0-preview.2")
				r.did(r.ask("ghcr.io/vecturadb/vecturadb:1.0.0-preview.2"))
				r.Advance(time.Minute)
			},
		},
		"PodCreatedWhileCacheHasEarlierPVC": {
			"An old cache still has the deleted PVC. Without the agent, nobody can see that the new one has no version record.", func(r *run) {
				r.setAgent("Disabled")
				replaceUnseenPVC(r)
			},
		},
		"VersionFoundAfterCacheHadEarlierPVC": {
			"The new PVC has no version record, but the agent finds 1.5.7 on the volume.", replaceUnseenPVC,
		},
		"PodCreatedAgainOnAnotherPVC": {
			"An old cache still has the deleted Pod. The agent writes the versions of the old PVC to the new one.", func(r *run) {
				r.create(image159)
				r.FreezeCaches(kindPod)
				r.did(r.deletePVC(nil))
				r.did(r.deletePod(nil))
				r.reach(func() bool { return r.pvc("demo") == nil })
				r.must(r.Apply(foreign(handedOver(), nil)))
				r.oracle.noteForeignData(r.pvc("demo").GetUID(), compatibility.Version{})
				r.reach(func() bool { return r.pod("demo") != nil })
				r.heal(nil)
				r.did(r.acceptPVC(nil))
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRun(t, 1, realFunction)
			if found := r.live(tc.story); len(found) > 0 {
				t.Errorf("%s\n%s", tc.reason, found)
			}
			if used := r.excuses(); len(used) > 0 {
				t.Errorf("%s\nthe function needs the excuses %v", tc.reason, used)
			}
		})
	}
}

// replaceUnseenPVC while Crossplane's cache still has the earlier one.
func replaceUnseenPVC(r *run) {
	r.create(chromas + ":1.5.7")
	r.FreezeCaches(kindPVC)
	r.did(r.clonePVC(nil))
	r.did(r.restorePVC(nil))
	r.reach(func() bool { return r.pod("demo") != nil && started(r.pod("demo")) })
	r.heal(nil)
	r.did(r.acceptPVC(nil))
}

func (r *run) incident() string { return r.chroma("demo").Status.DataVersionUnknownIncident }

func (r *run) declareAs(version string) {
	r.reach(func() bool { return r.incident() != "" })
	r.annotate("demo", chroma.AnnotationDeclaredDataVersion, version+"/"+r.incident())
}

func refusedByAgent(r *run) bool {
	volume := r.chroma("demo").Status.Volume
	return volume != nil && volume.State == chroma.VolumeRefused
}
