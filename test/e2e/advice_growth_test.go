//go:build e2e && linux

package e2e

import (
	"fmt"
	"testing"

	"github.com/function-chroma/function-chroma/test/support/dataset"
)

// smallPatient has a disk that fills and grows.
func smallPatient(t *testing.T, port string) *patient {
	t.Helper()
	c := newSingleNodeVictim(t, port, 0, map[string]any{"backup": yearlyBackup()})
	c.provideDisks()
	c.setInFile("spec.storage.size", "240Mi")
	c.setInFile("spec.backup.schedule", dailyLater)
	return admit(c.disaster)
}

// leaveFree is a script that fills the disk in the folder $0, except for a percentage. XFS frees the space of a
// file a moment after it was asked for the free space.
func leaveFree(percent int) string {
	return fmt.Sprintf(`cd "$0"; rm -f filler; stat -f .; sleep 2; fallocate -l $(($(stat -fc '(%%a - %%b * %d / 100) * %%S' .))) filler`, percent)
}

func fillDisk(freePercent int) step {
	return func(p *patient) { p.inside("", "sh", "-ec", leaveFree(freePercent), p.folderOf("demo")) }
}

func loseIndexOnFullDisk(p *patient) {
	p.addCollection("wide", 2000, 3072)
	p.onStoppedVolume(`rm -r "$(dirname "$(ls -S */data_level0.bin | head -1)")"; ` + leaveFree(2))
}

func setCeilingToSize(p *patient) {
	setSpec("storage: {maxSize: " + p.pvc("demo").Spec.Resources.Requests.Storage().String() + "}")(p)
}

func needRecoveryOfExpansions(p *patient) {
	if p.hasKubernetesBefore(32) {
		p.Skip("before 1.32, no PVC has an infeasible expansion") //nolint:forbidigo // The scheduled workflow also has the newest Kubernetes.
	}
}

func forbidExpansion(p *patient) {
	p.kubectl("patch", "storageclass", p.namespace, "-p", `{"allowVolumeExpansion": false}`)
}

// addCustomers gives the server indexes of about 200 MB.
func addCustomers(p *patient) {
	for i := range 70 {
		p.addCollection(fmt.Sprint("customer-", i), 2, 8)
	}
}

// readUntilKilled loads each index.
func readUntilKilled(p *patient) {
	p.wait("a kill", restorePatience, eachSecond(func() (string, bool) {
		_, err := dataset.Read(p.Context(), p.single.admin(), "default_tenant")
		return fmt.Sprint(err), p.chroma("demo").Status.LastKill != nil
	}))
}
