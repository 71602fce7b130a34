package scenarios

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/test/support/faults"
)

// historyOf a PVC. The methods in this file write the events of the cluster into the histories.
func (o *oracle) historyOf(pvc types.UID) *history {
	if o.histories[pvc] == nil {
		o.histories[pvc] = &history{}
	}
	return o.histories[pvc]
}

// noteRequest of a user, when the function is called with it.
func (o *oracle) noteRequest() {
	if o.seen.cachedPVC == nil {
		return
	}
	h := o.historyOf(o.seen.cachedPVC.GetUID())
	for _, f := range slices.Backward(h.facts) {
		if f.kind != factRequested {
			break
		}
		if f.requester == o.seen.xr {
			if f.container.image == o.seen.image && maps.Equal(f.permissions, o.seen.permissions) {
				return
			}
			break
		}
	}
	version, _ := versionOf(o.seen.image)
	h.add(&fact{
		kind: factRequested, at: o.w.Now(), version: version, container: container{image: o.seen.image}, requester: o.seen.xr, permissions: o.seen.permissions,
	})
}

// noteFailedReconciliation, which has not written the function's status. If it has found a Pod refused, the function cannot tell that an
// earlier Pod ran and vanished since the last status.
func (o *oracle) noteFailedReconciliation(r *simulator.Reconciliation) {
	if len(r.Writes) == 0 {
		return
	}
	if !slices.ContainsFunc(r.Writes, func(w simulator.Write) bool { return w.Key.GVK == kindPod && apierrors.IsForbidden(w.Err) }) {
		return
	}
	for _, h := range o.histories {
		last := h.lastOpened()
		if last != nil && last.byFunction && !o.composedPods[last.container.pod].reconciled && o.w.Store().ByUID(last.container.pod) == nil {
			last.versionIn = places{missing: excuseStartUnseen}
		}
	}
}

// noteCache of PVCs when the function is called. A Chroma that lacks a fact and sees an older PVC overwrites the fact.
func (o *oracle) noteCache() {
	if o.seen.cachedPVC == nil {
		return
	}
	stale := o.seen.isStale(kindPVC)
	o.historyOf(o.seen.cachedPVC.GetUID()).eachPlaces(func(p *places) {
		p.behindCache = p.behindCache && stale
		if p.behindCache && !p.status {
			p.pvc, p.behindCache, p.missing = false, false, excuseEditBehindCache
		}
	})
}

// noteDeclaration of a version, if it names the incident that the Chroma shows.
func (o *oracle) noteDeclaration(c store.Change) {
	value := c.After.GetAnnotations()[chroma.AnnotationDeclaredDataVersion]
	text, incident, _ := strings.Cut(value, "/")
	if incident == "" || value == c.Before.GetAnnotations()[chroma.AnnotationDeclaredDataVersion] ||
		incident != untyped.Text(c.After, "status", "dataVersionUnknownIncident") {
		return
	}
	product, number, named := strings.Cut(text, ":")
	if !named {
		product, number = string(chroma.ProductChroma), text
	}
	version, err := compatibility.ParseVersion(chroma.Product(product), number)
	o.w.must(err)
	// A PVC from a backup has the incident of the PVC that the Chroma still names.
	pvcs := []types.UID{pvcOf(c.After)}
	if pvc := o.w.Get(kindPVC, namespace, "demo-1"); pvc != nil && pvc.GetUID() != pvcs[0] {
		pvcs = append(pvcs, pvc.GetUID())
	}
	for _, pvc := range pvcs {
		h := o.historyOf(pvc)
		o.noteUnreportedOpenings(h, incident)
		h.eachPlaces(func(p *places) { p.declared = true })
		h.add(&fact{kind: factDeclared, at: o.w.Now(), version: version, container: containerOf(o.w.Get(kindPod, namespace, "demo-1"))})
	}
}

// noteUnreportedOpenings of Pods that started while the record was lost, and are gone. The record gets the version of
// such a Pod from its agent's report. If the incident is still open, only the volume knows it.
func (o *oracle) noteUnreportedOpenings(h *history, incident string) {
	for _, f := range h.facts {
		if f.kind == factOpened && f.byFunction && f.notedByAgent && !f.readinessIn.anywhere() &&
			o.composedPods[f.container.pod].lostRecord == incident && o.w.Store().ByUID(f.container.pod) == nil {
			f.versionIn = places{missing: excuseRecordLost}
		}
	}
}

