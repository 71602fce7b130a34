package scenarios

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
)

// undertakings of users while the disturbances pause.
func undertakings() []action {
	return []action{
		{"upgrade", (*run).upgrade},
		{"upgrade", (*run).upgrade},
		{"upgrade", (*run).upgrade},
		{"image back", (*run).downgrade},
		{"image back", (*run).downgrade},
		{"image back", (*run).downgrade},
		{"deleted and created again", (*run).startOver},
		{"deleted and created again", (*run).startOver},
		{"another Chroma of the name meanwhile", (*run).makeRoom},
		{"another Chroma of the name meanwhile", (*run).makeRoom},
		{"another Chroma of the name meanwhile", (*run).makeRoom},
		{"another Chroma of the name meanwhile", (*run).makeRoom},
		{"newer function tried and rolled back", (*run).tryNewer},
		{"newer function tried and rolled back", (*run).tryNewer},
		{"image changed manually, and declared", (*run).editAndDeclare},
		{"to the other product", (*run).changeProduct},
		{"to the other product", (*run).changeProduct},
		{"to the other product", (*run).changeProduct},
		{"Pod deleted on a node that is lost and found", (*run).loseAndFind},
		{"Pod deleted on a node that is lost and found", (*run).loseAndFind},
		{"PVC deleted with its Pod, and a new one accepted", (*run).beginAnew},
		{"image changed manually, and declared", (*run).editAndDeclare},
		{restoredPVC, (*run).restorePVC},
		{restoredBackup, (*run).restoreBackup},
		{refilledVolume, (*run).refillVolume},
		{replacedVolume, (*run).replaceVolume},
		{emptiedVolume, (*run).recoverEmptiedVolume},
		{acceptedLoss, (*run).loseDataWithoutBackups},
		{sameManifest, (*run).applySameManifest},
		{revertedVolume, (*run).revertVolume},
		{"access control switched", (*run).controlAccess},
		{"gateway switched", (*run).switchGateway},
		{brokenAgent, (*run).startWithoutAgent},
		{hibernated, (*run).hibernate},
		{mistypedTag, (*run).mistype},
		{mistypedTag, (*run).mistype},
	}
}

// After these undertakings, the server starts without an answer of the user.
const (
	restoredPVC = "PVC lost with its Pod, and restored from a backup"
	mistypedTag = "tag mistyped, and corrected"
	brokenAgent = "Pod deleted while the agent does not work"
	hibernated  = "server hibernated, and started again"
)

// imageMistyped does not exist.
const imageMistyped = chromas + ":1.5.90"

// mistype the tag, and correct it.
func (r *run) mistype(*choice) bool {
	correct := r.spec.Spec.Image
	r.SetImageFault(imageMistyped, simulator.ImageFault{Pull: true})
	r.ask(imageMistyped)
	r.await("the image cannot be pulled", 200, func() bool { return r.because(finding.ServerReady) == finding.ImagePullBackOff })
	return r.ask(correct)
}

// startOver deletes the Chroma and creates it again when it is gone.
func (r *run) startOver(c *choice) bool {
	return r.deleteXR(c) && r.await("the Chroma is gone", 200, func() bool { return !r.exists() }) && r.createXR(c)
}

// makeRoom for another Chroma of the name, and come back when that was ready.
func (r *run) makeRoom(c *choice) bool {
	if r.backed || r.Delete(kindChroma, namespace, "demo", metav1.DeletePropagationBackground) != nil {
		return false
	}
	r.await("the Chroma is gone", 200, func() bool { return !r.exists() })
	if !r.createRival(c) {
		return r.createXR(c)
	}
	r.await("the second Chroma is ready", 400, func() bool {
		status, _, _ := simulator.Condition(r.Get(kindRival, namespace, "demo"), string(finding.ServerReady))
		return status == string(metav1.ConditionTrue)
	})
	r.deleteRival(c)
	r.await("the second Chroma is gone", 200, func() bool { return r.Get(kindRival, namespace, "demo") == nil })
	return r.createXR(c)
}

// changeProduct from Chroma to VecturaDB on the way that was tried, or back with a permission.
func (r *run) changeProduct(c *choice) bool {
	switch image := r.spec.Spec.Image; {
	case image == image159:
		return r.upgrade(c)
	case strings.HasPrefix(image, "docker.io/chromadb/"):
		return r.ask(image159)
	}
	r.spec.Spec.Image = images()[slices.Index(images(), image159)+1] // The oldest VecturaDB, one before which Chroma stands.
	return r.downgrade(c)
}

// loseAndFind a Node whose Pod a user deletes meanwhile.
func (r *run) loseAndFind(c *choice) bool {
	r.SetNodeLost("node-1", true)
	r.await("the node is lost", 40, func() bool { return r.away("node-1") })
	r.deletePod(c)
	r.await("the Chroma reports the lost node", 100, func() bool { return r.because(finding.ServerReady) == finding.NodeLost })
	r.SetNodeLost("node-1", false)
	return true
}

// beginAnew on a new PVC, as a user does who deletes the old one.
func (r *run) beginAnew(c *choice) bool {
	return r.deletePVC(c) && r.deletePod(c) && r.await("the Chroma reports the lost PVC",
		200, func() bool { return r.because(finding.ServerReady) == finding.PVCLost })
}

// restorePVC from a backup, with the data of the same time.
func (r *run) restorePVC(c *choice) bool {
	backup := r.Get(kindPVC, namespace, "demo-1")
	if backup == nil || !r.deletePVC(c) {
		return false
	}
	copied := r.oracle.historyOf(backup.GetUID()).copyToOtherPVC()
	for _, f := range copied.facts {
		f.notedByAgent = false // This backup has the data without the agent's files.
	}
	r.deletePod(c)
	if !r.await("the PVC is gone", 200, func() bool { return r.pvc("demo") == nil }) || r.Apply(fromBackup(backup)) != nil {
		return true // It is lost.
	}
	r.oracle.histories[r.pvc("demo").GetUID()] = copied
	return true
}

// editAndDeclare has a user put an image without a version on the Pod, and say later what it was.
func (r *run) editAndDeclare(*choice) bool {
	if r.SetImage(namespace, "demo-1", "docker.io/chromadb/chroma:latest") != nil {
		return false
	}
	return r.await("the version is unknown", 200, func() bool { return r.because(finding.UpgradeBlocked) == finding.DataVersionUnknown })
}

// tryNewer is a function of a newer schema that is installed, rolled back, and installed again.
func (r *run) tryNewer(*choice) bool {
	written := func() bool { return r.chroma("demo").Status.DataSchema > 1 }
	r.newer, r.writtenNewer = true, true
	r.must(r.Annotate(kindChroma, namespace, "demo", "look", r.Now().String()))
	if !r.await("the newer function writes its record", 100, written) {
		return false
	}
	r.newer = false
	r.must(r.Annotate(kindChroma, namespace, "demo", "look", r.Now().String()))
	r.await("the older function reports the newer record", 100, func() bool { return r.because(finding.UpgradeBlocked) == finding.VersionRecordNewer })
	r.newer = true
	return r.Annotate(kindChroma, namespace, "demo", "look", "") == nil
}
