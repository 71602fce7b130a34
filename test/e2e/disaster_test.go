//go:build e2e && linux

package e2e

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/vald/values"
	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/dataset"
)

// TestDisaster loses the namespace of a single node. Then it loses the PVC, with writes that only steps have.
func TestDisaster(t *testing.T) {
	overlap(t)
	c := newSingleNodeVictim(t, "7071", 3, nil)
	c.firstDay()
	c.worstDay()

	c.backUpContinuously()
	c.addRecords()
	c.waitSaved("demo")
	c.losePVC()
}

// TestDisasterWithKills disturbs the restore of a single node behind a gateway.
func TestDisasterWithKills(t *testing.T) {
	c := newSingleNodeVictim(t, "7072", 2, map[string]any{"gateway": map[string]any{"replicas": 1}})
	c.firstDay()
	c.worstDay(c.waitForRepository, c.killAll)
}

// TestMarkOutlastsChroma deletes a single node during its restore. Without the mark, the next Chroma would take the retained PVC for its data.
func TestMarkOutlastsChroma(t *testing.T) {
	c := newSingleNodeVictim(t, "7066", 2, nil)
	// An owner that is gone stays in this list until the garbage collector has decided about the mark.
	waitOwners := func(want ...string) {
		t.Helper()
		c.wait(fmt.Sprint("a mark with the owners ", want), patience, eachSecond(func() (string, bool) {
			owners := c.kubectl("get", "configmap", chroma.RestoreMarkName("demo"), "--ignore-not-found", "-o", "jsonpath={.metadata.ownerReferences[*].kind}")
			return owners, slices.Equal(want, slices.Sorted(strings.FieldsSeq(owners)))
		}))
	}
	c.firstDay()
	c.loseNamespace()
	c.applyFiles()
	agent := c.pauseRestore(0)
	c.isUnfinished()
	waitOwners("Chroma", "PersistentVolumeClaim")
	pvc := c.pvc("demo").UID

	c.kubectl("delete", "chroma", "demo", "--wait=false")
	c.waitState("the deletion of the Pod", patience, eachSecond(func() (string, bool) {
		deleted := c.kubectl("get", "pod", chroma.PodName("demo"), "-o", "jsonpath={.metadata.deletionTimestamp}")
		return "the Pod stays", deleted != ""
	}))
	_ = syscall.Kill(agent, syscall.SIGKILL) // A paused agent would use the whole grace period.
	c.waitState("no Chroma and no Pod", restorePatience, eachSecond(func() (string, bool) {
		left := c.kubectl("get", "chroma/demo", "pod/"+chroma.PodName("demo"), "--ignore-not-found", "-o", "name")
		return left, left == ""
	}))
	waitOwners("PersistentVolumeClaim")
	if seen, is := c.isHalfFilled(); !is {
		t.Fatalf("want a half-filled volume, got %s", seen)
	}

	c.comesBack(c.applyFiles)
	if diff := cmp.Diff(pvc, c.pvc("demo").UID); diff != "" {
		t.Errorf("the PVC: -before, +after:\n%s", diff)
	}
	c.wait("no mark", patience, eachSecond(func() (string, bool) {
		left := c.kubectl("get", "configmap", chroma.RestoreMarkName("demo"), "--ignore-not-found", "-o", "name")
		return left, left == ""
	}))
}

func TestDisasterOfVecturaDB(t *testing.T) {
	c := newSingleNodeVictim(t, "7073", 3, map[string]any{"image": vectura})
	c.firstDay()
	c.worstDay()
	c.worstDay(c.waitForRepository, c.killAll)
}