// noteChroma notes what a write to a Chroma means for the histories.
func (o *oracle) noteChroma(c store.Change) {
	if c.Before == nil {
		return
	}
	byUser := c.Actor == simulator.ActorUser
	if byUser && c.After != nil {
		o.noteDeclaration(c)
	}
	isClaim := untyped.Text(c.Before, "spec", "resourceRef", "name") != ""
	if pvc := pvcOf(c.Before); pvc != "" && !isClaim && (c.After == nil || pvcOf(c.After) != pvc || byUser && c.Subresource == "status") {
		o.historyOf(pvc).loseStatus()
	}
}

// notePVC notes what a write to a PVC means for its history.
func (o *oracle) notePVC(c store.Change) {
	if c.Before == nil || c.After == nil {
		return
	}
	h := o.historyOf(c.After.GetUID())
	erased := func(key string) bool {
		return c.Actor == simulator.ActorUser && c.Before.GetAnnotations()[key] != "" && c.After.GetAnnotations()[key] == ""
	}
	switch {
	case c.Actor == simulator.ActorProvider:
		o.noteProvider(h, c.After)
	case erased(chroma.AnnotationDataVersions):
		h.loseAnnotations()
	case erased(chroma.AnnotationRecoveryImage):
		for _, f := range h.facts {
			f.readyAsRequested = false
		}
	}
}

// noteProvider moves the facts from the Object to the PVC, if the provider has nothing left to write.
func (o *oracle) noteProvider(h *history, pvc *unstructured.Unstructured) {
	if !slices.ContainsFunc(h.facts, func(f *fact) bool {
		return f.versionIn.object && !f.versionIn.pvc || f.readinessIn.object && !f.readinessIn.pvc
	}) {
		return
	}
	manifest := o.recordManifest(pvc.GetUID())
	if manifest == nil {
		return
	}
	written := pvc.GetAnnotations()
	for key, value := range manifest.GetAnnotations() {
		if written[key] != value {
			return
		}
	}
	stale := slices.Contains(o.w.FrozenCaches(), kindPVC)
	h.eachPlaces(func(p *places) {
		if p.object && !p.pvc {
			p.pvc, p.behindCache = true, stale && p.missing != excuseRecordLost
		}
	})
}

// recordManifest is what provider-kubernetes has to write to a PVC, nil without an Object that can do so.
func (o *oracle) recordManifest(pvc types.UID) *unstructured.Unstructured {
	object := o.w.Get(simulatorKindObject(), namespace, chroma.LedgerObjectName("demo"))
	if object == nil || object.GetDeletionTimestamp() != nil || !controlledBy(object, o.seen.xr) || protocol.Manifest(object).GetUID() != pvc {
		return nil
	}
	return protocol.Manifest(object)
}

// noteReconciliation that ended without an error. The status must now have what the function saw of the PVC and of the Pod.
func (o *oracle) noteReconciliation(r *simulator.Reconciliation) {
	composite := o.w.Store().Peek(r.Composite)
	if composite == nil || o.observations[composite.GetUID()] == nil {
		return
	}
	o.recall(composite)
	for _, composed := range o.composedPods {
		composed.reconciled = true
	}
	pvc := o.w.Get(kindPVC, namespace, "demo-1")
	_, reason, _ := simulator.Condition(composite, string(finding.ServerReady))
	if pvc == nil || o.seen.cachedPVC == nil || o.seen.cachedPVC.GetUID() != pvc.GetUID() || pvcOf(composite) != pvc.GetUID() ||
		reason == string(finding.WaitingForPredecessor) {
		return
	}
	h := o.historyOf(pvc.GetUID())
	h.eachPlaces(func(p *places) { p.status = p.status || p.pvc && !p.behindCache })
	if pod := o.seen.cachedPod; pod != nil && (metav1.GetControllerOf(pod) == nil || controlledBy(pod, o.seen.xr)) {
		o.noteObservedPod(h, pod)
	}
	refused := slices.ContainsFunc(r.Writes, func(w simulator.Write) bool { return w.Err != nil })
	if !refused && o.recordManifest(pvc.GetUID()) != nil {
		h.eachPlaces(func(p *places) { p.object = p.status })
		o.noteProvider(h, pvc)
	}
}

