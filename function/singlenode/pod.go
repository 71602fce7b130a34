package singlenode

import (
	"cmp"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/previous"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

// Times to the next reconciliation while a Pod stops: its end is not watched.
const (
	ttlStopping = time.Second
	// ttlStopped in the first seconds: a server without open requests stops within two or three.
	ttlStopped = time.Second / 2
	quickStop  = 5 * time.Second
)

// A podPlan says what becomes of the Pod, and what follows from it.
type podPlan struct {
	// policy Keep keeps the Pod if there is one, Apply creates one with the next image.
	policy protocol.Policy
	// next image to run. Its version is recorded before its Pod exists.
	next *candidate
	// agent of the new Pod. Without an image the Pod has none, and withoutAgent says why.
	agent        agentPlan
	withoutAgent chroma.Retry
	// correct the image of the Pod in place.
	correct bool
	// updateConfig unless a Pod stays.
	updateConfig bool
	// server says whether the server is ready.
	server finding.Finding
	// blocked says which change is refused, other than the image.
	blocked   finding.Finding
	questions map[string]reconcile.Requirement
	ttl       time.Duration
}

func (k known) podPlan() podPlan {
	switch {
	case k.pod == nil && k.hibernates():
		return k.hibernate()
	case k.pod == nil:
		return k.start()
	case k.pod.GetDeletionTimestamp() != nil:
		return k.waitForEnd()
	case k.deletedBefore():
		return k.waitForDeletion()
	case k.volume.state != volumeUsable, k.record.Newer():
		return k.keepWithoutVolume()
	case k.hibernates():
		return k.hibernate()
	case ended(k.pod), refused(k.pod), k.agentTrouble() != "":
		return k.replaceEnded()
	case k.outdated() && k.refused.Attempts == 0:
		return k.replace()
	}
	return k.keep()
}

// waitForDeletion of a Pod that Crossplane was told to delete. After a minute, only the user can delete it.
func (k known) waitForDeletion() podPlan {
	if k.lasts(finding.PodTerminating) || k.Condition(finding.ServerReady).Reason == string(finding.PVCInUse) {
		return podPlan{policy: protocol.Delete, server: finding.New(finding.PVCInUse, nil).On("Pod", k.pod.GetName()), ttl: ttlLater}
	}
	return podPlan{policy: protocol.Delete, server: finding.New(finding.PodTerminating, nil), ttl: ttlStopping}
}

// deletedBefore says whether Crossplane was told to delete the Pod. An answer that shows it alive can be out of date:
// keeping the Pod would then create it again. A Pod that still exists after a minute was never deleted, and is adopted if its image is allowed.
func (k known) deletedBefore() bool {
	return k.Observed[chroma.RolePod] == nil && metav1.GetControllerOf(k.pod) != nil &&
		(!k.lasts(finding.PodTerminating) || !k.judge(imageOf(k.pod), k.record).allowed())
}

// outdated says whether the user wants another Pod, or a manual edit changed the image. A new version of the function alone
// replaces no Pod.
func (k known) outdated() bool {
	return k.edit.manual || k.pod.GetAnnotations()[chroma.AnnotationUserHash] != objects.UserHash(&k.chroma.Spec, k.wanted.image)
}

// keep the Pod.
func (k known) keep() podPlan {
	plan := podPlan{server: finding.First(k.restoreState(), k.accessState(), serverState(k.pod, k.Now)), ttl: ttlLater}
	switch {
	case plan.server.Reason == finding.PodReady:
		plan.ttl = ttlSettled
	case plan.server.Reason == finding.PodStarting && k.chroma.Status.Image != "": // The circuit breaker can open unnoticed.
		plan.ttl = ttlSoon
	}
	if k.pvc == nil || !neverBound(k.pvc) || k.pod.Spec.NodeName != "" {
		return plan
	}
	class := ptr.Deref(k.pvc.Spec.StorageClassName, "")
	if class != "" {
		plan.questions = askForStorageClass(class)
	}
	switch missing := k.answers[askStorageClass].Absent(); {
	case class != "" && missing && k.Now.Sub(k.pod.CreationTimestamp.Time) > bindingTime:
		plan.server.Reason = finding.Unschedulable
		plan.server = plan.server.With(finding.Facts{"missing-class": class})
	case plan.server.Reason == finding.Unschedulable:
		plan.server = plan.server.With(finding.Facts{"unbound-pvc": k.pvc.GetName()})
	}
	return plan
}

// keepWithoutVolume keeps a running server. Nothing else can start.
func (k known) keepWithoutVolume() podPlan {
	plan := k.keep()
	if k.record.Newer() {
		if ended(k.pod) {
			plan.server = finding.New(finding.VersionRecordNewer, nil)
		}
		return plan
	}
	// A Pod that waits for its PVC would start on another one without a version record.
	waiting := (k.pod.Status.Phase == corev1.PodPending || k.pod.Status.Phase == "") && !runs(k.pod)
	absent := k.volume.state == volumeAbsent
	switch {
	case waiting && k.volume.state != volumeDeleting, ended(k.pod) && absent:
		plan.server = k.volumeFinding()
		return k.remove(plan)
	case ended(k.pod):
		plan.server, plan.ttl = k.volumeFinding(), k.volumeTTL()
	}
	return plan
}

// next image of the server. While the function refuses the wanted one, it is the recovery image.
func (k known) next() candidate {
	if !k.wanted.allowed() && k.recovery.allowed() {
		return k.recovery
	}
	return k.wanted
}

// replace a running Pod, but only once the new one may run, is valid, and is recorded.
func (k known) replace() podPlan {
	plan, next := k.keep(), k.wanted
	if k.before != nil && !next.allowed() {
		next = k.recovery // No server runs in the Pod.
	}
	switch {
	case !next.allowed(), k.record.Unknown:
		return plan // UpgradeBlocked says why.
	case !k.invalidPod.None():
		plan.blocked = k.invalidPod
		return plan
	}
	plan.ttl = ttlSoon
	if !k.record.agreed {
		// Record what ran before asking anything: Crossplane waits for the answer if it lacks a permission.
		plan.blocked = k.recording(next)
		return plan
	}
	// Another image in place: the API server checks quotas, LimitRanges and the priority only for new Pods. But the agent has to know
	// which image opens the volume, and a webhook may name its mirror only in new Pods.
	asked := k.pod.GetAnnotations()[chroma.AnnotationWantedImage]
	other := k.before != nil && asked != next.image
	inPlace := other && !hasAgent(k.pod) && k.chroma.Spec.Access == nil && asked == imageOf(k.pod)
	if !inPlace {
		plan.questions = k.askForRules()
		if k.chroma.Spec.Access != nil {
			maps.Copy(plan.questions, k.askForAgent())
		}
		if plan.blocked = finding.First(k.missing(plan.questions), k.withoutAccess(), k.predictedRefusal()); !plan.blocked.None() {
			plan.ttl = ttlLater
			return plan
		}
	}
	plan.next = &next
	if !k.record.covers(next) {
		plan.blocked = k.recording(next)
		return plan
	}
	switch {
	case inPlace:
		plan.correct = true
		return plan
	case !k.held.None() && !other:
		plan.blocked = k.held
		return plan
	}
	if node := k.pod.Spec.NodeName; node != "" {
		plan.questions[askNode] = askForNode(node)
		if plan.blocked = k.lostNode(node); !plan.blocked.None() {
			return plan
		}
	}
	plan.server = finding.New(finding.PodTerminating, nil)
	return k.remove(plan)
}

// remove the Pod. Crossplane deletes only what it composed, so another Pod is adopted first.
func (k known) remove(plan podPlan) podPlan {
	plan.ttl = ttlStopped
	if k.Observed[chroma.RolePod] != nil {
		plan.policy, plan.updateConfig = protocol.Delete, true
	}
	return plan
}

// replaceEnded removes a Pod whose server has ended or cannot start, if another one may follow.
func (k known) replaceEnded() podPlan {
	plan, next := k.keep(), k.next()
	switch {
	case k.record.Unknown, !next.allowed():
		plan.server = k.wanted.finding
	case !k.invalidPod.None():
		plan.server, plan.blocked = k.invalidPod, k.invalidPod
	case refused(k.pod) && k.told(next):
		plan.server.Detail = reportOf(k.pod).Message
		onVolume := cmp.Or(k.record.OnVolume(*reportOf(k.pod)), &k.record.Record) // A user may have declared another version.
		plan.blocked = k.judge(next.image, record{Record: *onVolume}).finding
	default:
		return k.remove(plan)
	}
	return plan
}

// waitForEnd of a Pod that is being deleted. Keeping it would create it again as soon as it is gone.
func (k known) waitForEnd() podPlan {
	plan := podPlan{policy: protocol.Delete, server: finding.New(finding.PodTerminating, nil), ttl: ttlOfEnd(k.Now, k.pod)}
	plan.updateConfig = k.volume.state != volumeDeleting && k.volume.state != volumeLost && !k.record.Newer()
	// The timestamp of a deletion is its end, with the grace period.
	overdue := k.Now.Sub(k.pod.GetDeletionTimestamp().Time)
	if node := k.pod.Spec.NodeName; node != "" && (overdue > 0 || k.before != nil) {
		plan.questions = map[string]reconcile.Requirement{askNode: askForNode(node)}
		if lost := k.lostNode(node); lost.Reason == finding.NodeLost {
			plan.server = lost
		}
	}
	if overdue > patience {
		plan.ttl = ttlLater
	}
	return plan
}

func ttlOfEnd(now time.Time, pod *corev1.Pod) time.Duration {
	grace := time.Duration(ptr.Deref(pod.GetDeletionGracePeriodSeconds(), 0)) * time.Second
	if now.Sub(pod.GetDeletionTimestamp().Add(-grace)) < quickStop {
		return ttlStopped
	}
	return ttlStopping
}

// podResource of a plan.
func (k known) podResource(plan podPlan) protocol.Resource {
	switch {
	case plan.policy == protocol.Apply:
		manifest := k.newPod(plan).WithAnnotations(map[string]string{chroma.AnnotationConfig: k.config})
		if k.before != nil {
			manifest.WithAnnotations(map[string]string{chroma.AnnotationDataBefore: strings.TrimPrefix(k.chroma.Status.DataBefore, podSent)})
		}
		if k.openedBefore().HasData() {
			manifest.WithAnnotations(map[string]string{chroma.AnnotationHasData: chroma.AnnotationTrue})
		}
		return protocol.Resource{Role: chroma.RolePod, Policy: protocol.Apply, Manifest: manifest}
	case plan.policy == protocol.Delete, k.pod == nil:
		return protocol.Resource{Role: chroma.RolePod, Policy: protocol.Delete}
	}
	kept := k.keepPod(k.edit.admitted)
	if plan.correct {
		kept.Kept = k.corrected(kept.Kept, *plan.next)
	}
	return kept
}

// newPod of a plan.
func (k known) newPod(plan podPlan) *applycorev1.PodApplyConfiguration {
	pod := objects.Pod(k.chroma, plan.next.image, plan.next.release.Product, k.settings.Security)
	if plan.agent.Image == "" {
		return pod
	}
	pod = objects.WithAgent(pod, plan.agent.Agent, k.prepareArguments(*plan.next))
	if k.chroma.Spec.Backup != nil {
		pod = objects.WithBackup(pod, k.chroma.Spec.Backup.RepositorySecret)
	}
	if k.chroma.Spec.Access != nil {
		pod = objects.WithAccess(pod, *k.chroma.Spec.Access)
	}
	if plan.agent.report != nil {
		pod = objects.WithReport(pod, *plan.agent.report)
	}
	if k.restores() {
		pod = objects.WithRestore(pod, k.chroma.Spec.Storage.Source.Backup)
	}
	return pod
}

// keepPod sends our previous intent as a compare-and-set on the observed version. When a manual edit falls into this
// reconciliation, the API server refuses the write, and the next reconciliation sees the edit. Without the version, 2 of 14
// such edits were undone unseen.
func (w world) keepPod(admitted string) protocol.Resource {
	out := protocol.Resource{Role: chroma.RolePod, Ready: isReady(w.pod)}
	if w.pod.GetDeletionTimestamp() != nil {
		out.Policy = protocol.Delete
		return out
	}
	if w.intent == nil { // Offline rendering: all of the Pod is taken for our intent.
		out.Kept = previous.Trimmed(&unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](w.pod)})
		return out
	}
	intent := &unstructured.Unstructured{Object: maps.Clone(w.intent)} // The intent is shared.
	metadata, _ := w.intent["metadata"].(map[string]any)
	intent.Object["metadata"] = maps.Clone(metadata)
	if admitted != "" {
		intent.SetAnnotations(labels.Merge(intent.GetAnnotations(), labels.Set{chroma.AnnotationAdmittedImage: admitted}))
	}
	intent.SetResourceVersion(w.pod.GetResourceVersion())
	out.Kept = intent.Object
	return out
}
