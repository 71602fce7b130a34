package singlenode

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/finding"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/singlenode/objects"
)

// The function records a version before it creates the Pod. If the image does not exist, because of a mistyped tag for example,
// the version never opened the data. So each Pod has an annotation with the earlier version record. The next Pod gets the
// same annotation until a container starts. Then the function removes the versions that never started from the record.

// podSent precedes the earlier record in the status once Crossplane has sent the Pod. If the API server forbids the Pod, Crossplane
// does not write the status. If the Pod is invalid, the condition Synced names it. Otherwise the Pod existed.
const podSent = "sent "

// unstarted returns the record without versions that provably never started. While no container has started since an earlier
// record, it also returns that record.
func (w world) unstarted(v volume, r record, e edit) (record, *ledger.Record) {
	written, sent := strings.CutPrefix(w.chroma.Status.DataBefore, podSent)
	if w.pod != nil {
		written = w.pod.GetAnnotations()[chroma.AnnotationDataBefore]
	}
	before, report := ledger.Parse(written), reportOf(w.pod)
	if report != nil {
		r, before = w.withReport(*report, r, before, e)
	}
	if before == nil || before.PVCUID != r.PVCUID || r.Newer() || r.Unknown || e.manual || e.seen != nil {
		return r, nil
	}
	if w.pod == nil {
		// An older status can have been restored. And a Pod that the composite names may have started unseen, unless the API server
		// refused it.
		unseen := (sent || w.namesPod) && !w.LastRefused(chroma.RolePod)
		if status := ledger.FromStatus(w.chroma.Status); status == nil || status.Serial != r.Serial || unseen {
			return r, nil
		}
		return r, before
	}
	status := cmp.Or(containerOf(w.pod), &corev1.ContainerStatus{})
	wanted := w.pod.GetAnnotations()[chroma.AnnotationWantedImage] == cmp.Or(w.chroma.Spec.Image, w.chroma.Status.DefaultImage)
	ran := w.versionOf(imageOf(w.pod))
	undone := r.with(r.Undo(*before, ran))
	allowed, running := w.wantedImage(v, r).allowed(), status.State.Running != nil
	ended := status.RestartCount > 0 || status.LastTerminationState.Terminated != nil || status.State.Terminated != nil && status.ContainerID != ""
	switch {
	case ended && !hasAgent(w.pod) && !ran.IsZero():
		undone = r.with(r.Raise(ran)) // The image may have been corrected in place, so another one may have started before.
	case !ended && running && (wanted || !allowed):
		return undone, nil
	case ended, running:
	case wanted && w.pod.Spec.NodeName == "":
		return undone, before // If a user deletes this Pod, it is gone at once, and so is its annotation.
	case status.State.Terminated != nil:
		return r, before // The kubelet removes the Pod, and has found no container in it.
	case report != nil && w.pod.GetDeletionTimestamp() != nil && status.ContainerID == "":
		return r, before // If the server has started after all, the agent in the next Pod finds out, and refuses the data.
	case w.pod.Spec.NodeName == "", w.agentFailure() != "", podFinding(w.pod).Reason == finding.ImagePullBackOff, wanted && w.pod.GetDeletionTimestamp() == nil:
		return r, before
	}
	// The next version may have been recorded before this Pod got a node. It must be allowed after the version in this Pod, too.
	if allowed && !w.wantedImage(v, undone.seen(e)).allowed() {
		return undone, nil
	}
	return r, nil
}

// withReport adds the versions that the agent found on the volume to the record and to the earlier record.
func (w world) withReport(report chroma.VolumeStatus, r record, before *ledger.Record, e edit) (record, *ledger.Record) {
	started := compatibility.Version{}
	if report.State != chroma.VolumeRefused {
		started = w.versionOf(imageOf(w.pod))
	}
	if r.Lost() && e.seen != nil && r.IsSettled(e.seen.Incident(r.PVCUID)) {
		return r, nil // The report is older than the edit, so the user must declare the version again.
	}
	r = r.with(r.Joined(report, started, w.restores()))
	if e.seen == nil && !r.Unknown && !started.IsZero() && started.String() == report.LastVersion { // The volume names no repository.
		r = r.recoverWith(w.pod.GetAnnotations()[chroma.AnnotationWantedImage], started)
	}
	switch {
	case before != nil && before.Equal(before.Joined(report, started, w.restores())):
		return r, before
	case len(r.Settled) > 0: // What a user declared stays, although the volume does not show it.
		return r, nil
	}
	return r, r.OnVolume(report)
}