// TestLostRecords follows the printed commands after a single node has lost records: by accident, and on purpose.
func TestLostRecords(t *testing.T) {
	overlap(t)
	c := newSingleNodeVictim(t, "7074", 2, nil)
	c.firstDay()
	larger, _ := c.shrink()
	stop := c.watchStatus("not Ready during a repair", func(status backupState) bool { return !status.isReady() })
	c.must(c.shell(c.printed(c.showStatus(fine), "kubectl chroma restore")))
	c.hasData()
	stop()
	c.kubectl("delete", "chroma", "restored-"+larger)

	c.waitReason("BackupReady", "BackupSucceeded")
	larger = c.backUp("BackupSucceeded").Snapshot[:8]
	c.dropCollection()
	c.backUp("BackupShrank")
	c.obey(fine, c.showStatus(fine), "backup create")
	c.waitReason("BackupReady", "BackupSucceeded")
	if list := c.shown(fine, "backup", "list", "demo"); strings.Contains(list, larger) {
		t.Errorf("the backup %s stays after its loss is confirmed", larger)
	}

	c.must(c.admin().In("acme", "wiki").DeleteCollection(t.Context(), "plain"))
	delete(c.data, dataset.Place{Tenant: "acme", Database: "wiki", Name: "plain"})
	c.keepsData()
}

// TestDistributedDisaster also loses Postgres and the bucket of the real servers.
func TestDistributedDisaster(t *testing.T) {
	requireChromaImages(t)
	c := newChromaVictim(newDisaster(newScene(t, 0), kindChroma, "demo", "7075"), "rust-frontend-service")
	in := &installation{scene: c.scene, stopPostgres: c.startPostgres(), stopStore: c.startStore()}
	c.files = append(c.files, values.Values(in.prepare(protectedSpec())).
		With("spec.gateway.replicas", 1).
		With("spec.distributed.queryService.replicas", 1).With("spec.distributed.compactionService.replicas", 1))
	c.keepSecrets("tokens", "postgres", "bucket")
	c.backdoor, c.loseServices = chroma.RestoreName("demo"), func() {
		for _, statement := range []string{"DROP DATABASE sysdb (FORCE)", "CREATE DATABASE sysdb OWNER chroma"} {
			_, err := c.query("postgres", statement)
			c.must(err)
		}
		c.inside("", "rm", "-r", in.bucketFolder()+"/"+bucket, in.bucketFolder()+"/../sidecar/"+bucket)
		c.makeBucket()
	}
	c.firstDay()
	c.worstDay()
	c.worstDay(c.waitForRepository, c.killAll)
	c.repairRecords()
	c.dropCollection()
	c.keepsData()
}

// TestDisasterOfNode cuts the power of a Node that has a local volume, and a Pod that restores records.
func TestDisasterOfNode(t *testing.T) {
	c := newSingleNodeVictim(t, "7076", 0, nil)
	c.makeVolumes(2)
	plain := newChromaVictim(&disaster{scene: c.scene, of: kindChroma, target: "plain"}, "plain-rw")
	plain.backdoor = plain.service
	maps.DeleteFunc(plain.data, func(place dataset.Place, _ dataset.Collection) bool { return place.Tenant == "acme" })
	plain.data[dataset.Default("second")] = plain.data[dataset.Default("plain")]
	c.apply(manifest("plain", "1.5.9", nil))
	c.apply(manifest("source", "1.5.9", func(spec map[string]any) { spec["image"] = vectura }))
	c.waitReady("plain", "1.5.9")
	c.waitVecturaDB("source")

	c.addWorkers()
	node, other := cluster.Workers()[0], cluster.Workers()[1]
	c.kubectl("cordon", other)
	c.makeVolumesOf(c.namespace, "1Gi", 1, node)
	c.makeVolumesOf(c.namespace, "1Gi", 1, other)
	c.firstDay()
	volume := c.pvc("demo").Spec.VolumeName
	c.kubectl("patch", "pv", volume, "-p", `{"spec": {"persistentVolumeReclaimPolicy": "Delete"}}`)
	c.must(plain.data.Load(t.Context(), c.via("source-rw", "")))
	c.export("source", c.kubectl("get", "cronjob", "demo-backup", "-o", "jsonpath={..containers[0].image}"))

	output, ended := c.startChromaCommand("restore", "latest", "--of=source", "--into=plain", "--secret=demo-backup")
	plain.pauseRestore(0)
	c.must(c.node.CutPower(t.Context(), node))
	plain.isUnfinished()
	c.kubectl("uncordon", other)
	plain.waitRestored("Restored")
	c.wantData(plain.admin(), plain.data)
	c.must(<-ended)
	t.Log(output())

	c.kubectl("delete", "node", node)
	c.waitReason("ServerReady", "Unschedulable")
	c.refill(volume)
}
