//go:build e2e && linux

package e2e

import (
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/dataset"
)

// TestGoBackAndReturn replaces the volume of a Chroma without a continuous backup, and follows the printed commands.
func TestGoBackAndReturn(t *testing.T) {
	overlap(t)
	c := newSingleNodeVictim(t, "7068", 3, nil)
	c.setInFile("spec.image", image("1.5.0"))
	c.firstDay()
	plain, backup := dataset.Default("plain"), c.state().Backup
	before, first := maps.Clone(c.data[plain].Records), c.pvc("demo").Spec.VolumeName
	hasRecords := func(want map[string]dataset.Record) {
		clear(c.data[plain].Records)
		maps.Copy(c.data[plain].Records, want)
		c.hasData()
	}
	setVersion := func(version string) {
		c.setInFile("spec.image", image(version))
		c.applyFiles()
	}
	setVersion("1.5.9")
	c.waitReady("demo", "1.5.9")
	c.addRecords()
	after := maps.Clone(c.data[plain].Records)

	t.Log("Go back to the data before the upgrade.")
	goBack := []string{"restore", backup.Snapshot[:8], "--into=demo", "--replace"}
	c.says(c.shown(misused, goBack...), "upgrades the restored data", "is whole")
	setVersion("1.5.0")
	output := c.shown(fine, append(goBack, "--yes")...)
	c.says(output, "The abandoned writes until", "it is now latest")
	c.waitReady("demo", "1.5.0")
	hasRecords(before)

	t.Log("Return to the first volume, and delete the second one.")
	second := c.pvc("demo").Spec.VolumeName
	output = c.obey(refused, output, "volume accept", "--yes", "--timeout=3m")
	setVersion("1.5.9")
	_, next, _ := strings.Cut(output, "To continue")
	c.says(c.obey(fine, next, "volume accept", "--timeout=3m"), "The returned data is now latest")
	c.says(c.kubectl("get", "pv", first), "Retain Bound")
	c.says(c.kubectl("get", "pv", second), "Retain Released")
	c.waitReady("demo", "1.5.9")
	hasRecords(after)
	c.says(c.kubectl(strings.Fields(c.printed(output, "kubectl delete pv"))[1:]...), second, "deleted")

	t.Log("While the Chroma hibernates, latest brings the returned data.")
	c.addRecords()
	c.shown(fine, "hibernate", "demo", "--yes")
	c.waitReason("ServerReady", "Hibernated")
	output = c.obey(fine, c.shown(refused, "restore", "latest", "--into=demo"), "restore", "--yes")
	c.says(output, "cannot save its last writes", "it is now latest")
	if c.pod("demo") != nil {
		t.Error("the server runs after the restore of a hibernated Chroma")
	}
	c.shown(fine, "wake", "demo", "--wait")
	hasRecords(after)
}

// TestFolderNamedAfterPVC has two volumes with one folder, as minikube gives them to two PVCs with one name.
func TestFolderNamedAfterPVC(t *testing.T) {
	overlap(t)
	c := newSingleNodeVictim(t, "7069", 0, map[string]any{"backup": manualBackup()})
	folder := filepath.Join(c.namespace, "demo-1")
	c.makeHostPath(c.unique+"-a", c.namespace, folder)
	admit(c.disaster)
	c.makeHostPath(c.unique+"-b", c.namespace, folder)
	server, replace := c.pod("demo").UID, []string{"restore", "latest", "--into=demo", "--replace", "--yes"}
	c.says(c.shown(refused, replace...), "names the folder after the PVC", "--name demo-restored")
	if c.pod("demo").UID != server {
		t.Error("the refusal has stopped the server")
	}

	t.Log("With an empty folder, the restore works, and advises no deletion.")
	c.whileStopped("demo", func() {
		c.inside("", "find", filepath.Join(c.node.Folder(), "volumes", folder), "-mindepth", "1", "-delete")
	})
	c.waitReason("ServerReady", "DataMissing")
	output := c.shown(fine, replace...)
	if c.says(output, "do not delete PersistentVolume", "it is now latest"); strings.Contains(output, "kubectl patch pv") {
		t.Errorf("the output advises a deletion:\n%s", output)
	}
	c.hasData()
}