// noteObservedPod shows its image, its readiness, and the agent's report of the earlier versions.
func (o *oracle) noteObservedPod(h *history, pod *unstructured.Unstructured) {
	last := h.lastOpened()
	if last == nil || last.container != containerOf(pod) {
		return
	}
	last.versionIn.status = last.versionIn.status || !last.byFunction
	if last.ready && readyContainer(pod) == last.container {
		last.readinessIn.status = true
		last.readyAsRequested = last.readyAsRequested || last.container.image == o.seen.image
	}
	if !last.notedByAgent || readyContainer(pod) != last.container {
		return
	}
	reported := false
	for _, f := range h.facts {
		if f.notedByAgent && f != last && !f.versionIn.status {
			f.versionIn.status, reported = true, true
		}
	}
	if reported {
		o.checkRecords()
	}
}

// noteReadiness of a server, when the kubelet reports it.
func (o *oracle) noteReadiness(pod *unstructured.Unstructured) {
	ready := readyContainer(pod)
	for _, h := range o.histories {
		if last := h.lastOpened(); last != nil && ready.pod != "" && last.container == ready && h.openings > 0 {
			last.ready = true
		}
	}
}

// A composedPod is a Pod as Crossplane wrote it.
type composedPod struct {
	*fact

	// pvc that the function saw when it chose the image.
	pvc types.UID
	// staleCache says that Crossplane's cache of Pods or of PVCs was stale.
	staleCache bool
	// needsBackup says that the server must not start on an empty volume.
	needsBackup bool
	// lostRecord is the incident of a lost record that the Chroma showed when the Pod was written, or empty.
	lostRecord string
}

// noteComposedPod of a Pod. A webhook may have rewritten its image, so the annotation says what the function asked for.
func (o *oracle) noteComposedPod(pod *unstructured.Unstructured) {
	seen, image := o.seen.read(), pod.GetAnnotations()[chroma.AnnotationWantedImage]
	version, _ := versionOf(image)
	composed := &composedPod{
		fact: &fact{
			kind: factComposed, at: o.w.Now(), version: version, container: container{pod.GetUID(), image}, permissions: seen.permissions,
			versionIn: places{status: true, pvc: true}, // Rule 3 demands this of every Pod.
		},
		staleCache: seen.isStale(kindPod) || seen.isStale(kindPVC),
		// Before the first backup, restoreOnCreate must start empty.
		needsBackup: seen.chroma.Spec.Storage.Source != nil && seen.chroma.Status.Image == "" ||
			seen.chroma.Status.Restore.LacksData() && (seen.chroma.Status.Restore.ID != chroma.RestoreOnCreate || o.backup != nil),
	}
	if seen.pvc != nil {
		composed.pvc = seen.pvc.GetUID()
	}
	if incident := seen.chroma.Status.DataVersionUnknownIncident; strings.HasPrefix(incident, "record-") {
		composed.lostRecord = incident
	}
	// If the function keeps a Pod that is gone before the write, Crossplane creates the Pod again.
	if kept := o.composedPods[seen.pod.pod]; kept != nil && kept.container.image == image {
		composed.pvc, composed.permissions, composed.versionIn = kept.pvc, kept.permissions, kept.versionIn
	}
	o.composedPods[pod.GetUID()] = composed
	o.historyOf(composed.pvc).add(composed.fact)
}

// noteEdit of the image in a Pod.
func (o *oracle) noteEdit(c store.Change) {
	edited := containerOf(c.After)
	if composed := o.composedPods[edited.pod]; composed != nil && c.Before != nil && edited != containerOf(c.Before) {
		version, _ := versionOf(edited.image)
		h := o.historyOf(composed.pvc)
		h.edits = append(h.edits, fact{at: o.w.Now(), version: version})
	}
}

// noteOpenings of a volume, and check each start that the function chose. It says whether there were any.
func (o *oracle) noteOpenings(pvc types.UID, volume *faults.Volume) bool {
	h := o.historyOf(pvc)
	if volume.Restored && !h.fromBackup {
		h.facts, h.fromBackup = append(o.backup.copyToOtherPVC().facts, h.facts...), true
	}
	opened := h.openings < len(volume.Openings)
	for ; h.openings < len(volume.Openings); h.openings++ {
		opening := volume.Openings[h.openings]
		started := container{opening.Pod, opening.Image}
		if last := h.lastOpened(); last == nil || last.container != started || h.openings == 0 { // A restart changes nothing.
			o.noteOpening(pvc, volume, started)
		}
	}
	return opened
}

