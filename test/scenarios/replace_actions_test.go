package scenarios

import (
	"fmt"
	"time"

	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
)

const (
	replacedVolume = "volume replaced from a backup"
	emptiedVolume  = "volume emptied, and restored"
	acceptedLoss   = "volume without backups emptied, and the loss accepted"
	sameManifest   = "Chroma and PVC deleted, and the same manifest applied"
)

// saveData makes a backup, and lets the agent work, which a restore needs.
func (r *run) saveData() {
	pvc := r.pvc("demo").GetUID()
	r.SetImageFault(agentImage, simulator.ImageFault{})
	r.setAgent("Enabled")
	r.BackUp(pvc, "demo")
	r.oracle.backup = r.oracle.historyOf(pvc).copyDataOnly()
}

func (r *run) lastRestore() chroma.RestoreStatus {
	return ptr.Deref(r.chroma("demo").Status.Restore, chroma.RestoreStatus{})
}

// request a restore, and say whether the function has accepted it.
func (r *run) request(fields string) bool {
	id := r.chroma("demo").Status.NextRestoreID
	err := r.Annotate(kindChroma, namespace, "demo", chroma.AnnotationRestore, fmt.Sprintf(`{"id":%q,%s}`, id, fields))
	return err == nil && r.await("the request is accepted", 500, func() bool { return r.lastRestore().ID == id })
}

const latestBackup = `"of":"demo","snapshot":"latest","repositorySecret":"demo-backup"`

func (r *run) requestReplacement() bool {
	return r.request(fmt.Sprintf(`%s,"replace":true,"lostPVC":%q`, latestBackup, r.chroma("demo").Status.PVCUID))
}

// giveUpVolume does what restore --replace does after its question.
func (r *run) giveUpVolume() bool {
	r.oracle.accepted[r.chroma("demo").Status.PVCUID] = true
	hasPVC := r.pvc("demo") != nil
	if !r.requestReplacement() {
		return false
	}
	if pod := r.pod("demo"); pod != nil {
		r.oracle.givenUp[pod.GetUID()] = true
	}
	return !hasPVC || r.deletePVC(nil)
}

func (r *run) emptyVolume() {
	pvc := r.pvc("demo").GetUID()
	r.EmptyVolume(pvc)
	h := r.oracle.historyOf(pvc)
	h.openings, h.fromBackup, h.emptied = 0, true, true // The backup has the same history.
	h.dataForgotten = false
	if pod := r.pod("demo"); pod != nil {
		r.oracle.givenUp[pod.GetUID()] = true
	}
}

// isRestored says whether the last restore has ended with the data of the backup on the volume.
func (r *run) isRestored() bool {
	last, pvc := r.lastRestore(), r.pvc("demo")
	return last.Phase == chroma.RestoreSucceeded && !last.AwaitsBackup() && pvc != nil && pvc.DeletionTimestamp == nil &&
		r.Volume(pvc.UID) != nil && r.Volume(pvc.UID).Restored
}

// killDuringRestore kills Crossplane or the Pod a few times, and then waits for the end of the restore.
func (r *run) killDuringRestore(c *choice) bool {
	for range c.between(0, 3) {
		r.within(c.between(1, 30), r.isRestored)
		if c.coin() {
			r.deletePod(c)
		} else {
			r.CrashCrossplane(c.between(1, 10), c.coin())
		}
	}
	r.await("the restore has ended", 1000, r.isRestored)
	r.CrashCrossplane(0, false)
	return true
}

// settleWithBackups waits until the Pod has the spec, and the function has seen its server ready.
func (r *run) settleWithBackups(c *choice) bool {
	r.SetImageFault(agentImage, simulator.ImageFault{})
	r.setAgent("Enabled")
	if r.spec.Spec.Backup == nil {
		r.switchBackup(c)
	}
	r.spec.Spec.Backup.RestoreIfNew = new(c.coin())
	r.applySpec()
	r.Advance(3 * time.Minute)
	return r.isSettled() && isAsWanted(r.Get(kindPod, namespace, "demo-1"), &r.spec.Spec, r.spec.Spec.Image)
}

func (r *run) isSettled() bool {
	return r.serves(r.spec.Spec.Image) && r.hasAgent() && r.chroma("demo").Status.PVCUID == string(r.pvc("demo").UID)
}

func (r *run) replaceVolume(c *choice) bool {
	if !r.isSettled() {
		return false
	}
	r.saveData()
	return r.giveUpVolume() && r.killDuringRestore(c)
}

func (r *run) recoverEmptiedVolume(c *choice) bool {
	defer func() { // The next Chroma of the sequence begins without the backup.
		r.spec.Spec.Backup.RestoreIfNew = new(false)
		r.applySpec()
	}()
	if !r.settleWithBackups(c) {
		return true
	}
	r.saveData()
	r.emptyVolume()
	if !*r.spec.Spec.Backup.RestoreIfNew {
		r.await("the data is missing", 500, func() bool { return r.because(finding.ServerReady) == finding.DataMissing })
		r.giveUpVolume()
	}
	return r.killDuringRestore(c)
}

// acceptLoss does what volume accept --new does on an emptied volume.
func (r *run) acceptLoss() bool {
	h := r.oracle.historyOf(r.pvc("demo").UID)
	h.emptied, h.fromBackup, h.facts = false, false, nil // The volume begins a new history.
	return r.request(`"cancel":true`)
}

// loseDataWithoutBackups is rule 12 for a Chroma without spec.backup.
func (r *run) loseDataWithoutBackups(c *choice) bool {
	if !r.settleWithBackups(c) {
		return true
	}
	r.spec.Spec.Backup = nil
	r.applySpec()
	if r.Advance(3 * time.Minute); !r.isSettled() {
		return true
	}
	r.emptyVolume()
	r.await("the data is missing", 500, func() bool { return r.because(finding.ServerReady) == finding.DataMissing })
	r.acceptLoss()
	return true
}

// applySameManifest is rule 12 for the default of restoreOnCreate. The first new Chroma can be deleted during its restore.
func (r *run) applySameManifest(c *choice) bool {
	defer func() { // The next Chroma of the sequence begins without the backup.
		r.spec.Spec.Backup.RestoreIfNew = new(false)
		r.applySpec()
	}()
	if !r.settleWithBackups(c) {
		return true
	}
	r.saveData()
	r.spec.Spec.Backup.RestoreIfNew, r.spec.Spec.Storage.Source = nil, nil
	if !r.deleteXR(c) || !r.deletePVC(c) || !r.await("the Chroma and its PVC are gone", 200, func() bool { return !r.exists() && r.pvc("demo") == nil }) {
		return true
	}
	if r.createXR(c); c.coin() {
		r.within(c.between(1, 60), r.isRestored)
		r.startOver(c)
	}
	opened := func() bool { return r.pvc("demo") != nil && len(r.Volume(r.pvc("demo").UID).Running()) > 0 }
	if r.await("the server runs", 1000, opened) && !r.Volume(r.pvc("demo").UID).Restored {
		r.oracle.violatef(ruleBackupFirst, "the new Chroma lacks its latest backup")
	}
	return true
}