// dataBefore returns the version record from before the Pods that never started. The next Pod gets it as an annotation.
func (k known) dataBefore(raised record) string {
	before := strings.TrimPrefix(k.chroma.Status.DataBefore, podSent)
	switch {
	case k.before != nil && k.pod == nil:
		return before
	case k.before != nil:
		// The kubelet of a healthy node starts nothing in a Pod that is being deleted.
		if node := k.pod.Spec.NodeName; k.pod.GetDeletionTimestamp() != nil && (node == "" || k.lostNode(node).None()) {
			return k.before.Text()
		}
		return ""
	case raised.Serial > k.record.Serial:
		return k.record.Text()
	}
	status := ledger.FromStatus(k.chroma.Status)
	switch {
	case k.pod == nil, status == nil:
		return ""
	case k.statusMissedRaise(*status):
		return status.Text()
	case status.Serial != k.record.Serial:
		return ""
	}
	// The running Pod can have the same earlier record as the next one, but only if its version was in that record. If anything else was
	// recorded since, the earlier record no longer counts.
	earlier := ledger.Parse(before)
	next := earlier != nil && earlier.Serial < status.Serial && earlier.Covers(k.versionOf(imageOf(k.pod))) &&
		k.record.IsRaised(*earlier, k.wanted.release.Version)
	if k.pod.GetAnnotations()[chroma.AnnotationDataBefore] == before && !next {
		return ""
	}
	return before
}

// statusMissedRaise says whether the wanted version was recorded, but Crossplane could not write the status afterwards. That version has not
// started if the status names this Pod, and the Pod has only ever run a version that the status has.
func (k known) statusMissedRaise(status ledger.Record) bool {
	container := containerOf(k.pod)
	unchanged := k.chroma.Status.PodUID == string(k.pod.GetUID()) && container != nil && container.RestartCount == 0 && !k.edit.manual
	return unchanged && status.Serial < k.record.Serial && status.Covers(k.versionOf(imageOf(k.pod))) &&
		!status.Covers(k.wanted.release.Version) && k.record.IsRaised(status, k.wanted.release.Version)
}

// namesPod says whether the composite names the Pod. Crossplane writes the name before it creates the Pod.
func namesPod(xr *unstructured.Unstructured, name string) bool {
	return slices.ContainsFunc([][]string{{"spec", "crossplane", "resourceRefs"}, {"spec", "resourceRefs"}}, func(path []string) bool {
		field, _, _ := unstructured.NestedFieldNoCopy(xr.Object, path...)
		references, _ := field.([]any)
		return slices.ContainsFunc(references, func(item any) bool {
			reference, _ := item.(map[string]any)
			return reference["kind"] == "Pod" && reference["name"] == name
		})
	})
}

// refusalLosesProof says whether one refusal of the Pod that follows another would end the earlier record. Crossplane cannot report the
// first refusal: its own write of the Pod's name makes the status conflict. The refused Pod then looks like a Pod that ran unseen.
func (k known) refusalLosesProof() bool {
	_, refused := k.Refusal(chroma.RolePod)
	return k.before != nil && k.chroma.Status.Pod != "" && !refused
}

// recountTime is how long a ResourceQuota may still count the old Pod.
const recountTime = 10 * time.Second

// waitsForQuota avoids that refusal. The wait ends, because only real refusals start the last spec that was ready.
func (k known) waitsForQuota(plan podPlan) bool {
	server := k.Condition(finding.ServerReady)
	waited := server.Reason == string(finding.Observing) && k.Now.Sub(server.LastTransitionTime.Time) > recountTime
	return k.refusalLosesProof() && !waited && k.judgePod(plan).Kind == "ResourceQuota"
}

// corrected Pod with another image. The API server refuses the write if a container has started meanwhile.
func (k known) corrected(intent map[string]any, next candidate) map[string]any {
	pod, spec := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(intent)}, &k.chroma.Spec
	container := containerIn(pod.Object)
	if container == nil {
		return intent // Another manager owns the whole container.
	}
	container["image"] = next.image
	before := pod.GetAnnotations()
	annotations := labels.Merge(before, labels.Set{
		chroma.AnnotationWantedImage: next.image, chroma.AnnotationWantedProduct: string(next.release.Product),
	})
	// If the user has changed more than the image, the hash stays, so that the Pod is replaced later.
	if before[chroma.AnnotationUserHash] == objects.UserHash(spec, before[chroma.AnnotationWantedImage]) {
		annotations[chroma.AnnotationUserHash] = objects.UserHash(spec, next.image)
	}
	pod.SetAnnotations(annotations)
	return pod.Object
}