func (o *oracle) noteOpening(pvc types.UID, volume *faults.Volume, started container) {
	h, composed, pod := o.historyOf(pvc), o.composedPods[started.pod], o.w.Store().ByUID(started.pod)
	version, _ := versionOf(started.image)
	opened := &fact{
		kind: factOpened, at: o.w.Now(), version: version, container: started,
		versionIn: places{missing: excuseEditUnrecorded}, readinessIn: places{missing: excuseReadinessUnrecorded},
		// The same image from a manual edit is the user's choice. The same version from a mirror is still the function's choice.
		byFunction: composed != nil && sameVersion(composed.container.image, started.image) && composedImage(pod),
	}
	if opened.byFunction {
		opened.notedByAgent = objects.AgentOf(decode[corev1.Pod](o.w.t, pod)) != nil
		opened.versionIn = composed.versionIn
		if composed.pvc != pvc {
			opened.versionIn = places{missing: excusePVCReplaced}
		}
		o.checkBackup(pvc, volume, composed)
		o.checkStart(pvc, composed, opened.notedByAgent)
	}
	if last := h.lastOpened(); !opened.byFunction && composed != nil && (last == nil || last.container.pod != started.pod) {
		composed.mistakenForEdit = pod != nil && objects.AgentOf(decode[corev1.Pod](o.w.t, pod)) != nil
	}
	h.add(opened)
	// A user can declare the version of an image before its container starts.
	for _, f := range h.facts {
		if f.kind == factDeclared && f.container == started {
			h.add(&fact{kind: factDeclared, at: f.at, version: f.version})
		}
	}
}

// noteForeignData on a PVC that a user created. The PVC's annotations name the version, unless it is zero.
func (o *oracle) noteForeignData(pvc types.UID, version compatibility.Version) {
	in := places{pvc: !version.IsZero(), missing: excuseRecordLost}
	o.historyOf(pvc).add(&fact{kind: factOpened, at: o.w.Now(), version: version, ready: true, versionIn: in, readinessIn: in})
}

// saveFacts returns copies of all facts, for a snapshot of the cluster.
func (o *oracle) saveFacts() map[*fact]fact {
	saved := map[*fact]fact{}
	for _, h := range o.histories {
		for _, f := range h.facts {
			saved[f] = *f
		}
	}
	return saved
}

// noteRestoredCluster: the data keeps its history, but the status and the PVC have only what they had in the snapshot.
func (o *oracle) noteRestoredCluster(saved map[*fact]fact) {
	for _, h := range o.histories {
		h.dataForgotten = len(h.facts) > 0
		for _, f := range h.facts {
			before, existed := saved[f]
			// A first Pod that has yet to start is no server: see TestSnapshotBeforeFirstServerLooksNew.
			h.dataForgotten = h.dataForgotten && (!existed || f.kind == factRequested || f.kind == factComposed)
			if !existed {
				before.versionIn.missing, before.readinessIn.missing = excuseClusterRestored, excuseClusterRestored
				f.recordLost = true
			}
			f.versionIn, f.readinessIn, f.readyAsRequested = before.versionIn, before.readinessIn, before.readyAsRequested
		}
	}
	clear(o.pinned)
	for _, of := range o.w.xrs() {
		if of.Status.PVCUID != "" {
			o.pinned[of.GetUID()] = of.Status.PVCUID
		}
	}
}

// pvcOf a Chroma: the one that its status names.
func pvcOf(of *unstructured.Unstructured) types.UID {
	return types.UID(untyped.Text(of, "status", "pvcUID"))
}

// containerOf the server in the spec of a Pod, zero without a Pod.
func containerOf(pod *unstructured.Unstructured) container {
	if pod == nil {
		return container{}
	}
	for server := range untyped.Items(pod, "spec", "containers") {
		image, _ := server["image"].(string)
		return container{pod.GetUID(), image}
	}
	return container{}
}

// readyContainer of the server, zero if it is not ready. A crashing agent beside it makes only the Pod unready.
func readyContainer(pod *unstructured.Unstructured) container {
	for server := range untyped.Items(pod, "status", "containerStatuses") {
		if image, _ := server["image"].(string); server["ready"] == true {
			return container{pod.GetUID(), image}
		}
		break
	}
	return container{}
}
