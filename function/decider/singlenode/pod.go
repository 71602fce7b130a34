package singlenode

import (
	"cmp"
	"maps"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/feature/compaction"
	"github.com/function-chroma/function-chroma/function/shared/admission"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A podPlan says what becomes of the Pod, and what follows from it.
type podPlan struct {
	// policy Keep keeps the Pod if there is one, Apply creates one with the next image.
	policy protocol.Policy
	// next image to run. Its version is recorded before its Pod exists.
	next *versioning.Candidate
	// agent of the new Pod. Without an image the Pod has none, and withoutAgent says why.
	agent        agentPlan
	withoutAgent chroma.Retry
	// correct the image of the Pod in place.
	correct bool
	// updateConfig lets the ConfigMap follow the spec. It is false while a Pod needs the old content.
	updateConfig bool
	// compaction says why a request to compact does not restart the server.
	compaction compaction.HeldRestart
	// forCapacity says that the Pod is deleted, because the next one has more room with the same sizes.
	forCapacity bool
	// repairs says that the agent asks to restart a server with a stall or a fault, and repairWaits why the Pod stays.
	repairs     bool
	repairWaits string
	// server says whether the server is ready.
	server finding.Finding
	// blocked says which change is refused, other than the image.
	blocked   finding.Finding
	questions map[string]reconcile.Requirement
	ttl       time.Duration
}

func (a assessment) podPlan() podPlan {
	switch {
	case a.pod == nil && a.hibernates():
		return a.hibernate()
	case a.pod == nil:
		return a.start()
	case a.pod.GetDeletionTimestamp() != nil:
		return a.waitForEnd()
	case a.deletedBefore():
		return a.waitForDeletion()
	case a.volume.State != pvc.Usable, a.versions.Record.Newer():
		return a.keepWithoutVolume()
	case a.hibernates():
		return a.hibernate()
	case a.pod.isStoppedByLoss():
		return a.afterLoss()
	case protocol.Ended(a.pod.Pod), a.pod.refusedByAgent(), a.agentTrouble() != "":
		return a.replaceEnded()
	case a.pod.compactionCrash() != "" && a.compaction.IsRemembered(): // The next Pod has the agent, but not the request.
		return a.replaceEnded()
	case a.outdated() && a.target.refusedSpec.Attempts == 0:
		return a.restartForAgent(a.replace())
	}
	return a.restartForAgent(a.keep())
}

// waitForDeletion of a Pod that Crossplane was told to delete. After a minute, only the user can delete it.
func (a assessment) waitForDeletion() podPlan {
	if a.hasLasted(finding.PodTerminating) || a.memory.server().Reason == finding.PVCInUse {
		return podPlan{
			policy: protocol.Delete,
			server: finding.New(finding.PVCInUse, nil).On("Pod", a.pod.GetName()),
			ttl:    ttlWaiting,
		}
	}
	return podPlan{policy: protocol.Delete, server: finding.New(finding.PodTerminating, nil), ttl: ttlSlowStop}
}

// deletedBefore says whether Crossplane was told to delete the Pod. An answer that shows it alive can be out of date:
// keeping the Pod would then create it again. A Pod that still exists after a minute was never deleted, and is adopted
// if its image is allowed. So is a Pod that Crossplane has forgotten with all other resources, as after kubectl
// replace.
func (a assessment) deletedBefore() bool {
	if a.Observed[chroma.RolePod] != nil || metav1.GetControllerOf(a.pod) == nil {
		return false
	}
	isForgotten := len(a.Observed) == 0 && a.memory.server().Reason != finding.PodTerminating
	wasNotDeleted := isForgotten || a.hasLasted(finding.PodTerminating)
	return !wasNotDeleted || !a.versions.Judge(a.pod.serverImage(), a.versions.Record.Record).Allowed()
}

// outdated says whether the user wants another Pod, or a manual edit changed the image. A new version of the function
// alone replaces no Pod that can become ready.
func (a assessment) outdated() bool {
	annotations := a.pod.GetAnnotations()
	return a.edit.Manual || a.filling.replacesPod || annotations[chroma.AnnotationUserHash] != a.userHash() ||
		annotations[chroma.AnnotationRestoresAs] != string(a.filling.identity.ServiceAccount) || a.listensOnWrongFamily()
}

// keep the Pod.
func (a assessment) keep() podPlan {
	plan := podPlan{ttl: ttlWaiting, server: finding.First(
		a.pod.mountState(a.answers, a.Now), a.filling.progress, a.accessState(), a.proxyFinding(),
		a.unlessUnwritable(a.pod.serverState(a.Now)),
	)}
	if plan.server.Reason == finding.PodReady && a.awaitsGrowth() {
		plan.server = finding.New(finding.PodStarting, nil).
			Adding("The indexes need more memory or space, which grows first.")
	}
	if compacting := a.compaction.Running(); !compacting.None() && plan.server.Reason == finding.PodStarting {
		plan.server.Detail = compacting.Text()
	}
	switch {
	case plan.server.Reason == finding.PodReady:
		plan.ttl = ttlSettled
	case a.getsAllEvents():
		plan.ttl = a.ttlOfFirstScheduling()
	case plan.server.Reason == finding.ProxyDown,
		plan.server.Reason == finding.PodStarting && a.memory.wasReady(): // The circuit breaker can open unnoticed.
		plan.ttl = ttlChanging
	}
	if a.pvc != nil && !pvc.NeverBound(a.pvc) && a.chroma.Spec.Backup != nil {
		plan.server = plan.server.In(finding.ReplaceablePVC)
	}
	if a.pvc == nil || !pvc.NeverBound(a.pvc) || a.pod.Spec.NodeName != "" {
		return plan
	}
	class := ptr.Deref(a.pvc.Spec.StorageClassName, "")
	if class != "" {
		plan.questions = askForStorageClass(class)
	}
	switch missing := a.answers[askStorageClass].Absent(); {
	case a.restore.Loss().Declared: // A new Chroma would forget which backup the user has chosen.
		plan.server = plan.server.In(finding.ReplacingPVC)
	case class != "" && missing && a.Now.Sub(a.pod.CreationTimestamp.Time) > bindingTime:
		plan.server.Reason = finding.Unschedulable
		plan.server = plan.server.With(finding.Facts{"missing-class": class})
	case plan.server.Reason == finding.Unschedulable:
		plan.server = plan.server.In(finding.UnboundPVC)
	}
	return plan
}

// keepWithoutVolume keeps a running server, unless a user has given up its volume. Nothing else can start.
func (a assessment) keepWithoutVolume() podPlan {
	plan := a.keep()
	if a.versions.Record.Newer() {
		if protocol.Ended(a.pod.Pod) {
			plan.server = finding.New(finding.VersionRecordNewer, nil)
		}
		return plan
	}
	// A Pod that waits for its PVC would start on another one without a version record.
	waiting := (a.pod.Status.Phase == corev1.PodPending || a.pod.Status.Phase == "") && !a.pod.runs()
	absent := a.volume.State == pvc.Absent
	switch {
	case a.restore.Loss().Declared, waiting && a.volume.State != pvc.Deleting, protocol.Ended(a.pod.Pod) && absent:
		plan.server = a.volume.Obstacle()
		return a.remove(plan)
	case protocol.Ended(a.pod.Pod):
		plan.server, plan.ttl = a.volume.Obstacle(), a.volumeTTL(a.volume.State)
	}
	return plan
}

// replace a running Pod, but only once the new one may run, is valid, and is recorded.
func (a assessment) replace() podPlan {
	plan, next := a.keep(), a.versions.Desired
	if a.versions.Record.Attempt.Pending() {
		next = a.target.Candidate // No server runs in the Pod, so the recovery image can take its place.
	}
	switch {
	case !next.Allowed(), a.versions.Record.Unknown:
		return plan // UpgradeBlocked says why.
	case !a.invalidPod.None():
		plan.blocked = a.invalidPod
		return plan
	}
	plan.ttl = ttlChanging
	if !a.versions.Record.Agreed {
		// Record what ran before asking anything: Crossplane waits for the answer if it lacks a permission.
		plan.blocked = a.recording(next)
		return plan
	}
	// Another image in place: the API server checks quotas, LimitRanges and the priority only for new Pods. But the agent
	// has to know which image opens the volume, and a webhook may name its mirror only in new Pods.
	asked := a.pod.sentImage()
	other := a.versions.Record.Attempt.Pending() && asked != next.Image
	inPlace := other && !a.pod.hasAgent() && !a.needsProxy() && asked == a.pod.serverImage()
	if !inPlace {
		plan.questions = admission.Questions(a.chroma.GetNamespace())
		if a.needsProxy() {
			maps.Copy(plan.questions, a.askForAgent())
		}
		plan.blocked = finding.First(a.missing(a.blueprint.spec, plan.questions), a.withoutAccess(), a.predictedRefusal(), a.policyBeforeOpening())
		if !plan.blocked.None() {
			plan.ttl = ttlWaiting
			return plan
		}
	}
	plan.next = &next
	if !a.versions.Record.IsStoredFor(next) {
		plan.blocked = a.recording(next)
		return plan
	}
	switch {
	case inPlace:
		plan.correct = true
		return plan
	case !a.versions.HeldByAttempt.None() && !other:
		plan.blocked = a.versions.HeldByAttempt
		return plan
	}
	if node := a.pod.Spec.NodeName; node != "" {
		plan.questions[askNode] = nodes.Requirement(node)
		plan.blocked = a.lostNode(node)
		if !plan.blocked.None() {
			return plan
		}
	}
	plan.server = finding.New(finding.PodTerminating, nil)
	return a.remove(plan)
}

// remove the Pod. Crossplane deletes only what it controls, so another Pod is adopted first.
func (a assessment) remove(plan podPlan) podPlan {
	plan.ttl = ttlQuickStop
	if a.Observed[chroma.RolePod] != nil && !a.NeedsAdoption(chroma.RolePod) {
		plan.policy, plan.updateConfig = protocol.Delete, true
	}
	return plan
}

// replaceEnded removes a Pod whose server has ended or cannot start, if another one may follow.
func (a assessment) replaceEnded() podPlan {
	plan, next := a.keep(), a.target.Candidate
	switch {
	case a.versions.Record.Unknown, !next.Allowed():
		plan.server = a.versions.Desired.Finding
	case !a.invalidPod.None():
		plan.server, plan.blocked = a.invalidPod, a.invalidPod
	case a.pod.refusedByAgent() && a.hasArgumentsFor(next):
		plan.server.Detail = a.pod.prepared.Message
		record := a.versions.Record.Record
		onVolume := cmp.Or(record.OnVolume(*a.pod.prepared), &record) // A user may have declared another version.
		plan.blocked = a.versions.Judge(next.Image, *onVolume).Finding
	default:
		return a.remove(plan)
	}
	return plan
}

// waitForEnd of a Pod that is being deleted. Keeping it would create it again as soon as it is gone.
func (a assessment) waitForEnd() podPlan {
	plan := podPlan{policy: protocol.Delete, server: finding.New(finding.PodTerminating, nil), ttl: ttlOfEnd(a.Now, a.pod)}
	plan.updateConfig = a.volume.State != pvc.Deleting && a.volume.State != pvc.Lost && !a.versions.Record.Newer()
	// The timestamp of a deletion is its end, with the grace period.
	overdue := a.Now.Sub(a.pod.GetDeletionTimestamp().Time)
	if node := a.pod.Spec.NodeName; node != "" && (overdue > 0 || a.versions.Record.Attempt.Pending()) {
		plan.questions = map[string]reconcile.Requirement{askNode: nodes.Requirement(node)}
		if lost := a.lostNode(node); lost.Reason == finding.NodeLost {
			plan.server = lost
		}
	}
	if overdue > longWait {
		plan.ttl = ttlWaiting
	}
	return plan
}

// podResource follows the plan.
func (d decision) podResource() protocol.Resource {
	switch {
	case d.plan.policy == protocol.Apply:
		manifest := d.newPod(d.plan).WithAnnotations(map[string]string{chroma.AnnotationConfig: d.config})
		manifest.WithAnnotations(d.versions.Record.Attempt.PodAnnotations())
		if d.needsData() {
			manifest.WithAnnotations(map[string]string{chroma.AnnotationHasData: chroma.AnnotationTrue})
		}
		return protocol.Resource{Role: chroma.RolePod, Policy: protocol.Apply, Manifest: manifest}
	case d.plan.policy == protocol.Delete, d.pod == nil:
		return protocol.Resource{Role: chroma.RolePod, Policy: protocol.Delete}
	}
	kept := d.pod.kept(d.edit.admitted)
	if d.plan.correct {
		kept.Kept = corrected(kept.Kept, d.blueprint.spec, *d.plan.next)
	}
	return d.podMetadata().update(kept)
}

// newPod of a plan.
func (a assessment) newPod(plan podPlan) *applycorev1.PodApplyConfiguration {
	of := &chroma.Chroma{ObjectMeta: a.chroma.ObjectMeta, Spec: *a.blueprint.spec}
	pod := objects.Pod(of, plan.next.Image, plan.next.Release.Product, a.settings.Security)
	if plan.agent.Image == "" {
		return pod
	}
	pod = objects.WithAgent(pod, plan.agent.Agent, a.prepareArguments(*plan.next))
	if a.chroma.Spec.Backup != nil {
		pod = objects.WithBackup(pod, a.chroma.Spec.Backup.RepositorySecret)
	}
	if a.needsProxy() {
		pod = objects.WithAccess(pod, *a.chroma.Spec.Access)
	}
	if !ptr.Deref(a.blueprint.spec.FastFilters, true) {
		pod = objects.WithoutExactSearch(pod)
	}
	pod = objects.WithHistory(pod, a.blueprint.spec.Storage.HistoryOrDefault())
	if a.continuous.Wanted() {
		pod = objects.WithSteps(pod)
	}
	if plan.agent.report != nil {
		pod = objects.WithReport(pod, *plan.agent.report)
	}
	if a.filling.pending() {
		pod = objects.WithRestore(pod, *a.filling.work)
	}
	pod = objects.WithNeedsData(pod, a.needsData())
	if identity := a.filling.identity; identity.ServiceAccount != "" {
		pod = objects.WithIdentity(pod, identity)
	}
	return pod
}

// podTemplate returns the new Pod of a plan, for the rules of the namespace.
func (a assessment) podTemplate(plan podPlan) corev1.PodTemplateSpec {
	return *reconcile.Convert[corev1.PodTemplateSpec](a.newPod(plan))
}

// kept sends our previous intent again, with the observed resourceVersion. When a manual edit falls into this
// reconciliation, the API server refuses the write, so that the edit is not undone unseen. If admittedImage is not
// empty, the Pod also records it as the image that admission has set.
func (p *serverPod) kept(admittedImage string) protocol.Resource {
	out := protocol.Resource{Role: chroma.RolePod, Ready: p.isReady()}
	if p.GetDeletionTimestamp() != nil {
		out.Policy = protocol.Delete
		return out
	}
	if p.intent == nil { // Offline rendering: all of the Pod is taken for our intent.
		out.Kept = previous.Trimmed(&unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](p.Pod)})
		return out
	}
	intent := &unstructured.Unstructured{Object: maps.Clone(p.intent)} // The intent is shared.
	metadata, _ := p.intent["metadata"].(map[string]any)
	intent.Object["metadata"] = maps.Clone(metadata)
	if admittedImage != "" {
		admitted := labels.Set{chroma.AnnotationAdmittedImage: admittedImage}
		intent.SetAnnotations(labels.Merge(intent.GetAnnotations(), admitted))
	}
	intent.SetResourceVersion(p.GetResourceVersion())
	out.Kept = intent.Object
	return out
}
